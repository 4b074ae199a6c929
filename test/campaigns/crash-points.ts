import { rowsOfKind } from '../../checkers/analysis/event-index.js';
import { runMilestonesOf } from '../../checkers/analysis/incarnations.js';
import { type SeedTally, tallyRun } from '../../src/explore/tally.js';
import type { History } from '../../src/history/history.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { checkInSimulation } from '../../src/run/simulate.js';
import { parseScenario } from '../../src/scenario/parse.js';
import { SYSTEMS } from '../../src/systems/registry.js';
import type { Campaign } from './campaign.js';
import { createScenarioRandom, faultableMessageTypes } from './random-scenarios.js';
import { requireAllPass } from './require-all-pass.js';

/** Of so many runs, one at least comes to the rarest message. */
const MIN_RUNS = 20;

/**
 * Random crashes seldom hit the moment after one step and before the next. Here a run is simulated once to see who does what,
 * and then again, with somebody killed exactly where he reports an event or sends a message.
 */
export const crashPointsCampaign: Campaign = {
  description:
    'both banks of clusters pass when leaders, backups and clients are killed at every event and message of their specs',
  seeds: 100,
  cases: () =>
    ['paxos-bank', 'shard-bank'].flatMap((system) => {
      const { events } = SYSTEMS[system]!.spec;
      return [
        ...Object.keys(events).map((kind) => `${system} event ${kind}`),
        ...faultableMessageTypes(system).map((type) => `${system} message ${type}`),
      ];
    }),
  runSeed: (name) => (seed) => runWithCrash(name, seed),
  findProblems(name, tally) {
    const neverReached = tally.runs >= MIN_RUNS && tally.counts === undefined;
    return [...requireAllPass(name, tally), ...(neverReached ? [`${name}: no run came to it`] : [])];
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
  const [system, trigger, triggerName] = name.split(' ') as [string, 'event' | 'message', string];
  const { between, pick } = createScenarioRandom('falls', name, seed);
  const undisturbed = run(system, seed, []);
  const all = crashPointsOf(undisturbed.log!, trigger, triggerName);
  if (all.length === 0) return tallyRun(undisturbed);
  // The role first: backups are many, and would be most of the victims.
  const role = pick(...new Set(all.map((point) => point.role)));
  const { victim, nth } = pick(...all.filter((point) => point.role === role));
  const when = { [trigger]: triggerName, [trigger === 'event' ? 'node' : 'from']: victim, nth };
  // Back before anybody has missed it, or long after somebody else has taken over.
  const result = run(system, seed, [{ when, crash: victim, for: `${2 ** between(0, 9)}ms` }]);
  const log = result.log!;
  if (![...rowsOfKind(log, 'fault', 'begin')].some((row) => log.seq[row] === BACKGROUND_FAULTS.length + 1))
    throw new Error(`${name}, seed ${seed}: the second run did not come to ${JSON.stringify(when)}`);
  return { ...tallyRun(result), counts: { [role]: 1 } };
}

/** Enough for elections, aborts and checkpoints to happen. */
const BACKGROUND_FAULTS = [
  { at: '20ms', for: '250ms', partition: { isolate: 'leader of g1' }, drop: true },
  { at: '100ms', for: '300ms', crash: 'n6' },
  { random: { every: { uniform: ['30ms', '150ms'] }, of: { partition: 1, loss: 1, duplicate: 1 }, for: '60ms' } },
];

function run(system: string, seed: number, faults: readonly object[]) {
  const scenario = {
    scenario: 'somebody falls in the middle of a step',
    system,
    seed,
    nodes: { count: 6 },
    config: { items: 12, heartbeatMs: 20, patienceMs: 60, checkpointEvery: 2 },
    workload: { clients: 3, operations: 36, mix: { transfer: 5, balance: 1 }, amount: [1, 8], route: 'any' },
    network: { delay: { exponential: '3ms' } },
    faults: [...BACKGROUND_FAULTS, ...faults],
    limits: { settle: '60s' },
  };
  return checkInSimulation(parseScenario(JSON.stringify(scenario), system, SCENARIO_CONTEXT));
}

/** The nth time that somebody reports an event or sends a message, and as what. */
interface CrashPoint {
  victim: string;
  nth: number;
  role: 'leaders' | 'backups' | 'clients';
}

/** All of them until the faults have healed. */
function crashPointsOf(log: History, trigger: 'event' | 'message', triggerName: string): CrashPoint[] {
  const [lead, resign] = [log.kindOf('node', 'lead'), log.kindOf('node', 'resign')];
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
        role: role === 'client' ? 'clients' : leading.has(process) ? 'leaders' : 'backups',
      });
    }
    if (log.kind[row] === resign) leading.delete(process);
  }
  return points;
}
