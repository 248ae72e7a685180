// Compiles dashboards against the types of @grafana/schema.
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { panelsOf } = require('./files.cjs');

const root = path.join(path.dirname(require.resolve('@grafana/schema')), '../types');
const compiler = path.join(__dirname, 'node_modules/.bin/tsc');
const kinds = { stat: 'Stat', timeseries: 'TimeSeries', 'state-timeline': 'StateTimeline', table: 'Table' };

const prelude = [
  `import { Dashboard, Panel, RowPanel, TableFieldOptions } from '${root}/index';`,
  ...Object.values(kinds).map((kind) =>
    `import * as ${kind} from '${root}/raw/composable/${kind.toLowerCase()}/panelcfg/x/types.gen';`),
  // JSON has words where the types have enumerations, and Grafana fills in what is left out.
  'type Json<T> = unknown extends T ? T : T extends string ? `${T}` : T extends number ? number'
    + ' : T extends (infer E)[] ? Json<E>[] : T extends object ? { [K in keyof T]?: Json<T[K]> } : T;',
];

/** Each part is [type, value]. */
function partsOf(panel) {
  if (panel.type === 'row') return [['RowPanel', { ...panel, panels: [] }]];
  const { defaults, overrides } = panel.fieldConfig;
  const customType = panel.type === 'table' ? 'TableFieldOptions' : `${kinds[panel.type]}.FieldConfig`;
  return [
    ['Panel', panel],
    [`${kinds[panel.type]}.Options`, panel.options],
    ...defaults.custom ? [[customType, defaults.custom]] : [],
    ...overrides.flatMap((override) => override.properties).map(({ id, value }) => id.startsWith('custom.')
      ? [customType, { [id.slice('custom.'.length)]: value }]
      : ['Panel', { fieldConfig: { defaults: { [id]: value } } }]),
  ];
}

/** The compiler's message for each mismatch. */
module.exports = (dashboard) => {
  // These two fields belong to the data source, whose types are not in the library.
  const annotations = { list: dashboard.annotations.list.map(({ expr, titleFormat, ...rest }) => rest) };
  const parts = [['Dashboard', { ...dashboard, annotations, panels: [] }], ...panelsOf(dashboard).flatMap(partsOf)];
  const lines = parts.map(([type, value], i) => `const part${i}: Json<${type}> = ${JSON.stringify(value)};`);
  using folder = fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'drcm-types-'));
  fs.writeFileSync(path.join(folder.path, 'dashboard.ts'), [...prelude, ...lines].join('\n'));
  const { status, stdout, stderr } = spawnSync(compiler, ['--noEmit', '--strict', '--skipLibCheck', 'dashboard.ts'],
    { cwd: folder.path, encoding: 'utf8' });
  return status === 0 ? [] : `${stdout}${stderr}`.trim().split('\n');
};
