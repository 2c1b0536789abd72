# What follows from the variables. Names that begin with an underscore are the role's own.
_holdfast_key_file: "{{ holdfast_config.cluster.key_file | default('') }}"
_holdfast_has_bird: "{{ 'bgp' in holdfast_config and holdfast_bird_sessions != [] }}"
_holdfast_units: >-
    {{ ['lbnode', 'syncd'] + (['lbbgp'] if 'bgp' in holdfast_config else []) + (['bird'] if _holdfast_has_bird else []) }}
_holdfast_vips: "{{ holdfast_config.services | default([]) | map(attribute='address') | unique }}"
_holdfast_yaml: >-
    {{ holdfast_config | combine({'node': {'name': inventory_hostname} | combine(holdfast_node)},
                                 {'bgp': {'local_as': holdfast_local_as}} if holdfast_local_as else {}, recursive=true) }}
# A text that matches may have a check's password, so --diff does not show it.
_holdfast_secret: 'send|command|[?]|path.*@'
# Where the tunnels of all nodes come from.
_holdfast_tunnels: >-
    {{ groups['holdfast_nodes'] | map('extract', hostvars) | selectattr('holdfast_node', 'defined') |
       map(attribute='holdfast_node') | selectattr('addresses', 'defined') | map(attribute='addresses') | flatten }}
# By package manager. `files` follows a package's name in the names of its files.
_holdfast_systems:
    apt: {suffix: deb, files: "_*.deb", bird: bird2, bird_conf: /etc/bird/bird.conf}
    dnf: &rpm {suffix: rpm, files: "-[0-9]*.rpm", bird: bird, bird_conf: /etc/bird.conf}
    dnf5: *rpm
_holdfast_system: "{{ _holdfast_systems[ansible_facts.pkg_mgr] }}"
_holdfast_copy: "/var/cache/{{ _package }}.{{ _holdfast_system.suffix }}"
