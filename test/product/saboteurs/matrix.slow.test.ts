import { Command } from 'commander';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { addMaelstromFlags, type MaelstromFlags } from '../../../src/features/maelstrom/command/test-flags.js';
import { buildMaelstromScenario } from '../../../src/features/maelstrom/command/test-scenario.js';
import { MAELSTROM_SYSTEMS } from '../../../src/features/maelstrom/workloads/workloads.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { System } from '../../../src/system/system.js';
import { correctNodeOf } from '../../support/saboteurs/correct-nodes.js';
import { LEGAL } from '../../support/saboteurs/legal.js';
import {
  discardsRequests,
  SABOTEURS,
  type Saboteur,
  sabotageProgram,
  storesNothing,
} from '../../support/saboteurs/saboteurs.js';

// Every saboteur runs against every system with default settings. None may pass, unless LEGAL says why it should.

/** These allow reads of any age. */
const WEAK_MODELS = ['read-uncommitted', 'read-committed'];

const DEFAULTS = { nodes: { count: 3 }, workload: {} };

const ADJUSTMENTS: Record<string, object> = {
  // Among thousands of accounts, 100 operations read none twice, so there would be no old reply to serve.
  'paxos-bank': { config: { items: 6 } },
  'shard-bank': { config: { items: 6 } },
  // The default mix includes the operations of the manual mode.
  'snapshot-bank': { workload: { reads: '30%' } },
};

/** Returns the scenario of `maelstrom test` without flags, for the reference program. */
function maelstromDefaults(workload: string): object {
  const flags = addMaelstromFlags(new Command()).parse(['-w', workload], { from: 'user' }).opts<MaelstromFlags>();
  const { nodes, ...scenario } = buildMaelstromScenario(flags, []);
  return { ...scenario, nodes: { ...(nodes as object), run: 'reference' } };
}

const COLUMNS = [
  ...Object.keys(SYSTEMS).map((name) => [name, 'a scenario', { ...DEFAULTS, ...ADJUSTMENTS[name] }] as const),
  ...Object.keys(MAELSTROM_SYSTEMS).map((name) => [name, 'maelstrom test', maelstromDefaults(name)] as const),
];

describe.each(COLUMNS)('%s with the defaults of %s', (name, source, document) => {
  const system: System = SYSTEMS[name]!;
  const correct = correctNodeOf(system);

  function verdictOf(saboteur: Saboteur, overrides = {}): string {
    if (correct === undefined) throw new Error(`${name} has no correct node. Add one to correct-nodes.ts.`);
    const text = JSON.stringify({ scenario: name, system: name, ...document, ...overrides });
    const definition = { ...system, program: correct as NodeProgram<unknown> };
    const scenario = parseScenario(text, name, SCENARIO_CONTEXT, definition);
    const { operations, rate, duration } = scenario.workload!;
    const program = sabotageProgram(system, correct, saboteur(operations ?? (rate! * duration!) / 1e9));
    const sabotaged = { ...definition, program: program as NodeProgram<unknown> };
    const { verdict, because } = checkInSimulation({ ...scenario, seed: 1, definition: sabotaged }).verdict;
    return verdict === 'pass' ? verdict : `${verdict}: ${because}`;
  }

  test('the correct node passes', () => {
    expect(verdictOf(() => (request) => request.execute())).toBe('pass');
  });

  const acknowledged = Object.values(system.spec.messages).flatMap(({ answers, body }) =>
    (body as { required?: string[] }).required?.length === 0 && Object.hasOwn(system.operations, answers!)
      ? [answers!]
      : [],
  );
  for (const type of acknowledged.filter((type) => type !== 'topology'))
    test(`a node that discards every ${type} does not pass`, () =>
      expect(verdictOf(discardsRequests(type))).not.toBe('pass'));

  for (const model of system.spec.checks.includes('serializability') && name in MAELSTROM_SYSTEMS ? WEAK_MODELS : [])
    test(`a node that stores nothing does not pass ${model}`, () => {
      // With one node, no request can arrive between a write and the loss of it. A pass needs concurrent transactions.
      const overrides = { nodes: { count: 1 }, workload: { clients: 5 }, config: { consistencyModels: [model] } };
      expect(verdictOf(() => (request) => request.execute(), overrides)).toBe('pass');
      expect(verdictOf(storesNothing, overrides)).not.toBe('pass');
    });

  // Each of Maelstrom's workloads has two columns, so the second gets only every third saboteur.
  const position = Object.keys(SYSTEMS).indexOf(name);
  const saboteurs = Object.entries<Saboteur>(SABOTEURS).filter(
    (_, i) => source === 'a scenario' || (position + i) % 3 === 0,
  );
  for (const [behavior, saboteur] of saboteurs) {
    const reason = LEGAL[behavior as keyof typeof SABOTEURS][name];
    if (reason === undefined)
      test(`a node that ${behavior} does not pass`, () => expect(verdictOf(saboteur)).not.toBe('pass'));
    else test(`a node that ${behavior} passes, because ${reason}`, () => expect(verdictOf(saboteur)).toBe('pass'));
  }
});
