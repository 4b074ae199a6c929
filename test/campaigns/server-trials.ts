import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { clusterOf } from '../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../src/features/simulators/lockstep/pool.js';
import { repeatRun } from '../../src/run/determinism.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { openSystemFile } from '../../src/run/open-system.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runCli } from '../support/cli/run-cli.js';
import {
  createDatabaseStarter,
  findMissingStarterServer,
  readReportedHistory,
  runStarter,
  STARTER_VERDICTS,
  type StarterCase,
} from '../support/examples/database-starters.js';

/** Runs one fixed scenario on somebody else's server, in an empty folder. Returns the problem, if there is one. */
type ServerTrial = (folder: string) => Promise<string | undefined>;

const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata');

/** One program for each runtime, and further servers. Each system file says how to install its own. RabbitMQ takes too long. */
const CRASHED_SERVERS = 'aspnet clickhouse consul deno gunicorn httpd influxdb minio mnesia tarantool'.split(' ');

/** The project needs no package, so the source keeps the build from asking a registry. */
function buildWithDotnet(cwd: string): void {
  const env = { ...process.env, DOTNET_CLI_TELEMETRY_OPTOUT: '1' };
  execFileSync('dotnet', ['build', '--source', '.', '--output', 'build', '--disable-build-servers'], { cwd, env });
}

async function tryCrash(folder: string, server: string): Promise<string | undefined> {
  cpSync(join(TESTDATA, 'servers'), folder, { recursive: true });
  const system = openSystemFile(join(folder, server, 'system.yaml'));
  const missing = findMissingServer(clusterOf(system)!);
  if (missing !== undefined) return missing;
  if (server === 'aspnet') buildWithDotnet(join(folder, server));
  const scenario = openScenario(join(folder, 'crash.yaml'), system);
  const run = checkInSimulation(scenario);
  if (run.broken !== undefined || run.verdict.verdict !== 'pass') return run.broken ?? run.verdict.because;
  const divergence = repeatRun(scenario, run.serialize());
  return divergence && `the run did not repeat: ${JSON.stringify(divergence)}`;
}

async function tryGrpc(folder: string): Promise<string | undefined> {
  cpSync(join(TESTDATA, 'wire/grpc-go'), folder, { recursive: true });
  execFileSync('go', ['build', '-o', 'srv', '.'], { cwd: folder, env: { ...process.env, CGO_ENABLED: '0' } });
  const { out, err } = await runCli(['run', join(folder, 'scenario.yaml'), '--sim', '--out', join(folder, 'runs')]);
  return /^FAIL +rules\/applied-once/.test(out) ? undefined : out + err;
}

/** Runs the bank on hashicorp/raft. It must violate `rule` with the bug that the scenario is named for, and pass without. */
async function tryGoRaft(folder: string, bug: string, rule: string): Promise<string | undefined> {
  const example = join(PACKAGE_ROOT, 'examples', 'go-raft');
  function run(args: string) {
    const node = ['--node', `go run -C ${example} ./hashicorp-bank ${args}`, '--transport', 'stdio'];
    return runCli(['run', join(example, 'scenarios', `${bug}.yaml`), ...node, '--out', folder]);
  }
  const correct = await run('');
  if (correct.code !== 0) return correct.out + correct.err;
  const { code, out, err } = await run(`--bug ${bug}`);
  return code === 1 && out.includes(rule) ? undefined : `expected ${rule}, but got: ${out}${err}`;
}

async function tryStarter(folder: string, name: StarterCase, isSimulated: boolean): Promise<string | undefined> {
  const missing = findMissingStarterServer(name);
  if (missing !== undefined) return missing;
  const run = await createDatabaseStarter(folder, name, isSimulated ? chooseThinWorkload(name) : {});
  const { args, report } = await runStarter(name, isSimulated ? [...run, '--sim'] : run);
  if (!STARTER_VERDICTS[name].test(report)) return `expected ${STARTER_VERDICTS[name]}, but got: ${report}`;
  if (!isSimulated) return undefined;
  const first = readReportedHistory(report);
  discardPooledProcesses();
  return isDeepStrictEqual(readReportedHistory((await runCli(args)).out), first) ? undefined : 'the run did not repeat';
}

/** In the simulator, waiting is free and requests are not, so the same faults get fewer requests. */
function chooseThinWorkload(name: StarterCase): object {
  // A stale read needs a write and a read of one key during the partition, which fewer requests can miss.
  if (name === 'nats anomaly') return {};
  return name === 'postgresql anomaly' || name === 'mariadb anomaly' ? { operations: 200 } : { think: '200ms' };
}

const STARTER_CASES = Object.keys(STARTER_VERDICTS) as StarterCase[];
const isOfEtcd = (name: StarterCase) => name.startsWith('etcd');
/** In real time, an anomaly needs luck and many requests. Those of etcd show that real faults hit. */
const REAL_TIME_CASES = STARTER_CASES.filter((name) => isOfEtcd(name) || name.endsWith('correct'));
const SIMULATED_CASES = STARTER_CASES.filter((name) => !isOfEtcd(name));

export const SERVER_TRIALS = new Map<string, ServerTrial>([
  ...SIMULATED_CASES.map((name) => [`simulated: ${name}`, (folder: string) => tryStarter(folder, name, true)] as const),
  ...REAL_TIME_CASES.map(
    (name) => [`real time: ${name}`, (folder: string) => tryStarter(folder, name, false)] as const,
  ),
  ...CRASHED_SERVERS.map((server) => [`crash: ${server}`, (folder: string) => tryCrash(folder, server)] as const),
  ['lost reply: grpc-go', tryGrpc],
  ['hashicorp/raft: local-read', (folder) => tryGoRaft(folder, 'local-read', 'linearizability/no-order')],
  ['hashicorp/raft: unsynced-vote', (folder) => tryGoRaft(folder, 'unsynced-vote', 'invariants/monotonic')],
]);
