# meta/argument_specs.yml describes them.
drcm_package: drcm
drcm_config_mode: "0644"
drcm_files: ""
drcm_key: ""
drcm_removed: false
drcm_health_timeout: 120
drcm_accept_degraded: false
drcm_wait: true
