# The newest version of _package. _only_look: changes nothing, and tells whether there is a newer one.
- name: "{{ 'Look for a newer' if _only_look else 'Install' }} {{ _package }}"
  ansible.builtin.package:
    use: "{{ ansible_facts.pkg_mgr }}"
    deb: "{{ _holdfast_copy if _file == 'deb' else omit }}"
    name: "{{ {'deb': omit, 'rpm': _holdfast_copy, '': _package}[_file] }}"
    state: "{{ 'present' if _file else 'latest' }}"
    update_cache: "{{ not _file }}"
    disable_gpg_check: "{{ true if _file == 'rpm' else omit }}" # packaging/rpm does not sign
  vars: {_file: "{{ _holdfast_system.suffix if holdfast_packages else '' }}"}
  check_mode: "{{ _only_look or ansible_check_mode }}"
  register: _holdfast_installed
  # What would have been copied is not there to install.
  when: not (ansible_check_mode and _holdfast_copied | default({}) is changed)
