- name: The package
  ansible.builtin.include_tasks: package.yml
  vars: {_package: holdfast, _program: lbnode}

- name: Configure it
  when: _holdfast_program.stat.exists or not ansible_check_mode
  block:
    - name: Addresses
      ansible.builtin.include_tasks: addresses.yml
      when: holdfast_addresses | bool

    - name: Look for BIRD
      ansible.builtin.stat: {path: /usr/sbin/bird, get_checksum: false}
      register: _holdfast_bird

    - name: Install BIRD
      ansible.builtin.package: {name: "{{ _holdfast_system.bird }}", state: present, use: "{{ ansible_facts.pkg_mgr }}"}
      when: _holdfast_has_bird and not _holdfast_bird.stat.exists

    - name: The cluster key
      ansible.builtin.include_tasks: key.yml
      when: _holdfast_key_file != '' and holdfast_cluster_key == ''

    - name: The configuration
      ansible.builtin.include_tasks: configuration.yml

    - name: BIRD's configuration
      ansible.builtin.include_tasks: bird.yml
      when: _holdfast_has_bird and (_holdfast_bird.stat.exists or not ansible_check_mode)
