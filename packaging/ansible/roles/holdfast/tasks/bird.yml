- name: Generate BIRD's configuration
  ansible.builtin.command: {argv: "{{ ['lbbgp', '--print-bird-conf'] + holdfast_bird_sessions }}"}
  check_mode: false
  changed_when: false
  register: _holdfast_bird_conf

- name: Write it
  ansible.builtin.copy:
    content: "{{ _holdfast_bird_conf.stdout }}\n"
    dest: "{{ _holdfast_system.bird_conf }}"
    owner: bird
    group: bird
    mode: "0640"
    validate: bird -p -c %s
  notify: Reload BIRD
