- name: Restart lbhost
  ansible.builtin.systemd: {name: lbhost, state: restarted}

- name: Load sysctls
  ansible.builtin.command: sysctl -p /etc/sysctl.d/60-holdfast.conf
