import type { TrafficExchange } from '../../../history/exchange.js';
import { isObserved, listScriptedOperations } from '../../search/scripts/lone-scripts.js';
import { ALL_DRAWS, chooseMembers, createScriptWriter } from '../../search/scripts/script-writer.js';
import { flattenReply, listColumnValues } from '../compare/state/rows.js';
import { areInConflict } from '../model/conflicts.js';
import { hasWritten, mayWrite } from '../model/wire-steps.js';
import { listAllReads } from './operation-scripts.js';
import type { ScriptInputs } from './script-inputs.js';
import type { ServiceModel } from './service-model.js';

/**
 * Finds the reads that do more than read, because those need races of their own. A read may fill a cache, create a row,
 * use up a one-time link, or answer from the member's memory. For example, the first `show-cart` may insert an empty
 * cart. Sending the read twice reveals that: the first request has an INSERT, and the second has none.
 *
 * An access is a statement or command with which a request reads or writes a store. Its `label` names its kind, such as `INSERT carts`.
 * `hasWritten` means that an access has certainly changed something, and `mayWrite` that it is a write or of an unknown kind. Two
 * accesses are in conflict if they may use the same table or key, and one may write.
 *
 * A read answers from memory if, for example, `list-bookings` shows a new booking although its queries return the same rows as before
 * `book`. The stores then do not hold all of the state. So the caller adds a race of `book` in which that read follows each trial.
 */

export interface ReadEffects {
  /** For each read, what it writes only the first time. */
  firstWrites: Map<string, TrafficExchange[]>;
  /** The reads that write something of their own. A write that other operations make too, as to a log, does not count. */
  writers: string[];
  /** For each update, the reads that show its effect from the member's memory, and not from a store. */
  remembered: Map<string, string[]>;
}

/**
 * Sends each read twice to find what it writes. Those that may answer from memory are then tried around each update.
 * `model.found` has the steps that each operation is already known to cause.
 *
 * `warming` is the read that is sent before the trials, to fill caches. It is examined even if the user has not asked for its
 * scenarios.
 */
export async function findReadEffects(
  inputs: ScriptInputs,
  model: ServiceModel,
  warming?: string,
): Promise<ReadEffects> {
  const { updates } = listScriptedOperations(inputs);
  const reads = listAllReads(inputs).filter((name) => isObserved(inputs, name) || name === warming);
  const found: ReadEffects = { firstWrites: new Map(), writers: [], remembered: new Map() };
  const accessesOf = (name: string) =>
    model.found.flatMap(({ operation, accesses }) => (operation === name ? accesses : []));
  const updateWrites = updates.flatMap(accessesOf).filter(mayWrite);
  const mayUseMemory: string[] = [];
  for (const name of reads) {
    const sent = await sendInTurn(inputs, model, `${name} first`, [name, name]);
    const first = sent[0]?.accesses ?? [];
    const second = sent[1]?.accesses ?? [];
    const isInSecond = (exchange: TrafficExchange) =>
      second.some((one) => one.label === exchange.label && hasWritten(one) === hasWritten(exchange));
    const isInOtherOperation = (write: TrafficExchange) =>
      model.found.some(({ operation, exchange }) => operation !== name && areSameWrite(exchange, write));
    const writes = [...first, ...accessesOf(name)].filter(hasWritten);
    const firstWrites = first.filter((one) => hasWritten(one) && !isInSecond(one));
    found.firstWrites.set(name, firstWrites);
    if (firstWrites.length > 0 || !writes.every(isInOtherOperation)) found.writers.push(name);
    // A read may answer from memory if its second request skips an access, or uses no data that an update writes.
    const isCached = firstWrites.length === 0 && !first.every(isInSecond);
    const readsUpdatedData = second.some((one) => updateWrites.some((write) => areInConflict(one, write)));
    if (isCached || !readsUpdatedData) mayUseMemory.push(name);
  }
  if (mayUseMemory.length === 0) return found;
  for (const update of updates.filter((name) => isObserved(inputs, name)))
    found.remembered.set(update, await listRememberedReads(inputs, model, update, mayUseMemory));
  return found;
}

