import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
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
import { buildStore, writeStoreScenario, writeStoreSystem } from '../support/disk/stores.js';
import { copyTemplate } from '../support/examples/copy-example.js';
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

/** Runs a program of examples/go-raft. It must violate `rule` with the bug that the scenario is named for, and pass without. */
async function tryGoRaft(folder: string, program: string, bug: string, rule: string): Promise<string | undefined> {
  const example = join(PACKAGE_ROOT, 'examples', 'go-raft');
  function run(args: string) {
    const node = ['--node', `go run -C ${example} ./${program} ${args}`, '--transport', 'stdio'];
    return runCli(['run', join(example, 'scenarios', `${bug}.yaml`), ...node, '--out', folder]);
  }
  const correct = await run('');
  if (correct.code !== 0) return correct.out + correct.err;
  const { code, out, err } = await run(`--bug ${bug}`);
  return code === 1 && out.includes(rule) ? undefined : `expected ${rule}, but got: ${out}${err}`;
}

async function tryCommand(folder: string, args: string[], expected: RegExp): Promise<string | undefined> {
  const { out, err } = await runCli([...args, '--verbose', '--out', join(folder, 'runs')]);
  return expected.test(out.replace(/\s+/g, ' ')) ? undefined : `expected ${expected}, but got: ${out}${err}`;
}

/** The service connects only once, so it must start after its replicated servers have recovered. */
function tryReplicatedGroups(folder: string, host: string): Promise<string | undefined> {
  const file = join(folder, 'scenario.yaml');
  const workload = { clients: 2, think: '200ms', duration: '2s' };
  const faults = [
    { at: '1500ms', for: '10ms', crash: 'n0' },
    { at: '1500ms', for: '100ms', crash: ['broker1', 'cache1', 'db1'] },
  ];
  writeFileSync(file, JSON.stringify({ system: join(TESTDATA, 'groups/replicated.yaml'), host, workload, faults }));
  return tryCommand(folder, ['run', file], /^PASS/);
}

/** Redis and PostgreSQL must keep acknowledged writes through a slow disk and torn writes. */
function tryDiskFaults(folder: string): Promise<string | undefined> {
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
  writeFileSync(file, JSON.stringify({ system: join(TESTDATA, 'groups/system.yaml'), host: 'sim', workload, faults }));
  return tryCommand(folder, ['run', file], /^PASS/);
}

/** The derived suite must crash a consumer of JetStream between its write and its acknowledgment. */
function tryConsumer(folder: string): Promise<string | undefined> {
  const flags = ['--sim', '--jobs', '1', '--no-shrink', '--fail-fast', '--config', 'bug=not-idempotent'];
  const only = ['--only', 'crash of n1 after KV create shipped'];
  return tryCommand(folder, ['conform', join(TESTDATA, 'consumer/system.yaml'), ...flags, ...only], /shipped 2 times/);
}

/** A worker on JetStream and PostgreSQL that crashes before it acknowledges its job does that job twice. */
function tryRedelivery(folder: string): Promise<string | undefined> {
  const flags = ['--only', 'charge + fault', '--config', 'bug=twice'];
  return tryCommand(
    folder,
    ['conform', join(TESTDATA, 'compare/billing/system.yaml'), ...flags],
    /Fix next: compare\/.*accounts.owed/,
  );
}

/** Seed 4 is the first with a long outage of Redis. */
function tryLongOutage(folder: string): Promise<string | undefined> {
  const flags = ['--sim', '--jobs', '1', '--first-seed', '4', '--seeds', '1', '--config', 'bug=none'];
  return tryCommand(folder, ['explore', join(TESTDATA, 'job-queue/system.yaml'), ...flags], /^AS EXPECTED.* outages /);
}

/** A kept race must pass after its fix, although its stall names a function that has been renamed. */
function tryFixedRace(folder: string): Promise<string | undefined> {
  cpSync(join(TESTDATA, 'kept-race'), folder, { recursive: true });
  const file = join(folder, 'server.go');
  const fixed = readFileSync(file, 'utf8').replace(
    /func apply.*/,
    'var whole sync.Mutex\n$&\nwhole.Lock()\ndefer whole.Unlock()',
  );
  writeFileSync(file, fixed.replaceAll('save(', 'store('));
  execFileSync('go', ['build', '-o', 'server', file], { cwd: folder, env: { ...process.env, CGO_ENABLED: '0' } });
  return tryCommand(folder, ['run', join(folder, 'failures/go.yaml')], /^PASS.*stalled at \d+ of the \d+ places/);
}

/** The service refunds a booking again when it is cancelled again. Without a booking, `cancel` only gets a 404. */
function trySecondStep(folder: string): Promise<string | undefined> {
  const flags = ['--only', 'cancel: lost reply', '--sim', '--jobs', '1', '--no-shrink'];
  const system = join(TESTDATA, 'steps/second-step/system.yaml');
  return tryCommand(folder, ['conform', system, ...flags], /refunded 2 times.*lost reply of n1 to POST \/cancel/);
}

