import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

// Each of these services has a bug at a step that is easy to leave out.
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/steps');
const systemOf = (service: string) => join(TESTDATA, service, 'system.yaml');
const testService = (service: string) =>
  testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(openSystemFile(systemOf(service)))!));

const folder = mkdtempSync(join(tmpdir(), 'every-step-'));
skipConfirmations();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const conform = (service: string, ...flags: string[]) =>
  runCli(['conform', systemOf(service), '--verbose', '--jobs', '1', '--no-shrink', '--out', folder, ...flags]);

const run = (file: string) => runCli(['run', file, '--sim', '--out', folder]);

testService('hold')('a hold ends with the other operation, or at its limit if that is blocked', async () => {
  async function measureHold(locks: boolean) {
    const file = join(TESTDATA, 'hold/race.yaml');
    const { code, out } = await runCli(['run', file, '--sim', '--config', `locks=${locks}`, '--out', folder]);
    const lines = readFileSync(/^history +(\S+)/m.exec(out)![1], 'utf8')
      .trim()
      .split('\n');
    const [begin, end] = lines.map((line) => JSON.parse(line)).filter(({ v }) => v === 'fault');
    return { code, reachesLimit: end.t - begin.t >= 400e6 };
  }
  expect(await measureHold(false)).toEqual({ code: 1, reachesLimit: false });
  expect(await measureHold(true)).toEqual({ code: 0, reachesLimit: true });
});

testService('blocking-pop')(
  'a baseline of the last release does not excuse its bug at a step that it did not know',
  async () => {
    const { code, out } = await conform(
      'blocking-pop',
      '--sim',
      '--only',
      'crash of worker1 after BRPOP jobs returns',
      '--baseline',
      join(TESTDATA, 'blocking-pop/old-baseline.txt'),
    );
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(/not in the baseline: derived-crash-upload-worker-brpop-jobs/),
    ]);
  },
);

testService('same-label')('a pattern that never matched shows the nearest requests', async () => {
  const faults = [{ when: { message: 'SADD logs' }, for: '1s', crash: 'n1' }];
  const file = join(folder, 'typo.yaml');
  writeFileSync(
    file,
    JSON.stringify({ scenario: 'typo', system: systemOf('same-label'), steps: [{ buy: { id: 1 } }], faults }),
  );
  expect((await run(file)).out.replace(/\s+/g, ' ')).toContain(
    'matched "SADD logs". Nearest: "SADD log" from n1 to cache1',
  );
});
