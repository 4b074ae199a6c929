import { scenarioNameOf } from '../report/report.js';
import { SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { parseScenario, parseScenarios } from './parse.js';

const HEAD = 'system: mutex-ledger\nnodes: {run: {mutant: queue-ignored}}\nsteps: [{wait: 1s}, balance]\n';
const parse = (matrix: string, options = {}) =>
  parseScenarios(`${HEAD}matrix: ${matrix}`, 'a.yaml', SCENARIO_CONTEXT, undefined, options);

test('each combination is an ordinary scenario with a name of its own', () => {
  const all = parse('{nodes: [2, 4], config.holdMs: [0, 20]}');
  expect(all.map(({ file, nodes, config }) => [scenarioNameOf(file), nodes.length, config.holdMs])).toEqual([
    ['a[nodes=2,config.holdMs=0]', 2, 0],
    ['a[nodes=2,config.holdMs=20]', 2, 20],
    ['a[nodes=4,config.holdMs=0]', 4, 0],
    ['a[nodes=4,config.holdMs=20]', 4, 20],
  ]);
  expect(all[3].nodes[3].run).toEqual({ mutant: 'queue-ignored' });
  const stored = parseScenario(JSON.stringify(all[3].source), 'history', SCENARIO_CONTEXT);
  expect([stored.name, stored.nodes, stored.config]).toEqual([all[3].name, all[3].nodes, all[3].config]);
});

test('a path reaches into lists, a map goes by its position, and a selection may be partial', () => {
  const all = parse('{steps.0.wait: [2s, 3s], network: [{}, {loss: 0.5}]}', { combination: 'network=#2' });
  expect(all.map(({ file, steps, network }) => [file, steps![0], network.loss])).toEqual([
    ['a.yaml[steps.0.wait=2s,network=#2]', { wait: 2e9 }, 0.5],
    ['a.yaml[steps.0.wait=3s,network=#2]', { wait: 3e9 }, 0.5],
  ]);
});

const twenty = JSON.stringify([...Array(20).keys()]);

test.each<[string, string, object?]>([
  ['{config.holdMz: [1]}', 'a.yaml:4:10: unknown key "holdMz"'],
  ['{config.holdMs: [1, soon]}', 'in the combination config.holdMs=soon'],
  ['{steps.2.wait: [1s]}', 'the scenario has no steps.2.wait, because steps is a list of 2 items'],
  ['{system.x: [1]}', 'system is a single value'],
  ['{nodes: 3}', 'no list of values for "nodes"'],
  [`{nodes: [], seed: ${twenty}}`, 'no list of values for "nodes"'],
  ['{nodes: [3, 3]}', 'has this value twice'],
  ['{x-a: [1]}', 'cannot vary "x-a"'],
  ['{config: [{}], config.holdMs: [1]}', 'also sets all of "config"'],
  ['{config.__proto__.a: [1]}', 'not a path'],
  [`{seed: ${twenty}, config.holdMs: ${twenty}}`, 'the matrix has 400 combinations'],
  ['{nodes: [2, 3]}', 'there is no value of nodes "4"', { combination: 'nodes=4' }],
  ['{nodes: [2, 3]}', 'there is no matrix key "node"', { combination: 'node=2' }],
  ['{config.holdMs: [1]}', 'the matrix varies config.holdMs', { config: { holdMs: 2 } }],
])('the matrix %s is rejected: %s', (matrix, message, options = {}) =>
  expect(() => parse(matrix, options)).toThrow(message),
);
