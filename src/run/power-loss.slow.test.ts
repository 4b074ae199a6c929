import { rowsOfKind } from '../../checkers/evidence/events/event-index.js';
import { parseScenario } from '../scenario/parse.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { runInSimulation } from './simulate-in-memory.js';

test.each([
  ['crash', false, false],
  ['power-loss', false, true],
  ['power-loss', true, true],
])('%s of a simulated node with powerLoss: %s loses writes: %s', (kind, powerLoss, losesWrites) => {
  const text = `
scenario: ends in the middle of a sync
system: paxos-bank
tolerates: {powerLoss: ${powerLoss}}
workload: {clients: 2, operations: 8, mix: {transfer: 1}}
faults: [{when: {disk: sync, node: n2}, for: 10ms, ${kind}: n2}]`;
  const { log } = runInSimulation(parseScenario(text, 'x.yaml', SCENARIO_CONTEXT));
  expect(rowsOfKind(log!, 'run', 'crash').length).toBeGreaterThan(0);
  expect(rowsOfKind(log!, 'disk', 'lost').length > 0).toBe(losesWrites);
});
