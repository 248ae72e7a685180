- name: "{{ _drcm_title }}"
  ansible.builtin.package:
    name: "{{ omit if _drcm_is_deb else _drcm_package_file if _drcm_is_file else drcm_package }}"
    deb: "{{ _drcm_package_file if _drcm_is_deb else omit }}"
    # make rpm does not sign.
    disable_gpg_check: "{{ true if _drcm_is_file and not _drcm_is_deb else omit }}"
    state: present
  check_mode: "{{ ansible_check_mode or _drcm_only_look | default(false) }}"
  register: _drcm_installed
