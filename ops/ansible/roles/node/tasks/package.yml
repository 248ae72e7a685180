- name: Copy the package
  ansible.builtin.copy:
    src: "{{ drcm_package }}"
    dest: "{{ _drcm_package_file }}"
    mode: "0644"
  when: _drcm_is_file and _drcm_stays
  check_mode: false
  changed_when: false
  diff: false

- name: Find the members that need an upgrade
  ansible.builtin.import_tasks: install.yml
  when: _drcm_is_member and _drcm_stays
  vars:
    _drcm_title: Find out whether the node needs an upgrade
    _drcm_only_look: true

- name: Note them
  ansible.builtin.set_fact:
    _drcm_due: "{{ peers | selectattr('_drcm_installed', 'changed') | map(attribute='inventory_hostname') }}"
  vars:
    peers: "{{ ansible_play_hosts | map('extract', hostvars) }}"
  run_once: true

- name: Upgrade node by node
  ansible.builtin.include_tasks: upgrade.yml
  loop: "{{ _drcm_due }}"
  loop_control:
    loop_var: _drcm_turn

- name: Wait after the last upgrade
  ansible.builtin.import_tasks: health.yml
  when: _drcm_due | length > 0 and _drcm_is_member and _drcm_stays and not ansible_check_mode

- name: Install on the other hosts
  ansible.builtin.import_tasks: install.yml
  when: not _drcm_is_member and _drcm_stays
  vars:
    _drcm_title: Install the package

# The module apt does not install what a file recommends.
- name: Install what the package recommends
  ansible.builtin.apt:
    name: [libnftables1, cron, psmisc]
  when: _drcm_is_deb and not _drcm_program.stat.exists and _drcm_stays
