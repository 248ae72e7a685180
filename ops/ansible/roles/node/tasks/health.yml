- name: Wait until the cluster is healthy
  ansible.builtin.command: drcm status --check
  register: _drcm_health
  until: _drcm_health.rc <= worst | int
  failed_when: _drcm_health.rc > worst | int
  retries: "{{ [drcm_health_timeout | int // 2, 1] | max }}"
  delay: 2
  vars:
    worst: "{{ 1 if drcm_accept_degraded | bool else 0 }}"
  check_mode: false
  changed_when: false
