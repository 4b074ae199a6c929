import type { Verdict } from '../../../../../checkers/base/verdict.js';
import { add, type FakeService, get, set } from '../../../../../test/support/fake-service/program.js';
import {
  createFakeScenario,
  describeFakeRun,
  runFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';
import { historyFromEvents } from '../../../../history/io/hand-written.js';
import type { RunResult } from '../../../../run/result.js';
import { trialsOf } from '../../definition/trials.js';
import { listRequestSteps } from './aged-members.js';
import { confirmByReruns } from './confirm-finding.js';

const EARLIER = createFakeScenario(['cancel', 'cancel']);
const RACE = createFakeScenario(['pay', 'pay']);
const SCREENED = runFakeService(LOST_UPDATE, RACE);

/** After some cancellations, `pay` loses updates. With `needsRestore`, it does so only if its store has gone back too. */
function createAgingService({ needsRestore = false, stock = Infinity } = {}): FakeService {
  return {
    *cancel({ memory }) {
      memory.cancelled = (memory.cancelled ?? 0) + 1;
      yield* add('cancelled', 1);
    },
    *pay({ memory }) {
      const { written } = memory;
      const total = yield* get('total');
      if (total >= stock) return 409;
      if (total < written) memory.hasSeenRestore = 1;
      const isBroken = memory.cancelled > 3 && (!needsRestore || memory.hasSeenRestore);
      yield* isBroken ? set('total', total + 5) : add('total', 5);
      memory.written = total + 5;
      return 200;
    },
  };
}

async function confirm(service: FakeService): Promise<string> {
  // Aging takes as many requests as the history shows, so a short one keeps the test cheap.
  const request = { v: 'client', k: 'invoke', node: 'c1', op: 4, body: '{"do":"pay"}' } as const;
  const log = historyFromEvents({ clients: ['c1', 'c2'] }, [request]);
  const screened: RunResult = { ...SCREENED, log, isExcerpt: true };
  const rerun = async (scenario: RunResult['scenario']) => runFakeService(service, scenario);
  return describeFakeRun((await confirmByReruns(screened, rerun, undefined, undefined, [listRequestSteps(EARLIER)]))!);
}

test.each([
  ['fails if requests alone cause it', {}, /^fail: compare\/no-serial-order/],
  [
    'is a note if it needs a restore',
    { needsRestore: true },
    /^pass; .*even after the same requests without a restore/,
  ],
  ['is undecided if the requests use up the state', { stock: 15 }, /^unknown: .*without a restore, it was undecided/],
])('a finding on used members %s', async (_, options, verdict) => {
  expect(await confirm(createAgingService(options))).toMatch(verdict);
});

test.each([
  ['the same assertion', 'assert', 'fail'],
  ['only another rule', 'agree', 'pass'],
])('an assertion that fresh members do not fail is tried under load, which fails %s', async (_, rule, verdict) => {
  const passed = runFakeService(ATOMIC, RACE);
  const failing = (rule: string): RunResult => ({
    ...passed,
    checks: [{ ...passed.checks[0], checker: 'invariants', verdict: 'fail', violations: [{ rule }] } as Verdict],
    verdict: { ...passed.verdict, verdict: 'fail' },
  });
  const result = await confirmByReruns(failing('assert'), async (scenario) =>
    trialsOf(scenario) ? passed : failing(rule),
  );
  expect(result!.verdict.verdict).toBe(verdict);
});
