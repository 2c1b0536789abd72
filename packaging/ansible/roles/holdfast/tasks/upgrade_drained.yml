# 0.5.0 forgets a drain without a name when it restarts. It stores one with this name, which is the plain drain of later releases.
- name: Keep the node drained through its restart
  ansible.builtin.command:
    argv: [lbctl, drain, node, "{{ _name }}", --hold, plain-drain, --timeout, "0", --reason, as before its upgrade]
  when: not (_holdfast_before.stdout | from_json).nodes[0].lbnode.drain.hold | default('')

- name: Install the new version
  ansible.builtin.include_tasks: install.yml
  vars: {_only_look: false}
