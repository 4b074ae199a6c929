import { rowsOfKind, txAt } from '../../checkers/evidence/events/event-index.js';
import { type SeedTally, tallyRun } from '../../src/features/search/explore/tally.js';
import type { History } from '../../src/history/history.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../src/scenario/parse.js';
import type { Scenario } from '../../src/scenario/scenario.js';
import type { Campaign } from './campaign.js';
import { createScenarioRandom, faultableMessageTypes, migrationMessageTypes, randomFault } from './random-scenarios.js';
import { requireAllPass } from './require-all-pass.js';

/** In this many runs, every outcome that the campaign counts should occur. */
const MIN_RUNS = 100;

/** Few accounts and frequent migrations, so that accounts move again and back, and transfers straddle their moves. */
export const migrationCampaign: Campaign = {
  description: 'paxos-bank passes while accounts migrate under random cluster sizes, batch sizes, timers and faults',
  seeds: 2000,
  shortCase: { name: 'paxos-bank', seeds: 1 },
  cases: () => ['paxos-bank'],
  runSeed: () => runSeed,
  findProblems(name, tally) {
    const missing = Object.entries(tally.counts ?? {}).filter(([, count]) => count === 0 && tally.runs >= MIN_RUNS);
    return [...requireAllPass(name, tally), ...missing.map(([what]) => `${name}: there were no ${what}`)];
  },
  summarize: (tallies) => ({
    problems: [],
    figures: Object.fromEntries([...tallies].map(([name, { counts = {} }]) => [name, counts])),
  }),
};

function runSeed(seed: number): SeedTally {
  const result = checkInSimulation(randomMigrationScenario(seed));
  return { ...tallyRun(result), ...(result.log && { counts: countMigrations(result.log) }) };
}

/** Counts how the migrations of a run ended, and the messages that show a stale placement or a checkpoint. */
export function countMigrations(log: History): Record<string, number> {
  const countTxs = (kind: string) => new Set([...rowsOfKind(log, 'node', kind)].map((row) => txAt(log, row))).size;
  const sends = [...rowsOfKind(log, 'relay', 'send')];
  const sent = (type: string) => sends.filter((row) => log.types[log.type[row]!] === type);
  return {
    'committed migrations': countTxs('move'),
    'rolled back migrations': countTxs('rollback'),
    redirects: sent('error').filter((row) => log.body(row).owners !== undefined).length,
    'declined votes': sent('2PC-DECLINE').length,
    'checkpoints sent': sent('CHECKPOINT').length,
  };
}

export function randomMigrationScenario(seed: number): Scenario {
  const random = createScenarioRandom('migration', 'paxos-bank', seed);
  const { between, pick } = random;
  const size = pick(1, 2, 3, 3, 3, 5);
  const clusters = pick(2, 3, 3);
  const clients = between(2, 4);
  // A source gives up after 11 times `patienceMs`, so short timers and long faults cause rollbacks.
  const patienceMs = pick(60, 100, 100, 250);
  const messageTypes = [...faultableMessageTypes('paxos-bank'), ...migrationMessageTypes()];
  const faults = Array.from({ length: between(1, 5) }, () => ({
    at: `${between(100, 1200)}ms`,
    for: `${between(5, pick(100, 1000, 2000))}ms`,
    ...randomFault(random, { size, clusters, clients, messageTypes }),
  }));
  const leaderCrash = {
    when: {
      message: pick('2PC-PREPARE', ...migrationMessageTypes().filter((type) => type.startsWith('MIGRATE-'))),
      nth: between(1, 6),
    },
    crash: `leader of g${between(1, clusters)}`,
    for: `${between(1, 600)}ms`,
  };
  // Long enough for a rollback, at any step before the decision.
  const delayedMigration = {
    at: `${between(100, 600)}ms`,
    for: `${between(5, 25) * patienceMs}ms`,
    loss: 1,
    only: { message: pick('MIGRATE-PREPARE', 'MIGRATE-FETCH', 'MIGRATE-BATCH', 'MIGRATE-PREPARED') },
  };
  const reads = { balance: 1, 'balance-linearizable': 2, 'balance-eventual': 1, 'balance-own-writes': 1 };
  const scenario = {
    scenario: 'accounts migrate under random faults',
    generated: true,
    system: 'paxos-bank',
    seed,
    nodes: { count: size * clusters },
    config: {
      clusters,
      items: clusters * pick(2, 4),
      heartbeatMs: patienceMs / 2,
      patienceMs,
      checkpointEvery: pick(2, 2, 100),
      migrationBatch: pick(1, 2, 100),
    },
    workload: {
      clients,
      operations: between(20, 40),
      mix: { ...reads, transfer: 14, migrate: pick(3, 8) },
      amount: [1, 6],
      route: 'any',
      think: { uniform: ['0ms', '100ms'] },
    },
    network: { delay: { exponential: pick('1ms', '5ms') }, order: pick('fifo', 'any') },
    faults: [...faults, leaderCrash, ...pick([], [delayedMigration])],
    limits: { timeout: '30s', settle: '120s' },
  };
  return parseScenario(JSON.stringify(scenario), 'migration', SCENARIO_CONTEXT);
}
