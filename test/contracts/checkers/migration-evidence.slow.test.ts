import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { runCheckers } from '../../../checkers/verdict/run-checkers.js';
import { editableEventsOf } from '../../../src/features/selftest/editable-event.js';
import { createHistoryEditor } from '../../../src/features/selftest/history-editor.js';
import type { History } from '../../../src/history/history.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';

const SCENARIO = `
scenario: accounts move again and back while a node is down
system: paxos-bank
nodes: {count: 6}
config: {items: 4, clusters: 2, checkpointEvery: 2}
workload: {clients: 2, operations: 30, mix: {transfer: 4, balance-linearizable: 1, migrate: 2}, amount: [1, 20]}
faults: [{at: 0ms, for: 1s, crash: n3}]`;

const STEPS = ['freeze', 'stage', 'move', 'rollback'];
const CHANGES = ['post', 'hold', 'release'];

function simulate(text: string): History {
  return checkInSimulation(parseScenario(text, 'test.yaml', SCENARIO_CONTEXT)).log!;
}

/** Checks the history as if no node had reported these kinds of local event. */
function checkWithout(history: History, kinds: readonly string[]) {
  const events = editableEventsOf(history);
  const editor = createHistoryEditor(history, events, false);
  for (const { id, v, k } of events) if (v === 'node' && kinds.includes(k)) editor.drop(id);
  const verdicts = runCheckers(parseHistory(editor.bytes(), 'edited'), history.header.checks);
  return { verdicts, verdictOf: (name: string) => verdicts.find(({ checker }) => checker === name)?.verdict };
}

describe('a correct bank that migrates accounts', () => {
  let history: History;
  beforeAll(() => {
    history = simulate(SCENARIO);
  });

  test('passes every check, with no rule left unchecked', () => {
    const { verdicts } = checkWithout(history, []);
    expect(verdicts.filter(({ verdict, coverage }) => verdict !== 'pass' || coverage.unjudged.length > 0)).toEqual([]);
    expect(verdicts.find(({ checker }) => checker === 'resharding')!.coverage.counts.moved).toBeGreaterThan(3);
  });

  test.each([[['move']], [STEPS], [CHANGES], [[...STEPS, ...CHANGES, 'execute', 'accepted']]])(
    'is not accused if its nodes omit %j',
    (kinds) => {
      const { verdicts, verdictOf } = checkWithout(history, kinds);
      expect(violatedRules(verdicts)).toEqual([]);
      expect(['resharding', 'money-conservation'].map(verdictOf)).toEqual(['unknown', 'pass']);
    },
  );
});

test('a scenario that cannot migrate does not run the resharding check', () => {
  const { checks } = parseScenario(SCENARIO.replace(', migrate: 2', ''), 'test.yaml', SCENARIO_CONTEXT);
  expect(checks.map(({ name }) => name)).not.toContain('resharding');
});
