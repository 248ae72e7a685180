// The rows about replicated data.
const look = require('./looks.cjs');
const { graph, dots, timeline, table } = require('./panels.cjs');

/** Keeps the row of a database or disk while no node reports it. */
const orUnknown = ({ drcm, known, constant }, name, by) =>
  `or (${constant(-1, `last_over_time(${drcm(name)}[$__range])`, by)} unless on () ${known('maintenance')})`;

function databases(q) {
  const { known, constant } = q;
  const least = (name) => `min by (database) ${known(name)} ${orUnknown(q, name, 'database')}`;
  const ofCopy = (name) => ({ '{{database}} on {{node}}': `max by (database, node) ${known(name)}` });
  const backup = (name, metric, unit) => ({
    name, expr: `1000 * max by (database) ${known(metric)}`, look: { ...look.words([0, 'none known', 'red']), unit },
  });
  const roles = ['down', 'promoting', 'standby', 'primary']
    .map((role, value) => constant(value, known('database_role', `role="${role}"`), 'database, node'));
  const primary = `count by (database, node) ${known('database_role', 'role="primary"')}`;
  return [
    table('Databases', 'A replica is ready if it could take over now without losing an acknowledged commit.', [12, 8],
      { field: 'Replicas ready' }, [
        { name: 'Database', label: 'database' },
        { name: 'Serves', expr: least('database_primary'), look: look.wanted },
        { name: 'Primary', label: 'node', expr: `topk by (database) (1, ${primary})` },
        {
          name: 'Replicas ready', expr: least('database_standby_ready'),
          look: { ...look.words(look.unknown), ...look.colours('red', [1, 'green']) },
        },
        { name: 'Synchronous', expr: `min by (database) ${known('database_awaited_copies')}` },
        { name: 'Archive at risk', expr: `max by (database) ${known('database_archive_at_risk')}`, look: look.feared },
      ]),
    timeline('Database roles', 'A gap: the node was down, or there was no quorum.', [12, 8], '{{database}} on {{node}}',
      roles.join(' or '),
      look.words([0, 'down', 'red'], [1, 'promoting', 'orange'], [2, 'replica', 'blue'], [3, 'primary', 'green'])),
    graph('Replicas ready', 'At 0, a failure of the primary stops the database until that host is back.', 'none', {
      '{{database}}':
        `min by (database) ${q.current(`min_over_time(${q.drcm('database_standby_ready')}[$__rate_interval])`)}`,
    }),
    graph('Replication lag', 'WAL that a replica lacks.', 'bytes', ofCopy('database_behind_bytes')),
    graph('Replay delay', 'Age of the data that queries on a replica see.', 's', ofCopy('database_delay_seconds')),
    table('Backups', 'What pgBackRest lists on the primary. Databases with other backup tools are missing here.',
      [24, 5], { field: 'Last good backup' }, [
        { name: 'Database', label: 'database' },
        backup('Last good backup', 'database_last_backup_timestamp_seconds', 'dateTimeFromNow'),
        backup('Earliest restore', 'database_first_backup_timestamp_seconds', 'dateTimeAsIso'),
      ]),
  ];
}

function disks(q) {
  const { known } = q;
  const copies = `min by (disk, node) ${known('disk_ready')}`;
  const ready = q.current(`min_over_time(${q.drcm('disk_ready')}[$__rate_interval])`);
  return [
    table('Disks', 'A copy is ready if its node has the file system, or could take it over.', [8, 8],
      { field: 'Copies ready' }, [
        { name: 'Disk', label: 'disk' },
        {
          name: 'Copies ready', expr: `sum by (disk) (${copies}) ${orUnknown(q, 'disk_ready', 'disk')}`,
          look: { ...look.words(look.unknown), ...look.colours('red', [1, 'orange'], [2, 'green']) },
        },
        {
          name: 'Split brain', look: look.feared,
          expr: `max by (disk) ${known('disk_split_brain')} ${orUnknown(q, 'disk_split_brain', 'disk')}`,
        },
      ]),
    timeline('Disk copies ready', 'Each step shows its worst state.', [8, 8], '{{disk}} on {{node}}',
      `min by (disk, node) ${ready}`, look.wanted),
    graph('Data out of sync', 'Data that DRBD still has to copy.', 'bytes',
      { '{{disk}} on {{node}}': `max by (disk, node) ${known('disk_out_of_sync_bytes')}` }),
  ];
}

function directories(q) {
  const { drcm, known, current } = q;
  const copies = `min by (replication, node) ${known('directory_copy_current')}`;
  // Nodes below feature level 6 report only their own pushes. A former owner still has its last one.
  const pushes = known('sync_complete_age_seconds');
  const newest = `${pushes} and on (replication, instance) bottomk by (replication) (1, ${pushes})`;
  const age = `max by (replication, node) ${known('directory_copy_age_seconds')} or (min by (replication, node)`
    + ` (label_replace(${newest}, "node", "$1", "to", "(.*)")) unless on (replication) ${copies})`;
  return [
    table('Directories', 'A row for each copy. The owner\'s has no age. A takeover loses the changes within the age of'
      + ' the new owner\'s copy.', [12, 8], { field: 'Current' }, [
      { name: 'Directory', label: 'replication' },
      { name: 'Node', label: 'node' },
      {
        name: 'Current', look: look.wanted,
        expr: `${copies} ${orUnknown(q, 'directory_copy_current', 'replication, node')}`,
      },
      { name: 'Age', expr: age, look: { unit: 's' } },
    ]),
    timeline('Directory copies current', 'A copy is current if its node is the owner, or receives the pushes.',
      [12, 8], '{{replication}} on {{node}}',
      `min by (replication, node) ${current(`min_over_time(${drcm('directory_copy_current')}[$__rate_interval])`)}`,
      look.wanted),
    graph('Age of the copies', 'The changes that a takeover would lose.', 's', { '{{replication}} on {{node}}': age }),
    dots('Failed pushes', 'Pushes that failed or were refused, since the daemons started.', 'none', {
      '{{replication}}: {{outcome}}':
        `sum by (replication, outcome) (${drcm('sync_pushes_total', 'outcome=~"failed|refused"')})`,
    }),
  ];
}

module.exports = (q) => [
  { title: 'Databases', panels: databases(q) },
  { title: 'Disks (DRBD)', panels: disks(q) },
  { title: 'Replicated directories', panels: directories(q) },
];
