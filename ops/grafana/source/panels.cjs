// Grafana's JSON for each kind of panel, and the layout.

const datasource = { type: 'prometheus', uid: '${datasource}' };
const gridWidth = 24;
const instant = { instant: true, range: false };

// In the colour mode "thresholds", a timeline would show the thresholds in place of the words of the states.
const uncoloured = { color: { mode: 'fixed', fixedColor: 'transparent' } };

const panel = (type, title, description, [w, h], targets, defaults, options) => ({
  type, title, description, datasource,
  gridPos: { w, h },
  targets: targets.map((target, i) => ({ refId: String.fromCharCode(65 + i), datasource, ...target })),
  fieldConfig: { defaults, overrides: [] },
  options,
});

const tile = (title, description, expr, look, size = [3, 4]) => ({
  ...panel('stat', title, description, size, [{ expr, ...instant }], { ...uncoloured, ...look }, {
    reduceOptions: { calcs: ['lastNotNull'], fields: '', values: false },
    colorMode: 'background', graphMode: 'none', textMode: 'value',
  }),
  maxDataPoints: 1000,
});

/** @param lines The expression for each legend. */
const graph = (title, description, unit, lines, showPoints = 'auto') => panel(
  'timeseries', title, description, [8, 8],
  Object.entries(lines).map(([legendFormat, expr]) => ({ expr, legendFormat })),
  { unit, min: 0, color: { mode: 'palette-classic' }, custom: { drawStyle: 'line', fillOpacity: 5, showPoints } },
  { legend: { displayMode: 'list', placement: 'bottom', showLegend: true }, tooltip: { mode: 'multi', sort: 'desc' } });

/** A graph of rare values, which a line would not show. */
const dots = (title, description, unit, lines) => graph(title, description, unit, lines, 'always');

/** Few points, so that a single one is wide enough to see. */
const timeline = (title, description, size, legendFormat, expr, look) => ({
  ...panel('state-timeline', title, description, size, [{ expr, legendFormat }],
    { ...uncoloured, ...look, custom: { fillOpacity: 80, lineWidth: 0 } },
    {
      mergeValues: true, showValue: 'auto', rowHeight: 0.8, alignValue: 'left',
      legend: { showLegend: true, displayMode: 'list', placement: 'bottom' },
    }),
  maxDataPoints: 250,
});

/** A timeline with a row for each value of one label, whose bars show another label. */
function labelTimeline(title, description, size, rowLabel, barLabel, expr) {
  const plain = timeline(title, description, size, '', expr, { unit: 'string', color: { mode: 'palette-classic' } });
  const matrix = { columnField: rowLabel, rowField: 'Time', valueField: barLabel, emptyValue: 'null' };
  const time = `Time\\${rowLabel}`;
  return {
    ...plain,
    targets: [{ ...plain.targets[0], format: 'table' }],
    options: { ...plain.options, legend: { ...plain.options.legend, showLegend: false } },
    transformations: [
      { id: 'groupingToMatrix', options: matrix },
      { id: 'convertFieldType', options: { conversions: [{ targetField: time, destinationType: 'time' }] } },
      { id: 'sortBy', options: { sort: [{ field: time }] } },
    ],
  };
}

// An empty cell would get the colour of the lowest threshold.
const empty = { type: 'special', options: { match: 'null', result: { text: '-', color: 'transparent' } } };

const asCell = (look) => (look.mappings || look.thresholds
  ? { ...look, mappings: [...look.mappings ?? [], empty], 'custom.cellOptions': { type: 'color-background' } }
  : look);

const override = ({ name, look }) => ({
  matcher: { id: 'byName', options: name },
  properties: Object.entries(asCell(look)).map(([id, value]) => ({ id, value })),
});

/** Each column is { name, label?, expr?, look? }. It shows its label, or else the value of its expression. */
function table(title, description, size, sort, columns) {
  const asked = columns.filter((column) => column.expr);
  const field = (column) => column.label ?? (asked.length > 1 ? `Value #${column.name}` : 'Value');
  const byField = (value) => Object.fromEntries(columns.map((column, i) => [field(column), value(column, i)]));
  const targets = asked.map(({ name, expr }) => ({ refId: name, expr, format: 'table', ...instant }));
  const defaults = { unit: 'none', ...uncoloured, custom: { filterable: true, minWidth: 70 } };
  return {
    ...panel('table', title, description, size, targets, defaults, { showHeader: true, cellHeight: 'sm' }),
    maxDataPoints: 1000,
    fieldConfig: { defaults, overrides: columns.filter((column) => column.look).map(override) },
    transformations: [
      { id: 'filterFieldsByName', options: { include: { names: columns.map(field) } } },
      { id: 'merge', options: {} },
      { id: 'organize', options: { indexByName: byField((_, i) => i), renameByName: byField(({ name }) => name) } },
      { id: 'sortBy', options: { sort: [sort] } },
    ],
  };
}

/** Numbers the panels of all rows, and places them from left to right. A row is { title?, collapsed?, panels }. */
function layOut(rows) {
  let [id, x, y, bottom] = [0, 0, 0, 0];
  const place = (item) => {
    if (x + item.gridPos.w > gridWidth) [x, y] = [0, bottom];
    const placed = { id: ++id, ...item, gridPos: { x, y, ...item.gridPos } };
    [x, bottom] = [x + item.gridPos.w, Math.max(bottom, y + item.gridPos.h)];
    return placed;
  };
  return rows.flatMap(({ title, collapsed = false, panels }) => {
    if (!title) return panels.map(place);
    const head = place({ type: 'row', title, collapsed, gridPos: { w: gridWidth, h: 1 }, panels: [] });
    return collapsed ? [{ ...head, panels: panels.map(place) }] : [head, ...panels.map(place)];
  });
}

const variable = (name, label, query) =>
  ({ name, label, type: 'query', datasource, query: { query, refId: name }, refresh: 2, sort: 1, options: [] });

const filter = (name, label, query) => ({
  ...variable(name, label, query),
  multi: true, includeAll: true, allValue: '.*', current: { text: 'All', value: '$__all' },
});

const dashboard = ({ variables = [], annotations = [], rows, ...head }) => ({
  ...head,
  tags: ['drcm'], timezone: 'browser', schemaVersion: 39, version: 1, editable: true, graphTooltip: 1,
  refresh: '30s',
  time: { from: 'now-24h', to: 'now' },
  links: [{ type: 'dashboards', title: 'drcm', tags: ['drcm'], keepTime: true }],
  annotations: { list: annotations.map((annotation) => ({ datasource, enable: true, ...annotation })) },
  templating: {
    list: [
      { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus', refresh: 1 },
      ...variables,
    ],
  },
  panels: layOut(rows),
});

module.exports = { tile, graph, dots, timeline, labelTimeline, table, variable, filter, dashboard };
