# Each alert has a section in runbook.md and a test in alerts.test.yml (promtool test rules alerts.test.yml).
groups:
  - name: drcm
    rules:
      - alert: DrcmNoQuorum
        expr: max by (cluster) (drcm_quorum) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "No node of {{ $labels.cluster }} has a quorum"
          description: "Nothing is started or moved, and exclusive resources are released when their lease ends."
          runbook: ops/prometheus/runbook.md#drcmnoquorum
      - alert: DrcmNodeUnreachable
        expr: 'up{job="drcm"} == 0'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} cannot be scraped"
          description: "Its host, daemon, HTTP port or network is down."
          runbook: ops/prometheus/runbook.md#drcmnodeunreachable
      - alert: DrcmNodeDown
        expr: >-
          max by (cluster, node) (drcm_node_status{status="down"}
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is down"
          description: "A majority of the voters has declared it dead; its resources run on backup nodes."
          runbook: ops/prometheus/runbook.md#drcmnodedown
      - alert: DrcmResourceNotRunning
        expr: cluster_slot:drcm_slot_started:max == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.slot }} of {{ $labels.cluster }} runs nowhere"
          description: "No node has reported that it runs."
          runbook: ops/prometheus/runbook.md#drcmresourcenotrunning
      - alert: DrcmResourceUnknown
        expr: >-
          max by (cluster) (drcm_slots{phase="unknown"}
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} of the resources of {{ $labels.cluster }} may still run on a node that is down or could not stop them"
          description: "No other node starts them until it is certain that they are stopped."
          runbook: ops/prometheus/runbook.md#drcmresourceunknown
      - alert: DrcmResourceAwayFromHome
        expr: >-
          max by (cluster, slot) (drcm_slot_at_home
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 0
        for: 6h
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.slot }} of {{ $labels.cluster }} has been away from home for six hours"
          description: "It runs on a backup node, or nowhere."
          runbook: ops/prometheus/runbook.md#drcmresourceawayfromhome
      - alert: DrcmTakeover
        expr: >-
          max by (cluster, cause) (
          cluster_cause:drcm_takeovers:increase1h{cause=~"death|fenced|reboot|failures|trouble|link"} > 0
          or cluster_cause:drcm_failbacks:increase1h{cause=~"death|fenced|reboot|failures|trouble|link"} > 0
          or sgn(drcm_last_failover_timestamp_seconds > time() - 3600))
        labels: { severity: info }
        annotations:
          summary: "Resources of {{ $labels.cluster }} were taken over in the last hour: {{ $labels.cause }}"
          description: "After a fault, another node has started them: a backup node, or their home node."
          runbook: ops/prometheus/runbook.md#drcmtakeover
      - alert: DrcmFlapping
        # One failover with its failback is no flapping, however many resources it moves.
        expr: >-
          sum by (cluster) (cluster_cause:drcm_takeovers:increase1h)
          + sum by (cluster) (cluster_cause:drcm_failbacks:increase1h) > 12
          and max by (cluster) (
          sum by (cluster, instance) (changes(drcm_takeovers_total[1h]))
          + sum by (cluster, instance) (changes(drcm_failbacks_total[1h]))) > 4
        labels: { severity: warning }
        annotations:
          summary: "Resources of {{ $labels.cluster }} move back and forth"
          description: "More than twelve moves within an hour."
          runbook: ops/prometheus/runbook.md#drcmflapping
      - alert: DrcmQuorumMarginLow
        expr: min by (cluster) (drcm_quorum_margin and on (cluster, instance) drcm_quorum == 1) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "If one more voter fails, {{ $labels.cluster }} has no quorum"
          description: "Only a bare majority of the voters is connected."
          runbook: ops/prometheus/runbook.md#drcmquorummarginlow
      - alert: DrcmLeaseThin
        expr: drcm_lease_remaining_min_seconds < 0.25 * drcm_lease_length_seconds and on (cluster, instance) drcm_quorum == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The lease of {{ $labels.instance }} of {{ $labels.cluster }} is renewed late"
          description: "Less than a quarter of it was left: with a longer delay, the node releases its exclusive resources."
          runbook: ops/prometheus/runbook.md#drcmleasethin
      - alert: DrcmKeepAliveLoss
        expr: >-
          instance_peer:drcm_keep_alive_loss:ratio5m > 0.05
          and on (cluster, peer) label_replace(max by (cluster, node) (drcm_node_up
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 1, "peer", "$1", "node", "(.*)")
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} gets no answer to {{ $value | humanizePercentage }} of its keep-alives to {{ $labels.peer }}"
          description: "Lost on the way there or back."
          runbook: ops/prometheus/runbook.md#drcmkeepaliveloss
      - alert: DrcmProtectionMissing
        expr: max by (cluster, instance, by) (drcm_protection_missing) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} lacks a protection: {{ $labels.by }}"
          description: "It is configured but missing."
          runbook: ops/prometheus/runbook.md#drcmprotectionmissing
      - alert: DrcmNodeTrouble
        expr: max by (cluster, instance) (drcm_trouble) == 1
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} has failed to write to its disk"
          description: "It gets no resources until the disk has worked for 30 s."
          runbook: ops/prometheus/runbook.md#drcmnodetrouble
      - alert: DrcmCheckBad
        expr: >-
          min by (cluster, node, check) (drcm_check_good
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The check {{ $labels.check }} is bad on {{ $labels.node }} of {{ $labels.cluster }}"
          description: "What needs it runs on other nodes, if one of them is better."
          runbook: ops/prometheus/runbook.md#drcmcheckbad
      - alert: DrcmNoStandby
        expr: >-
          max by (cluster, database) (drcm_database_standby_ready
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 0
          and max by (cluster, database) (drcm_database_primary
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "No replica can take over the database {{ $labels.database }} of {{ $labels.cluster }}"
          description: "If its primary fails now, the database is down until that host is back."
          runbook: ops/prometheus/runbook.md#drcmnostandby
      - alert: DrcmStandbyLate
        expr: >-
          min by (cluster, database, node) (drcm_database_delay_seconds
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The database {{ $labels.database }} on {{ $labels.node }} of {{ $labels.cluster }} is {{ $value | humanizeDuration }} behind"
          description: "Queries there see old rows, and a takeover by this standby takes longer."
          runbook: ops/prometheus/runbook.md#drcmstandbylate
      - alert: DrcmCopyBehind
        expr: >-
          max by (cluster, replication, node) (drcm_directory_copy_current
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The copy of {{ $labels.replication }} on {{ $labels.node }} of {{ $labels.cluster }} is behind"
          description: "It has missed pushes, so a takeover by this node would serve old files."
          runbook: ops/prometheus/runbook.md#drcmcopybehind
      - alert: DrcmConfigDiffers
        expr: >-
          min by (cluster, node) (drcm_node_config_matches
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The cm.cfg of {{ $labels.node }} of {{ $labels.cluster }} is not the one in force"
          description: "It was changed but not applied."
          runbook: ops/prometheus/runbook.md#drcmconfigdiffers
      - alert: DrcmLeaderChanges
        expr: max by (cluster) (increase(drcm_raft_leader_changes_total[1h])) > 4
        labels: { severity: warning }
        annotations:
          summary: "The log of {{ $labels.cluster }} changes its leader too often"
          description: "More than four times within an hour. Each change delays decisions by about an election."
          runbook: ops/prometheus/runbook.md#drcmleaderchanges
      - alert: DrcmLogFlushSlow
        expr: instance:drcm_log_flush_duration_seconds:p99_5m > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} of {{ $labels.cluster }} flushes slowly"
          description: "One flush of the log in a hundred takes more than 0.1 s; every takeover waits for several."
          runbook: ops/prometheus/runbook.md#drcmlogflushslow
      - alert: DrcmApplyLag
        expr: drcm_log_apply_lag > 100
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} lags behind the log"
          description: "It applies committed events late."
          runbook: ops/prometheus/runbook.md#drcmapplylag
      - alert: DrcmAuditLag
        expr: drcm_audit_lag > 1000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The audit history of {{ $labels.instance }} of {{ $labels.cluster }} lags behind"
          description: "The cluster does not wait for it, but `drcm audit` on that node lacks the newest events."
          runbook: ops/prometheus/runbook.md#drcmauditlag
      - alert: DrcmResourceFailing
        expr: >-
          max by (cluster, slot) (drcm_slot_failures
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.slot }} of {{ $labels.cluster }} has failed"
          description: "Its starts or checks fail. After migration_threshold failures it moves to another node."
          runbook: ops/prometheus/runbook.md#drcmresourcefailing
      - alert: DrcmMaintenance
        expr: >-
          max by (cluster) (drcm_maintenance
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) == 1
          or max by (cluster) (drcm_maintenance_parts
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1) > 0
        for: 4h
        labels: { severity: info }
        annotations:
          summary: "Maintenance of {{ $labels.cluster }} has been on for four hours"
          description: "What is in maintenance is not started, moved or stopped, and not taken over if its node dies."
          runbook: ops/prometheus/runbook.md#drcmmaintenance
      - alert: DrcmTwoDaemons
        expr: 'increase(drcm_lease_happenings_total{what="two_daemons"}[10m]) > 0'
        labels: { severity: critical }
        annotations:
          summary: "Two daemons run under one name in {{ $labels.cluster }}"
          description: "Seen by {{ $labels.instance }}; the older run is refused."
          runbook: ops/prometheus/runbook.md#drcmtwodaemons
      - alert: DrcmStrangers
        expr: 'sum by (cluster, instance) (rate(drcm_datagrams_rejected_total{reason!~"replayed|stale_incarnation|misdirected|queue_full"}[5m])) > 1'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.cluster }} receives invalid keep-alives"
          description: "More than one datagram a second has a wrong key, version or format."
          runbook: ops/prometheus/runbook.md#drcmstrangers
      - alert: DrcmLoopSlow
        expr: drcm_loop_answer_time_seconds > 0.5
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The daemon of {{ $labels.instance }} of {{ $labels.cluster }} answers slowly"
          description: "Its loop took more than half a second to answer a scrape."
          runbook: ops/prometheus/runbook.md#drcmloopslow
