// How values look: their units, words and colours.

/** Each state is [value, text, colour]. */
const words = (...states) => ({
  unit: 'none',
  mappings: [{
    type: 'value',
    options: Object.fromEntries(states.map(([value, text, color], index) => [value, { text, color, index }])),
  }],
});

/** Each step is [lowest value, colour]. */
const colours = (base, ...steps) => ({
  color: { mode: 'thresholds' },
  thresholds: { mode: 'absolute', steps: [[null, base], ...steps].map(([value, color]) => ({ color, value })) },
});

const unknown = [-1, 'unknown', 'purple'];

module.exports = {
  words, colours, unknown,
  health: words([0, 'HEALTHY', 'green'], [1, 'DEGRADED', 'orange'], [2, 'CRITICAL', 'red'],
    [3, 'NO ANSWER', 'dark-red'], [-2, 'STOPPED', 'blue'], unknown),
  quorum: words([2, 'yes', 'green'], [1, 'no spare voter', 'orange'], [0, 'LOST', 'red'], unknown),
  down: { ...words(unknown), ...colours('green', [1, 'red']) },
  lastFailover: { ...words([0, 'none seen', 'green'], unknown), ...colours('blue'), unit: 'dateTimeFromNow' },
  maintenance: words([0, 'off', 'green'], [1, 'partly', 'orange'], [2, 'ON', 'orange'], unknown),
  availability: {
    ...words(unknown), ...colours('red', [0.99, 'orange'], [0.999, 'green']), unit: 'percentunit', decimals: 3,
  },
  alerts: {
    ...words([1, 'info', 'blue'], [2, 'warning', 'orange'], [3, 'critical', 'red'], [-1, 'no rules', 'purple']),
    ...colours('green'),
  },
  node: words([0, 'down', 'red'], [1, 'not up yet', 'orange'], [2, 'standby', 'yellow'], [3, 'maintenance', 'blue'],
    [4, 'up', 'green'], unknown),
  slot: words([0, 'down', 'red'], [1, 'moving', 'orange'], [2, 'on a backup node', 'yellow'], [3, 'at home', 'green'],
    [4, 'stopped', 'blue'], unknown),
  wanted: words([1, 'yes', 'green'], [0, 'no', 'red'], unknown),
  feared: words([0, 'no', 'green'], [1, 'YES', 'red'], unknown),
};
