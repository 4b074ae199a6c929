import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const DATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/groups');
const testGroups = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(join(DATA, 'system.yaml')))!),
);
const folder = mkdtempSync(join(tmpdir(), 'groups-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

testGroups('Redis and PostgreSQL keep acknowledged writes through a slow disk and torn writes', async () => {
  const file = join(folder, 'scenario.yaml');
  const workload = { clients: 2, think: '200ms', duration: '8s' };
  const faults = [
    { at: '0ms', for: '3s', 'slow-sync': 'cache1', by: '1200ms' },
    { at: '2900ms', for: '50ms', crash: 'cache1' },
    { at: '4s', 'torn-write': ['cache1', 'db1'] },
    ...['cache1', 'db1'].map((node) => ({
      when: { disk: 'write', node, since: '5s', nth: 1 },
      for: '50ms',
      'power-loss': node,
    })),
  ];
  writeFileSync(file, JSON.stringify({ system: join(DATA, 'system.yaml'), host: 'sim', workload, faults }));
  const { out, err } = await runCli(['run', file, '--out', folder]);
  expect(out + err).toMatch(/^PASS/);
});
