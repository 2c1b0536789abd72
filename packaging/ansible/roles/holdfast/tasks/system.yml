- name: Ask which package manager the machine has
  ansible.builtin.setup: {gather_subset: ["!all", "!min", pkg_mgr]}
  when: ansible_facts.pkg_mgr is not defined

- name: Refuse one that the role does not know
  ansible.builtin.assert:
    that: ansible_facts.pkg_mgr in _holdfast_systems
    fail_msg: "The role installs by apt or dnf; this machine has {{ ansible_facts.pkg_mgr }}."
    quiet: true
