# The key of a member is never replaced, so drcm auth rotate works beside this role.
- name: Look at the key
  ansible.builtin.stat:
    path: "{{ _drcm_key_path }}"
  register: _drcm_own_key

- name: Choose the host whose key counts
  ansible.builtin.set_fact:
    _drcm_key_host: "{{ (_drcm_with_quorum + _drcm_members + holders) | first | default('') }}"
  vars:
    peers: "{{ _drcm_staying | map('extract', hostvars) }}"
    holders: "{{ peers | selectattr('_drcm_own_key.stat.exists') | map(attribute='inventory_hostname') }}"
  run_once: true

- name: Create the key of a new cluster
  when: not _drcm_key_host and not drcm_key and inventory_hostname == _drcm_staying[0] and _drcm_can_ask
  block:
    - name: Read the nodes of cm.cfg
      ansible.builtin.command: drcm config show --json --config {{ _drcm_staged | quote }}
      register: _drcm_shown
      check_mode: false
      changed_when: false

    - name: Require all nodes in the play
      ansible.builtin.assert:
        that: (_drcm_shown.stdout | from_json).nodes | selectattr('active') | length <= _drcm_staying | length
        fail_msg: >-
          No host of this run has a key, and cm.cfg has more nodes than this run. To add a node, include a node of
          the cluster in the run. For a new cluster with nodes that Ansible does not manage, set drcm_key.
        quiet: true

    - name: Create the key
      ansible.builtin.command: drcm auth init
      args:
        creates: "{{ _drcm_key_path }}"

- name: Copy the key
  vars:
    source: "{{ _drcm_key_host or ('' if drcm_key else _drcm_staying[0]) }}"
    # Without a running member, nobody knows which of two keys is the newer one.
    is_outdated: >-
      {{ not _drcm_is_member and _drcm_members | length > 0
         and _drcm_own_key.stat.checksum != hostvars[source]._drcm_own_key.stat.checksum }}
  block:
    - name: Read the key
      ansible.builtin.slurp:
        src: "{{ _drcm_key_path }}"
      when: inventory_hostname == source and not ansible_check_mode
      register: _drcm_key_read
      no_log: true

    # The module copy would damage content that is not text.
    - name: Write the key
      ansible.builtin.shell:
        cmd: |
          set -e
          [ {{ ansible_check_mode | bool | lower }} = false ] || exit 0
          umask 077
          base64 -d >authkey.new
          sha1sum authkey.new | cut -b1-40 >authkey.sha1
          mv --backup=numbered authkey.new authkey
        chdir: "{{ omit if ansible_check_mode else _drcm_key_path | dirname }}"
        stdin: "{{ hostvars[source]._drcm_key_read.content | default('') if source else drcm_key }}"
      when: _drcm_stays and inventory_hostname != source and (not _drcm_own_key.stat.exists or is_outdated)
      check_mode: false
      changed_when: true
      register: _drcm_key_written
      no_log: true
