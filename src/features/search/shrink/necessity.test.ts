import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { ShrinkCandidate } from './candidate.js';
import { tryRemovals } from './necessity.js';

const scenario = parseScenario(
  '{scenario: tie, system: mutex-ledger, nodes: {count: 2, run: {mutant: tie-by-arrival}}, workload: {operations: 1}}',
  'tie.yaml',
  SCENARIO_CONTEXT,
);
const transfer = (client: string, at: string, to: string) => ({
  client,
  at,
  operation: 'transfer',
  arguments: { to, amount: 1 },
  after: 0,
});
const candidate: ShrinkCandidate = {
  seed: 1,
  nodes: scenario.nodes,
  operations: [transfer('c1', 'n1', 'n2'), transfer('c2', 'n2', 'n1')],
  inSequence: false,
  network: { delay: '20ms' },
  faults: [{ at: '0ms', delay: '1ms' }],
  config: {},
  limits: {},
};
const LIMITS = { maxEventsPerRun: 10_000, isOutOfTime: () => false, createCheckBudget: () => undefined };

async function resultsOf(rule: string, limits = {}): Promise<string[]> {
  const trials = await tryRemovals({ name: 'tie', system: scenario.definition }, candidate, rule, {
    ...LIMITS,
    ...limits,
  });
  return trials.map(({ kind, result }) => `${kind} ${result}`);
}

test('tells the parts that a failure needs from those that it does not', async () => {
  expect(await resultsOf('mutual-exclusion/overlap')).toEqual(['fault fail', 'operation pass', 'operation pass']);
});

test('never takes another violation, an abandoned run or a skipped one for a pass', async () => {
  expect((await resultsOf('progress/unsettled'))[0]).toBe('fault other-failure');
  expect((await resultsOf('mutual-exclusion/overlap', { maxEventsPerRun: 5 }))[1]).toBe('operation unknown');
  expect((await resultsOf('mutual-exclusion/overlap', { isOutOfTime: () => true }))[1]).toBe('operation not-run');
});
