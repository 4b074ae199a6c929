import { parseRecordedScenario, SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { parseScenario } from '../../../scenario/parse.js';

const KEPT = `
scenario: kept
system: mutex-ledger
nodes: {count: 2}
workload: {clients: 1, operations: 2}
stalls: [{at: 'main.go:7', for: 1ms}]
kept: {rule: protocol/died, nearby: 0}`;

test('a kept failure looks for a stall that has moved, so only its replay notes that the stall is missing', () => {
  const kept = checkInSimulation(parseScenario(KEPT, 'kept.yaml', SCENARIO_CONTEXT));
  const replayed = checkInSimulation(parseRecordedScenario(kept.log, 'history.jsonl'));
  expect(JSON.stringify(kept.verdict)).not.toContain('stalled at main.go:7');
  expect(JSON.stringify(replayed.verdict)).toContain('stalled at main.go:7');
});
