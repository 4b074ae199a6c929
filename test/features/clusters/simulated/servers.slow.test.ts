import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { repeatRun } from '../../../../src/run/determinism.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { checkInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

/** One program for each runtime, and further servers. `.ci/run` installs them. RabbitMQ takes too long. */
const SERVERS = [
  'aspnet',
  'clickhouse',
  'consul',
  'deno',
  'gunicorn',
  'httpd',
  'influxdb',
  'minio',
  'mnesia',
  'tarantool',
];

const parent = mkdtempSync(join(tmpdir(), 'servers-'));
cpSync(join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/servers'), parent, { recursive: true });
afterEach(discardPooledProcesses);
afterAll(() => rmSync(parent, { recursive: true, force: true }));

/** The project needs no package, so the source keeps the build from asking a registry. */
function buildWithDotnet(cwd: string): void {
  const env = { ...process.env, DOTNET_CLI_TELEMETRY_OPTOUT: '1' };
  execFileSync('dotnet', ['build', '--source', '.', '--output', 'build', '--disable-build-servers'], { cwd, env });
}

for (const name of SERVERS) {
  const system = openSystemFile(join(parent, name, 'system.yaml'));
  const testServer = testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(system)!));
  testServer(`${name} passes a crash in the simulator, and its run repeats`, async () => {
    if (name === 'aspnet') buildWithDotnet(join(parent, name));
    const scenario = openScenario(join(parent, 'crash.yaml'), system);
    const run = checkInSimulation(scenario);
    expect([run.broken, run.verdict.verdict]).toEqual([undefined, 'pass']);
    expect(repeatRun(scenario, run.serialize())).toBeUndefined();
  });
}
