import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { killCliProcesses, startCliProcess, waitForTicket } from '../../support/cli/cli-process.js';

/**
 * Runs each node in a network namespace of its own, linked by a veth pair to a fourth one for the harness. The machine's
 * own network is not touched, and nothing can connect from outside.
 */

const NODES = ['n1', 'n2', 'n3'];
const TIME_LIMIT = 120_000;
const prefix = `touchstone-${randomBytes(4).toString('hex')}`;
const namespaceOf = (name: string) => `${prefix}-${name}`;
const inside = (name: string) => ({ prefix: ['ip', 'netns', 'exec', namespaceOf(name)] });
const ip = (line: string) => execFileSync('ip', line.split(' '), { stdio: 'pipe' });
const created: string[] = [];

function addNamespace(name: string): void {
  ip(`netns add ${namespaceOf(name)}`);
  created.push(namespaceOf(name));
  ip(`-n ${namespaceOf(name)} link set lo up`);
}

function createNetwork(nodes: readonly string[]): void {
  const hub = namespaceOf('hub');
  addNamespace('hub');
  for (const [i, node] of nodes.entries()) {
    const own = namespaceOf(node);
    addNamespace(node);
    ip(`-n ${hub} link add ${node} type veth peer name eth0 netns ${own}`);
    ip(`-n ${hub} address add 10.77.${i}.1/24 dev ${node}`);
    ip(`-n ${hub} link set ${node} up`);
    ip(`-n ${own} address add 10.77.${i}.2/24 dev eth0`);
    ip(`-n ${own} link set eth0 up`);
    ip(`-n ${own} route add default via 10.77.${i}.1`);
  }
}

function removeNetwork(): void {
  for (const namespace of created.splice(0)) ip(`netns delete ${namespace}`);
}

function findObstacle(): string | undefined {
  try {
    createNetwork(['n1']);
    return undefined;
  } catch (error) {
    return (error as Error).message.trim().split('\n').at(-1);
  } finally {
    removeNetwork();
  }
}

const obstacle = process.env.CI === 'true' ? undefined : findObstacle();
const describeIfPermitted = obstacle === undefined ? describe : describe.skip;

describeIfPermitted(`three network namespaces${obstacle ? ` (needs ip netns: ${obstacle})` : ''}`, () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'touchstone-namespaces-'));
    createNetwork(NODES);
  });
  afterEach(() => {
    killCliProcesses();
    removeNetwork();
    rmSync(folder, { recursive: true, force: true });
  });

  async function startCluster(scenario: string) {
    const file = join(folder, 'scenario.yaml');
    writeFileSync(file, `scenario: namespaces\nsystem: mutex-ledger\n${scenario}\n`);
    const flags = ['--external', NODES.join(','), '--listen', '10.77.0.1:4222', '--out', join(folder, 'run')];
    const run = startCliProcess(['run', file, ...flags], inside('hub'));
    const joins = [];
    for (const node of NODES)
      joins.push(startCliProcess(['join', await waitForTicket(run, node), '--out', folder], inside(node)));
    return { run, joins };
  }

  function readRunFile(name: string): string {
    const [run] = readdirSync(join(folder, 'run'));
    return readFileSync(join(folder, 'run', run!, name), 'utf8');
  }

  test(
    'a machine whose network goes silent is reported by name, and no node is blamed',
    async () => {
      // Operations would time out, and n2 would be declared silent, long before the machine counts as lost.
      const scenario = 'workload: {clients: 3, duration: 9m, rate: 20}\nlimits: {timeout: 2s, start: 60s}';
      const { run, joins } = await startCluster(scenario);
      while (!readRunFile('history.jsonl').includes('"k":"ok"')) await sleep(50);
      ip(`-n ${namespaceOf('n2')} link set eth0 down`);
      const { code, out } = await run.ended;
      expect(code).toBe(4);
      expect(out).toMatch(/lost the machine of n2 \(.*\): it sent no heartbeat/);
      expect(JSON.parse(readRunFile('verdict.json')).verdict).toBe('unknown');
      expect(readRunFile('history.jsonl')).not.toMatch(/"k":"(silent|exit|misbehaved)"/);
      expect([(await joins[0]!.ended).code, (await joins[2]!.ended).code]).toEqual([0, 0]);
    },
    TIME_LIMIT,
  );
});