/** Two updates of one table have the same label, but `SET seen_at = now()` and `SET credits = credits - 1` are different writes. */
function areSameWrite(a: TrafficExchange, b: TrafficExchange): boolean {
  const assignmentsOf = ({ request }: TrafficExchange) =>
    /^update\b.*?\bset\b(.*?)(?:\bwhere\b|$)/is
      .exec(request)?.[1]
      .replace(/'[^']*'|\b(?:null|true|false)\b|-?\b\d+(?:\.\d+)?/gi, '');
  return a.label === b.label && assignmentsOf(a) === assignmentsOf(b);
}

/**
 * Returns the reads that show an update from memory. The update is sent twice, and each read is sent twice before,
 * between and after those. A reply comes from memory if one of its fields changes with the update and only then,
 * although the stores return the same each time. What the stores return is taken only from the second read of each two,
 * because the first may fill a cache.
 */
async function listRememberedReads(
  inputs: ScriptInputs,
  model: ServiceModel,
  update: string,
  reads: readonly string[],
): Promise<string[]> {
  const readsTwice = [...reads, ...reads];
  const names = [...readsTwice, update, ...readsTwice, update, ...readsTwice];
  const sent = await sendInTurn(inputs, model, `${update} between reads`, names);
  const writes = sent.flatMap(({ name, accesses }) => (name === update ? accesses.filter(mayWrite) : []));
  return reads.filter((read) => {
    // These are six requests, in three pairs: before, between and after the two updates. So each half below has three.
    const own = sent.filter(({ name }) => name === read);
    const firstReads = own.filter((_, i) => i % 2 === 0);
    const secondReads = own.filter((_, i) => i % 2 === 1);
    function changesOnlyWithUpdate(column: string): boolean {
      const firstValues = firstReads.map((request) => formatColumn(request, column));
      const secondValues = secondReads.map((request) => formatColumn(request, column));
      return firstValues.every((text, i) => text === secondValues[i]) && new Set(secondValues).size > 1;
    }
    const showsUpdate = own.some(({ cells }) => cells.some(({ column }) => changesOnlyWithUpdate(column)));
    const storeReads = secondReads.map(({ accesses }) => accesses.filter((one) => !mayWrite(one)));
    // `reply` is one line, and `details` is a longer text with further rows.
    const storeReplies = storeReads.map((all) => all.map(({ reply, details }) => details ?? reply).join());
    const readsUpdatedData = storeReads.flat().some((one) => writes.some((write) => areInConflict(one, write)));
    return showsUpdate && new Set(storeReplies).size === 1 && !readsUpdatedData;
  });
}

interface SentRequest {
  name: string;
  /** Each value in its result, with its path as the `column`. `{seats: [3, 4]}` gives two cells in the column `reply.seats`. */
  cells: ReturnType<typeof flattenReply>['cells'];
  accesses: TrafficExchange[];
}

/** Returns all values of one field of a result as a text, regardless of their order. */
function formatColumn({ cells }: SentRequest, column: string): string {
  return listColumnValues(cells, column).sort().join();
}

/**
 * Sends the operations to one member, one at a time, after the requests that prepare their state. An update gets other arguments
 * when it is sent again. Returns an empty list if the run fails.
 */
async function sendInTurn(
  inputs: ScriptInputs,
  model: ServiceModel,
  title: string,
  names: readonly string[],
): Promise<SentRequest[]> {
  const { updates } = listScriptedOperations(inputs);
  const subjects = [...new Set(names)];
  const needed = subjects.flatMap((name) => inputs.preparations?.needed.get(name) ?? []);
  const { request, prepare } = createScriptWriter(inputs, needed[0]?.choice);
  const preparing = prepare(subjects, needed[0]?.after);
  const requests = names.flatMap((name, i) => {
    const changed = updates.includes(name) && names.indexOf(name) < i ? ALL_DRAWS : undefined;
    return [request(name, chooseMembers(inputs)[0], undefined, changed), { wait: model.waits.between }];
  });
  const entries = [...preparing, ...requests];
  const traced = await model.trace({ title, subjects, entries, preparingCount: preparing.length });
  if (typeof traced === 'string' || traced.requests.length !== names.length) return [];
  // Each request has a window, the time until the next request. The steps in that window are the ones that it has caused.
  return traced.trace.windows.map(({ operation, from, to }, i) => ({
    name: operation,
    cells: flattenReply(operation, traced.requests[i].result).cells,
    accesses: traced.steps.flatMap(({ time, accesses }) => (from <= time && time < to ? accesses : [])),
  }));
}
