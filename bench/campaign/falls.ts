import { runCourse } from '../../checkers/evidence/lives.js';
import { rowsOf } from '../../checkers/evidence/rows.js';
import { type Tally, tallyOf } from '../../src/explore/tally.js';
import type { History } from '../../src/history/history.js';
import { SCENARIO_WORLD } from '../../src/run/open-scenario.js';
import { judgeInSimulation } from '../../src/run/simulate.js';
import { parseScenario } from '../../src/scenario/parse.js';
import { SYSTEMS } from '../../src/systems/registry.js';
import { allPass } from './all-pass.js';
import type { Campaign } from './campaign.js';
import { createDice, messagesAtRisk } from './drawn.js';

/** Of so many runs, one at least comes to the rarest message. */
const ENOUGH = 20;

/**
 * Random crashes seldom hit the moment after one step and before the next. Here a run is simulated once to see who does what,
 * and then again, with somebody killed exactly where he reports an event or sends a message.
 */
export const falls: Campaign = {
  says: 'both banks of clusters pass when leaders, backups and clients are killed at every event and message of their specs',
  seeds: 100,
  cases: () =>
    ['paxos-bank', 'shard-bank'].flatMap((system) => {
      const { events } = SYSTEMS[system]!.spec;
      return [
        ...Object.keys(events).map((kind) => `${system} event ${kind}`),
        ...messagesAtRisk(system).map((type) => `${system} message ${type}`),
      ];
    }),
  once: (name) => (seed) => fall(name, seed),
  judge(name, tally) {
    const isIdle = tally.runs >= ENOUGH && tally.counts === undefined;
    return [...allPass(name, tally), ...(isIdle ? [`${name}: no run came to it`] : [])];
  },
  whole(tallies) {
    const killed = [...tallies].map(([name, { counts = {} }]) => [
      name,
      Object.entries(counts)
        .map(([who, times]) => `${times} ${who}`)
        .join(', '),
    ]);
    return { problems: [], figures: { killed: Object.fromEntries(killed) } };
  },
};

function fall(name: string, seed: number): Tally {
  const [system, what, word] = name.split(' ') as [string, 'event' | 'message', string];
  const { between, pick } = createDice('falls', name, seed);
  const undisturbed = run(system, seed, []);
  const all = momentsOf(undisturbed.log!, what, word);
  if (all.length === 0) return tallyOf(undisturbed);
  // The role first: backups are many, and would be most of the victims.
  const role = pick(...new Set(all.map((one) => one.role)));
  const { who, nth } = pick(...all.filter((one) => one.role === role));
  const when = { [what]: word, [what === 'event' ? 'node' : 'from']: who, nth };
  // Back before anybody has missed it, or long after somebody else has taken over.
  const result = run(system, seed, [{ when, crash: who, for: `${2 ** between(0, 9)}ms` }]);
  const log = result.log!;
  if (![...rowsOf(log, 'fault', 'begin')].some((row) => log.seq[row] === WEATHER.length + 1))
    throw new Error(`${name}, seed ${seed}: the second run did not come to ${JSON.stringify(when)}`);
  return { ...tallyOf(result), counts: { [role]: 1 } };
}

/** Enough for elections, aborts and checkpoints to happen. */
const WEATHER = [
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
    faults: [...WEATHER, ...faults],
    limits: { settle: '60s' },
  };
  return judgeInSimulation(parseScenario(JSON.stringify(scenario), system, SCENARIO_WORLD));
}

/** The nth time that somebody reports an event or sends a message, and as what. */
interface Moment {
  who: string;
  nth: number;
  role: 'leaders' | 'backups' | 'clients';
}

/** All of them until the faults have healed. */
function momentsOf(log: History, what: 'event' | 'message', word: string): Moment[] {
  const [lead, resign] = [log.kindOf('node', 'lead'), log.kindOf('node', 'resign')];
  const kind = what === 'event' ? log.kindOf('node', word) : log.kindOf('relay', 'send');
  const leading = new Set<number>();
  const times = new Map<string, number>();
  const moments: Moment[] = [];
  for (let row = 0; row < runCourse(log).healed; row++) {
    const process = log.process[row]!;
    if (log.kind[row] === lead) leading.add(process);
    if (log.kind[row] === kind && (what === 'event' || log.types[log.type[row]!] === word)) {
      const { participant: who, role } = log.processes[process]!;
      times.set(who, (times.get(who) ?? 0) + 1);
      moments.push({
        who,
        nth: times.get(who)!,
        role: role === 'client' ? 'clients' : leading.has(process) ? 'leaders' : 'backups',
      });
    }
    if (log.kind[row] === resign) leading.delete(process);
  }
  return moments;
}
