import { type SeedTally, tallyRun } from '../../src/explore/tally.js';
import { computeHistoryStatistics as inNumbers } from '../../src/report/statistics.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { runScenario } from '../../src/run/run.js';
import { parseScenario } from '../../src/scenario/parse.js';
import type { Campaign } from './campaign.js';
import { requireAllPass } from './require-all-pass.js';
import { inTempDir } from './temp-dir.js';

const SECONDS = 60;

/** Covers what simulation cannot: real processes that are killed and recover from their real files. */
export const brokerCampaign: Campaign = {
  description: `nine-process paxos-bank and shard-bank pass ${SECONDS} s of SIGKILLs and partitions on the embedded broker`,
  isLive: true,
  seeds: 1,
  cases: () => ['paxos-bank', 'shard-bank'],
  runSeed: (system) => (seed) => inTempDir((out) => run(system, seed, out)),
  findProblems(name, tally) {
    const { seconds = 0, SIGKILLs = 0 } = tally.counts ?? {};
    const isTooMild = seconds < SECONDS * tally.runs || SIGKILLs < tally.runs;
    return [
      ...requireAllPass(name, tally),
      ...(isTooMild ? [`${name}: the runs were too short or too mild (${SIGKILLs} SIGKILLs in ${seconds} s)`] : []),
    ];
  },
  summarize: (tallies) => ({
    problems: [],
    figures: Object.fromEntries([...tallies].map(([name, { counts = {} }]) => [name, counts])),
  }),
};

async function run(system: string, seed: number, out: string): Promise<SeedTally> {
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
      mix: { transfer: 4, balance: 1 },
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
    host: { kind: 'nats', broker: 'embedded' },
    out,
  });
  if (result.log === undefined) return tallyRun(result);
  const { duration: lasted, crashes, faults, outcomes } = inNumbers(result.log);
  return { ...tallyRun(result), counts: { seconds: Math.floor(lasted / 1e9), SIGKILLs: crashes, faults, ...outcomes } };
}
