// The dashboard with a row for each cluster.
const look = require('./looks.cjs');
const { table, dashboard } = require('./panels.cjs');
const q = require('./queries.cjs')('cluster!=""');

const url = '/d/drcm-cluster?var-cluster=${__value.text:percentencode}&${datasource:queryparam}&${__url_time_range}';

const clusters = table('Clusters', 'The worst cluster comes first. Click a name to open its dashboard.', [24, 18],
  { field: 'Health', desc: true }, [
    { name: 'Cluster', label: 'cluster', look: { links: [{ title: 'Open this cluster', url }] } },
    { name: 'Health', expr: q.health, look: look.health },
    { name: 'Quorum', expr: q.quorum, look: look.quorum },
    { name: 'Nodes down', expr: q.nodesDown, look: look.down },
    { name: 'Resources down', expr: q.resourcesDown, look: look.down },
    { name: 'Last failover', expr: q.lastFailover, look: look.lastFailover },
    { name: 'Maintenance', expr: q.maintenance, look: look.maintenance },
    { name: 'Availability', expr: q.availability, look: look.availability },
    { name: 'Alerts', expr: q.alerts, look: look.alerts },
  ]);

module.exports = dashboard({
  uid: 'drcm-clusters',
  title: 'drcm: all clusters',
  description: 'The health of all drcm clusters that this Prometheus scrapes.',
  rows: [{ panels: [clusters] }],
});
