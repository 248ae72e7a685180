#!/usr/bin/python
"""Runs drcm config restore if this node's cm.cfg was edited."""

DOCUMENTATION = """
module: restore
short_description: Undo an edit of cm.cfg that nobody has applied
description:
  - Replaces /etc/drcm/cm.cfg with the configuration in force, and keeps the edited file as cm.cfg.edited.
  - With C(--diff), it shows the edit without secrets.
author: drcm
"""

EXAMPLES = """
- name: Undo edits by hand
  drcm.cluster.restore:
"""

from ansible.module_utils.basic import AnsibleModule


def main():
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    drcm = module.get_bin_path("drcm", required=True)
    lines = module.run_command([drcm, "config", "diff"])[1].splitlines()
    # Earlier releases do not have this command, and print no difference either.
    if not any(line.startswith("@@") for line in lines):
        module.exit_json(changed=False)
    if not module.check_mode:
        module.run_command([drcm, "config", "restore"], check_rc=True)
        module.run_command([module.get_bin_path("service", required=True), "drcm", "reload"], check_rc=True)
    edit = [line for line in lines if not line.startswith("'drcm config apply")]
    module.exit_json(changed=True, diff=dict(prepared="\n".join(["This edit is undone:"] + edit)))


if __name__ == "__main__":
    main()
