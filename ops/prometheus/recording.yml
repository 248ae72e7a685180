# Used by alerts.yml. Every node with a quorum reports the whole cluster, so these rules take the maximum.
groups:
  - name: drcm-recording
    rules:
      # Below feature level 5, a node that is cut off still reports its last state. An election excludes no node.
      - record: instance:drcm_view_outdated:bool
        expr: 1 - drcm_quorum and drcm_quorum_margin < 0 or 1 - max_over_time(drcm_quorum[1m])
      - record: cluster_slot:drcm_slot_started:max
        expr: >-
          max by (cluster, slot, kind) (drcm_slot_started
          unless on (cluster, instance) instance:drcm_view_outdated:bool == 1)
      - record: cluster_slot:drcm_slot_started:avg1d
        expr: avg_over_time(cluster_slot:drcm_slot_started:max[1d])
      - record: cluster_cause:drcm_takeovers:increase1h
        expr: max by (cluster, cause) (increase(drcm_takeovers_total[1h]))
      - record: cluster_cause:drcm_failbacks:increase1h
        expr: max by (cluster, cause) (increase(drcm_failbacks_total[1h]))
      - record: instance_peer:drcm_keep_alive_loss:ratio5m
        expr: >-
          clamp_min(1 - sum by (cluster, instance, peer) (rate(drcm_keep_alives_answered_total[5m]))
          / sum by (cluster, instance, peer) (rate(drcm_keep_alives_sent_total[5m])), 0)
      - record: instance_peer:drcm_keep_alive_round_trip_seconds:mean5m
        expr: >-
          sum by (cluster, instance, peer) (rate(drcm_keep_alive_round_trips_seconds_total[5m]))
          / sum by (cluster, instance, peer) (rate(drcm_keep_alives_answered_total[5m]))
      - record: instance:drcm_log_flush_duration_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(drcm_log_flush_duration_seconds_bucket[5m])))
      - record: instance:drcm_log_append_duration_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(drcm_log_append_duration_seconds_bucket[5m])))
      # A node that is cut off does not see that another one has taken over. One that was off has missed the outage.
      # They count only if all nodes are like that.
      - record: cluster_slot:drcm_slot_outage_seconds:rate2m
        expr: >-
          max by (cluster, slot, kind) (rate(drcm_slot_outage_seconds_total[2m])
          unless on (cluster, instance)
          (min_over_time(drcm_quorum_margin[2m]) < 0 or min_over_time(up{job="drcm"}[2m]) == 0))
          or max by (cluster, slot, kind) (rate(drcm_slot_outage_seconds_total[2m]))
      - record: cluster_slot:drcm_slot_availability:ratio1d
        expr: 1 - avg_over_time(cluster_slot:drcm_slot_outage_seconds:rate2m[1d])
