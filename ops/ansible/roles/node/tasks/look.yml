# Changes nothing outside of a temporary folder, so it also runs with --check.
- name: Look at the hosts
  check_mode: false
  # cm.cfg may have passwords.
  diff: false
  block:
    - name: Require all hosts at once
      ansible.builtin.assert:
        that: ansible_play_batch | length == ansible_play_hosts_all | length
        fail_msg: >-
          The role needs all hosts of the play at once. Remove serial: the role upgrades node by node itself.
          Leave out an unreachable host with --limit '!HOST'.
        quiet: true
      run_once: true

    - name: Make a temporary folder
      ansible.builtin.tempfile:
        state: directory
        prefix: drcm.
      register: _drcm_stage
      changed_when: false

    - name: Render cm.cfg
      ansible.builtin.template:
        src: "{{ drcm_config }}"
        dest: "{{ _drcm_staged }}"
        mode: "{{ drcm_config_mode }}"
      register: _drcm_rendered
      changed_when: false

    - name: Require the same cm.cfg on all hosts
      ansible.builtin.assert:
        that: _drcm_rendered.checksum == hostvars[ansible_play_hosts[0]]._drcm_rendered.checksum
        fail_msg: >-
          {{ drcm_config }} gives another text for {{ inventory_hostname }} than for {{ ansible_play_hosts[0] }}.
          A cluster has one cm.cfg: use hostvars[HOST] in it, and no variables of the current host.
        quiet: true

    - name: Look for drcm
      ansible.builtin.stat:
        path: /usr/bin/drcm
      register: _drcm_program

    - name: Ask the daemon
      ansible.builtin.command: drcm status --json
      when: _drcm_program.stat.exists
      register: _drcm_status
      changed_when: false
      failed_when: false

    - name: Note the state of the node
      ansible.builtin.set_fact:
        _drcm_runs: "{{ status.cluster is defined }}"
        _drcm_is_member: "{{ status.nodes | default([]) | length > 0 }}"
        _drcm_stays: "{{ not drcm_removed | bool }}"
        _drcm_has_quorum: "{{ status.cluster.has_quorum | default(false) }}"
      vars:
        status: "{{ _drcm_status.stdout | default('{}', true) | from_json }}"

    # Such a node would count as stopped, and be upgraded out of turn.
    - name: Ask the service manager
      ansible.builtin.command: service drcm status
      when: _drcm_program.stat.exists and not _drcm_runs
      register: _drcm_service
      changed_when: false
      failed_when: false

    - name: Refuse a daemon that does not answer
      ansible.builtin.fail:
        msg: "drcm runs here, but drcm status fails: {{ _drcm_status.stderr or _drcm_status.stdout }}"
      when: _drcm_service.rc | default(3) == 0

    # A member runs drcm, and has a configuration in its log.
    - name: Note the members of the cluster
      ansible.builtin.set_fact:
        _drcm_members: "{{ peers | selectattr('_drcm_is_member') | map(attribute='inventory_hostname') }}"
        _drcm_staying: "{{ peers | selectattr('_drcm_stays') | map(attribute='inventory_hostname') }}"
        _drcm_with_quorum: "{{ peers | selectattr('_drcm_has_quorum') | map(attribute='inventory_hostname') }}"
      vars:
        peers: "{{ ansible_play_hosts | map('extract', hostvars) }}"
      run_once: true
