# promtool test rules alerts.test.yml: each alert fires on the series that it is for, and on nothing when all is well.
rule_files:
  - recording.yml
  - alerts.yml

evaluation_interval: 15s

tests:
  - name: DrcmNoQuorum
    interval: 15s
    input_series:
      - series: 'drcm_quorum{job="drcm",cluster="web",instance="n1"}'
        values: '0x8'
      - series: 'drcm_quorum{job="drcm",cluster="web",instance="n2"}'
        values: '0x8'
    alert_rule_test:
      - alertname: DrcmNoQuorum
        eval_time: 120s
        exp_alerts:
          - exp_labels: { cluster: web, severity: critical }
            exp_annotations: 
              summary: "No node of web has a quorum"
              description: "Nothing is started or moved, and exclusive resources are released when their lease ends."
              runbook: ops/prometheus/runbook.md#drcmnoquorum
  - name: DrcmNodeUnreachable
    interval: 15s
    input_series:
      - series: 'up{job="drcm",cluster="web",instance="n1"}'
        values: '0x10'
    alert_rule_test:
      - alertname: DrcmNodeUnreachable
        eval_time: 120s
        exp_alerts:
          - exp_labels: { job: drcm, cluster: web, instance: n1, severity: warning }
            exp_annotations: 
              summary: "n1 of web cannot be scraped"
              description: "Its host, daemon, HTTP port or network is down."
              runbook: ops/prometheus/runbook.md#drcmnodeunreachable
  - name: DrcmNodeDown
    interval: 15s
    input_series:
      - series: 'drcm_node_status{job="drcm",cluster="web",instance="n2",node="n1",status="down"}'
        values: '1x10'
    alert_rule_test:
      - alertname: DrcmNodeDown
        eval_time: 120s
        exp_alerts:
          - exp_labels: { cluster: web, node: n1, severity: warning }
            exp_annotations: 
              summary: "n1 of web is down"
              description: "A majority of the voters has declared it dead; its resources run on backup nodes."
              runbook: ops/prometheus/runbook.md#drcmnodedown
  - name: DrcmResourceNotRunning
    interval: 15s
    input_series:
      - series: 'drcm_slot_started{job="drcm",cluster="web",instance="n1",slot="ip:web@n1",kind="ip"}'
        values: '0x10'
    alert_rule_test:
      - alertname: DrcmResourceNotRunning
        eval_time: 120s
        exp_alerts:
          - exp_labels: { cluster: web, slot: "ip:web@n1", kind: ip, severity: critical }
            exp_annotations: 
              summary: "ip:web@n1 of web runs nowhere"
              description: "No node has reported that it runs."
              runbook: ops/prometheus/runbook.md#drcmresourcenotrunning
  - name: DrcmResourceUnknown
    interval: 15s
    input_series:
      - series: 'drcm_slots{job="drcm",cluster="web",instance="n1",phase="unknown"}'
        values: '1x10'
    alert_rule_test:
      - alertname: DrcmResourceUnknown
        eval_time: 120s
        exp_alerts:
          - exp_labels: { cluster: web, severity: critical }
            exp_annotations: 
              summary: "1 of the resources of web may still run on a node that is down or could not stop them"
              description: "No other node starts them until it is certain that they are stopped."
              runbook: ops/prometheus/runbook.md#drcmresourceunknown
  - name: DrcmResourceAwayFromHome
    interval: 15s
    input_series:
      - series: 'drcm_slot_at_home{job="drcm",cluster="web",instance="n1",slot="ip:web@n1"}'
        values: '0x1500'
    alert_rule_test:
      - alertname: DrcmResourceAwayFromHome
        eval_time: 21660s
        exp_alerts:
          - exp_labels: { cluster: web, slot: "ip:web@n1", severity: info }
            exp_annotations: 
              summary: "ip:web@n1 of web has been away from home for six hours"
              description: "It runs on a backup node, or nowhere."
              runbook: ops/prometheus/runbook.md#drcmresourceawayfromhome
  - name: DrcmTakeover
    interval: 15s
    input_series:
      - series: 'drcm_takeovers_total{job="drcm",cluster="web",instance="n2",cause="death"}'
        values: '0x4 2x20'
    alert_rule_test:
      - alertname: DrcmTakeover
        eval_time: 150s
        exp_alerts:
          - exp_labels: { cluster: web, cause: death, severity: info }
            exp_annotations: 
              summary: "Resources of web were taken over in the last hour: death"
              description: "After a fault, another node has started them: a backup node, or their home node."
              runbook: ops/prometheus/runbook.md#drcmtakeover
  - name: DrcmFlapping
    interval: 15s
    input_series:
      - series: 'drcm_takeovers_total{job="drcm",cluster="web",instance="n2",cause="death"}'
        values: '0+1x20'
      - series: 'drcm_failbacks_total{job="drcm",cluster="web",instance="n2",cause="failback"}'
        values: '0+1x20'
    alert_rule_test:
      - alertname: DrcmFlapping
        eval_time: 150s
        exp_alerts:
          - exp_labels: { cluster: web, severity: warning }
            exp_annotations: 
              summary: "Resources of web move back and forth"
              description: "More than twelve moves within an hour."
              runbook: ops/prometheus/runbook.md#drcmflapping
  - name: a failover to the home node, and one of a database whose server has crashed
    interval: 15s
    input_series:
      - series: 'drcm_failbacks_total{job="drcm",cluster="web",instance="n1",cause="death"}'
        values: '0x4 2x20'
      - series: 'drcm_last_failover_timestamp_seconds{job="drcm",cluster="web",instance="n1",node="n2",cause="primary"}'
        values: '_x4 60x20'
    promql_expr_test:
      - expr: count by (cause) (ALERTS{alertname="DrcmTakeover"})
        eval_time: 150s
        exp_samples:
          - { labels: '{cause="death"}', value: 1 }
          - { labels: '{cause="primary"}', value: 1 }
  - name: one dead host with 300 addresses is no flapping
    interval: 15s
    input_series:
      - series: 'drcm_takeovers_total{job="drcm",cluster="web",instance="n2",cause="death"}'
        values: '0x2 300x20'
      - series: 'drcm_failbacks_total{job="drcm",cluster="web",instance="n2",cause="failback"}'
        values: '0x6 300x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 150s
        exp_samples:
          - { labels: '{alertname="DrcmTakeover"}', value: 1 }
  - name: a node that is cut off hides no alert, and an election ends none
    interval: 15s
    input_series:
      - series: 'drcm_quorum{job="drcm",cluster="web",instance="n1"}'
        values: '0x12'
      - series: 'drcm_quorum_margin{job="drcm",cluster="web",instance="n1"}'
        values: '-1x12'
      - series: 'drcm_slot_started{job="drcm",cluster="web",instance="n1",slot="ip:web@n1",kind="ip"}'
        values: '1x12'
      - series: 'drcm_database_standby_ready{job="drcm",cluster="web",instance="n1",database="shop"}'
        values: '2x12'
      - series: 'drcm_quorum{job="drcm",cluster="web",instance="n2"}'
        values: '1x8 0 1x3'
      - series: 'drcm_quorum_margin{job="drcm",cluster="web",instance="n2"}'
        values: '1x12'
      - series: 'drcm_slot_started{job="drcm",cluster="web",instance="n2",slot="ip:web@n1",kind="ip"}'
        values: '0x12'
      - series: 'drcm_database_standby_ready{job="drcm",cluster="web",instance="n2",database="shop"}'
        values: '0x12'
      - series: 'drcm_database_primary{job="drcm",cluster="web",instance="n2",database="shop"}'
        values: '1x12'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 150s
        exp_samples:
          - { labels: '{alertname="DrcmNoStandby"}', value: 1 }
          - { labels: '{alertname="DrcmResourceNotRunning"}', value: 1 }
  - name: DrcmQuorumMarginLow
    interval: 15s
    input_series:
      - series: 'drcm_quorum_margin{job="drcm",cluster="web",instance="n1"}'
        values: '0x20'
      - series: 'drcm_quorum{job="drcm",cluster="web",instance="n1"}'
        values: '1x20'
    alert_rule_test:
      - alertname: DrcmQuorumMarginLow
        eval_time: 180s
        exp_alerts:
          - exp_labels: { cluster: web, severity: warning }
            exp_annotations: 
              summary: "If one more voter fails, web has no quorum"
              description: "Only a bare majority of the voters is connected."
              runbook: ops/prometheus/runbook.md#drcmquorummarginlow
  - name: DrcmLeaseThin
    interval: 15s
    input_series:
      - series: 'drcm_lease_remaining_min_seconds{job="drcm",cluster="web",instance="n1"}'
        values: '0.1x30'
      - series: 'drcm_lease_length_seconds{job="drcm",cluster="web",instance="n1"}'
        values: '1x30'
      - series: 'drcm_quorum{job="drcm",cluster="web",instance="n1"}'
        values: '1x30'
    alert_rule_test:
      - alertname: DrcmLeaseThin
        eval_time: 360s
        exp_alerts:
          - exp_labels: { job: drcm, cluster: web, instance: n1, severity: warning }
            exp_annotations: 
              summary: "The lease of n1 of web is renewed late"
              description: "Less than a quarter of it was left: with a longer delay, the node releases its exclusive resources."
              runbook: ops/prometheus/runbook.md#drcmleasethin
  - name: DrcmKeepAliveLoss
    interval: 15s
    input_series:
      - series: 'drcm_keep_alives_sent_total{job="drcm",cluster="web",instance="n1",peer="n2"}'
        values: '0+150x60'
      - series: 'drcm_keep_alives_answered_total{job="drcm",cluster="web",instance="n1",peer="n2"}'
        values: '0+120x60'
      - series: 'drcm_node_up{job="drcm",cluster="web",instance="n1",node="n2"}'
        values: '1x60'
    alert_rule_test:
      - alertname: DrcmKeepAliveLoss
        eval_time: 700s
        exp_alerts:
          - exp_labels: { cluster: web, instance: n1, peer: n2, severity: warning }
            exp_annotations: 
              summary: "n1 of web gets no answer to 20% of its keep-alives to n2"
              description: "Lost on the way there or back."
              runbook: ops/prometheus/runbook.md#drcmkeepaliveloss
  - name: DrcmProtectionMissing
    interval: 15s
    input_series:
      - series: 'drcm_protection_missing{job="drcm",cluster="web",instance="n1",by="guard"}'
        values: '1x20'
    alert_rule_test:
      - alertname: DrcmProtectionMissing
        eval_time: 180s
        exp_alerts:
          - exp_labels: { cluster: web, instance: n1, by: guard, severity: critical }
            exp_annotations: 
              summary: "n1 of web lacks a protection: guard"
              description: "It is configured but missing."
              runbook: ops/prometheus/runbook.md#drcmprotectionmissing
  - name: DrcmNodeTrouble
    interval: 15s
    input_series:
      - series: 'drcm_trouble{job="drcm",cluster="web",instance="n1"}'
        values: '1x20'
    alert_rule_test:
      - alertname: DrcmNodeTrouble
        eval_time: 120s
        exp_alerts:
          - exp_labels: { cluster: web, instance: n1, severity: critical }
            exp_annotations: 
              summary: "n1 of web has failed to write to its disk"
              description: "It gets no resources until the disk has worked for 30 s."
              runbook: ops/prometheus/runbook.md#drcmnodetrouble
  - name: DrcmCheckBad
    interval: 15s
    input_series:
      - series: 'drcm_check_good{job="drcm",cluster="web",instance="n1",node="n2",check="haproxy"}'
        values: '0x20'
    alert_rule_test:
      - alertname: DrcmCheckBad
        eval_time: 120s
        exp_alerts:
          - exp_labels: { cluster: web, node: n2, check: haproxy, severity: warning }
            exp_annotations: 
              summary: "The check haproxy is bad on n2 of web"
              description: "What needs it runs on other nodes, if one of them is better."
              runbook: ops/prometheus/runbook.md#drcmcheckbad
  - name: DrcmNoStandby
    interval: 15s
    input_series:
      - series: 'drcm_database_standby_ready{job="drcm",cluster="web",instance="n1",database="shop"}'
        values: '0x20'
      - series: 'drcm_database_primary{job="drcm",cluster="web",instance="n1",database="shop"}'
        values: '1x20'
      - series: 'drcm_database_standby_ready{job="drcm",cluster="web",instance="n1",database="down"}'
        values: '0x20'
      - series: 'drcm_database_primary{job="drcm",cluster="web",instance="n1",database="down"}'
        values: '0x20'
    alert_rule_test:
      - alertname: DrcmNoStandby
        eval_time: 120s
        exp_alerts:
          - exp_labels: { cluster: web, database: shop, severity: warning }
            exp_annotations: 
              summary: "No replica can take over the database shop of web"
              description: "If its primary fails now, the database is down until that host is back."
              runbook: ops/prometheus/runbook.md#drcmnostandby
  - name: DrcmStandbyLate
    interval: 15s
    input_series:
      - series: 'drcm_database_delay_seconds{job="drcm",cluster="web",instance="n1",database="shop",node="n2"}'
        values: '90x40'
    alert_rule_test:
      - alertname: DrcmStandbyLate
        eval_time: 8m
        exp_alerts:
          - exp_labels: { cluster: web, database: shop, node: n2, severity: warning }
            exp_annotations: 
              summary: "The database shop on n2 of web is 1m 30s behind"
              description: "Queries there see old rows, and a takeover by this standby takes longer."
              runbook: ops/prometheus/runbook.md#drcmstandbylate
  - name: DrcmCopyBehind
    interval: 15s
    input_series:
      - series: 'drcm_directory_copy_current{job="drcm",cluster="web",instance="n1",replication="www",node="n1"}'
        values: '1x40'
      - series: 'drcm_directory_copy_current{job="drcm",cluster="web",instance="n1",replication="www",node="n2"}'
        values: '0x40'
    alert_rule_test:
      - alertname: DrcmCopyBehind
        eval_time: 8m
        exp_alerts:
          - exp_labels: { cluster: web, replication: www, node: n2, severity: warning }
            exp_annotations:
              summary: "The copy of www on n2 of web is behind"
              description: "It has missed pushes, so a takeover by this node would serve old files."
              runbook: ops/prometheus/runbook.md#drcmcopybehind
  - name: DrcmConfigDiffers
    interval: 15s
    input_series:
      - series: 'drcm_node_config_matches{job="drcm",cluster="web",instance="n1",node="n2"}'
        values: '0x60'
    alert_rule_test:
      - alertname: DrcmConfigDiffers
        eval_time: 660s
        exp_alerts:
          - exp_labels: { cluster: web, node: n2, severity: warning }
            exp_annotations: 
              summary: "The cm.cfg of n2 of web is not the one in force"
              description: "It was changed but not applied."
              runbook: ops/prometheus/runbook.md#drcmconfigdiffers
  - name: DrcmLeaderChanges
    interval: 15s
    input_series:
      - series: 'drcm_raft_leader_changes_total{job="drcm",cluster="web",instance="n1"}'
        values: '0x2 9x20'
    alert_rule_test:
      - alertname: DrcmLeaderChanges
        eval_time: 150s
        exp_alerts:
          - exp_labels: { cluster: web, severity: warning }
            exp_annotations: 
              summary: "The log of web changes its leader too often"
              description: "More than four times within an hour. Each change delays decisions by about an election."
              runbook: ops/prometheus/runbook.md#drcmleaderchanges
  - name: DrcmLogFlushSlow
    interval: 15s
    input_series:
      - series: 'drcm_log_flush_duration_seconds_bucket{job="drcm",cluster="web",instance="n1",le="0.1"}'
        values: '0+1x120'
      - series: 'drcm_log_flush_duration_seconds_bucket{job="drcm",cluster="web",instance="n1",le="0.2"}'
        values: '0+10x120'
      - series: 'drcm_log_flush_duration_seconds_bucket{job="drcm",cluster="web",instance="n1",le="+Inf"}'
        values: '0+10x120'
    alert_rule_test:
      - alertname: DrcmLogFlushSlow
        eval_time: 1000s
        exp_alerts:
          - exp_labels: { cluster: web, instance: n1, severity: warning }
            exp_annotations: 
              summary: "The disk of n1 of web flushes slowly"
              description: "One flush of the log in a hundred takes more than 0.1 s; every takeover waits for several."
              runbook: ops/prometheus/runbook.md#drcmlogflushslow
  - name: DrcmApplyLag
    interval: 15s
    input_series:
      - series: 'drcm_log_apply_lag{job="drcm",cluster="web",instance="n1"}'
        values: '500x20'
    alert_rule_test:
      - alertname: DrcmApplyLag
        eval_time: 120s
        exp_alerts:
          - exp_labels: { job: drcm, cluster: web, instance: n1, severity: warning }
            exp_annotations: 
              summary: "n1 of web lags behind the log"
              description: "It applies committed events late."
              runbook: ops/prometheus/runbook.md#drcmapplylag
  - name: DrcmAuditLag
    interval: 15s
    input_series:
      - series: 'drcm_audit_lag{job="drcm",cluster="web",instance="n1"}'
        values: '5000x60'
    alert_rule_test:
      - alertname: DrcmAuditLag
        eval_time: 660s
        exp_alerts:
          - exp_labels: { job: drcm, cluster: web, instance: n1, severity: warning }
            exp_annotations: 
              summary: "The audit history of n1 of web lags behind"
              description: "The cluster does not wait for it, but `drcm audit` on that node lacks the newest events."
              runbook: ops/prometheus/runbook.md#drcmauditlag
  - name: DrcmResourceFailing
    interval: 15s
    input_series:
      - series: 'drcm_slot_failures{job="drcm",cluster="web",instance="n1",slot="service:web@n1"}'
        values: '2x20'
    alert_rule_test:
      - alertname: DrcmResourceFailing
        eval_time: 120s
        exp_alerts:
          - exp_labels: { cluster: web, slot: "service:web@n1", severity: warning }
            exp_annotations: 
              summary: "service:web@n1 of web has failed"
              description: "Its starts or checks fail. After migration_threshold failures it moves to another node."
              runbook: ops/prometheus/runbook.md#drcmresourcefailing
  - name: DrcmMaintenance
    interval: 15s
    input_series:
      - series: 'drcm_maintenance{job="drcm",cluster="web",instance="n1"}'
        values: '1x1000'
    alert_rule_test:
      - alertname: DrcmMaintenance
        eval_time: 14460s
        exp_alerts:
          - exp_labels: { cluster: web, severity: info }
            exp_annotations: 
              summary: "Maintenance of web has been on for four hours"
              description: "What is in maintenance is not started, moved or stopped, and not taken over if its node dies."
              runbook: ops/prometheus/runbook.md#drcmmaintenance
  - name: DrcmMaintenance of a part
    interval: 15s
    input_series:
      - series: 'drcm_maintenance{job="drcm",cluster="web",instance="n1"}'
        values: '0x1000'
      - series: 'drcm_maintenance_parts{job="drcm",cluster="web",instance="n1"}'
        values: '2x1000'
    alert_rule_test:
      - alertname: DrcmMaintenance
        eval_time: 14460s
        exp_alerts:
          - exp_labels: { cluster: web, severity: info }
            exp_annotations: 
              summary: "Maintenance of web has been on for four hours"
              description: "What is in maintenance is not started, moved or stopped, and not taken over if its node dies."
              runbook: ops/prometheus/runbook.md#drcmmaintenance
  - name: DrcmTwoDaemons
    interval: 15s
    input_series:
      - series: 'drcm_lease_happenings_total{job="drcm",cluster="web",instance="n1",what="two_daemons"}'
        values: '0x4 1x20'
    alert_rule_test:
      - alertname: DrcmTwoDaemons
        eval_time: 150s
        exp_alerts:
          - exp_labels: { job: drcm, cluster: web, instance: n1, what: two_daemons, severity: critical }
            exp_annotations: 
              summary: "Two daemons run under one name in web"
              description: "Seen by n1; the older run is refused."
              runbook: ops/prometheus/runbook.md#drcmtwodaemons
  - name: DrcmStrangers
    interval: 15s
    input_series:
      - series: 'drcm_datagrams_rejected_total{job="drcm",cluster="web",instance="n1",reason="bad_signature"}'
        values: '0+60x120'
    alert_rule_test:
      - alertname: DrcmStrangers
        eval_time: 1000s
        exp_alerts:
          - exp_labels: { cluster: web, instance: n1, severity: warning }
            exp_annotations: 
              summary: "n1 of web receives invalid keep-alives"
              description: "More than one datagram a second has a wrong key, version or format."
              runbook: ops/prometheus/runbook.md#drcmstrangers
  - name: DrcmLoopSlow
    interval: 15s
    input_series:
      - series: 'drcm_loop_answer_time_seconds{job="drcm",cluster="web",instance="n1"}'
        values: '1x20'
    alert_rule_test:
      - alertname: DrcmLoopSlow
        eval_time: 180s
        exp_alerts:
          - exp_labels: { job: drcm, cluster: web, instance: n1, severity: warning }
            exp_annotations: 
              summary: "The daemon of n1 of web answers slowly"
              description: "Its loop took more than half a second to answer a scrape."
              runbook: ops/prometheus/runbook.md#drcmloopslow
  - name: all is well
    interval: 15s
    input_series:
      - series: 'up{job="drcm",cluster="web",instance="n1"}'
        values: '1x200'
      - series: 'drcm_quorum{job="drcm",cluster="web",instance="n1"}'
        values: '1x200'
      - series: 'drcm_quorum_margin{job="drcm",cluster="web",instance="n1"}'
        values: '1x200'
      - series: 'drcm_trouble{job="drcm",cluster="web",instance="n1"}'
        values: '0x200'
      - series: 'drcm_maintenance{job="drcm",cluster="web",instance="n1"}'
        values: '0x200'
      - series: 'drcm_node_up{job="drcm",cluster="web",instance="n1",node="n2"}'
        values: '1x200'
      - series: 'drcm_node_config_matches{job="drcm",cluster="web",instance="n1",node="n1"}'
        values: '1x200'
      - series: 'drcm_slot_started{job="drcm",cluster="web",instance="n1",slot="ip:web@n1",kind="ip"}'
        values: '1x200'
      - series: 'drcm_slot_at_home{job="drcm",cluster="web",instance="n1",slot="ip:web@n1",kind="ip"}'
        values: '1x200'
      - series: 'drcm_slot_failures{job="drcm",cluster="web",instance="n1",slot="ip:web@n1",kind="ip"}'
        values: '0x200'
      - series: 'drcm_slots{job="drcm",cluster="web",instance="n1",phase="unknown"}'
        values: '0x200'
      - series: 'drcm_lease_remaining_min_seconds{job="drcm",cluster="web",instance="n1"}'
        values: '0.85x200'
      - series: 'drcm_lease_length_seconds{job="drcm",cluster="web",instance="n1"}'
        values: '1x200'
      - series: 'drcm_keep_alives_sent_total{job="drcm",cluster="web",instance="n1",peer="n2"}'
        values: '0+150x200'
      - series: 'drcm_keep_alives_answered_total{job="drcm",cluster="web",instance="n1",peer="n2"}'
        values: '0+150x200'
      - series: 'drcm_protection_missing{job="drcm",cluster="web",instance="n1",by="guard"}'
        values: '0x200'
      - series: 'drcm_check_good{job="drcm",cluster="web",instance="n1",node="n2",check="haproxy"}'
        values: '1x200'
      - series: 'drcm_database_primary{job="drcm",cluster="web",instance="n1",database="shop"}'
        values: '1x200'
      - series: 'drcm_database_standby_ready{job="drcm",cluster="web",instance="n1",database="shop"}'
        values: '1x200'
      - series: 'drcm_database_delay_seconds{job="drcm",cluster="web",instance="n1",database="shop",node="n2"}'
        values: '0.1x200'
      - series: 'drcm_takeovers_total{job="drcm",cluster="web",instance="n1",cause="death"}'
        values: '3x200'
      - series: 'drcm_failbacks_total{job="drcm",cluster="web",instance="n1",cause="failback"}'
        values: '3x200'
      - series: 'drcm_raft_leader_changes_total{job="drcm",cluster="web",instance="n1"}'
        values: '2x200'
      - series: 'drcm_log_apply_lag{job="drcm",cluster="web",instance="n1"}'
        values: '0x200'
      - series: 'drcm_audit_lag{job="drcm",cluster="web",instance="n1"}'
        values: '2x200'
      - series: 'drcm_loop_answer_time_seconds{job="drcm",cluster="web",instance="n1"}'
        values: '0.001x200'
      - series: 'drcm_datagrams_rejected_total{job="drcm",cluster="web",instance="n1",reason="bad_signature"}'
        values: '4x200'
      - series: 'drcm_lease_happenings_total{job="drcm",cluster="web",instance="n1",what="two_daemons"}'
        values: '0x200'
    alert_rule_test:
      - { alertname: DrcmNoQuorum, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmNodeUnreachable, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmNodeDown, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmResourceNotRunning, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmResourceUnknown, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmResourceAwayFromHome, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmTakeover, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmFlapping, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmQuorumMarginLow, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmLeaseThin, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmKeepAliveLoss, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmProtectionMissing, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmNodeTrouble, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmCheckBad, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmNoStandby, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmStandbyLate, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmCopyBehind, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmConfigDiffers, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmLeaderChanges, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmLogFlushSlow, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmApplyLag, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmAuditLag, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmResourceFailing, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmMaintenance, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmTwoDaemons, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmStrangers, eval_time: 45m, exp_alerts: [] }
      - { alertname: DrcmLoopSlow, eval_time: 45m, exp_alerts: [] }
    promql_expr_test:
      - expr: instance_peer:drcm_keep_alive_loss:ratio5m
        eval_time: 45m
        exp_samples:
          - { labels: 'instance_peer:drcm_keep_alive_loss:ratio5m{cluster="web",instance="n1",peer="n2"}', value: 0 }
      - expr: cluster_slot:drcm_slot_started:avg1d
        eval_time: 45m
        exp_samples:
          - { labels: 'cluster_slot:drcm_slot_started:avg1d{cluster="web",kind="ip",slot="ip:web@n1"}', value: 1 }

  - name: only the node that stayed on has counted an outage without a quorum
    interval: 15s
    input_series:
      - { series: 'up{job="drcm",cluster="web",instance="n1"}', values: '0x9 1x10' }
      - { series: 'up{job="drcm",cluster="web",instance="n3"}', values: '1x20' }
      - { series: 'drcm_quorum_margin{cluster="web",instance="n1"}', values: '_x10 0x10' }
      - { series: 'drcm_quorum_margin{cluster="web",instance="n3"}', values: '-1x9 0x10' }
      - { series: 'drcm_slot_outage_seconds_total{cluster="web",instance="n1",slot="ip:a@n1"}', values: '_x10 0x10' }
      - { series: 'drcm_slot_outage_seconds_total{cluster="web",instance="n3",slot="ip:a@n1"}', values: '0x9 80x10' }
    promql_expr_test:
      - expr: sum(cluster_slot:drcm_slot_outage_seconds:rate2m) > bool 0.5
        eval_time: 3m
        exp_samples:
          - { labels: '{}', value: 1 }
