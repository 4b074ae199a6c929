import { SYSTEMS } from '../../src/banks/registry.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { parseScenario } from '../../src/scenario/parse.js';
import type { Scenario } from '../../src/scenario/scenario.js';
import type { Campaign } from './campaign.js';
import { createScenarioRandom, faultableMessageTypes, randomFault } from './random-scenarios.js';

/** Clients with a short timeout leave many requests in flight at once. */
const IMPATIENT = ' with impatient clients';
/** A run is unknown if the faults block every transfer. That must be rare, or the campaign tests little. */
const MAX_UNKNOWN_RATE = 0.05;
const MIN_RUNS = 200;

/** An impatient client's timeout is shorter than some correct transfers take even without a fault. */
const toleratedRules = (name: string) => (name.endsWith(IMPATIENT) ? ['progress/unanswered'] : []);

/** The shipped scenarios vary only their seed. This campaign also randomizes cluster sizes, timers and faults. */
export const randomFaultsCampaign: Campaign = {
  description: 'paxos-bank and shard-bank violate no rule under random cluster sizes, timers and faults',
  seeds: 2500,
  shortCase: { name: 'shard-bank', seeds: 1 },
  cases: () => ['paxos-bank', 'shard-bank'].flatMap((system) => [system, system + IMPATIENT]),
  scenario: (name) => (seed) => scenarioOf(name, seed),
  toleratedRules,
  findProblems(name, { rules, broken, unknown, runs }) {
    const failures = Object.entries({ ...rules, ...broken }).filter(([rule]) => !toleratedRules(name).includes(rule));
    return [
      ...failures.map(([rule, { seeds, summary }]) => `${name}: seed ${seeds[0]}: ${rule}: ${summary}`),
      ...(runs >= MIN_RUNS && unknown > runs * MAX_UNKNOWN_RATE
        ? [`${name}: ${unknown} of ${runs} runs have the verdict unknown`]
        : []),
    ];
  },
};

function scenarioOf(name: string, seed: number): Scenario {
  const system = name.replace(IMPATIENT, '');
  const random = createScenarioRandom('weather', name, seed);
  const { between, pick } = random;
  const size = pick(1, 2, 3, 3, 3, 3, 5);
  const clusters = pick(2, 2, 2, 3);
  const clients = between(2, 4);
  // With values above the clients' own retry timeout, clients keep contacting a leader that has been replaced.
  const patienceMs = pick(100, 250, 600, 1200);
  const required = Object.entries(SYSTEMS[system]!.operations).filter(([, { feature }]) => feature === undefined);
  const reads = required.map(([operation]) => [operation, 1]);
  const scenario = {
    scenario: name,
    generated: true,
    system,
    seed,
    nodes: { count: size * clusters },
    config: {
      clusters,
      items: clusters * pick(2, 4, 8),
      heartbeatMs: patienceMs / pick(2, 5),
      patienceMs,
      checkpointEvery: pick(2, 100),
    },
    workload: {
      clients,
      operations: between(8, 24),
      mix: { ...Object.fromEntries(reads), transfer: 6 },
      amount: [1, 8],
      route: 'any',
      think: { uniform: ['0ms', '200ms'] },
    },
    network: { delay: { exponential: pick('1ms', '10ms') }, order: pick('fifo', 'any') },
    faults: Array.from({ length: between(1, 5) }, () => ({
      at: `${between(0, 1200)}ms`,
      for: `${between(5, pick(100, 1500, 3000))}ms`,
      ...randomFault(random, { size, clusters, clients, messageTypes: faultableMessageTypes(system) }),
    })),
    limits: { timeout: name === system ? '30s' : '300ms', settle: '120s' },
  };
  return parseScenario(JSON.stringify(scenario), name, SCENARIO_CONTEXT);
}
