import { rowsOfKind } from '../../checkers/evidence/events/event-index.js';
import { runMilestonesOf } from '../../checkers/evidence/events/incarnations.js';
import { SYSTEMS } from '../../src/banks/registry.js';
import { createSeedTally, mergeTally, type SeedTally, tallyRun } from '../../src/features/search/explore/tally.js';
import type { History } from '../../src/history/history.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../src/scenario/parse.js';
import type { Campaign } from './campaign.js';
import {
  createScenarioRandom,
  faultableMessageTypes,
  MIGRATION_STEP,
  migrationMessageTypes,
} from './random-scenarios.js';
import { requireAllPass } from './require-all-pass.js';

/** In this many runs, even the rarest message should occur at least once. */
const MIN_RUNS = 20;
/** The first word of the cases that crash a process at every matching point of a run with migrations, in turn. */
const MIGRATION = 'migration';
const MIGRATION_EVENTS = ['freeze', 'stage', 'move', 'rollback', 'accepted', 'execute'];
/** Those cases simulate each seed many times, so they get only one seed in this many. */
const MIGRATION_SEED_DIVISOR = 20;

/**
 * Random crashes rarely hit the gap between two steps of a protocol. This campaign simulates each run twice: once to find
 * the steps, and again with a process crashed exactly when it reports a given event or sends a given message.
 */
export const crashPointsCampaign: Campaign = {
  description:
    'paxos-bank and shard-bank pass when a leader, follower or client crashes at any event or message in their specs',
  seeds: 100,
  seedsFor: (name, seeds) => (name.startsWith(MIGRATION) ? Math.ceil(seeds / MIGRATION_SEED_DIVISOR) : seeds),
  shortCase: { name: 'paxos-bank message 2PC-ACK', seeds: 1 },
  cases: () => [
    ...['paxos-bank', 'shard-bank'].flatMap((system) => {
      const { events } = SYSTEMS[system]!.spec;
      return [
        ...Object.keys(events)
          .filter((kind) => !MIGRATION_STEP.test(kind))
          .map((kind) => `${system} event ${kind}`),
        ...faultableMessageTypes(system).map((type) => `${system} message ${type}`),
      ];
    }),
    ...MIGRATION_EVENTS.map((kind) => `${MIGRATION} event ${kind}`),
    ...migrationMessageTypes().map((type) => `${MIGRATION} message ${type}`),
  ],
  runSeed: (name) => (seed) => runWithCrash(name, seed),
  findProblems(name, tally) {
    const neverReached = (tally.runs >= MIN_RUNS || name.startsWith(MIGRATION)) && tally.counts === undefined;
    return [...requireAllPass(name, tally), ...(neverReached ? [`${name}: no run reached this crash point`] : [])];
  },
  summarize(tallies) {
    const killed = [...tallies].map(([name, { counts = {} }]) => [
      name,
      Object.entries(counts)
        .map(([victim, times]) => `${times} ${victim}`)
        .join(', '),
    ]);
    return { problems: [], figures: { killed: Object.fromEntries(killed) } };
  },
};

function runWithCrash(name: string, seed: number): SeedTally {
  const [subject, trigger, triggerName] = name.split(' ') as [string, 'event' | 'message', string];
  const { between, pick } = createScenarioRandom('falls', name, seed);
  const scenario = subject === MIGRATION ? migrationScenario(seed) : transferScenario(subject, seed);
  const run = (faults: readonly object[]) => {
    const text = JSON.stringify({ ...scenario, faults: [...scenario.faults, ...faults] });
    return checkInSimulation(parseScenario(text, subject, SCENARIO_CONTEXT));
  };
  const undisturbed = run([]);
  const all = crashPointsOf(undisturbed.log!, trigger, triggerName);
  if (all.length === 0) return tallyRun(undisturbed);
  const pickPoint = () => {
    // Pick the role first. Otherwise most victims would be followers, which are the most numerous.
    const role = pick(...new Set(all.map((point) => point.role)));
    return pick(...all.filter((point) => point.role === role));
  };
  const tally = createSeedTally();
  for (const { victim, nth, role } of subject === MIGRATION ? all : [pickPoint()]) {
    const when = { [trigger]: triggerName, [trigger === 'event' ? 'node' : 'from']: victim, nth };
    // The downtime ranges from too short to be noticed to long enough for another node to take over.
    const result = run([{ when, crash: victim, for: `${2 ** between(0, 9)}ms` }]);
    const log = result.log!;
    if (![...rowsOfKind(log, 'fault', 'begin')].some((row) => log.seq[row] === scenario.faults.length + 1))
      throw new Error(`${name}, seed ${seed}: the second run never reached ${JSON.stringify(when)}`);
    mergeTally(tally, { ...tallyRun(result), counts: { [role]: 1 } });
  }
  return tally;
}

