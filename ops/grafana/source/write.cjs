// Writes the files in ../dashboards. Needs only Node.js: node ops/grafana/source/write.cjs
const fs = require('node:fs');
const path = require('node:path');

for (const name of ['cluster', 'clusters']) {
  const text = JSON.stringify(require(`./${name}.cjs`), null, 2);
  fs.writeFileSync(path.join(__dirname, `../dashboards/${name}.json`), `${text}\n`);
}
