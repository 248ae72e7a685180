- name: Manage the cluster
  # A failure on one host ends the run on all of them.
  any_errors_fatal: true
  block:
    - name: Look at the hosts
      ansible.builtin.import_tasks: look.yml
    # First, because the new cm.cfg may need the new release.
    - name: Install or upgrade the package
      ansible.builtin.import_tasks: package.yml
    - name: Distribute the key
      ansible.builtin.import_tasks: key.yml
    - name: Distribute scripts and configuration
      ansible.builtin.import_tasks: configure.yml
  always:
    - name: Remove the temporary folder
      ansible.builtin.file:
        path: "{{ _drcm_stage.path }}"
        state: absent
      when: _drcm_stage.path is defined
      check_mode: false
      changed_when: false
      diff: false
