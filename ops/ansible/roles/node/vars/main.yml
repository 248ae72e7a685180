_drcm_staged: "{{ _drcm_stage.path }}/cm.cfg"
_drcm_key_path: /etc/drcm/.auth/authkey
_drcm_is_file: "{{ drcm_package is search('[.](deb|rpm)$') }}"
_drcm_is_deb: "{{ drcm_package is search('[.]deb$') }}"
_drcm_package_file: "{{ _drcm_stage.path }}/{{ drcm_package | basename }}"
# With --check, a new host has no drcm that could be asked.
_drcm_can_ask: "{{ _drcm_program.stat.exists or not ansible_check_mode }}"
# The node that applies cm.cfg, and its result. Empty: the cluster has no quorum before this run starts its nodes.
_drcm_applier: "{{ _drcm_with_quorum | select('in', _drcm_staying) | first | default('') }}"
_drcm_result: "{{ hostvars[_drcm_applier]._drcm_applied if _drcm_applier else {} }}"
