import { isDeepStrictEqual } from 'node:util';
import { USER_ARGUMENT } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { readReference, sourceOfReference } from '../../../history/references.js';
import { TX_ARGUMENT } from '../../../system/clients/operation-builders.js';
import { hasSavedStore } from '../../clusters/members/section.js';
import { isObserved, listScriptedOperations } from '../../search/scripts/lone-scripts.js';
import { chooseMembers, createScriptWriter, findCommonUser } from '../../search/scripts/script-writer.js';
import { areInConflict } from '../model/conflicts.js';
import { mayWrite } from '../model/wire-steps.js';
import { findLimit, type LimitState } from '../observe/limits.js';
import { findWarmingRead, scriptTrial, type TrialScript } from '../observe/operation-scripts.js';
import { combinePreparations } from '../observe/pair-scripts.js';
import { findReadEffects, type ReadEffects } from '../observe/read-effects.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import { BETWEEN_USERS, chooseTwoUsers, listRacesBetweenUsers } from '../observe/two-users.js';
import { hasIdempotencyHeader } from '../perform/trial/stub-calls.js';
import { hasWorkOnSameData } from '../plan/background-work.js';

/**
 * The usual races of a pair, such as `book + cancel`, use default arguments and follow one read, the warming read, so that the
 * service is in the state of one in use. Some bugs need another state or other arguments. These are the special kinds:
 * - `cold`: no read precedes the race, so a row that the first read creates, such as an empty cart, is still missing.
 * - `limit`: there is room for only one more request, as for the last of three API keys.
 * - `swapped`: a transfer from A to B races with one from B to A.
 * - `sameKey`: both requests have the same idempotency key.
 * - `memory`: reads follow the race, and show what a member has cached in its memory.
 * - `background`: `cancel` takes its ID from an `order` of the same trial, and meets the job that this order has started.
 * - `users`: Ann and Bob want the same seat. See two-users.ts.
 *
 * Each kind gets a scenario only where the recorded runs show that it can matter. Their number thus grows with the
 * operations, and not with the pairs. A trial script holds the requests to send `together`, and the entries `preparing`
 * their state, as in `{preparing: [book, wait], together: [book, cancel]}`.
 *
 * The warming read is not in `preparing`. comparison.ts adds it when it writes the scenario, unless the kind is `cold` or `memory`.
 * A `cold` race therefore has the usual scripts, and differs only in its kind.
 */

/** How the title of each kind ends. */
export const SPECIAL_RACES = {
  cold: 'before any read',
  limit: 'near a limit',
  swapped: 'with swapped arguments',
  sameKey: 'with one idempotency key',
  memory: 'with data in memory',
  background: 'during background work',
  users: BETWEEN_USERS,
} as const;

export interface SpecialRace {
  kind: keyof typeof SPECIAL_RACES;
  /** They have the same `preparing`. */
  trialScripts: TrialScript[];
  /** Reads to send after each trial, whose replies are compared too. */
  readsAfter?: object[];
}

/**
 * What further runs without faults have shown. Of the inherited fields, `firstWrites` has what each read writes only the first time, and
 * `remembered` has for each update the reads that show its effect from a cache in memory.
 */
export interface SpecialStates extends ReadEffects {
  /** For each update that has a limit, the script that leaves room for just one more request. */
  limits: Map<string, LimitState>;
}

/** Runs further scripts without faults, to learn which reads write or answer from memory, and which updates have a limit. */
export async function observeSpecialStates(inputs: ScriptInputs, model: ServiceModel): Promise<SpecialStates> {
  if (inputs.isBrief) return { firstWrites: new Map(), writers: [], remembered: new Map(), limits: new Map() };
  const effects = await findReadEffects(inputs, model, findWarmingRead(inputs));
  const limits = new Map<string, LimitState>();
  for (const name of listScriptedOperations(inputs).updates.filter((one) => isObserved(inputs, one))) {
    const limit = await findLimit(inputs, model, name);
    if (limit !== undefined) limits.set(name, limit);
  }
  // A service without a store needs no `memory` races, because its usual trials already have fresh members and end with a read.
  return { ...effects, limits, ...(!hasSavedStore(inputs.pilot) && { remembered: new Map() }) };
}

