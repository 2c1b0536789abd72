# For packaging/try-rpm: the role's tasks install the package for backends from the folder `older`, and upgrade it from `newer`.
- hosts: localhost
  gather_facts: false
  vars: {_package: holdfast-host, _program: lbhost}
  tasks:
    - ansible.builtin.include_role: {name: holdfast, tasks_from: system}
    - ansible.builtin.include_role: {name: holdfast, tasks_from: package}
      vars: {holdfast_packages: "{{ older }}"}
    - ansible.builtin.assert: {that: _holdfast_installed is changed}

    - vars: {holdfast_packages: "{{ newer }}"}
      block:
        - ansible.builtin.include_role: {name: holdfast, tasks_from: copy}
        - ansible.builtin.include_role: {name: holdfast, tasks_from: install}
          vars: {_only_look: true}
        - ansible.builtin.assert: {that: _holdfast_installed is changed}
        - ansible.builtin.include_role: {name: holdfast, tasks_from: install}
          vars: {_only_look: false}
        - ansible.builtin.assert: {that: _holdfast_installed is changed}
        - ansible.builtin.include_role: {name: holdfast, tasks_from: install}
          vars: {_only_look: true}
        - ansible.builtin.assert: {that: _holdfast_installed is not changed}
