import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';

const folder = mkdtempSync(join(tmpdir(), 'python-starters-'));
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
afterEach(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true }));

// The starters of the banks are copies of the example nodes. That of shard-bank also has a client.
for (const system of ['mutex-ledger', 'shard-bank'])
  testWithLanguages('python without nats-py')(`the Python starter of ${system} passes its scenario`, async () => {
    const to = join(folder, system);
    await runCli(['init', to, '--system', system, '--language', 'python']);
    const command = (name: string) => [`--${name}`, `${PYTHON} ${join(to, `${name}.py`)}`];
    const programs = [...command('node'), ...(system === 'shard-bank' ? command('client') : [])];
    expect(await runCli(['run', join(to, 'scenario.yaml'), '--sim', ...programs, '--out', to])).toMatchObject({
      code: 0,
    });
  });
