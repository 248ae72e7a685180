// What the panels show of the made-up history. DashboardStories compares them with real daemons.
const assert = require('node:assert/strict');
const test = require('node:test');
const { names, read, panelsOf } = require('./files.cjs');
const { show, colour } = require('./grafana.cjs');
const { scrape, end, openMetrics } = require('./history.cjs');
const withPrometheus = require('./prometheus.cjs');

const panels = names.map(read).flatMap(panelsOf).filter((panel) => panel.targets);
const twoDays = 2 * 24 * 3600;

const rows = (shown, columns = Object.keys(shown)) =>
  shown[columns[0]].map((_, i) => columns.map((column) => shown[column][i].text).join('|'));
const bars = (cells, part = 'text') => cells.map((cell) => cell[part]).filter((bar, i, all) => bar !== all[i - 1]);

const cases = {
  async 'every query and transformation runs'(see) {
    for (const cluster of ['large', 'split', 'off']) for (const { title } of panels) await see(title, cluster);
  },

  async 'the table of 500 resources begins with the problems'(see) {
    const shown = await see('Resources', 'large');
    assert.deepEqual(Object.keys(shown), ['Resource', 'State', 'Node', 'Serves', 'Failures', 'Availability']);
    const all = rows(shown, ['Resource', 'State', 'Node']);
    assert.deepEqual([all.length, all[0], all[1], all.at(-1)],
      [500, 'ip:a200@n1|down|', 'ip:a300@n1|on a backup node|n2', 'ip:a100@n1|stopped|']);
    assert.deepEqual(shown.Availability.at(-1), { text: '-', colour: colour('transparent') });
  },

  async 'a group narrows table and timeline'(see) {
    assert.equal(rows(await see('Resources', 'large', { group: 'group:g7' })).length, 5);
    const shown = await see('Resources over time', 'large', { group: 'group:g20' });
    assert.deepEqual([Object.keys(shown).length, bars(shown['ip:a100@n1'])], [5, ['stopped']]);
  },

  async 'an outage between two scrapes shows in two days, among 20 rows'(see) {
    const shown = await see('Resources over time', 'large', { range: twoDays });
    assert.equal(Object.keys(shown).length, 20);
    assert.deepEqual(bars(shown['ip:a400@n1']), ['at home', 'down', 'at home']);
    assert.deepEqual(bars(shown['ip:a300@n1'], 'colour'), ['green', 'red', 'yellow'].map(colour));
    assert.deepEqual(bars((await see('Nodes over time', 'large', { range: twoDays })).n3), ['up', 'down', 'up']);
  },

  async 'a failover has its time, cause, duration and owners'(see) {
    assert.deepEqual(rows(await see('Last failover of each node', 'large')), ['n1|2026-01-01 00:30:00|link|1.65 s']);
    assert.deepEqual(rows(await see('Failovers', 'large')), ['1']);
    assert.deepEqual(bars((await see('Owners over time', 'large', { range: twoDays }))['ip:a300@n1']), ['n1', 'n2']);
    assert.deepEqual(rows(await see('Firing alerts', 'large')), ['DrcmResourceNotRunning|critical|1']);
  },

  async 'a node that is cut off is not believed'(see) {
    assert.deepEqual((await see('Nodes down', 'split')).Value, [{ text: '1', colour: colour('red') }]);
    assert.equal(rows(await see('Nodes', 'split'), ['Node', 'State', 'Scraped', 'Quorum'])[0], 'n1|down|yes|no');
    assert.deepEqual(rows(await see('Databases', 'split')), ['shop|yes|n2|0']);
    assert.deepEqual(rows(await see('Backups', 'split')), ['shop|none known|none known']);
    assert.deepEqual(rows(await see('Disks', 'split')), ['r0|1|no']);
    assert.deepEqual(rows(await see('Directories', 'split')), ['www|n3|7 s']);
    // 3 s of an hour.
    assert.deepEqual(rows(await see('Availability', 'split')), ['99.917%']);
  },

  async 'directories are shown as the nodes with a quorum know them'(see) {
    assert.deepEqual(rows(await see('Directories', 'bereft')), ['www|n1|no|', 'www|n2|yes|', 'www|n3|yes|4 s']);
    assert.deepEqual(await see('Directories', 'lonely'), {});
    assert.deepEqual(rows(await see('Directories', 'lost')), ['www|n1|unknown']);
  },

  async 'the tile of alerts has the worst severity'(see) {
    const shown = await Promise.all(['bereft', 'lonely', 'large'].map((cluster) => see('Alerts', cluster)));
    assert.deepEqual(shown.map(({ Value: [{ text, colour }] }) => [text, colour]),
      [['info', colour('blue')], ['warning', colour('orange')], ['critical', colour('red')]]);
  },

  async 'a loss of the quorum shows with its first scrape'(see) {
    assert.deepEqual((await see('Availability', 'lost')).Value, [{ text: 'unknown', colour: colour('purple') }]);
    assert.deepEqual(bars((await see('Resources over time', 'lost'))['ip:web@n1']), ['at home', 'unknown']);
    assert.deepEqual(bars((await see('Nodes over time', 'lost')).n1), ['up', 'unknown']);
  },

  async 'only a cluster with sites has a column for them'(see) {
    assert.deepEqual(rows(await see('Nodes', 'large'), ['Node', 'Site']).sort(), ['n1|oslo', 'n2|oslo', 'n3|']);
    assert.equal((await see('Nodes', 'split')).Site, undefined);
  },

  async 'each cluster has a row, the worst first'(see) {
    const all = rows(await see('Clusters'), ['Cluster', 'Health', 'Nodes down', 'Resources down']);
    assert.deepEqual(all.filter((row) => /^(off|large|split|electing)/.test(row)),
      ['off|NO ANSWER|unknown|unknown', 'large|CRITICAL|0|1', 'split|DEGRADED|1|0', 'electing|unknown|0|0']);
  },
};

test('panels', (t) => withPrometheus(openMetrics(), async (url) => {
  const see = (title, cluster, more) =>
    show(panels.find((panel) => panel.title === title), { url, cluster, scrape, at: end, range: 3600, ...more });
  for (const [name, run] of Object.entries(cases)) await t.test(name, () => run(see));
}));
