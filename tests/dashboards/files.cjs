// The dashboards as they are shipped.
const read = (name) => structuredClone(require(`../../ops/grafana/dashboards/${name}.json`));

/** Also rows, and the panels of collapsed rows. */
const panelsOf = (dashboard) => dashboard.panels.flatMap((panel) => [panel, ...panel.panels ?? []]);

module.exports = { names: ['cluster', 'clusters'], read, panelsOf };
