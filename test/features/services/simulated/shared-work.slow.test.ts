import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { observeActivities } from '../../../../src/support/activity.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const testNatively = testUnlessMissing(probeNativeLink());
const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');
const parent = mkdtempSync(join(tmpdir(), 'shared-work-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
afterEach(() => observeActivities(undefined));

/** A set that is lost in a crash, unless it is `durable`. */
function writeProject(mode: 'durable' | 'volatile') {
  const folder = mkdtempSync(join(parent, 'project-'));
  const write = (name: string, document: object) => {
    writeFileSync(join(folder, name), JSON.stringify(document));
    return join(folder, name);
  };
  const system = write('system.yaml', {
    name: 'set',
    extends: 'g-set',
    adapter: `${TESTDATA}/adapter.mjs`,
    tolerates: { crashes: true },
    limits: { patience: '1s' },
    members: {
      count: 1,
      ports: ['client'],
      install: `cp ${TESTDATA}/installed-set.py set.py # Only for ${folder}, so nothing is kept yet.`,
      command: `python3 -S set.py {host} {port.client} ${mode}`,
    },
  });
  const steps = [{ add: { element: 1 } }, { wait: '500ms' }, { add: { element: 2 } }, 'read'];
  const files = [1, 2].map((i) =>
    write(`${i}.yaml`, {
      scenario: `s${i}`,
      system,
      steps,
      faults: [{ at: `${100 + i}ms`, for: '50ms', crash: 'n0' }],
    }),
  );
  return { folder, system, files };
}

/** Runs a command with two workers. They report their activities to this process. */
async function countInstallations(folder: string, ...args: string[]) {
  let installations = 0;
  observeActivities(({ label }) => {
    if (label === 'installing') installations++;
    return () => {};
  });
  const { code, out, err } = await runCli([...args, '--sim', '--jobs', '2', '--out', join(folder, 'runs')]);
  return { code, installations, out, err };
}

testNatively('run installs once for all files, and not in the next command', async () => {
  const { folder, files } = writeProject('durable');
  expect(await countInstallations(folder, 'run', ...files)).toMatchObject({ code: 0, installations: 1 });
  expect(await countInstallations(folder, 'run', ...files)).toMatchObject({ code: 0, installations: 0 });
});

testNatively('a search, its shrinker and the nearby schedules of the fix each install once', async () => {
  const { folder, files } = writeProject('volatile');
  const failures = join(folder, 'failures');
  const search = ['explore', files[0]!, '--seeds', '2', '--first-seed', '1', '--shrink', '--save-failures', failures];
  expect(await countInstallations(folder, ...search)).toMatchObject({ code: 1, installations: 1 });
  const kept = join(failures, readdirSync(failures)[0]!);
  const fixed = await countInstallations(folder, 'run', kept, '--system', writeProject('durable').system);
  expect(fixed).toMatchObject({ code: 0, installations: 1, out: expect.stringContaining('nearby schedules passed') });
});

testNatively('conform installs once, and confirms a finding only until one run has repeated it', async () => {
  const { folder, system } = writeProject('volatile');
  const { code, installations, out, err } = await countInstallations(
    folder,
    'conform',
    system,
    '--verbose',
    '--no-shrink',
    ...['--only', 'crash', '--seeds', '1'],
  );
  expect([code, installations]).toEqual([1, 1]);
  const confirmations = err.match(/Found set\/lost in .* Confirming/g)!.length;
  // The second worker may begin before the first has finished.
  expect(confirmations).toBeLessThanOrEqual(2);
  expect(out.match(/^ *\d+ +fail /gm)!.length).toBeGreaterThan(confirmations);
});
