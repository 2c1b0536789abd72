- name: The kind of system
  ansible.builtin.include_tasks: system.yml

- name: Upgrade a backend
  ansible.builtin.include_tasks: upgrade_backend.yml
  vars: {_package: holdfast-host}
  when: "'holdfast_backends' in group_names"

- name: Upgrade a node
  ansible.builtin.include_tasks: upgrade_node.yml
  vars: {_package: holdfast}
  when: "'holdfast_nodes' in group_names"
