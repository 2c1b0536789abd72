- name: Generate BIRD's configuration
  ansible.builtin.command: {argv: "{{ ['lbbgp', '--print-bird-conf'] + holdfast_bird_sessions }}"}
  check_mode: false
  changed_when: false
  register: _holdfast_bird_conf

- name: Compare it with the one in force
  ansible.builtin.copy:
    content: "{{ _holdfast_bird_conf.stdout }}\n"
    dest: "{{ _holdfast_system.bird_conf }}"
    owner: bird
    group: bird
    mode: "0640"
  check_mode: true
  register: _holdfast_bird_compared

# lbbgp has BIRD read its configuration whenever a VIP changes. So the file stays as it is until its node's turn.
- name: Replace it
  when: _holdfast_bird_compared is changed and not ansible_check_mode
  block:
    - name: Write it beside that
      ansible.builtin.copy:
        content: "{{ _holdfast_bird_conf.stdout }}\n"
        dest: "{{ _holdfast_system.bird_conf }}.new"
        owner: bird
        group: bird
        mode: "0640"
        validate: bird -p -c %s
      diff: false

    - name: Load it on one node after the other
      ansible.builtin.script: load-bird-conf {{ _holdfast_system.bird_conf }}
      args: {executable: /bin/bash}
      throttle: 1
