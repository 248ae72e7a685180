// The dashboard of one cluster: its first screen, and the failovers.
const look = require('./looks.cjs');
const { tile, dots, timeline, labelTimeline, table, variable, filter, dashboard } = require('./panels.cjs');
const q = require('./queries.cjs')('cluster="$cluster"');

const { drcm, known } = q;

/** As many rows as a timeline can label. */
const rowsMax = 20;

const worst = (name) => `min_over_time(${drcm(name)}[$__rate_interval])`;
const ofNode = (series) => `max by (node) (${q.asNode(series)})`;
const inRange = (series) => `${series}[$__range] @ end()`;

// The counter has no label "group", so it matches only if all groups are chosen.
const chosen = `(${['slot_state', 'slot_outage_seconds_total']
  .map((name) => `last_over_time(${inRange(drcm(name, 'group=~"$group"', 'slot=~"$resource"'))})`).join(' or ')})`;
const ofChosen = (series) => `(${series}) and on (slot) ${chosen}`;

// Seconds of outage, and one more for a time away from home. What was stopped throughout comes last.
const trouble = `max by (slot) (increase(${inRange(drcm('slot_outage_seconds_total'))})`
  + ` + 1 - min_over_time(${inRange(drcm('slot_at_home'))})) or ${q.constant(-1, chosen, 'slot')}`;
const ofMostTroubled = (series) => `(${series}) and on (slot) topk(${rowsMax}, ${ofChosen(trouble)})`;

// Nodes are scraped at different moments, so for one interval they may name different owners.
const owners = `topk by (slot) (1, count by (slot, node) ${known('slot_owner')})`;

const tiles = [
  tile('Health', 'The worst result of "drcm status" on the nodes with a quorum. Run that command for the reasons.',
    q.health, look.health),
  tile('Quorum', 'Whether a majority of the voters is connected and has a leader, and whether one more may fail.',
    q.quorum, look.quorum),
  tile('Nodes down', 'Active nodes that are not up. Unknown without a quorum.', q.nodesDown, look.down),
  tile('Resources down', 'Resources that should run and do not. Unknown without a quorum: then nodes release their'
    + ' addresses and other exclusive resources.', q.resourcesDown, look.down),
  tile('Last failover', 'When a fault last made resources move, also to their home node. Planned moves do not count.',
    q.lastFailover, look.lastFailover),
  tile('Maintenance', 'Resources in maintenance do not fail over. "partly": only some nodes, groups or resources.',
    q.maintenance, look.maintenance),
  tile('Availability', 'That of the worst resource in the chosen range. Times in which it was stopped on purpose,'
    + ' or in which no node answered Prometheus, are left out. Unknown without a quorum.',
    q.availability, look.availability),
  tile('Alerts', 'The worst severity among the alerts of drcm\'s Prometheus rules that fire now.', q.alerts, look.alerts),
];

const tables = [
  table('Nodes', 'A node that is scraped but has no quorum is cut off from the majority.', [16, 6],
    { field: 'State' }, [
      { name: 'Node', label: 'node' },
      { name: 'Site', label: 'site', expr: `topk by (node) (1, count by (node, site) (${drcm('node_site_info')}))` },
      { name: 'State', expr: `${q.nodeState()} or ${q.unknownNodes}`, look: look.node },
      { name: 'Resources', expr: `count by (node) (${owners}) or ${q.constant(0, known('node_up'), 'node')}` },
      { name: 'Scraped', expr: ofNode(q.targets), look: look.wanted },
      { name: 'Quorum', expr: ofNode(drcm('quorum')), look: look.wanted },
      { name: 'Own status', expr: ofNode(drcm('health')), look: look.health },
      { name: 'cm.cfg applied', expr: `min by (node) ${known('node_config_matches')}`, look: look.wanted },
      { name: 'Bad checks', expr: `sum by (node) (1 - min by (node, check) ${known('check_good')})`, look: look.down },
    ]),
  table('Firing alerts', 'The runbook, prometheus/runbook.md, says what to do about each.', [8, 6],
    { field: 'Severity' }, [
      { name: 'Alert', label: 'alertname' },
      {
        name: 'Severity', label: 'severity',
        look: look.words(['critical', 'critical', 'red'], ['warning', 'warning', 'orange'], ['info', 'info', 'blue']),
      },
      { name: 'Count', expr: `count by (alertname, severity) (${q.firing})` },
    ]),
  table('Resources', 'Problems come first. Each name ends with the home node. "Serves": everything that the clients'
    + ' of the resource need runs too.', [12, 14], { field: 'State' }, [
    { name: 'Resource', label: 'slot' },
    { name: 'State', expr: ofChosen(`${q.slotState()} or ${q.unknownSlots}`), look: look.slot },
    { name: 'Node', label: 'node', expr: ofChosen(owners) },
    { name: 'Serves', expr: ofChosen(`min by (slot) ${known('slot_available')}`), look: look.wanted },
    { name: 'Failures', expr: ofChosen(`max by (slot) ${known('slot_failures')}`) },
    { name: 'Availability', expr: ofChosen(q.slotAvailability), look: look.availability },
  ]),
];

