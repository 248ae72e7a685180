// Compiles dashboards against the types of @grafana/schema.
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const ts = require('typescript');
const { panelsOf } = require('./files.cjs');

const root = path.join(path.dirname(require.resolve('@grafana/schema')), '../esm');
const kinds = { stat: 'Stat', timeseries: 'TimeSeries', 'state-timeline': 'StateTimeline', table: 'Table' };

const prelude = [
  `import { Dashboard, Panel, RowPanel, TableFieldOptions } from '${root}/index';`,
  ...Object.values(kinds).map((kind) =>
    `import * as ${kind} from '${root}/raw/composable/${kind.toLowerCase()}/panelcfg/x/${kind}PanelCfg_types.gen';`),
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
  const file = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'drcm-types-')), 'dashboard.ts');
  try {
    fs.writeFileSync(file, [...prelude, ...lines].join('\n'));
    const program = ts.createProgram([file], {
      noEmit: true, strict: true, skipLibCheck: true, types: [], lib: ['lib.es2020.d.ts'],
      moduleResolution: ts.ModuleResolutionKind.Node10,
    });
    return program.getSemanticDiagnostics(program.getSourceFile(file))
      .map((fault) => ts.flattenDiagnosticMessageText(fault.messageText, ' '));
  } finally {
    fs.rmSync(path.dirname(file), { recursive: true });
  }
};