/**
 * Returns the special races of the operations `name` and `other`. In a pair with a read, `name` is the update. `usual` are the trial
 * scripts of the pair's other scenarios, and the special ones are variations of the first of them.
 */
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
  // These differ only in their arguments or in the members that they call.
  const inFirstState = usual.filter(({ preparing }) => isDeepStrictEqual(preparing, first.preparing));
  const races: SpecialRace[] = [];
  function add(kind: SpecialRace['kind'], together: object[] | undefined): void {
    if (together !== undefined) races.push({ kind, trialScripts: [{ ...first, together }] });
  }

  if (needsColdRace(inputs, [name, other], writes, firstWrites))
    races.push({ kind: 'cold', trialScripts: inFirstState });

  const betweenUsers = listRacesBetweenUsers(inputs, [name, other]).map((race) => ({ ...first, ...race }));
  if (betweenUsers.length > 0) races.push({ kind: 'users', trialScripts: betweenUsers });

  // These three kinds race an update only with itself.
  if (other === name) {
    const limit = limits.get(name);
    if (limit !== undefined) {
      // A second user who needs no preparation may want the last unit too.
      const needsNoPreparation = betweenUsers[0]?.preparing.length === first.preparing.length;
      const ofTwo = needsNoPreparation ? [withUsers(limit.together, name, chooseTwoUsers(inputs, [name, name])!)] : [];
      const trialScripts = [limit.together, ...ofTwo].map((together) => ({ ...first, ...limit, together }));
      races.push({ kind: 'limit', trialScripts });
    }
    add('swapped', swapArguments(inputs, name, first.together, writes));
    const hasKeyHeader = own.some(({ exchange }) => hasIdempotencyHeader(exchange));
    add('sameKey', shareKey(inputs, name, first.together, hasKeyHeader));
  }

  const following =
    scriptBackgroundRace(inputs, [name, other], model) ?? scriptBackgroundRace(inputs, [other, name], model);
  if (following !== undefined) races.push({ kind: 'background', trialScripts: [{ ...first, ...following }] });

  const reads = (remembered.get(name) ?? []).filter((read) => other === name || other === read);
  if (reads.length > 0) races.push(scriptMemoryRace(inputs, [name, other], inFirstState, reads));
  return races;
}

/**
 * The warming read may create data the first time, such as the cart. Returns whether the pair must therefore also race without that
 * read. `writes` are those of the update `name`.
 */
function needsColdRace(
  inputs: ScriptInputs,
  [name, other]: readonly string[],
  writes: readonly TrafficExchange[],
  firstWrites: SpecialStates['firstWrites'],
): boolean {
  const warming = findWarmingRead(inputs);
  if (warming === undefined) return false;
  const created = firstWrites.get(warming) ?? [];
  if (created.length === 0) return false;
  // The update races with the very read that creates the data.
  if (other === warming) return true;
  // The update writes that data too, and races with itself or with another read.
  const writesCreatedData = created.some((one) => writes.some((write) => areInConflict(one, write)));
  return writesCreatedData && (other === name || listScriptedOperations(inputs).reads.includes(other));
}

/**
 * Returns the race of the update `name` with the background work of `source`, if it takes an argument from that operation, and the work
 * uses its data. The preparation lacks `source` itself, which each trial sends anew.
 */
function scriptBackgroundRace(
  inputs: ScriptInputs,
  [source, name]: readonly string[],
  { found }: ServiceModel,
): Omit<TrialScript, 'reads'> | undefined {
  const sourcesOf = (one: string) => (inputs.pilot.definition.operations[one].references ?? []).map(sourceOfReference);
  const dependsOnSource = (one: string): boolean =>
    sourcesOf(one).some((next) => next === source || dependsOnSource(next));
  // If a refund takes the IDs of an order and of its payment, it cannot directly follow the order.
  if (!sourcesOf(name).includes(source) || sourcesOf(name).some(dependsOnSource)) return undefined;
  const stepsOf = (one: string) => found.filter(({ operation }) => operation === one);
  const isUpdate = listScriptedOperations(inputs).updates.includes(name);
  if (!isUpdate || !hasWorkOnSameData(stepsOf(source), stepsOf(name))) return undefined;

  const { after, choice } = combinePreparations(
    [source, name].flatMap((one) => inputs.preparations?.needed.get(one) ?? []),
  );
  const { request, prepare, actAs } = createScriptWriter(inputs, choice);
  actAs(findCommonUser(inputs, [source, name]));
  const [at, other] = chooseMembers(inputs);
  // The writer does not prepare an operation that it has already sent.
  const together = [request(source, at, 'c1'), { ...request(name, other, 'c2'), follows: true }];
  return {
    preparing: prepare(
      [source, name],
      after.filter((one) => !dependsOnSource(one)),
    ),
    together,
  };
}

type Arguments = Record<string, unknown>;

const argumentsOf = (request: object, name: string): Arguments => Object(request).do[name] ?? {};

function withArguments(requests: readonly object[], name: string, all: readonly Arguments[]): object[] {
  return requests.map((request, i) => ({ ...request, do: { [name]: all[i] } }));
}

