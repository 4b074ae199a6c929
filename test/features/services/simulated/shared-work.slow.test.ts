import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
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

function writeProject() {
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
      command: 'python3 -S set.py {host} {port.client}',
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
  return { folder, files };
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
  const { folder, files } = writeProject();
  expect(await countInstallations(folder, 'run', ...files)).toMatchObject({ code: 0, installations: 1 });
  expect(await countInstallations(folder, 'run', ...files)).toMatchObject({ code: 0, installations: 0 });
});
