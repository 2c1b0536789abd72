- name: Refuse variables that the role does not have
  ansible.builtin.assert:
    that: _unknown == []
    fail_msg: "The role has no variable {{ _unknown | join(', ') }}; its README.md lists them."
    quiet: true
  vars:
    _specs: "{{ (lookup('file', role_path ~ '/meta/argument_specs.yml') | from_yaml).argument_specs }}"
    _unknown: "{{ query('varnames', '^holdfast_') | difference(_specs.main.options.keys() | list) }}"

- name: The kind of system
  ansible.builtin.include_tasks: system.yml

# Backends first: they must accept a new node's tunnels before it has any.
- name: Set up a backend
  ansible.builtin.include_tasks: backend.yml
  when: "'holdfast_backends' in group_names"

- name: Set up a node
  ansible.builtin.include_tasks: node.yml
  when: "'holdfast_nodes' in group_names"
