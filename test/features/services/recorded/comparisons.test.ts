import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { BIKES, WALLET } from '../../../support/examples/compared-services.js';
import { checkRecording, type RecordingSource } from '../../../support/recorded-runs.js';

// The checker of the comparison on the rows and the traffic of real stores. The fake service has neither.

const RECORDINGS = join(PACKAGE_ROOT, 'test/features/services/recorded/testdata');

function conform(system: string, only: string, setting: string): RecordingSource {
  return {
    command: ['conform', system, '--sim', '--jobs', '1', '--only', only, '--config', setting],
  };
}

const FAILURES: [name: string, source: RecordingSource, report: RegExp][] = [
  ['bikes-lost-update', conform(BIKES, 'rent + top-up', 'bug=lost-update'), /no-serial-order.*riders\.credit/],
  ['bikes-no-transaction', conform(BIKES, 'rent + fault', 'bug=no-transaction'), /not-atomic.*outbox lacks a row/],
  [
    'bikes-ignores-key',
    conform(BIKES, 'top-up + fault', 'bug=ignores-key'),
    /lost reply to POST \/top-up.*riders\.credit/,
  ],
  ['wallet-resets', conform(WALLET, 'pay + fault', 'mode=resets'), /is 0 instead of 5/],
  ['wallet-timer', conform(WALLET, 'pay + fault', 'mode=timer'), /crash at the reply to POST \/pay/],
];

test.each(FAILURES)('%s fails', async (name, source, report) => {
  const { code, text } = await checkRecording(join(RECORDINGS, name), {
    ...source,
    select: ({ verdict }) => verdict === 'fail',
  });
  expect([code, text]).toEqual([1, expect.stringMatching(report)]);
});

test('a write of each start is no finding', async () => {
  const source = conform(WALLET, 'pay + fault', 'mode=registers');
  const { code, text } = await checkRecording(join(RECORDINGS, 'wallet-registers'), source);
  expect([code, text]).toEqual([0, expect.stringMatching(/^PASS/)]);
});

test.each([
  ['dead', 'pay + pay', /timed out/],
  ['wrong-password', 'pay + pay', /WRONGPASS/],
])('wallet-%s is undecided', async (mode, only, report) => {
  const { code, text } = await checkRecording(
    join(RECORDINGS, `wallet-${mode}`),
    conform(WALLET, only, `mode=${mode}`),
  );
  expect([code, text]).toEqual([3, expect.stringMatching(report)]);
});
