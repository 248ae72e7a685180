#!/usr/bin/python
"""Runs drcm config apply if a file differs from the configuration in force."""

DOCUMENTATION = """
module: config
short_description: Apply a cm.cfg to a running cluster of drcm
description:
  - Run it on one node. The cluster writes the file to all nodes.
  - With C(--diff), it shows the changed lines without secrets, and every stop and start that follows.
author: drcm
options:
  path:
    description: The new cm.cfg on this node.
    type: path
    required: true
  wait:
    description: Return when the resources have followed, and fail if they cannot.
    type: bool
    default: true
  quorum_timeout:
    description: Seconds to wait until this node has a quorum.
    type: int
    default: 0
"""

EXAMPLES = """
- name: Apply the new file
  drcm.cluster.config:
    path: /root/new.cfg
  run_once: true
"""

RETURN = """
plan:
  description: What changes, and what stops and starts.
  returned: changed
  type: list
  elements: str
needs_restart:
  description: Changed settings that count when drcmd is restarted.
  returned: changed
  type: list
  elements: str
"""

import filecmp
import json
import time

from ansible.module_utils.basic import AnsibleModule

OWN_FILE = "/etc/drcm/cm.cfg"
# After a restart with another one of these, the daemon would not find its resources or its log.
DIRECTORIES = {"run_dir", "spool_dir"}


def drcm(module, *words):
    # With input from a pipe, drcm asks no questions.
    return module.run_command([module.get_bin_path("drcm", required=True)] + list(words), data="\n")


def succeed(module, *words):
    code, out, err = drcm(module, *words)
    if code != 0:
        module.fail_json(msg=err.strip() or out.strip(), cmd=["drcm"] + list(words), rc=code)
    return out, err


def await_quorum(module):
    end = time.monotonic() + module.params["quorum_timeout"]
    while True:
        code, out, _ = drcm(module, "status", "--json")
        if code == 0 and json.loads(out)["nodes"]:
            return
        if time.monotonic() >= end:
            module.fail_json(msg="cm.cfg was not applied: " + drcm(module, "status", "--check")[1].strip())
        time.sleep(0.5)


def read_at_start(module, path):
    """The settings that drcmd reads when it starts."""
    shown = json.loads(succeed(module, "config", "show", "--json", "--config", path)[0])
    return dict(shown["local"], election_timeout_ms=shown["timing"]["election_timeout_ms"])


def is_in_force(module, path):
    out = drcm(module, "config", "apply", path, "--dry-run", "--json")[1]
    return json.loads(out or "{}").get("refusal") == "unchanged"


def changed_lines(module, path):
    """Compares with the configuration in force, and leaves out the advice at the end."""
    out = drcm(module, "config", "diff", "--config", path)[1]
    return [line for line in out.splitlines() if not line.startswith("'drcm config apply")]


def main():
    module = AnsibleModule(
        argument_spec=dict(
            path=dict(type="path", required=True),
            wait=dict(type="bool", default=True),
            quorum_timeout=dict(type="int", default=0),
        ),
        supports_check_mode=True,
    )
    path = module.params["path"]
    await_quorum(module)
    before, after = read_at_start(module, OWN_FILE), read_at_start(module, path)
    # Earlier releases can neither forecast nor wait.
    forecasts = "--dry-run" in succeed(module, "config", "apply", "--help")[0]
    if is_in_force(module, path) if forecasts else filecmp.cmp(path, OWN_FILE, shallow=False):
        module.exit_json(changed=False)

    needs_restart = sorted(key for key in after if after[key] != before.get(key))
    for key in DIRECTORIES.intersection(needs_restart):
        module.fail_json(msg="%s cannot change in a running cluster, so nothing was applied. "
                             "Keep %s, and make it a link to the new place" % (key, before[key]))
    if forecasts:
        plan = changed_lines(module, path) + succeed(module, "config", "apply", path, "--dry-run")[0].splitlines()
        plan = [line.replace("Nothing has changed. This would happen:", "Plan:") for line in plan]
    else:
        plan = ["cm.cfg changes. The installed release of drcm cannot show a plan."]
    if needs_restart:
        plan.append("drcmd needs a restart on every node for: " + ", ".join(needs_restart))
    if not module.check_mode:
        wait = ["--wait"] if forecasts and module.params["wait"] else []
        err = succeed(module, "config", "apply", path, *wait)[1]
        # The role removes nodes itself, so the advice of drcm to use its own command does not apply.
        warning = "\n".join(line for line in err.splitlines() if "use drcm node remove" not in line).strip()
        if warning:
            module.warn(warning)
    module.exit_json(changed=True, plan=plan, needs_restart=needs_restart, diff=dict(prepared="\n".join(plan) + "\n"))


if __name__ == "__main__":
    main()
