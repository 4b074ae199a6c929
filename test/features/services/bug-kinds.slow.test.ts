import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { checkRecording } from '../../support/recorded-runs.js';

// Cases that need real servers: a stub that records its calls, and a deadlock that only swapped arguments show.
// `npm run bench -- comparing kinds` runs them live, with the rest of their catalog.

const RECORDINGS = join(PACKAGE_ROOT, 'test/features/services/recorded/testdata');

test.each([
  ['double-charge', 'pay + pay', /^FAIL compare\/.*pay and pay/],
  ['deadlock', 'transfer + transfer', /^FAIL compare\/.*transfer and transfer.*deadlock/],
])('%s is found', async (name, only, report) => {
  const system = join(PACKAGE_ROOT, 'bench/comparing/kinds', name, 'system.yaml');
  const { code, text } = await checkRecording(join(RECORDINGS, name), {
    command: ['conform', system, '--only', only, '--sim', '--jobs', '1', '--fail-fast'],
    select: ({ verdict }) => verdict === 'fail',
  });
  expect([code, text]).toEqual([1, expect.stringMatching(report)]);
});