const timelines = [
  timeline('Resources over time', `The ${rowsMax} chosen resources with the longest outages. Each step shows its worst`
    + ' state, so a short outage looks longer than it was.', [12, 14], '{{slot}}',
  ofMostTroubled(`0 * (${q.downShare} > 0) or ${q.unseenSlots} or ${q.slotState(worst)} or ${q.unknownSlots}`),
  look.slot),
  timeline('Health over time', 'Each step shows its worst state. A loss of the quorum is critical.', [12, 6],
    '{{cluster}}', `max_over_time((${q.plainHealth})[$__rate_interval:])`, look.health),
  timeline('Nodes over time', 'Each step shows its worst state.', [12, 6], '{{node}}',
    `${q.unknownNodes} or ${q.nodeState(worst)}`, look.node),
];

const rise = (name, by, span = '$__rate_interval') => `round(max by (${by}) (increase(${drcm(name)}[${span}])))`;
const mean = (name) =>
  `max by (kind, cause) (${drcm(`${name}_duration_seconds_sum`)} / ${drcm(`${name}_duration_seconds_count`)})`;
const last = (name) => `last_over_time(${drcm(`last_failover_${name}_seconds`)}[30d])`;
const newest = `topk by (node) (1, ${last('timestamp')})`;

const failovers = [
  tile('Failovers', 'In the chosen range. One dead host is one failover, whatever it ran.',
    `sum(${rise('failovers_total', 'node', '$__range')}) or vector(-1)`,
    { ...look.words(look.unknown), ...look.colours('green', [1, 'orange']) }, [3, 8]),
  table('Last failover of each node', 'The duration ends when the last resource ran again. It includes the time'
    + ' to detect a dead node or a hanging database. For other faults, it begins with the decision to move.', [13, 8], { field: 'When', desc: true }, [
    { name: 'Failed node', label: 'node' },
    { name: 'When', expr: `1000 * max by (node, cause) (${newest})`, look: { unit: 'dateTimeAsIso' } },
    { name: 'Cause', label: 'cause' },
    { name: 'Duration', expr: `max by (node, cause) (${last('duration')} and ${newest})`, look: { unit: 's' } },
  ]),
  dots('Mean time of a move', 'Measured since the daemons started. Detection ends when a node is declared dead.', 's', {
    detection: mean('detection'),
    '{{kind}} to a backup node: {{cause}}': mean('takeover'),
    '{{kind}} to its home node: {{cause}}': mean('failback'),
  }),
];

const ownership = [
  labelTimeline('Owners over time', 'The node of each resource in "Resources over time". A gap: none, or unknown.',
    [24, 14], 'slot', 'node', ofMostTroubled(owners)),
  dots('Moved resources', 'Planned moves and failovers in the hour before each point, by cause.', 'none', {
    'to a backup node: {{cause}}': `${rise('takeovers_total', 'cause', '1h')} > 0`,
    'to the home node: {{cause}}': `${rise('failbacks_total', 'cause', '1h')} > 0`,
  }),
  dots('Failure counts', 'Failed starts and monitors. At migration_threshold, a resource moves.', 'none',
    { '{{slot}}': `topk(${rowsMax}, max by (slot) ${known('slot_failures')} > 0)` }),
  dots('Bad checks', 'The number of nodes on which a check is bad.', 'none',
    { '{{check}}': `count by (check) (min by (check, node) ${q.current(worst('check_good'))} == 0)` }),
];

module.exports = dashboard({
  uid: 'drcm-cluster',
  title: 'drcm cluster',
  description: 'One drcm cluster: whether all is well, what runs where, and what has happened. See docs/metrics.md.',
  variables: [
    {
      ...variable('cluster', 'Cluster', 'query_result(group by (cluster) (drcm_build_info or up{job="drcm"}))'),
      regex: '/cluster="([^"]+)"/',
    },
    filter('group', 'Group', `label_values(${drcm('slot_state')}, group)`),
    filter('resource', 'Resource', `label_values(${drcm('slot_outage_seconds_total')}, slot)`),
    filter('node', 'Daemon', `label_values(${drcm('build_info')}, instance)`),
  ],
  annotations: [{
    name: 'Failovers', iconColor: 'red', titleFormat: 'failover away from {{node}}',
    expr: `${rise('failovers_total', 'node')} > 0`,
  }],
  rows: [
    { panels: [...tiles, ...tables, ...timelines] },
    { title: 'Failovers', panels: failovers },
    ...require('./replicas.cjs')(q),
    { title: 'Owners and moves', collapsed: true, panels: ownership },
    ...require('./daemons.cjs')(q),
  ],
});
