# If packages come from a folder of the machine that Ansible runs on.
- name: Find {{ _package }}
  ansible.builtin.assert:
    that: _found | length == 1
    fail_msg: "{{ holdfast_packages }} must have one version of {{ _package }}; it has {{ _found | length }}."
    quiet: true
  vars: {_found: "{{ query('fileglob', holdfast_packages ~ '/' ~ _package ~ _holdfast_system.files) }}"}

- name: Copy {{ _package }}
  ansible.builtin.copy:
    src: "{{ query('fileglob', holdfast_packages ~ '/' ~ _package ~ _holdfast_system.files) | first }}"
    dest: "{{ _holdfast_copy }}"
    mode: "0644"
  register: _holdfast_copied
