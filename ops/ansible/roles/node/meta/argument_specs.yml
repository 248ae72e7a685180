argument_specs:
  main:
    short_description: Install, configure and upgrade the nodes of one cluster of drcm
    description: All hosts of the play belong to one cluster. The play must use the strategy linear, without serial.
    options:
      drcm_config:
        description: Template of cm.cfg on the controller. It must give the same text for every host.
        type: str
        required: true
      drcm_package:
        description: A .deb or .rpm file on the controller, or a name in the hosts' repositories, such as drcm=2.0.1.
        type: str
        default: drcm
      drcm_config_mode:
        description: Mode of /etc/drcm/cm.cfg.
        type: str
        default: "0644"
      drcm_files:
        description: Folder on the controller whose content is copied into /etc/drcm, such as scripts and crontabs.
        type: str
        default: ""
      drcm_key:
        description: The auth key in base64, for a new cluster. By default, drcm auth init creates one.
        type: str
        default: ""
      drcm_removed:
        description: True for a host that cm.cfg no longer names. Its drcm is stopped and disabled after it has left.
        type: bool
        default: false
      drcm_health_timeout:
        description: Seconds to wait for a healthy cluster.
        type: int
        default: 120
      drcm_accept_degraded:
        description: Also continue if drcm status --check reports a warning.
        type: bool
        default: false
      drcm_wait:
        description: After a change, wait until the cluster is healthy, and fail if it is not.
        type: bool
        default: true
