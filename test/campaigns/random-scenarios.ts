import { SYSTEMS } from '../../src/banks/registry.js';
import { integerIn, keyedRandom, randomSequence } from '../../src/hosts/node-api/random.js';

export type ScenarioRandom = ReturnType<typeof createScenarioRandom>;

/** Returns random helpers for generating a scenario. They are deterministic for a given stream, case name and seed. */
export function createScenarioRandom(stream: string, name: string, seed: number) {
  const next = randomSequence(keyedRandom(seed, name, stream));
  const between = (low: number, high: number) => integerIn(next(), low, high);
  return { between, pick: <T>(...from: readonly T[]): T => from[between(0, from.length - 1)]! };
}

/** Matches the message types and event kinds of paxos-bank that occur only if accounts move. */
export const MIGRATION_STEP = /^(migrate|MIGRATE-|2PC-DECLINE$|freeze$|stage$|move$|rollback$)/;

/**
 * Returns the message types that a fault can affect in a run without migration. The harness's final reads happen after all
 * faults have healed.
 */
export function faultableMessageTypes(system: string): string[] {
  const types = Object.keys(SYSTEMS[system]!.spec.messages);
  return types.filter((type) => !/^(dump|outcome)/.test(type) && !MIGRATION_STEP.test(type));
}

export function migrationMessageTypes(): string[] {
  return Object.keys(SYSTEMS['paxos-bank']!.spec.messages).filter((type) => MIGRATION_STEP.test(type));
}

interface Topology {
  /** The number of nodes per cluster. */
  size: number;
  clusters: number;
  clients: number;
  /** The types to choose from for a fault that affects only one. */
  messageTypes: readonly string[];
}

/** Returns a random fault, without its time. */
export function randomFault(
  { between, pick }: ScenarioRandom,
  { size, clusters, clients, messageTypes }: Topology,
): object {
  const nodes = Array.from({ length: size * clusters }, (_, i) => `n${i + 1}`);
  // One side gets mostly the initial leaders. The first and last nodes are fixed, so that neither side is empty.
  const side = nodes.slice(0, -1).filter((_, i) => i === 0 || between(1, 12) <= (i % size === 0 ? 8 : 1));
  const sides = [side, nodes.filter((node) => !side.includes(node))];
  const only = { message: pick(...messageTypes) };
  return pick<object>(
    { partition: sides },
    { partition: sides, drop: true },
    { partition: { oneWay: sides }, drop: true },
    { crash: [...new Set([pick(...nodes), pick(...nodes)])] },
    { crash: `c${between(1, clients)}` },
    { pause: `leader of g${between(1, clusters)}` },
    { loss: pick(0.1, 0.4) },
    { duplicate: 0.5 },
    { loss: 0.7, only },
    { delay: { uniform: ['0ms', '900ms'] }, only },
  );
}
