// A made-up history of some clusters, for what real daemons cannot show in a test: long ranges, 500 resources, DRBD.
const scrape = 60;
const scrapes = 60;
const start = Date.UTC(2026, 0, 1) / 1000;
const end = start + scrapes * scrape;
const nodes = ['n1', 'n2', 'n3'];

/** The scrape from which on things have gone wrong. */
const fault = 30;
const change = (before, after) => (i) => (i < fault ? before : after);

/** Between two scrapes, ip:a400 is down for 3 s and ip:a300 fails over. ip:a200 stays down. ip:a100 is stopped. */
function large(add) {
  for (let n = 0; n < 500; n++) {
    const slot = { slot: `ip:a${n}@n1`, kind: 'ip' };
    const state = { 100: () => 4, 200: change(3, 0), 300: change(3, 2) }[n] ?? (() => 3);
    const ifToRun = (holds) => (i) => (state(i) === 4 ? null : Number(holds(state(i))));
    const outage = { 100: (i) => i * scrape, 200: (i) => Math.max(0, i - fault) * scrape, 300: change(0, 2) };
    add('drcm_slot_state', { ...slot, group: `group:g${Math.floor(n / 5)}` }, state);
    add('drcm_slot_outage_seconds_total', slot, n === 400 ? change(0, 3) : outage[n] ?? 0);
    add('drcm_slot_failures', slot, 0);
    add('drcm_slot_started', slot, ifToRun((value) => value >= 2));
    add('drcm_slot_available', slot, ifToRun((value) => value >= 2));
    add('drcm_slot_at_home', slot, ifToRun((value) => value === 3));
    add('drcm_slot_owner', { ...slot, node: 'n1' }, (i) => (state(i) === 3 ? 1 : null));
    add('drcm_slot_owner', { ...slot, node: 'n2' }, (i) => (state(i) === 2 ? 1 : null));
  }
  for (const node of nodes) add('drcm_node_state', { node }, (i) => (node === 'n3' && i === fault ? 0 : 4));
  for (const node of ['n1', 'n2']) add('drcm_node_site_info', { node, site: 'oslo' }, 1);
  add('drcm_failovers_total', { node: 'n1' }, change(0, 1));
  add('drcm_last_failover_timestamp_seconds', { node: 'n1', cause: 'link' }, change(null, start + fault * scrape));
  add('drcm_last_failover_duration_seconds', { node: 'n1', cause: 'link' }, change(null, 1.65));
  add('drcm_health', {}, change(0, 2));
  add('ALERTS', { alertname: 'DrcmResourceNotRunning', alertstate: 'firing', severity: 'critical' }, change(null, 1));
  daemon(add, 1);
}

/** n1 is cut off and still reports its last state, as nodes below feature level 5 do. n2 has taken over. */
function split(add, instance) {
  const seen = (before, after) => change(before, instance === 'n1' ? before : after);
  const [slot, database, disk] = [{ slot: 'ip:web@n1', kind: 'ip' }, { database: 'shop' }, { disk: 'r0' }];
  daemon(add, change(1, instance === 'n1' ? -1 : 0));
  for (const node of nodes) {
    add('drcm_node_up', { node }, node === 'n1' ? seen(1, 0) : 1);
    add('drcm_node_standby', { node }, 0);
  }
  add('drcm_slot_started', slot, 1);
  add('drcm_slot_at_home', slot, seen(1, 0));
  add('drcm_slot_outage_seconds_total', slot, instance === 'n1' ? (i) => Math.max(0, i - fault) * scrape : seen(0, 3));
  add('drcm_database_primary', database, 1);
  add('drcm_database_standby_ready', database, seen(2, 0));
  add('drcm_database_last_backup_timestamp_seconds', database, seen(1, 0));
  add('drcm_database_first_backup_timestamp_seconds', database, seen(1, 0));
  add('drcm_database_role', { ...database, node: 'n1', role: 'primary' }, seen(1, null));
  add('drcm_database_role', { ...database, node: 'n2', role: 'primary' }, seen(null, 1));
  add('drcm_disk_ready', { ...disk, node: 'n1' }, seen(1, 0));
  add('drcm_disk_ready', { ...disk, node: 'n2' }, 1);
  add('drcm_disk_split_brain', disk, 0);
  if (instance === 'n1') add('drcm_sync_complete_age_seconds', { replication: 'www', to: 'n2' }, change(5, 900));
  if (instance === 'n2') add('drcm_sync_complete_age_seconds', { replication: 'www', to: 'n3' }, change(null, 7));
}

/** The owner n1 is dead. n2 has taken over, and pushes to n3. */
function bereft(add) {
  daemon(add, 0);
  for (const node of nodes)
    add('drcm_directory_copy_current', { replication: 'www', node }, node === 'n1' ? change(1, 0) : 1);
  add('drcm_directory_copy_age_seconds', { replication: 'www', node: 'n3' }, 4);
  add('ALERTS', { alertname: 'DrcmTakeover', alertstate: 'firing', severity: 'info' }, change(null, 1));
}

/** The owner n1 is cut off, and n2 has no node to push to. */
function lonely(add, instance) {
  daemon(add, change(1, instance === 'n1' ? -1 : 0));
  if (instance === 'n1') add('drcm_sync_complete_age_seconds', { replication: 'www', to: 'n2' }, change(5, 900));
  add('ALERTS', { alertname: 'DrcmTakeover', alertstate: 'firing', severity: 'info' }, change(null, 1));
  add('ALERTS', { alertname: 'DrcmNodeDown', alertstate: 'firing', severity: 'warning' }, change(null, 1));
}

/** The quorum ends just before the last scrape. */
function lost(add) {
  const slot = { slot: 'ip:web@n1', kind: 'ip' };
  const untilThen = (value, then = null) => (i) => (i < scrapes ? value : then);
  daemon(add, untilThen(1, -1));
  add('drcm_node_state', { node: 'n1' }, untilThen(4));
  add('drcm_slot_state', slot, untilThen(3));
  add('drcm_slot_outage_seconds_total', slot, 0);
  add('drcm_directory_copy_current', { replication: 'www', node: 'n1' }, untilThen(1));
}

/** The last scrape falls into an election. */
function electing(add) {
  daemon(add, 1, (i) => Number(i < scrapes));
  add('drcm_node_up', { node: 'n1' }, 1);
}

function daemon(add, margin, quorum = (i) => Number(valueAt(margin, i) >= 0)) {
  add('up', {}, 1);
  add('drcm_quorum', {}, quorum);
  add('drcm_quorum_margin', {}, margin);
  add('drcm_maintenance', {}, 0);
  add('drcm_maintenance_parts', {}, 0);
}

const valueAt = (value, i) => (typeof value === 'function' ? value(i) : value);

function openMetrics() {
  const lines = [];
  const adder = (cluster, instance) => (name, own, value) => {
    const labels = Object.entries({ job: 'drcm', cluster, instance, ...own }).map(([k, v]) => `${k}="${v}"`).join(',');
    for (let i = 0; i <= scrapes; i++)
      if (valueAt(value, i) !== null) lines.push(`${name}{${labels}} ${valueAt(value, i)} ${start + i * scrape}`);
  };
  large(adder('large', 'n2'));
  for (const node of nodes) split(adder('split', node), node);
  for (const node of ['n1', 'n2']) lonely(adder('lonely', node), node);
  bereft(adder('bereft', 'n2'));
  lost(adder('lost', 'n1'));
  electing(adder('electing', 'n1'));
  adder('off', 'n1')('up', {}, 0);
  return `${lines.join('\n')}\n# EOF\n`;
}

module.exports = { scrape, end, openMetrics };
