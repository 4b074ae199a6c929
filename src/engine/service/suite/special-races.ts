import { isDeepStrictEqual } from 'node:util';
import { readReference } from '../../../history/references.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { TX_ARGUMENT } from '../../../runtime/clients/operation-builders.js';
import { hasSavedStore } from '../../../runtime/members/api/members.js';
import { areInConflict } from '../model/conflicts.js';
import { mayWrite } from '../model/wire-steps.js';
import { findLimit, type LimitState } from '../observe/limits.js';
import {
  findWarmingRead,
  isObserved,
  listScriptedOperations,
  scriptTrial,
  type TrialScript,
} from '../observe/operation-scripts.js';
import { findReadEffects, type ReadEffects } from '../observe/read-effects.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import { chooseMembers, createStepWriter } from '../observe/step-writer.js';
import { hasIdempotencyHeader } from '../perform/stub-calls.js';

/**
 * Some bugs need a state or arguments that a pair's usual scenarios lack. Each kind below gets a scenario of its own, but only where
 * the traces show that it can matter, so that their number grows with the operations and not with the pairs.
 */

/** How the title of each kind ends. */
export const SPECIAL_RACES = {
  cold: 'before any read',
  limit: 'near a limit',
  swapped: 'with swapped arguments',
  sameKey: 'with one idempotency key',
  memory: 'with data in memory',
} as const;

export interface SpecialRace {
  kind: keyof typeof SPECIAL_RACES;
  /** They have the same `preparing`. */
  trialScripts: TrialScript[];
  /** See the key of that name in a scenario's `trials`. */
  readsAfter?: object[];
}

export interface SpecialStates extends ReadEffects {
  limits: Map<string, LimitState>;
}

export async function observeSpecialStates(inputs: ScriptInputs, model: ServiceModel): Promise<SpecialStates> {
  const effects = await findReadEffects(inputs, model, findWarmingRead(inputs));
  const limits = new Map<string, LimitState>();
  for (const name of listScriptedOperations(inputs).updates.filter((one) => isObserved(inputs, one))) {
    const limit = await findLimit(inputs, model, name);
    if (limit !== undefined) limits.set(name, limit);
  }
  // Without a store, every trial has fresh members and a final read anyway.
  return { ...effects, limits, ...(!hasSavedStore(inputs.pilot) && { remembered: new Map() }) };
}

/** `usual` are the trialScripts of the pair's other scenarios. In a pair with a read, the update comes first. */
export function listSpecialRaces(
  inputs: ScriptInputs,
  [name, other]: readonly string[],
  usual: readonly TrialScript[],
  model: ServiceModel,
  { firstWrites, limits, remembered }: SpecialStates,
): SpecialRace[] {
  const [first] = usual;
  const own = model.found.filter(({ operation }) => operation === name);
  const writes = own.flatMap(({ accesses }) => accesses).filter(mayWrite);
  const alike = usual.filter(({ preparing }) => isDeepStrictEqual(preparing, first.preparing));
  const races: SpecialRace[] = [];
  const add = (kind: SpecialRace['kind'], together: object[] | undefined) =>
    together && races.push({ kind, trialScripts: [{ ...first, together }] });

  const warming = findWarmingRead(inputs);
  const warmed = firstWrites.get(warming ?? '') ?? [];
  const writesWarmedData = warmed.some((one) => writes.some((write) => areInConflict(one, write)));
  const isAloneOrRead = other === name || listScriptedOperations(inputs).reads.includes(other);
  if (warmed.length > 0 && (other === warming || (isAloneOrRead && writesWarmedData)))
    races.push({ kind: 'cold', trialScripts: alike });

  if (other === name) {
    const limit = limits.get(name);
    if (limit !== undefined) races.push({ kind: 'limit', trialScripts: [{ ...first, ...limit }] });
    add('swapped', swapArguments(inputs, name, first.together, writes));
    add(
      'sameKey',
      shareKey(
        inputs,
        name,
        first.together,
        own.some(({ exchange }) => hasIdempotencyHeader(exchange)),
      ),
    );
  }

  const reads = (remembered.get(name) ?? []).filter((read) => other === name || other === read);
  if (reads.length > 0) races.push(scriptMemoryRace(inputs, [name, other], alike, reads));
  return races;
}

