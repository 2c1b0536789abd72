- name: Generate BIRD's configuration
  ansible.builtin.command: {argv: "{{ ['lbbgp', '--print-bird-conf'] + holdfast_bird_sessions }}"}
  check_mode: false
  changed_when: false
  register: _holdfast_bird_conf
  no_log: true # it has the sessions' passwords
  failed_when: false

- name: Report why that has failed
  ansible.builtin.fail: {msg: "{{ _holdfast_bird_conf.stderr or _holdfast_bird_conf.msg }}"}
  when: _holdfast_bird_conf.rc != 0

- name: Look for passwords in the one in force
  ansible.builtin.command: {argv: [grep, -qs, '^[^#]*password', "{{ _holdfast_system.bird_conf }}"]}
  check_mode: false
  changed_when: false
  failed_when: false
  register: _holdfast_bird_password

- name: Compare it with the one in force
  ansible.builtin.copy:
    content: "{{ _holdfast_bird_conf.stdout }}\n"
    dest: "{{ _holdfast_system.bird_conf }}"
    owner: bird
    group: bird
    mode: "0640"
  check_mode: true
  diff: "{{ ansible_diff_mode and _holdfast_bird_conf.stdout is not search('(?m)^ *password') and _holdfast_bird_password.rc != 0 }}"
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
