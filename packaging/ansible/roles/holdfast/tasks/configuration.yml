# A file that is not good replaces none. One that the programs refuse all the same goes again.
- name: Install the configuration
  block:
    # Not by the template's `validate`, which is silent with --check, and leaves a backup behind.
    - name: Check it before it is written
      ansible.builtin.command:
        argv: [lbctl, check, --offline, /dev/stdin]
        stdin: "{{ lookup('template', 'holdfast.yaml.j2') }}"
      check_mode: false
      changed_when: false
      no_log: true # else the machine's journal gets the text

    - name: Look for secrets in the present file
      ansible.builtin.command: {argv: [grep, -qsE, "{{ _holdfast_secret }}", /etc/holdfast/holdfast.yaml]}
      check_mode: false
      changed_when: false
      failed_when: false
      register: _holdfast_had_secret

    - name: Look for the group that reads it
      ansible.builtin.getent: {database: group, key: holdfast-config, fail_key: false}

    - name: Write the cluster key
      ansible.builtin.copy:
        content: "{{ holdfast_cluster_key or _holdfast_key }}"
        dest: "{{ _holdfast_key_file }}"
        owner: root
        group: holdfast-key
        mode: "0640"
        backup: true
      when: _holdfast_key_file != '' and (holdfast_cluster_key or _holdfast_key) | trim != ''
      register: _holdfast_key_written
      diff: false
      no_log: true

    - name: Write holdfast.yaml
      ansible.builtin.template:
        src: holdfast.yaml.j2
        dest: /etc/holdfast/holdfast.yaml
        owner: root
        # Until upgrade.yml has run, the package may lack that group. Its daemons are all in the other.
        group: "{{ 'holdfast-config' if ansible_facts.getent_group['holdfast-config'] else 'holdfast' }}"
        mode: "0640"
        backup: true
      diff: "{{ ansible_diff_mode and _holdfast_had_secret.rc != 0 and _holdfast_yaml | to_yaml is not search(_holdfast_secret) }}"
      register: _holdfast_written

    - name: Start programs that do not run
      ansible.builtin.systemd: {name: "{{ item }}", enabled: true, state: started}
      loop: "{{ _holdfast_units }}"
      when: item != 'bird' or _holdfast_bird.stat.exists or not ansible_check_mode
      register: _holdfast_started

    - name: Reload the running programs
      ansible.builtin.command: "{{ _restart if holdfast_restart | bool else 'lbctl reload --here' }}"
      vars:
        _restart: "systemctl restart {{ _holdfast_units | difference(['bird']) | join(' ') }}"
        # Where the key file was changed by hand, only the other nodes have a task that says so.
        _new_keys: >-
            {{ ansible_play_batch | map('extract', hostvars) | selectattr('_holdfast_key_written', 'defined') |
               map(attribute='_holdfast_key_written') | selectattr('changed') }}
      when:
        - _holdfast_written is changed or _new_keys != []
        - _holdfast_started.results[0].status.ActiveState == 'active'
  rescue:
    - name: Restore the previous files
      ansible.builtin.copy: {src: "{{ item.backup_file }}", dest: "{{ item.dest }}", remote_src: true, mode: preserve}
      loop: "{{ [_holdfast_key_written, _holdfast_written | default({})] | selectattr('backup_file', 'defined') }}"
      loop_control: {label: "{{ item.dest }}"}

    - name: Report the reason
      ansible.builtin.fail:
        msg: "Refused; the previous configuration stays in force: {{ _why.stderr | default('', true) or _why.msg | default('see above') }}"
      vars: {_why: "{{ ansible_failed_result }}"}
  always:
    - name: Remove the copies of the previous files
      ansible.builtin.file: {path: "{{ item.backup_file }}", state: absent}
      loop: "{{ [_holdfast_key_written, _holdfast_written | default({})] | selectattr('backup_file', 'defined') }}"
      loop_control: {label: "{{ item.dest }}"}
