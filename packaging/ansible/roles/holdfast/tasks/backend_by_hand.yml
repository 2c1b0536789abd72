# For backends whose options lack --set-up, and for those whose VIPs are somebody else's business.
- name: Addresses
  ansible.builtin.include_tasks: addresses.yml
  when: holdfast_addresses | bool

- name: No ARP for VIPs, no reverse-path filter
  ansible.builtin.template: {src: sysctl.conf.j2, dest: /etc/sysctl.d/60-holdfast.conf, mode: "0644"}
  notify: Load sysctls

- name: Options of lbhost
  ansible.builtin.template: {src: lbhost.j2, dest: /etc/default/lbhost, mode: "0644"}
  notify: Restart lbhost

- name: Apply them
  ansible.builtin.meta: flush_handlers

- name: Start lbhost
  ansible.builtin.systemd: {name: lbhost, enabled: true, state: started}
