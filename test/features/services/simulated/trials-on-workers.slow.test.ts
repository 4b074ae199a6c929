import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { killCliProcesses, startCliProcess } from '../../../support/cli/cli-process.js';
import { SHELF, useServices } from '../../../support/examples/compared-services.js';
import { MISSING_NATS_SERVER, startJetStream } from '../../../support/nats/jetstream.js';

const { out, touchstone, testWith } = useServices('simulated', MISSING_NATS_SERVER);
afterAll(killCliProcesses);

testWith(SHELF)('workers divide the trials of a suite, and confirm its finding', async () => {
  // A worker takes the configuration of members only from its own system file.
  const system = join(out, 'shelf/system.yaml');
  cpSync(dirname(SHELF), dirname(system), { recursive: true });
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(out, 'node_modules'));
  writeFileSync(system, readFileSync(SHELF, 'utf8').replace('mode: correct', 'mode: lost-rating'));
  const servers = await startJetStream();
  try {
    await startCliProcess(['worker', servers.url, '--jobs', '2', '--system', system]).waitFor(/Waiting for jobs/);
    const only = ['--only', 'rate + rate', '--only', 'stock + stock'];
    const [code, text] = await touchstone('conform', system, '--verbose', '--workers', servers.url, ...only);
    expect([code, text]).toEqual([1, expect.stringContaining('1 finding in stars.value')]);
    expect(text.match(/(?<=\d )(?:pass|fail|unknown|broken) compare \S+ \+ [^\s,]+/g)?.sort()).toEqual([
      'fail compare rate + rate',
      'pass compare stock + stock',
    ]);
  } finally {
    await servers.stop();
  }
});
