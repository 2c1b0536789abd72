- name: Restart lbhost
  ansible.builtin.systemd: {name: lbhost, state: restarted}

- name: Load sysctls
  ansible.builtin.command: sysctl -p /etc/sysctl.d/60-holdfast.conf

# For playbooks that write a bird.conf of their own, and notify it.
- name: Reload BIRD
  ansible.builtin.systemd: {name: bird, state: reloaded}
