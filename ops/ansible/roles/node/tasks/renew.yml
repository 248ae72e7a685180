# The turn of the node _drcm_turn.
- name: Require a healthy cluster
  ansible.builtin.import_tasks: health.yml
  when: _drcm_stays

- name: Restart the daemon of {{ _drcm_turn }}, while its resources keep running
  ansible.builtin.command: /usr/lib/drcm/renew
  when: inventory_hostname == _drcm_turn
  changed_when: true
