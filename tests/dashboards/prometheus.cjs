// A Prometheus on loopback that has the given samples, and scrapes nothing.
const { execFileSync, spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');

/** Its log names the port that the kernel has chosen. */
const urlWhenReady = (server) => new Promise((resolve, reject) => {
  let log = '';
  server.on('error', reject).on('exit', () => reject(new Error(`Prometheus has ended:\n${log}`)));
  server.stderr.on('data', (text) => {
    log += text;
    const address = /"Listening on".* address=(\S+)\s/.exec(log)?.[1];
    if (address && log.includes('ready to receive web requests')) resolve(`http://${address}`);
  });
});

/** Runs "use" with the URL of the server. */
module.exports = async (openMetrics, use) => {
  const cwd = fs.mkdtempSync(path.join(os.tmpdir(), 'drcm-prometheus-'));
  try {
    fs.writeFileSync(path.join(cwd, 'samples'), openMetrics);
    execFileSync('promtool', ['tsdb', 'create-blocks-from', 'openmetrics', 'samples', 'data'], { cwd });
    const words = ['--config.file=/dev/null', '--storage.tsdb.path=data', '--web.listen-address=127.0.0.1:0'];
    const server = spawn('setpriv', ['--pdeathsig', 'KILL', 'prometheus', ...words], { cwd });
    const ended = once(server, 'exit');
    try {
      await use(await urlWhenReady(server));
    } finally {
      server.kill('SIGKILL');
      await ended;
    }
  } finally {
    fs.rmSync(cwd, { recursive: true });
  }
};
