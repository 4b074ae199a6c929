import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CliConsole } from '../../../../src/cli/console.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { observeActivities } from '../../../../src/support/activity.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const SYSTEM = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/job-queue/system.yaml');
const folder = mkdtempSync(join(tmpdir(), 'job-queue-search-'));
const testQueue = testUnlessMissing(
  probeNativeLink(),
  probeProgram('redis-server', folder, 'redis-server', '--version'),
  probeProgram('python3', folder, 'python3', '--version'),
);
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function search(bug: string, flags: string, console?: Partial<CliConsole>) {
  const words = `--sim --jobs 1 --config bug=${bug} ${flags}`.split(' ');
  const { code, out } = await runCli(['explore', SYSTEM, ...words, '--out', folder], console);
  return { code, out };
}

/** The first seed with a long outage of Redis. */
const OUTAGE_SEED = 4;

testQueue('the correct worker survives a long outage, and the summary states its length', async () => {
  const { code, out } = await search('none', `--first-seed ${OUTAGE_SEED} --seeds 1`);
  expect({ code, out }).toMatchObject({ code: 0 });
  expect(Number(/^outages +the longest lasted (\S+) s$/m.exec(out)![1])).toBeGreaterThanOrEqual(20);
});

testQueue('an interrupt while a failed seed is repeated reports it as unconfirmed', async () => {
  const controller = new AbortController();
  observeActivities(({ label }) => {
    if (label === 'repeating') controller.abort();
    return () => {};
  });
  // This seed's outage exceeds the worker's retries under any schedule.
  const { out } = await search('gives-up', `--first-seed ${OUTAGE_SEED} --seeds 2`, {
    interruptible: (work) => work(controller.signal),
  }).finally(() => observeActivities(undefined));
  expect(out).toContain(`violated so far: seed ${OUTAGE_SEED} (unconfirmed)`);
});
