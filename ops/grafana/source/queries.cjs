// The PromQL that both dashboards share. Each result has the label "cluster". The value -1 means "unknown".

/** @param scope The matcher for the label "cluster". */
module.exports = (scope) => {
  const metric = (name, ...matchers) => `${name}{${[scope, ...matchers].join(',')}}`;
  const drcm = (name, ...matchers) => metric(`drcm_${name}`, ...matchers);

  // Below feature level 5, a node that is cut off still reports its last state. An election excludes no node.
  const outOfDate = `(${drcm('quorum')} == 0 and `
    + `(${drcm('quorum_margin')} < 0 or max_over_time(${drcm('quorum')}[1m]) == 0))`;
  const current = (series) => `(${series} unless on (cluster, instance) ${outOfDate})`;
  const known = (name, ...matchers) => current(drcm(name, ...matchers));

  const constant = (value, series, by = 'cluster') => `${value} * group by (${by}) (${series})`;
  const targets = metric('up', 'job="drcm"');
  const informed = known('maintenance');
  const orUnknown = (value) => `${value} or ${constant(-1, targets)}`;
  const count = (series) => orUnknown(`count by (cluster) (${series}) or ${constant(0, informed)}`);
  const asNode = (series) => `label_replace(${series}, "node", "$1", "instance", "(.*)")`;

  // For the present, one node that confirms a state is enough: another may only lack a link to the owner.
  // Learners of a large cluster receive few reports, and have no margin. Over a time, the worst state counts.
  const state = (by, name, read) => (read === drcm
    ? `max by (cluster, ${by}) (${drcm(name)} unless on (cluster, instance) ${drcm('quorum_margin')} < 0)`
    : `min by (cluster, ${by}) (${read(name)})`);

  // Each state has a second form, for nodes below feature level 5. "read" gives the series of a metric.
  const nodeState = (read = drcm) => `(${state('node', 'node_state', read)}`
    + ` or min by (cluster, node) ${current(`${read('node_up')} * (4 - 2 * ${drcm('node_standby')})`)})`;
  const slotState = (read = drcm) => `(${state('slot', 'slot_state', read)}`
    + ` or min by (cluster, slot) ${current(`${read('slot_started')} * (2 + ${read('slot_at_home')})`)}`
    + ` or ${constant(4, known('slot_failures'), 'cluster, slot')})`;

  // A node that is cut off does not see that another one has taken over. One that was off has missed the outage.
  // They count only if all nodes are like that.
  const outageRate = `rate(${drcm('slot_outage_seconds_total')}[$__rate_interval])`;
  const outageShare = `(max by (cluster, slot) (${outageRate} unless on (cluster, instance)`
    + ` (min_over_time(${drcm('quorum_margin')}[$__rate_interval]) < 0`
    + ` or min_over_time(${targets}[$__rate_interval]) == 0)) or max by (cluster, slot) (${outageRate}))`;
  const stopped = `(max_over_time(${drcm('slot_state')}[$__rate_interval]) == 4`
    + ` or (${drcm('slot_failures')} unless ${drcm('slot_started')}))`;
  const downShare = `(${outageShare} unless on (cluster, slot) ${stopped})`;

  // The counters add an outage without a quorum only when the quorum returns. Until then, any figure would be too high.
  const unknownSlots = constant(-1, drcm('slot_outage_seconds_total'), 'cluster, slot');
  const unseenSlots = `(${unknownSlots} unless on (cluster) ${informed})`;
  const slotAvailability = `${unseenSlots} or clamp_min(1 - avg_over_time(${downShare}[$__range:$__interval]), 0)`;

  // A node that only lacks its link to the leader calls the cluster critical. Nodes with a quorum come first.
  const healthOf = (nodes) => `max by (cluster) (${drcm('health')} and on (cluster, instance) ${nodes})`;
  const reportedHealth = `(${healthOf(`${drcm('quorum')} == 1`)} or ${healthOf(drcm('maintenance'))})`;
  const silent = constant(3, `${targets} unless on (cluster) ${drcm('quorum')}`);
  const uninformed = constant(2, `${drcm('quorum')} unless on (cluster) ${informed}`);
  const mayFail = `(${drcm('voters_may_fail')} or ${drcm('quorum_margin')})`;
  const firingWith = (...matchers) => metric('ALERTS', 'alertstate="firing"', 'alertname=~"Drcm.*"', ...matchers);
  const firing = firingWith();

  return {
    metric, drcm, current, known, constant, targets, asNode, nodeState, slotState, downShare, slotAvailability, firing,
    unknownNodes: constant(-1, `${asNode(targets)} unless on (cluster) ${informed}`, 'cluster, node'),
    unknownSlots, unseenSlots,
    plainHealth: orUnknown(`${silent} or ${uninformed} or ${reportedHealth}`),
    health: orUnknown([
      silent, uninformed, `${reportedHealth} > 0`, constant(-2, `${known('cluster_stopped')} == 1`), reportedHealth,
      constant(2, `${known('slot_started')} == 0`), constant(1, `${known('node_up')} == 0`),
    ].join(' or ')),
    quorum: orUnknown(`max by (cluster) (${drcm('quorum')} * (1 + (${mayFail} > bool 0)))`),
    nodesDown: count(`${nodeState()} < 2`),
    resourcesDown: count(`${slotState()} < 2`),
    lastFailover: orUnknown(`1000 * max by (cluster) (max_over_time(${drcm('last_failover_timestamp_seconds')}[30d]))`
      + ` or ${constant(0, drcm('failovers_total'))}`),
    maintenance: orUnknown(
      `max by (cluster) ${current(`2 * ${drcm('maintenance')} > 0 or sgn(${drcm('maintenance_parts')})`)}`),
    availability: `min by (cluster) (${slotAvailability})`,
    // The recorded series proves that Prometheus has the rules.
    alerts: orUnknown([
      constant(3, firingWith('severity="critical"')), constant(2, firingWith('severity!="info"')), constant(1, firing),
      constant(0, metric('cluster_cause:drcm_takeovers:increase1h')),
    ].join(' or ')),
  };
};
