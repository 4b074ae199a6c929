import { type SeedTally, tallyRun } from '../../src/features/search/explore/tally.js';
import { computeHistoryStatistics as inNumbers } from '../../src/report/statistics.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { runScenario } from '../../src/run/run.js';
import { parseScenario } from '../../src/scenario/parse.js';
import type { Campaign } from './campaign.js';
import { countMigrations } from './migration.js';
import { requireAllPass } from './require-all-pass.js';
import { inTempDir } from './temp-dir.js';

interface BrokerCase {
  system: string;
  nodes: number;
  seconds: number;
  /** Whether accounts also migrate. Such a case runs on `nats-server`. */
  migrates?: boolean;
}

const CASES: Record<string, BrokerCase> = {
  'paxos-bank with three nodes': { system: 'paxos-bank', nodes: 3, seconds: 2 },
  'paxos-bank': { system: 'paxos-bank', nodes: 9, seconds: 60 },
  'shard-bank': { system: 'shard-bank', nodes: 9, seconds: 60 },
  'paxos-bank with migration on nats-server': { system: 'paxos-bank', nodes: 9, seconds: 60, migrates: true },
};

/** Covers what simulation cannot: real processes that are killed and recover from their real files. */
export const brokerCampaign: Campaign = {
  description: 'paxos-bank and shard-bank pass SIGKILLs and partitions on a broker, also while accounts migrate',
  seeds: 1,
  shortCase: { name: 'paxos-bank with three nodes', seeds: 1 },
  cases: () => Object.keys(CASES),
  runSeed: (name) => (seed) => inTempDir((out) => run(name, seed, out)),
  findProblems(name, tally) {
    const { seconds = 0, SIGKILLs = 0 } = tally.counts ?? {};
    const isTooMild = seconds < CASES[name].seconds * tally.runs || SIGKILLs < tally.runs;
    return [
      ...requireAllPass(name, tally),
      ...(tally.counts?.['committed migrations'] === 0 ? [`${name}: no migration committed`] : []),
      ...(isTooMild ? [`${name}: the runs were too short or too mild (${SIGKILLs} SIGKILLs in ${seconds} s)`] : []),
    ];
  },
  summarize: (tallies) => ({
    problems: [],
    figures: Object.fromEntries([...tallies].map(([name, { counts = {} }]) => [name, counts])),
  }),
};

async function run(name: string, seed: number, out: string): Promise<SeedTally> {
  const { system, nodes, seconds, migrates } = CASES[name];
  const groups = Array.from({ length: nodes / 3 }, (_, i) => i + 1);
  const scenario = {
    scenario: 'kills and partitions',
    system,
    seed,
    nodes: { count: nodes },
    config: { items: 90 },
    // The think times alone add up to `seconds` per client, however fast the nodes are.
    workload: {
      clients: 6,
      operations: 6 * 10 * seconds,
      mix: migrates ? { transfer: 16, balance: 4, migrate: 1 } : { transfer: 4, balance: 1 },
      amount: [1, 6],
      route: 'any',
      think: '100ms',
    },
    faults: [
      { random: { rate: '1/s', of: { crash: 1, partition: 1 }, for: { uniform: ['200ms', '1500ms'] } } },
      ...groups.map((n) => ({ at: `${(seconds / 4) * n}s`, for: '1s', crash: `leader of g${n}` })),
    ],
    limits: { start: '60s', settle: '60s' },
  };
  const result = await runScenario(parseScenario(JSON.stringify(scenario), system, SCENARIO_CONTEXT), {
    host: { kind: 'nats', broker: migrates ? 'server' : 'embedded' },
    out,
  });
  if (result.log === undefined) return tallyRun(result);
  const { duration: lasted, crashes, faults, outcomes } = inNumbers(result.log);
  return {
    ...tallyRun(result),
    counts: {
      seconds: Math.floor(lasted / 1e9),
      SIGKILLs: crashes,
      faults,
      ...outcomes,
      ...(migrates && countMigrations(result.log)),
    },
  };
}
