import { rowsOfKind } from '../../checkers/evidence/events/event-index.js';
import { parseScenario } from '../scenario/parse.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { checkInSimulation } from './simulate-in-memory.js';
import { findUnsupportedFault } from './unsupported-faults.js';

const parse = (fault: string) =>
  parseScenario(
    `scenario: aim\nsystem: bank\nworkload: {operations: 6, think: 200ms}\nfaults: [{at: 400ms, for: 1s, partition: {isolate: leader}}, ${fault}]`,
    'aim.yaml',
    SCENARIO_CONTEXT,
  );

test.each([
  ['message: request_vote, arrived: true', 'relay'],
  ['disk: write, handling: request_vote', 'disk'],
])('{%s} crashes a node that has just received that message', (when, source) => {
  const { log } = checkInSimulation(parse(`{when: {${when}, since: 400ms, nth: 1}, for: 5ms, crash: receiver}`));
  const begin = rowsOfKind(log, 'fault', 'begin').find((row) => log.seq[row] === 2)!;
  const [crashed] = (log.body(begin).options as { nodes: string[] }).nodes;
  const delivery = rowsOfKind(log, 'relay', 'deliver').findLast(
    (row) => row < begin && log.processes[log.process[row]!]!.participant === crashed,
  )!;
  expect(log.types[log.type[log.ref[delivery]!]!]).toBe('request_vote');
  expect(log.kinds[log.kind[begin - 1]!]!.v).toBe(source);
});

test.each([
  ['{handling: vote}, crash: n1', '"handling" selects disk calls'],
  ['{event: lead, arrived: true}, crash: n1', '"arrived" applies only to messages'],
  ['{message: vote, arrived: true}, delay: 1ms', 'needs a duration when an arrival triggers it'],
  ['{packet: connect}, crash: n1', 'only members exchange packets'],
  ['{silence: 1s}, crash: n1', '"silence" selects packets with data'],
  ['{prints: "term ("}, crash: n1', 'not a regular expression'],
  ['{prints: elected, from: n1}, crash: n1', '"prints" and "from" cannot be combined'],
  ['{stall: true}, crash: receiver', 'receiver'],
])('rejects when: %s', (fault, message) => {
  expect(() => parse(`{when: ${fault}}`)).toThrow(message);
});

test.each(['prints: elected', 'stall: true'])('real time refuses {%s}', (when) => {
  expect(findUnsupportedFault('nats', parse(`{when: {${when}}, crash: sender}`))).toContain('with --sim');
});
