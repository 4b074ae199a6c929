import { type SeedTally, tallyRun } from '../../src/features/search/explore/tally.js';
import { computeHistoryStatistics as inNumbers } from '../../src/report/statistics.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { runScenario } from '../../src/run/run.js';
import { parseScenario } from '../../src/scenario/parse.js';
import type { Campaign } from './campaign.js';
import { countMigrations } from './migration.js';
import { requireAllPass } from './require-all-pass.js';
import { inTempDir } from './temp-dir.js';

const SECONDS = 60;
/** The suffix of the case that also migrates accounts. It needs `nats-server`. */
const MIGRATING = ' with migration on nats-server';

/** Covers what simulation cannot: real processes that are killed and recover from their real files. */
export const brokerCampaign: Campaign = {
  description: `nine-process paxos-bank and shard-bank pass ${SECONDS} s of SIGKILLs and partitions on a broker, also while accounts migrate`,
  seeds: 1,
  sampleSize: 1,
  cases: () => ['paxos-bank', 'shard-bank', `paxos-bank${MIGRATING}`],
  runSeed: (name) => (seed) => inTempDir((out) => run(name, seed, out)),
  findProblems(name, tally) {
    const { seconds = 0, SIGKILLs = 0 } = tally.counts ?? {};
    const isTooMild = seconds < SECONDS * tally.runs || SIGKILLs < tally.runs;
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
  const system = name.replace(MIGRATING, '');
  const migrates = name !== system;
  const scenario = {
    scenario: 'a minute of kills and partitions',
    system,
    seed,
    nodes: { count: 9 },
    config: { items: 90 },
    // The think times alone add up to SECONDS per client, however fast the nodes are.
    workload: {
      clients: 6,
      operations: 6 * 10 * SECONDS,
      mix: migrates ? { transfer: 16, balance: 4, migrate: 1 } : { transfer: 4, balance: 1 },
      amount: [1, 6],
      route: 'any',
      think: '100ms',
    },
    faults: [
      { random: { rate: '1/s', of: { crash: 1, partition: 1 }, for: { uniform: ['200ms', '1500ms'] } } },
      ...[1, 2, 3].map((n) => ({ at: `${15 * n}s`, for: '1s', crash: `leader of g${n}` })),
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
