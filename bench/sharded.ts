import { integerIn, keyedRandom, randomSequence } from '../src/node-api/random.js';
import { RECORDED_SCENARIO_CONTEXT } from '../src/run/open-scenario.js';
import { runScenario } from '../src/run/run.js';
import { parseScenario } from '../src/scenario/parse.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';

const CLUSTERS = 3;
const ACCOUNTS_PER_CLUSTER = 3000;

/**
 * The workloads: transfers with a given fraction of cross-cluster ones, or only reads. Each name also seeds its
 * workload.
 */
const LOADS: Readonly<Record<string, { crossCluster?: number; target: number }>> = {
  'payments within a cluster': { crossCluster: 0, target: 3000 },
  '20% between clusters': { crossCluster: 0.2, target: 1500 },
  '80% between clusters': { crossCluster: 0.8, target: 500 },
  'reads alone': { target: 5000 },
};

/** Measures the throughput of a nine-node paxos-bank on the embedded broker. Each run is recorded and then checked. */
export async function benchSharded(clients = 100, operationsPerClient = 60): Promise<void> {
  for (const [name, { crossCluster, target }] of Object.entries(LOADS)) {
    const scenario = parseScenario(
      scenarioText(name, crossCluster, clients, operationsPerClient),
      name,
      RECORDED_SCENARIO_CONTEXT,
    );
    await inTempDir(async (out) => {
      const startedAt = performance.now();
      const { log, verdict } = await runScenario(scenario, { host: { kind: 'nats', broker: 'embedded' }, out });
      const totalSeconds = (performance.now() - startedAt) / 1000;
      if (log === undefined || verdict.verdict !== 'pass') throw new Error(`${name}: ${verdict.because}`);
      const rows = Array.from({ length: log.length }, (_, row) => row).filter((row) => {
        const { v } = log.kinds[log.kind[row]!]!;
        return v === 'client' && log.processes[log.process[row]!]!.participant !== 'harness';
      });
      const seconds = (log.time[rows.at(-1)!]! - log.time[rows[0]!]!) / 1e9;
      const rate = Math.round((clients * operationsPerClient) / seconds);
      console.log(
        `  ${name.padEnd(26)} ${String(rate).padStart(6)} transactions/s (target: ${target}); ${totalSeconds.toFixed(1)} s from start to verdict, ${log.length} events`,
      );
    });
  }
}

function scenarioText(
  name: string,
  crossCluster: number | undefined,
  clients: number,
  operationsPerClient: number,
): string {
  const random = randomSequence(keyedRandom(1, name, 'sharded'));
  const randomAccount = (cluster: number) =>
    cluster * ACCOUNTS_PER_CLUSTER + integerIn(random(), 1, ACCOUNTS_PER_CLUSTER);
  const together = Array.from({ length: clients * operationsPerClient }, (_, i) => {
    const cluster = integerIn(random(), 0, CLUSTERS - 1);
    const from = randomAccount(cluster);
    const other = (cluster + integerIn(random(), 1, CLUSTERS - 1)) % CLUSTERS;
    const to = randomAccount(random() < (crossCluster ?? 0) ? other : cluster);
    const transfer = { transfer: { from, to: to === from ? 1 + (to % ACCOUNTS_PER_CLUSTER) : to, amount: 1 } };
    return {
      client: `c${1 + (i % clients)}`,
      do: crossCluster === undefined ? { balance: { account: from } } : transfer,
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
