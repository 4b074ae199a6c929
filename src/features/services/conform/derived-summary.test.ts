import { obligate } from '../../../../checkers/base/obligation.js';
import { PLAN, passingRun } from '../../../../test/support/report/sample-suite.js';
import { renderBadge } from '../../../conform/report/badge.js';
import { summarizeConformance } from '../../../conform/report/summary.js';
import { summarizeDerived } from './derived-summary.js';

test('the badge is not green if the steps of an operation are unknown', () => {
  const derived = { scenarios: [], omissions: [], whyUnknown: 'a run did not finish' };
  const runs = [passingRun(1), passingRun(2)].map((run) => ({ ...run, report: { ...run.report, file: 'a.yaml' } }));
  const summary = { ...summarizeConformance(PLAN, runs, 'fail-fast'), derived: summarizeDerived(derived, 1, runs) };
  expect(renderBadge(summary)).toContain('#6b6f76');
});

test('gives the reason why a derived scenario is undecided', () => {
  const idle = passingRun(1);
  const undecided = passingRun(2);
  const pending = obligate('final-state', 'the work ends', 'system').open('a redelivery was due', { cause: 'defect' });
  Object.assign(idle.report, { file: 'a.yaml', verdict: 'pass', obligations: [] });
  Object.assign(undecided.report, { file: 'b.yaml', verdict: 'unknown', obligations: [pending] });
  const derived = { scenarios: PLAN.scenarios, omissions: [] };
  expect(summarizeDerived(derived, 1, [idle, undecided]).omissions).toEqual([
    'Scenarios whose faults had no effect, or that left nothing to check: 1.',
    'Scenarios that are undecided (2): a redelivery was due.',
  ]);
});