/** Enough faults to cause elections, aborts and checkpoints. */
const BACKGROUND_FAULTS = [
  { at: '20ms', for: '250ms', partition: { isolate: 'leader of g1' }, drop: true },
  { at: '100ms', for: '300ms', crash: 'n6' },
  { random: { every: { uniform: ['30ms', '150ms'] }, of: { partition: 1, loss: 1, duplicate: 1 }, for: '60ms' } },
];

function transferScenario(system: string, seed: number) {
  return {
    scenario: 'a process crashes between two protocol steps',
    generated: true,
    system,
    seed,
    nodes: { count: 6 },
    config: { items: 12, heartbeatMs: 20, patienceMs: 60, checkpointEvery: 2 },
    workload: { clients: 3, operations: 36, mix: { transfer: 5, balance: 1 }, amount: [1, 8], route: 'any' },
    network: { delay: { exponential: '3ms' } },
    faults: BACKGROUND_FAULTS,
    limits: { settle: '60s' },
  };
}

/** One migration commits among transfers, one rolls back, and one moves an account again. */
function migrationScenario(seed: number) {
  const transfer = (client: string, from: number, to: number) => ({
    client,
    do: { transfer: { from, to, amount: 1 } },
  });
  const migrate = (accounts: number[], from: string, to: string) => ({
    client: 'c2',
    do: { migrate: { accounts, from, to } },
  });
  return {
    scenario: 'a process crashes between two steps of a migration',
    system: 'paxos-bank',
    seed,
    nodes: { count: 9 },
    config: { items: 12, heartbeatMs: 30, patienceMs: 60, checkpointEvery: 2, migrationBatch: 1 },
    steps: [
      { wait: '200ms' },
      transfer('c1', 3, 1),
      { together: [transfer('c1', 1, 6), { ...migrate([1, 2], 'g1', 'g2'), after: '10ms' }] },
      transfer('c3', 9, 2),
      { ...migrate([1, 5], 'g2', 'g1'), background: true },
      { wait: '1s' },
      migrate([1], 'g2', 'g3'),
      transfer('c1', 1, 2),
    ],
    network: { delay: { exponential: '1ms' } },
    faults: [
      // Without the notice, g3 asks the old owner to vote.
      { at: '0ms', loss: 1, only: { message: 'MIGRATE-NOTICE' } },
      // Without the vote, the second migration rolls back.
      ...['n1', 'n2', 'n3'].map((from) => ({ at: '0ms', loss: 1, only: { message: 'MIGRATE-PREPARED', from } })),
    ],
    limits: { settle: '60s' },
  };
}

/** The nth time that a process reports an event or sends a message, and its role at that time. */
interface CrashPoint {
  victim: string;
  nth: number;
  role: 'leaders' | 'followers' | 'clients';
}

/** Returns every crash point for the trigger up to the time when all faults heal. */
function crashPointsOf(log: History, trigger: 'event' | 'message', triggerName: string): CrashPoint[] {
  const lead = log.kindOf('node', 'lead');
  const resign = log.kindOf('node', 'resign');
  const kind = trigger === 'event' ? log.kindOf('node', triggerName) : log.kindOf('relay', 'send');
  const leading = new Set<number>();
  const times = new Map<string, number>();
  const points: CrashPoint[] = [];
  for (let row = 0; row < runMilestonesOf(log).healed; row++) {
    const process = log.process[row]!;
    if (log.kind[row] === lead) leading.add(process);
    if (log.kind[row] === kind && (trigger === 'event' || log.types[log.type[row]!] === triggerName)) {
      const { participant: victim, role } = log.processes[process]!;
      times.set(victim, (times.get(victim) ?? 0) + 1);
      points.push({
        victim,
        nth: times.get(victim)!,
        role: role === 'client' ? 'clients' : leading.has(process) ? 'leaders' : 'followers',
      });
    }
    if (log.kind[row] === resign) leading.delete(process);
  }
  return points;
}
