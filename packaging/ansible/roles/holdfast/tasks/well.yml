# Drains are no fault, nor are versions that differ during an upgrade.
- name: Check the cluster
  vars:
    _status: "{{ _holdfast_status.stdout | default('{}', true) | from_json }}"
    _faults: "{{ _status.problems | default([]) | selectattr('severity', 'in', ['outage', 'fault']) }}"
  block:
    - name: Wait until the cluster has no fault
      ansible.builtin.command: lbctl status --json
      register: _holdfast_status
      changed_when: false
      failed_when: false
      until: _status.state | default('unknown') != 'unknown' and _faults == []
      retries: 60
      delay: 1
  rescue:
    - name: Report the faults
      ansible.builtin.fail:
        msg: "{{ ['lbctl status reports faults:'] + _faults | map(attribute='text') }}"
