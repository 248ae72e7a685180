- name: Copy scripts and other files
  ansible.builtin.copy:
    src: "{{ drcm_files }}/"
    dest: /etc/drcm/
    owner: root
    group: root
    mode: preserve
    directory_mode: "0755"
  when: drcm_files | length > 0 and _drcm_stays

- name: Check cm.cfg on each host
  ansible.builtin.command: drcm config check --config {{ _drcm_staged | quote }}
  when: _drcm_can_ask and _drcm_stays
  register: _drcm_check
  check_mode: false
  changed_when: false
  # Exit code 2 is for warnings. With --check, new scripts and the key are missing, which may count as errors.
  failed_when: _drcm_check.rc not in [0, 2] and not ansible_check_mode

- name: Show what the check has found
  ansible.builtin.debug:
    msg: "{{ _drcm_check.stdout_lines | select('search', ': (warning|error): ') }}"
  when: _drcm_check.rc | default(0) != 0

- name: Undo edits by hand
  drcm.cluster.restore:
  when: _drcm_is_member and _drcm_stays
  register: _drcm_restored

# Once, on one node. The cluster writes the file to its nodes.
- name: Apply cm.cfg to the running cluster
  drcm.cluster.config:
    path: "{{ _drcm_staged }}"
    # Resources of a new node cannot start yet.
    wait: "{{ drcm_wait | bool and _drcm_staying is subset(_drcm_members) }}"
  when: inventory_hostname == _drcm_applier
  register: _drcm_applied

- name: Start the hosts that are no members yet
  when: not _drcm_is_member and _drcm_stays
  block:
    - name: Write cm.cfg
      ansible.builtin.copy:
        src: "{{ _drcm_staged }}"
        remote_src: true
        dest: /etc/drcm/cm.cfg
        mode: "{{ drcm_config_mode }}"
      when: _drcm_can_ask
      register: _drcm_written
      # It may have passwords.
      diff: false

    - name: Stop a daemon that waits with another file or key
      ansible.builtin.service:
        name: drcm
        state: stopped
      when: _drcm_runs and (_drcm_written is changed or _drcm_key_written is changed)

- name: Keep the mode of cm.cfg
  ansible.builtin.file:
    path: /etc/drcm/cm.cfg
    mode: "{{ drcm_config_mode }}"
  when: _drcm_is_member

- name: Start drcm, also at boot
  ansible.builtin.service:
    name: drcm
    state: started
    enabled: true
  when: _drcm_can_ask and _drcm_stays
  register: _drcm_started

# A cluster that has just started may have another text in its log, or lack the options that apply adds.
- name: Apply cm.cfg to the cluster that has just started
  drcm.cluster.config:
    path: "{{ _drcm_staged }}"
    quorum_timeout: "{{ drcm_health_timeout }}"
    wait: false
  when: not _drcm_applier and inventory_hostname == _drcm_staying[0] and not ansible_check_mode

- name: Stop a node that has left
  when: _drcm_program.stat.exists and not _drcm_stays
  block:
    - name: Wait until the cluster no longer has the node
      ansible.builtin.command: drcm status --json
      when: _drcm_is_member
      register: _drcm_left
      until: has_left
      failed_when: not has_left
      retries: "{{ [drcm_health_timeout | int // 2, 1] | max }}"
      delay: 2
      vars:
        status: "{{ _drcm_left.stdout | default('{}', true) | from_json }}"
        has_left: "{{ status.cluster is undefined or status.cluster.node not in status.nodes | map(attribute='name') }}"
      changed_when: false

    - name: Stop drcm, also at boot
      ansible.builtin.service:
        name: drcm
        state: stopped
        enabled: false

- name: Restart node by node for keys that need it
  ansible.builtin.include_tasks: renew.yml
  loop: "{{ _drcm_members | select('in', _drcm_staying) }}"
  loop_control:
    loop_var: _drcm_turn
  when: not ansible_check_mode and _drcm_result.needs_restart | default([]) | length > 0

- name: Wait after a change
  ansible.builtin.import_tasks: health.yml
  when:
    - drcm_wait | bool and _drcm_stays and not ansible_check_mode
    - _drcm_result is changed or _drcm_started is changed or _drcm_restored is changed