function withUsers(requests: readonly object[], name: string, users: readonly string[]): object[] {
  return withArguments(
    requests,
    name,
    requests.map((request, i) => ({ ...argumentsOf(request, name), [USER_ARGUMENT]: users[i] })),
  );
}

/**
 * Returns the two requests with two arguments exchanged in the second, as in `{from: 1, to: 2}` and `{from: 2, to: 1}`, which may
 * deadlock. Returns undefined if no two arguments seem to name the same kind of thing. They do if both come from the same field of an
 * earlier result, if both have the same range, or if both are constants of one type and the request writes a table twice.
 */
function swapArguments(
  inputs: ScriptInputs,
  name: string,
  together: readonly object[],
  writes: readonly TrafficExchange[],
): object[] | undefined {
  const drawArguments = (choice: number) =>
    createScriptWriter(inputs, choice).drawArguments(name, chooseMembers(inputs)[0], 'c1').args;
  // `choice` stands in for the random numbers from which arguments are made. So these have each argument at the lowest value of its
  // range, and at the highest.
  const lowest = drawArguments(0);
  const highest = drawArguments(0.999);
  // A label, such as `UPDATE accounts`, omits the values. With more distinct writes than labels, two of them share one.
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
      // Exchanging equal values would change nothing, so the two ends of the range are used instead.
      const areEqual = isDeepStrictEqual(drawn[a], drawn[b]);
      const [x, y] = areEqual ? [lowest[a], highest[b]] : [drawn[a], drawn[b]];
      if (isDeepStrictEqual(x, y)) continue;
      const second = argumentsOf(together[1], name);
      return withArguments(together, name, [
        { ...drawn, [a]: x, [b]: y },
        { ...second, [a]: y, [b]: x },
      ]);
    }
  return undefined;
}

/** The idempotency key of both requests. It has the form of the keys that other trials get. */
const SHARED_KEY = 'tx-10000000';

/**
 * Returns the two requests with equal arguments and one idempotency key, as when a client retries early. The key is an argument of the
 * kind `tx`. Or it is sent in a header (`hasHeader`) and derived from the arguments, and then equal arguments give the same key.
 * Returns undefined if there is no key, or if the usual race already has the same one in both headers.
 */
function shareKey(
  inputs: ScriptInputs,
  name: string,
  together: readonly object[],
  hasHeader: boolean,
): object[] | undefined {
  const { properties = {} } = inputs.pilot.definition.operations[name].arguments as { properties?: Arguments };
  const keys = Object.keys(properties).filter((key) => properties[key] === TX_ARGUMENT);
  const [first, second] = together.map((request) => argumentsOf(request, name));
  if (keys.length === 0 && (!hasHeader || isDeepStrictEqual(first, second))) return undefined;
  const args = { ...first, ...Object.fromEntries(keys.map((key) => [key, SHARED_KEY])) };
  return withArguments(together, name, [args, args]);
}

/**
 * Returns a race whose requests all go to one member, followed by the `reads` that show that member's cache. Each such trial needs fresh
 * members, so only one or two of the usual scripts are used. Those with different arguments are preferred, because equal ones would
 * hide which of the two values the cache has kept.
 */
function scriptMemoryRace(
  inputs: ScriptInputs,
  pair: string[],
  inFirstState: readonly TrialScript[],
  reads: readonly string[],
): SpecialRace {
  const [at] = chooseMembers(inputs);
  const differing = inFirstState.filter(
    ({ together }) => !isDeepStrictEqual(Object(together[0]).do, Object(together[1]).do),
  );
  const chosen = pair[0] === pair[1] && differing.length > 0 ? differing.slice(0, 2) : inFirstState.slice(0, 1);
  // The updates that must precede the first operation, as `book` precedes `cancel`.
  const needed = inputs.preparations?.needed.get(pair[0]) ?? { after: [] };
  // A read may take an argument from an earlier result, such as `{from: book.id}`, so a new preparation is written for the pair and
  // the reads together. The chosen requests still work after it, because such an argument names only an operation.
  const names = [...pair, ...reads];
  const { preparing, together: requests } = scriptTrial(inputs, names, Array(names.length).fill(at), needed);
  return {
    kind: 'memory',
    trialScripts: chosen.map((one) => ({
      ...one,
      preparing,
      together: one.together.map((request) => ({ ...request, at })),
    })),
    readsAfter: reads.flatMap((read, i) => {
      const request = { ...requests[pair.length + i], client: 'c1' };
      // Each user may have a cache entry. But only the first has the results from which a read takes its arguments.
      const { users, references } = inputs.pilot.definition.operations[read];
      return users && !references ? withUsers(Array(users.length).fill(request), read, users) : request;
    }),
  };
}
