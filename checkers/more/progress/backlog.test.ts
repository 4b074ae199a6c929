import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';

/** Each transfer of mutex-ledger takes about three network delays, and they take turns. */
function simulate(clients: number, limits: object, delay = '20ms', mutant?: string) {
  const document = {
    ...{ scenario: 'queue', system: 'mutex-ledger', seed: 1, config: { initialBalance: mutant ? 15 : 1000 }, limits },
    ...{ workload: { clients, operations: 2 * clients }, network: { delay } },
    ...(mutant && { nodes: { count: 3, run: { mutant } } }),
  };
  const { verdict, checks } = checkInSimulation(parseScenario(JSON.stringify(document), 'q.yaml', SCENARIO_CONTEXT));
  const { violations, coverage } = checks.find(({ checker }) => checker === 'progress')!;
  return { verdict: verdict.verdict, violated: [...new Set(violations.map(({ rule }) => rule))], ...coverage };
}

test('a correct node behind a long queue is undecided, and passes with the advice', () => {
  expect(simulate(60, { timeout: '500ms' })).toMatchObject({
    verdict: 'unknown',
    unjudged: [{ rule: 'unanswered', why: expect.stringContaining('Lower the load, or raise limits.timeout') }],
  });
  expect(simulate(60, { timeout: '20s' }).verdict).toBe('pass');
});

test('so it is if the queue outlasts the run', () => {
  const { verdict, unjudged } = simulate(100, { timeout: '300ms', quiet: '100ms', settle: '1s' });
  expect([verdict, unjudged.map(({ rule }) => rule)]).toEqual(['unknown', ['unanswered', 'unsettled']]);
});

test('a node that is too slow even for the first request is accused', () => {
  expect(simulate(10, { timeout: '500ms' }, '400ms').violated).toEqual(['unanswered']);
});

test('so is one that stops answering its queue', () => {
  // The mutant hangs at its first refusal, when an account has run dry.
  expect(simulate(60, { timeout: '500ms' }, '20ms', 'abort-tells-nobody').violated).toContain('unanswered');
});
