import { decide, type Obligation, obligate } from '../../checkers/base/obligation.js';
import { RUN_COMPLETES } from '../../checkers/verdict/obligations/conclude.js';
import { exitCodeOf } from '../app/exit-code.js';
import type { FinishedRun } from '../app/run/execute-runs.js';
import { createSeedMerger } from './seed-merger.js';

const RULE = obligate('check', 'the rule decides', 'system');
const SERVES = obligate('serving', 'n1 answers after its restart', 'members');
const IDLE = RULE.open('idle', { cause: 'starvation' });

test.each<[string, 'derived' | number, Obligation[], number[]]>([
  ['a derived scenario leaves a check to another', 'derived', [IDLE, RULE.met()], [0, 0]],
  ['a written scenario does not', 1, [IDLE, RULE.met()], [3, 0]],
  ['some derived scenario must exercise it', 'derived', [IDLE, IDLE], [3, 3]],
  ['also if no single run must', 'derived', [RULE.note('idle', { isRequiredOnce: true })], [3]],
  ['a member must recover in each', 'derived', [SERVES.open('wedged', { cause: 'starvation' }), SERVES.met()], [3, 0]],
  ['nothing makes up for a defect', 'derived', [RULE.open('unread', { cause: 'defect' }), RULE.met()], [3, 0]],
])('%s', (_, group, runs, expected) => {
  const codes: number[] = [];
  const merger = createSeedMerger(
    () => ({ id: group, isFragment: group === 'derived' }),
    ({ code }) => codes.push(code),
  );
  for (const one of runs) {
    const { verdict } = decide([one]);
    const fields = {
      verdict,
      expected: 'pass',
      asExpected: verdict === 'pass',
      obligations: [one, RUN_COMPLETES.met()],
      checks: [],
      unmet: [],
    };
    const report = fields as unknown as FinishedRun['report'];
    merger.add({ index: 0, report, code: exitCodeOf(report), loadHistory: () => undefined });
  }
  merger.flush();
  expect(codes).toEqual(expected);
});
