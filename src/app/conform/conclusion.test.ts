import { playLostUpdate, sampleServiceRun } from '../../../test/support/report/sample-service.js';
import type { ConformanceSummary } from '../../report/conformance/summary.js';
import { PLAIN_LAYOUT } from '../../report/terminal/layout.js';
import { formatConformanceConclusion } from './conclusion.js';

test('the failure of a service shows its traffic before the commands', () => {
  const { report } = sampleServiceRun('item 7 is miscounted', playLostUpdate);
  const summary = { host: 'sim' } as ConformanceSummary;
  expect(
    formatConformanceConclusion([{ number: 1, report }], summary, undefined, ['touchstone'], PLAIN_LAYOUT),
  ).toMatch(/^Fix next: .*UPDATE items SET sold = 1.*\ntouchstone show /s);
});
