import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const system = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/hosts/system.yaml');
const folder = mkdtempSync(join(tmpdir(), 'hosts-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function run(client: string, ...flags: string[]) {
  const file = join(folder, 'scenario.yaml');
  writeFileSync(file, JSON.stringify({ system, config: { client }, workload: { clients: 1, operations: 2 } }));
  return runCli(['run', file, '--out', folder, ...flags]);
}

for (const client of ['python3 client.py', 'node client.mjs'])
  testUnlessMissing(probeNativeLink())(`"${client}" reaches a stand-in by name, and trusts it`, async () => {
    const { out, err } = await run(client, '--sim');
    expect(out + err).toMatch(/^PASS/);
  });

test('a run in real time is refused', async () => {
  expect(await run('true')).toMatchObject({
    out: '',
    err: expect.stringContaining('provider has "hosts", which only the simulator'),
  });
});
