import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { HARNESS } from '../src/history/event.js';
import { integerIn, keyedRandom, randomSequence } from '../src/hosts/node-api/random.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { pluralize } from '../src/support/text/pluralize.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { quantile } from './compare-checkouts.js';

const CLUSTERS = 3;
const ACCOUNTS_PER_CLUSTER = 3000;
const CLIENTS = 100;
const OPERATIONS = 6000;
const ROUNDS = 5;
const CLI = 'dist/src/cli/main.js';

interface Load {
  /** Also seeds the operations. */
  name: string;
  /** Percentages of all operations. */
  crossShard: number;
  readOnly: number;
}

/** Keyed by the keyword for `--only`. */
const LOADS: Readonly<Record<string, Load>> = {
  within: { name: 'payments within a cluster', crossShard: 0, readOnly: 0 },
  '20%': { name: '20% between clusters', crossShard: 20, readOnly: 0 },
  '80%': { name: '80% between clusters', crossShard: 80, readOnly: 0 },
  reads: { name: 'reads alone', crossShard: 0, readOnly: 100 },
};

/**
 * Measures the throughput of a nine-node paxos-bank on the embedded broker, with `touchstone bench`. With `beside`, this
 * checkout and that one take turns at running the same scenario file. Every run is recorded and must pass its checks.
 */
export async function benchSharded(only: readonly string[] = Object.keys(LOADS), beside?: string): Promise<void> {
  const unknown = only.find((keyword) => !Object.hasOwn(LOADS, keyword));
  if (unknown !== undefined) return refuse(`unknown load ${unknown}. Choose from: ${Object.keys(LOADS).join(', ')}`);
  if (beside !== undefined && !existsSync(join(beside, CLI)))
    return refuse(`${beside} has no ${CLI}. Pass a checkout in which "npm run build" has been run.`);
  const checkouts = beside === undefined ? [PACKAGE_ROOT] : [PACKAGE_ROOT, resolve(beside)];
  for (const load of only.map((keyword) => LOADS[keyword]!)) {
    const rates = checkouts.map((): number[] => []);
    for (let round = 1; round <= ROUNDS; round++) {
      const results: string[] = [];
      for (const [index, checkout] of checkouts.entries()) {
        const { rate, leaderChanges } = await measure(checkout, load, beside !== undefined);
        rates[index]!.push(rate);
        results.push(
          `${Math.round(rate)}${leaderChanges > 0 ? ` (${pluralize(leaderChanges, 'leader change')})` : ''}`,
        );
      }
      console.log(`    run ${round} of ${ROUNDS}: ${results.join(' beside ')}`);
    }
    const [here, there] = rates.map((all) => quantile(all)) as [number, number?];
    const ratio = there === undefined ? '' : `; ${Math.round(there)} in ${beside}; ratio ${(here / there).toFixed(2)}`;
    console.log(`  ${load.name.padEnd(26)} median ${Math.round(here)} transactions/s${ratio}`);
  }
}

function refuse(problem: string): void {
  console.error(problem);
  process.exitCode = 2;
}

interface Measurement {
  rate: number;
  /** A busy machine causes these. Requests are then forwarded to the new leader, which doubles the messages of a read. */
  leaderChanges: number;
}

/** Runs a load once through a checkout's command line. */
function measure(checkout: string, load: Load, asScenarioFile: boolean): Promise<Measurement> {
  return inTempDir(async (folder) => {
    const file = join(folder, 'scenario.json');
    const out = join(folder, 'runs');
    if (asScenarioFile) writeFileSync(file, scenarioText(load));
    const command = asScenarioFile ? ['run', file] : benchArguments(load);
    const args = [join(checkout, CLI), ...command, '--nats', 'embedded', '--out', out];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    if (status !== 0) throw new Error(`${load.name}: ${checkout} exited with code ${status}\n${stdout}${stderr}`);
    const lines = readFileSync(join(out, readdirSync(out)[0]!, 'history.jsonl'), 'utf8').split('\n');
    const elections = lines.filter((line) => line.includes('"v":"node","k":"lead"')).length;
    return { rate: rateOf(lines), leaderChanges: elections - CLUSTERS };
  });
}

function benchArguments({ crossShard, readOnly }: Load): string[] {
  const size = `--transactions ${OPERATIONS} --clients ${CLIENTS} --config items=${CLUSTERS * ACCOUNTS_PER_CLUSTER}`;
  return `bench paxos-bank ${size} --tps 0 --warmup 0 --cross-shard ${crossShard} --read-only ${readOnly}`.split(' ');
}

/** Returns the successful operations per second, from the clients' first event to their last. */
function rateOf(lines: readonly string[]): number {
  const events = lines
    .filter((line) => line.includes('"v":"client"'))
    .map((line) => JSON.parse(line) as { t: number; v?: string; k: string; node: string })
    .filter(({ v, node }) => v === 'client' && node !== HARNESS);
  return events.filter(({ k }) => k === 'ok').length / ((events.at(-1)!.t - events[0]!.t) / 1e9);
}

/** Lists every operation, because older checkouts have neither `touchstone bench` nor its workload keys. */
function scenarioText({ name, crossShard, readOnly }: Load): string {
  const random = randomSequence(keyedRandom(1, name, 'sharded'));
  const randomAccount = (cluster: number) =>
    cluster * ACCOUNTS_PER_CLUSTER + integerIn(random(), 1, ACCOUNTS_PER_CLUSTER);
  const together = Array.from({ length: OPERATIONS }, (_, i) => {
    const cluster = integerIn(random(), 0, CLUSTERS - 1);
    const from = randomAccount(cluster);
    const other = (cluster + integerIn(random(), 1, CLUSTERS - 1)) % CLUSTERS;
    const to = randomAccount(random() < crossShard / 100 ? other : cluster);
    const transfer = { transfer: { from, to: to === from ? 1 + (to % ACCOUNTS_PER_CLUSTER) : to, amount: 1 } };
    return {
      client: `c${1 + (i % CLIENTS)}`,
      do: readOnly === 100 ? { balance: { account: from } } : transfer,
    };
  });
  return JSON.stringify({
    scenario: name,
    system: 'paxos-bank',
    nodes: { count: 3 * CLUSTERS },
    config: { items: CLUSTERS * ACCOUNTS_PER_CLUSTER },
    steps: [{ together }],
    limits: { timeout: '60s', settle: '120s' },
  });
}
