import { integerIn, keyedRandom, randomSequence } from '../../src/node-api/random.js';
import { SYSTEMS } from '../../src/systems/registry.js';

export type ScenarioRandom = ReturnType<typeof createScenarioRandom>;

/** Returns random helpers for generating a scenario. They are deterministic for a given stream, case name and seed. */
export function createScenarioRandom(stream: string, name: string, seed: number) {
  const next = randomSequence(keyedRandom(seed, name, stream));
  const between = (low: number, high: number) => integerIn(next(), low, high);
  return { between, pick: <T>(...from: readonly T[]): T => from[between(0, from.length - 1)]! };
}

/** Returns the message types that a fault can affect. The harness's final reads happen after all faults have healed. */
export function faultableMessageTypes(system: string): string[] {
  return Object.keys(SYSTEMS[system]!.spec.messages).filter((type) => !/^(dump|outcome)/.test(type));
}