function tryShrinkingLostReplies(folder: string): Promise<string | undefined> {
  const file = join(folder, 'scenario.yaml');
  const workload = { clients: 2, think: '20ms', duration: '300ms', calm: 'all' };
  const faults = [{ at: '0ms', 'lose-reply': 'n1', nth: 2, every: 3 }];
  const system = join(TESTDATA, 'orders/system.yaml');
  writeFileSync(file, JSON.stringify({ system, config: { bug: 'client' }, workload, faults }));
  const flags = ['--sim', '--shrink', '--first-seed', '1', '--seeds', '1', '--jobs', '1'];
  return tryCommand(folder, ['explore', file, ...flags], /^FAIL set\/duplicate.* to 1 operation and 1 fault/);
}

function tryHttpTemplate(folder: string): Promise<string | undefined> {
  return tryCommand(folder, ['run', join(copyTemplate(folder, 'http-service'), 'failures'), '--sim'], /^PASS/);
}

function tryMariadbService(folder: string, autocommit: number, expected: RegExp): Promise<string | undefined> {
  const flags = [
    '--only',
    'pay + fault',
    '--sim',
    '--jobs',
    '1',
    '--no-shrink',
    '--config',
    `autocommit=${autocommit}`,
  ];
  return tryCommand(folder, ['conform', join(TESTDATA, 'mysql/system.yaml'), ...flags], expected);
}

async function tryLibraft(folder: string): Promise<string | undefined> {
  const command = `${buildStore(folder, 'libraft')} {number} {host} {port.client} $(echo {each:{address.peer}} | tr , ' ')`;
  const system = writeStoreSystem(folder, '', { count: 3, ports: ['client', 'peer'], command });
  const file = writeStoreScenario(folder, system, {
    workload: { clients: 3, think: '20ms', duration: '5s', calm: 'all' },
    faults: [
      { at: '1500ms', for: '200ms', crash: 'all' },
      { at: '3500ms', for: '200ms', 'power-loss': 'all' },
    ],
  });
  return tryCommand(folder, ['run', file, '--sim', '--seed', '1'], /^PASS.* 2 of 2 faults hit/);
}

/** The scenarios of examples/postgresql that no test runs. */
const POSTGRESQL_REPORTS = {
  'scenarios/serializable': /^PASS/,
  'scenarios/crash': /^PASS/,
  'scenarios/lost-commit-replies': /^PASS.* \d+ in doubt/,
  'bugs/asynchronous-commit': /acknowledged transfer c1-1 .* was lost.*crash/,
};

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
  ['crash: libraft', tryLibraft],
  ['lost reply: grpc-go', tryGrpc],
  [
    'hashicorp/raft: local-read',
    (folder) => tryGoRaft(folder, 'hashicorp-bank', 'local-read', 'linearizability/no-order'),
  ],
  [
    'hashicorp/raft: unsynced-vote',
    (folder) => tryGoRaft(folder, 'hashicorp-bank', 'unsynced-vote', 'invariants/monotonic'),
  ],
  [
    'etcd/raft: read-before-apply',
    (folder) => tryGoRaft(folder, 'etcd-kv', 'read-before-apply', 'linearizability/no-order'),
  ],
  // The library panics when the leader commits an entry that a follower has lost.
  ['etcd/raft: send-before-sync', (folder) => tryGoRaft(folder, 'etcd-kv', 'send-before-sync', 'protocol/died')],
  ['replicated groups: simulated', (folder) => tryReplicatedGroups(folder, 'sim')],
  ['replicated groups: real time', (folder) => tryReplicatedGroups(folder, 'nats')],
  ['groups: disk faults', tryDiskFaults],
  ['jetstream consumer: not idempotent', tryConsumer],
  ['jetstream consumer: real time', tryRedelivery],
  ['redis worker: long outage', tryLongOutage],
  ['go server: fixed race', tryFixedRace],
  ['python service: second step', trySecondStep],
  ['node service: shrunk lost reply', tryShrinkingLostReplies],
  ['template: http-service', tryHttpTemplate],
  ['mariadb service: autocommit', (folder) => tryMariadbService(folder, 1, /not-atomic.*crash after INSERT payments/)],
  ['mariadb service: transaction', (folder) => tryMariadbService(folder, 0, /1 passed/)],
  ...Object.entries(POSTGRESQL_REPORTS).map(
    ([name, expected]) =>
      [
        `postgresql example: ${name}`,
        (folder: string) =>
          tryCommand(folder, ['run', join(PACKAGE_ROOT, 'examples/postgresql', `${name}.yaml`)], expected),
      ] as const,
  ),
]);
