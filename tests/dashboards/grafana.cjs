// What a panel shows. Transformations, matchers, units, mappings and colours are those of @grafana/data.
// The variables, and the step from Prometheus's answer to data frames, imitate Grafana's data source.
const assert = require('node:assert/strict');
const { JSDOM } = require('jsdom');

const { window } = new JSDOM('', { url: 'http://localhost/' });
for (const name of ['window', 'document', 'navigator', 'location', 'localStorage', 'Element', 'HTMLElement'])
  Object.defineProperty(globalThis, name, { value: window[name], configurable: true });
const grafana = require('@grafana/data');
const { lastValueFrom } = require('rxjs');

const theme = grafana.createTheme();
grafana.standardTransformersRegistry.setInit(() => [...new Set(Object.values(grafana.standardTransformers))]
  .map((one) => ({ id: one.id, name: one.id, transformation: async () => one })));

async function ask(panel, target, { url, at, range, scrape, ...chosen }) {
  const step = Math.max(scrape, Math.ceil(range / (panel.maxDataPoints ?? 1000)));
  const variables = {
    node: '.*', group: '.*', resource: '.*', ...chosen,
    __range: `${range}s`, __interval: `${step}s`, __rate_interval: `${Math.max(step + scrape, 4 * scrape)}s`,
  };
  const query = target.expr.replace(/\$([a-z_]+)/g, (_, name) => variables[name] ?? assert.fail(`no variable ${name}`));
  const start = at - Math.floor(range / step) * step;
  const body = new URLSearchParams(target.instant ? { query, time: at } : { query, start, end: at, step });
  const response = await fetch(`${url}/api/v1/${target.instant ? 'query' : 'query_range'}`, { method: 'POST', body });
  const answer = await response.json();
  assert.equal(answer.status, 'success', `${panel.title}: ${answer.error}`);
  return answer.data.result.map((series) => ({ labels: series.metric, points: series.values ?? [series.value] }));
}

function framesOf(panel, { refId, format, legendFormat = 'Value' }, series) {
  const frame = (...fields) => grafana.createDataFrame({ refId, fields });
  const times = (points) => ({ name: 'Time', type: 'time', values: points.map(([time]) => time * 1000) });
  const values = (name, points) => ({ name, type: 'number', values: points.map(([, value]) => Number(value)) });
  if (format !== 'table') {
    const legend = (labels) => legendFormat.replace(/{{(\w+)}}/g, (_, l) => labels[l] ?? assert.fail(`no label ${l}`));
    return series.map(({ labels, points }) => frame(times(points), values(legend(labels), points)));
  }
  if (series.length === 0) return [frame()];
  const points = series.flatMap((one) => one.points);
  const labels = [...new Set(series.flatMap((one) => Object.keys(one.labels)))].sort().map((name) =>
    ({ name, type: 'string', values: series.flatMap((one) => one.points.map(() => one.labels[name] ?? '')) }));
  return [frame(times(points), ...labels, values(panel.targets.length > 1 ? `Value #${refId}` : 'Value', points))];
}

function cellsOf({ defaults, overrides }, field, frame) {
  const own = overrides.filter(({ matcher }) => grafana.getFieldMatcher(matcher)(field, frame, [frame]))
    .flatMap(({ properties }) => properties.map(({ id, value }) => [id, value]));
  const config = structuredClone({ ...defaults, ...Object.fromEntries(own) });
  if (config.thresholds) config.thresholds.steps[0].value = -Infinity;
  const display = grafana.getDisplayProcessor({ field: { ...field, config }, theme, timeZone: 'utc' });
  return Array.from(field.values, (value) => display(value))
    .map((shown) => ({ text: grafana.formattedValueToString(shown), colour: shown.color }));
}

/** The cells of each column or line, by its name. */
async function show(panel, view) {
  const answers = await Promise.all(panel.targets.map(async (t) => framesOf(panel, t, await ask(panel, t, view))));
  const frames = await lastValueFrom(grafana.transformDataFrame(panel.transformations ?? [], answers.flat()));
  return Object.fromEntries(frames.flatMap((frame) => frame.fields.filter((field) => field.type !== 'time')
    .map((field) => [grafana.getFieldDisplayName(field, frame), cellsOf(panel.fieldConfig, field, frame)])));
}

module.exports = {
  show,
  colour: (name) => theme.visualization.getColorByName(name),
  isUnit: (unit) => unit in grafana.getValueFormatterIndex(),
};
