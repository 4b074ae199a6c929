import { integerIn, keyedRandom, randomSequence } from '../../src/node-api/random.js';
import { SYSTEMS } from '../../src/systems/registry.js';

export type ScenarioRandom = ReturnType<typeof createScenarioRandom>;

/** For campaigns that draw their scenarios: the same for a case and a seed, every time. */
export function createScenarioRandom(campaign: string, name: string, seed: number) {
  const next = randomSequence(keyedRandom(seed, name, campaign));
  const between = (low: number, high: number) => integerIn(next(), low, high);
  return { between, pick: <T>(...from: readonly T[]): T => from[between(0, from.length - 1)]! };
}

/** The types of messages that a fault can meet: what the harness asks at the end comes when all faults are over. */
export function faultableMessageTypes(system: string): string[] {
  return Object.keys(SYSTEMS[system]!.spec.messages).filter((type) => !/^(dump|outcome)/.test(type));
}