type Arguments = Record<string, unknown>;

const argumentsOf = (step: object, name: string): Arguments => Object(step).do[name] ?? {};

function withArguments(steps: readonly object[], name: string, all: readonly Arguments[]): object[] {
  return steps.map((step, i) => ({ ...step, do: { [name]: all[i] } }));
}

/** Opposite transfers may deadlock. Two arguments are swapped if they seem to name the same kind of thing. */
function swapArguments(
  inputs: ScriptInputs,
  name: string,
  together: readonly object[],
  writes: readonly TrafficExchange[],
): object[] | undefined {
  const [lowest, highest] = [0, 0.999].map(
    (choice) => createStepWriter(inputs, choice).drawArguments(name, chooseMembers(inputs)[0], 'c1').args,
  );
  const writesTableTwice =
    new Set(writes.map(({ request }) => request)).size > new Set(writes.map(({ label }) => label)).size;
  const fieldOf = (value: unknown) => readReference(value)?.split('.').at(-1);
  function areAlike(a: string, b: string): boolean {
    if (fieldOf(lowest[a]) !== undefined) return fieldOf(lowest[a]) === fieldOf(lowest[b]);
    const isConstant = [a, b].every((key) => lowest[key] === highest[key]);
    if (isConstant) return writesTableTwice && typeof lowest[a] === typeof lowest[b];
    return lowest[a] === lowest[b] && highest[a] === highest[b];
  }
  const drawn = argumentsOf(together[0], name);
  const keys = Object.keys(drawn);
  for (const [i, a] of keys.entries())
    for (const b of keys.slice(i + 1).filter((key) => areAlike(a, key))) {
      const [x, y] = isDeepStrictEqual(drawn[a], drawn[b]) ? [lowest[a], highest[b]] : [drawn[a], drawn[b]];
      if (isDeepStrictEqual(x, y)) continue;
      const second = argumentsOf(together[1], name);
      return withArguments(together, name, [
        { ...drawn, [a]: x, [b]: y },
        { ...second, [a]: y, [b]: x },
      ]);
    }
  return undefined;
}

/** It has the form of the keys that other trials get. */
const SHARED_KEY = 'tx-10000000';

/** A client that retries early has two requests with one key in flight. */
function shareKey(
  inputs: ScriptInputs,
  name: string,
  together: readonly object[],
  hasHeader: boolean,
): object[] | undefined {
  const { properties = {} } = inputs.pilot.definition.operations[name].arguments as { properties?: Arguments };
  const keys = Object.keys(properties).filter((key) => properties[key] === TX_ARGUMENT);
  const [first, second] = together.map((step) => argumentsOf(step, name));
  if (keys.length === 0 && (!hasHeader || isDeepStrictEqual(first, second))) return undefined;
  const args = { ...first, ...Object.fromEntries(keys.map((key) => [key, SHARED_KEY])) };
  return withArguments(together, name, [args, args]);
}

/** Each trial costs a start, so only a few arguments are tried. Equal ones would hide which of two values was kept. */
function scriptMemoryRace(
  inputs: ScriptInputs,
  pair: string[],
  alike: readonly TrialScript[],
  reads: readonly string[],
): SpecialRace {
  const [at] = chooseMembers(inputs);
  const differing = alike.filter(({ together }) => !isDeepStrictEqual(Object(together[0]).do, Object(together[1]).do));
  const chosen = pair[0] === pair[1] && differing.length > 0 ? differing.slice(0, 2) : alike.slice(0, 1);
  const needed = inputs.preparations?.needed.get(pair[0]) ?? { after: [] };
  const { preparing, together: readsAfter } = scriptTrial(
    inputs,
    [...pair, ...reads],
    Array(2 + reads.length).fill(at),
    needed,
  );
  return {
    kind: 'memory',
    trialScripts: chosen.map((one) => ({ ...one, preparing, together: one.together.map((step) => ({ ...step, at })) })),
    readsAfter: readsAfter.slice(2).map((step) => ({ ...step, client: 'c1' })),
  };
}
