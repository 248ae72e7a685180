# The turn of the node _drcm_turn. Every member is asked, because each one also reports on its own host.
- name: Require a healthy cluster
  ansible.builtin.import_tasks: health.yml
  when: _drcm_is_member and _drcm_stays

# The package replaces the daemon, and resources keep running.
- name: Upgrade one node
  ansible.builtin.import_tasks: install.yml
  when: inventory_hostname == _drcm_turn
  vars:
    _drcm_title: Upgrade {{ _drcm_turn }}
