import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { parseScenario } from '../parse.js';

const THREE_CLUSTERS = 'system: paxos-bank\nnodes: {count: 9}\nconfig: {items: 30}';
const parse = (line: string, rest = THREE_CLUSTERS) =>
  parseScenario(`${line}\nscenario: s\n${rest}`, 'a.yaml', SCENARIO_CONTEXT);
const migrate = (args: string, more = '') => `steps: [{client: c1, do: {migrate: {${args}}}${more}}]`;

test.each([
  ['steps: [{move: {accounts: [7, 31], to: g2}}]', '1:31: there is no account "31"'],
  ['steps: [{move: {accounts: [7], to: g4}}]', '1:36: there is no cluster "g4"'],
  ['steps: [{move: {accounts: [7], to: constructor}}]', '1:36: there is no cluster "constructor"'],
  ['steps: [{move: {accounts: [7]}}]', '1:16: "to" is missing'],
  ['steps: [{reshard: {maxMove: 1}}]', '1:20: unknown key "maxMove"'],
  ['steps: [{reshard: {}}, {client: admin, do: {balance: {account: 1}}}]', '1:33: "admin" is reserved'],
  [migrate('accounts: [7], from: g0, to: g2'), '1:58: there is no cluster "g0"'],
  [migrate('accounts: [7], from: g2, to: g2'), '1:66: from and to are both g2'],
  [migrate('accounts: [7, 7], from: g1, to: g2'), '1:51: account 7 is listed twice'],
  ['workload: {reshard: {at: soon}}', '1:26: "soon" is not a point in the workload'],
  ['workload: {reshard: {at: 101}}', '1:26: the workload ends before 101'],
  ['workload: {duration: 1s, reshard: {at: 2s}}', '1:40: the workload ends before 2s'],
  ['workload: {reshard: {at: 120%}}', '1:26: at is 120%'],
])('rejects %s', (line, message) => {
  expect(() => parse(line)).toThrow(`a.yaml:${message}`);
});

test.each([
  ['steps: [{reshard: {}}]', 'shard-bank', '1:10: reshard needs a system that can migrate accounts'],
  ['steps: [{move: {accounts: [n1], to: g1}}]', 'mutex-ledger', '1:10: move needs a system that can migrate accounts'],
  ['workload: {reshard: {}}', 'branch-bank', '1:12: reshard needs a system that can migrate accounts'],
  ['workload: {mix: {migrate: 1}}', 'paxos-bank', '1:18: there is only one cluster'],
])('rejects %s in %s', (line, system, message) => {
  expect(() => parse(line, `system: ${system}`)).toThrow(`a.yaml:${message}`);
});

test.each([
  ['workload: {}', undefined],
  ['workload: {mix: {transfer: 1, migrate: 0}}', undefined],
  ['steps: [{reshard: {planOnly: true}}]', undefined],
  ['workload: {mix: {migrate: 1}}', ['migration']],
  ['workload: {reshard: {}}', ['migration']],
  [migrate('accounts: [7, 7], from: g9, to: g9', ', expect: fail'), ['migration']],
])('%s needs the features %j', (line, features) => {
  expect(parse(line).features).toEqual(features);
});

test.each([
  ['operations: 30, reshard: {}', { operations: 15 }],
  ['duration: 2s, reshard: {at: 25%}', { after: 500e6 }],
  ['duration: 2s, reshard: {at: 40}', { operations: 40 }],
  ['operations: 30, reshard: {at: 1s}', { after: 1e9 }],
])('a workload with %s reshards at %j', (workload, at) => {
  expect(parse(`workload: {${workload}}`).workload!.reshard!.at).toEqual(at);
});

test('a step may contact any node only if accounts can move', () => {
  const read = '{client: c1, at: n4, do: {balance: {account: 1}}}';
  expect(() => parse(`steps: [${read}]`)).toThrow('n4 does not hold account 1');
  expect(parse(`steps: [{move: {accounts: [1], to: g2}}, ${read}]`).steps![1]).toMatchObject({ at: 'n4' });
});
