- name: Install, configure and upgrade one cluster of drcm
  hosts: "{{ drcm_hosts | default('drcm') }}"
  become: true
  gather_subset: [min]
  roles: [drcm.cluster.node]
