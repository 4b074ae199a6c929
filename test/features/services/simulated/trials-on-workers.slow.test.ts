import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { killCliProcesses, startCliProcess } from '../../../support/cli/cli-process.js';
import { SHELF, useServices } from '../../../support/examples/compared-services.js';
import { MISSING_NATS_SERVER, startJetStream } from '../../../support/nats/jetstream.js';

const { out, touchstone, testWith } = useServices('simulated', MISSING_NATS_SERVER);
afterAll(killCliProcesses);

testWith(SHELF)('workers divide the trials of a suite, and give the verdicts of one job', async () => {
  // A worker takes the configuration of members only from its own system file.
  const system = join(out, 'shelf/system.yaml');
  cpSync(dirname(SHELF), dirname(system), { recursive: true });
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(out, 'node_modules'));
  writeFileSync(system, readFileSync(SHELF, 'utf8').replace('mode: correct', 'mode: lost-rating'));
  const servers = await startJetStream();
  try {
    await startCliProcess(['worker', servers.url, '--jobs', '2', '--system', system]).waitFor(/Waiting for jobs/);
    async function listVerdicts(...flags: string[]) {
      const [code, text] = await touchstone('conform', system, '--verbose', ...flags);
      expect([code, text]).toEqual([1, expect.stringContaining('1 finding in stars.value')]);
      return text.match(/\d+ (?:pass|fail|unknown|broken) compare \S+ \+ [^\s,]+/g)?.sort();
    }
    const local = await listVerdicts('--jobs', '1');
    expect(local).toContain('1 fail compare rate + rate');
    expect(await listVerdicts('--workers', servers.url)).toEqual(local);
  } finally {
    await servers.stop();
  }
});
