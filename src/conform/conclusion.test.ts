import { playLostUpdate, sampleServiceRun } from '../../test/support/report/sample-service.js';
import { PLAIN_LAYOUT } from '../report/terminal/layout.js';
import { formatConformanceConclusion } from './conclusion.js';
import type { ConformanceSummary } from './report/summary.js';

test('the failure of a service shows its traffic before the commands', () => {
  const { report } = sampleServiceRun('item 7 is miscounted', playLostUpdate);
  const summary = { host: 'sim' } as ConformanceSummary;
  expect(
    formatConformanceConclusion([{ number: 1, report }], summary, undefined, ['touchstone'], PLAIN_LAYOUT),
  ).toMatch(/^Fix next: .*UPDATE items SET sold = 1.*\ntouchstone show /s);
});

test.each([
  ['the only suspect', ['a'], [undefined], /\nRequirement a \(suspected\)/],
  ['none of several suspects', ['a', 'b'], [undefined], /^(?!.*Requirement)/s],
  ['that of a later step', ['a', 'b'], [undefined, 'b'], /\nAlso: .*step 1\nRequirement b \(suspected\)/],
])('the requirement to fix next is %s', (_, suspects, named, expected) => {
  const unmet = named.map((requirement, i) => ({
    where: `${i}:1`,
    summary: `step ${i}`,
    events: [],
    ...(requirement && { requirement }),
  }));
  const report = { ...sampleServiceRun('', playLostUpdate).report, file: 's.yaml', checks: [], unmet };
  const requirements = suspects.map((name) => ({ name, status: 'suspected', rules: [], link: '', failedIn: ['s'] }));
  const summary = { host: 'sim', requirements } as unknown as ConformanceSummary;
  expect(formatConformanceConclusion([{ number: 1, report }], summary, undefined, ['touchstone'])).toMatch(expected);
});
