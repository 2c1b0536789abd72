- name: The package
  ansible.builtin.include_tasks: package.yml
  vars: {_package: holdfast-host, _program: lbhost}

- name: Configure it
  when: _holdfast_program.stat.exists or not ansible_check_mode
  block:
    - name: Read the options that lbhost has
      ansible.builtin.command:
        argv:
          - sed
          - -nE
          # Joins continued lines, and drops comments and quotes.
          - |
            /^\s*[#;]/d
            :more
            /\\$/ { $!N; s/\\\n//; t more }
            s/["']//g
            s/^\s*LBHOST_OPTIONS\s*=//p
          - /etc/default/lbhost
      register: _holdfast_options
      changed_when: false
      failed_when: false
      check_mode: false

    - name: Set it up by hand
      ansible.builtin.include_tasks: backend_by_hand.yml
      when: _by_hand | bool

    - name: Tell what would set it up
      ansible.builtin.debug: {msg: "lbhost enable {{ _options }} --replace"}
      changed_when: true
      when: ansible_check_mode and _differs | bool

    - name: Set it up
      ansible.builtin.command: lbhost enable {{ _options }} --replace
      when: _differs | bool
  vars:
    _has: "{{ ([''] + _holdfast_options.stdout_lines | default([])) | last | split | join(' ') }}"
    _by_hand: "{{ not holdfast_addresses | bool or (_has != '' and '--set-up' not in _has) }}"
    # The file may end with a --tc that `lbhost enable` has added for this card.
    _differs: "{{ not _by_hand | bool and _has not in [_options ~ ' --set-up', _options ~ ' --set-up --tc'] }}"
    # A prefix has always been named, whatever the options say.
    _named: "{{ holdfast_host_options | regex_findall('--vip[ =](\\S+)') }}"
    _wanted: "{{ _holdfast_vips if _named == [] or _holdfast_vips | select('search', '/') | list else [] }}"
    # VIPs that have left the configuration stay: connections may still need them.
    _vips: "{{ _has | regex_findall('--vip[ =](\\S+)') | union(_wanted) | difference(_named) }}"
    _options: >-
        {{ (holdfast_host_interfaces | map('regex_replace', '^', '--interface ') | list +
            _holdfast_tunnels | map('regex_replace', '^', '--nodes ') | list +
            _vips | map('regex_replace', '^', '--vip ') | list + [holdfast_host_options]) | join(' ') | split | join(' ') }}
