// The collapsed rows, in which each daemon reports about itself.
const look = require('./looks.cjs');
const { graph, dots, timeline, table } = require('./panels.cjs');

module.exports = ({ drcm, metric }) => {
  const own = (name) => drcm(name, 'instance=~"$node"');
  const ofProcess = (name) => metric(`process_${name}`, 'job="drcm"', 'instance=~"$node"');
  const over = (how, name) => `${how}(${own(name)}[$__rate_interval])`;
  const rate = (name, by) => `sum by (${by}) (${over('rate', name)})`;
  const rise = (name, by) => `round(sum by (${by}) (${over('increase', name)})) > 0`;
  const mean = (name, by) => `${rate(`${name}_seconds_sum`, by)} / (${rate(`${name}_seconds_count`, by)} > 0)`;
  const each = (expr) => ({ '{{instance}}': expr });

  // A peer that was away would look like a bad link.
  const ofLiveLinks = (expr) => ({
    '{{instance}} to {{peer}}': `${expr} unless on (instance, peer) (`
      + `(${over('max_over_time', 'peer_silence_seconds')} > on (instance) group_left ${own('dead_after_seconds')})`
      + ` or (max_over_time(${own('peer_silence_seconds')}[2m])`
      + ` > on (instance) group_left ${own('dead_after_seconds')}))`,
  });

  const leases = [
    graph('Lease remaining', 'The lowest value. At 0, the node has released its exclusive resources.', 's', {
      ...each(over('min_over_time', 'lease_remaining_min_seconds')),
      'full lease': `max(${drcm('lease_length_seconds')})`,
    }),
    graph('Silence between nodes', 'Time since the last keep-alive. At the timeout, a node is declared dead.', 's', {
      '{{peer}} to {{instance}}': over('max_over_time', 'peer_silence_seconds'),
      timeout: `max(${drcm('dead_after_seconds')})`,
    }),
    graph('Round-trip time', 'The slowest keep-alive. Peers that have just been unreachable are left out.', 's',
      ofLiveLinks(over('max_over_time', 'keep_alive_round_trip_max_seconds'))),
    graph('Packet loss', 'Unanswered keep-alives. Peers that have just been unreachable are left out.', 'percentunit',
      ofLiveLinks(
        `clamp_min(1 - ${over('rate', 'keep_alives_answered_total')} / ${over('rate', 'keep_alives_sent_total')}, 0)`)),
    dots('Lease events', 'Expiries, pauses of a daemon, and leases that were given up.', 'none',
      { '{{instance}}: {{what}}': rise('lease_happenings_total', 'instance, what') }),
    dots('Dropped keep-alives', 'Those that a daemon rejected, or that its kernel did not send.', 'none', {
      '{{instance}}: {{reason}}': rise('datagrams_rejected_total', 'instance, reason'),
      '{{instance}}: not sent': rise('datagrams_unsent_total', 'instance'),
    }),
  ];

  const log = [
    timeline('Leader', 'The node that makes the decisions.', [8, 8], '{{instance}}', own('raft_leader'),
      look.words([1, 'leader', 'green'], [0, 'follower', 'transparent'])),
    graph('Leader changes', 'In the hour before each point.', 'none',
      each(`round(increase(${own('raft_leader_changes_total')}[1h]))`)),
    graph('Log backlog', 'Entries of the cluster log that wait on a node.', 'none', {
      '{{instance}}: to commit': own('log_commit_lag'),
      '{{instance}}: to apply': own('log_apply_lag'),
      '{{instance}}: to write to the audit history': own('audit_lag'),
    }),
    dots('Disk flush time', 'The mean. A quiet cluster writes nothing.', 's',
      each(mean('log_flush_duration', 'instance'))),
    dots('Commit time', 'The mean time until a majority has stored a decision.', 's',
      each(mean('log_append_duration', 'instance'))),
    dots('Events', 'Committed events, by name.', 'none',
      { '{{event}}': `round(max by (event) (${over('increase', 'events_total')})) > 0` }),
  ];

  const scripts = [
    dots('Script run time', 'The mean, also of built-in actions.', 's',
      { '{{kind}} {{action}}': mean('action_duration', 'kind, action') }),
    dots('Script results', 'Runs in a minute, by result.', 'cpm',
      { '{{action}} {{outcome}}': `60 * ${rate('action_duration_seconds_count', 'action, outcome')} > 0` }),
  ];

  const daemons = [
    timeline('Protection missing', 'A protection is configured, but not active. "drcm status" there names it.', [8, 8],
      '{{instance}}', `max by (instance) (${over('max_over_time', 'protection_missing')})`, look.feared),
    graph('Daemon restarts', 'In the hour before each point.', 'none',
      each(`changes(${ofProcess('start_time_seconds')}[1h])`)),
    table('Versions', 'The release of each daemon.', [8, 8], { field: 'Node' }, [
      { name: 'Node', label: 'instance' },
      { name: 'Version', label: 'version', expr: own('build_info') },
    ]),
    graph('CPU', 'Share of one core.', 'percentunit',
      each(`rate(${ofProcess('cpu_seconds_total')}[$__rate_interval])`)),
    graph('Memory', 'Resident memory of the daemon.', 'bytes', each(ofProcess('resident_memory_bytes'))),
    graph('Daemon response time', 'Time that the main loop took to answer a scrape.', 's',
      each(over('max_over_time', 'loop_answer_time_seconds'))),
  ];

  return Object.entries({ 'Leases and keep-alives': leases, 'Cluster log': log, Scripts: scripts, Daemons: daemons })
    .map(([title, panels]) => ({ title, collapsed: true, panels }));
};
