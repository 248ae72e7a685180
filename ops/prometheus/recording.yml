# Used by several panels and alerts. Every node reports the whole cluster, so metrics of slots and nodes are the maximum over all nodes.
groups:
  - name: drcm-recording
    rules:
      - record: cluster_slot:drcm_slot_started:max
        expr: max by (cluster, slot, kind) (drcm_slot_started)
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
      - record: cluster_slot:drcm_slot_availability:ratio1d
        expr: 1 - max by (cluster, slot, kind) (rate(drcm_slot_outage_seconds_total[1d]))
