import { chanceOf, integerIn, sequence } from '../../src/node/chance.js';
import { SYSTEMS } from '../../src/systems/registry.js';

export type Dice = ReturnType<typeof createDice>;

/** For campaigns that draw their scenarios: the same for a case and a seed, every time. */
export function createDice(campaign: string, name: string, seed: number) {
  const draw = sequence(chanceOf(seed, name, campaign));
  const between = (low: number, high: number) => integerIn(draw(), low, high);
  return { between, pick: <T>(...from: readonly T[]): T => from[between(0, from.length - 1)]! };
}

/** The types of messages that a fault can meet: what the harness asks at the end comes when all faults are over. */
export function messagesAtRisk(system: string): string[] {
  return Object.keys(SYSTEMS[system]!.spec.messages).filter((type) => !/^(dump|outcome)/.test(type));
}
