// The form of the files, without any data.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const test = require('node:test');
const { names, read, panelsOf } = require('./files.cjs');
const { isUnit } = require('./grafana.cjs');
const mismatches = require('./types.cjs');

for (const name of names) {
  const panels = panelsOf(read(name)).filter((panel) => panel.type !== 'row');

  test(`${name}.json is what ops/grafana/source/write.cjs writes`, () =>
    assert.deepEqual(read(name), require(`../../ops/grafana/source/${name}.cjs`)));

  test(`${name}.json has Grafana's types`, () => assert.deepEqual(mismatches(read(name)), []));

  test(`each panel of ${name}.json has a description, and units that Grafana knows`, () => {
    for (const { title, description, fieldConfig: { defaults, overrides } } of panels) {
      const units = overrides.flatMap((o) => o.properties).filter(({ id }) => id === 'unit').map(({ value }) => value);
      assert.ok(description && [defaults.unit, ...units].every(isUnit), title);
    }
  });

  test(`${name}.json uses only documented metrics`, () => {
    const manual = fs.readFileSync(`${__dirname}/../../docs/metrics.md`, 'utf8');
    const used = new Set(JSON.stringify(read(name)).match(/(?<![\w:])(drcm|process)_\w+/g));
    assert.deepEqual([...used].filter((metric) => !manual.includes(`\`${metric.replace(/_(sum|count)$/, '')}\``)), []);
  });
}

test('a wrong option and a wrong override are found', () => {
  const dashboard = read('clusters');
  dashboard.panels[0].options.cellHeight = 'tiny';
  dashboard.panels[0].fieldConfig.overrides[0].properties.push({ id: 'custom.align', value: 'middle' });
  assert.equal(mismatches(dashboard).length, 2);
});
