import { operationsReadBy } from '../../../../checkers/evidence/calls/operation-fields.js';
import { findErrorRow } from '../../../history/error-table.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { sourceOfReference } from '../../../history/references.js';
import { clipWireText } from '../../../history/secret-fields.js';
import type { NodeOutput } from '../../../hosts/sim/simulator.js';
import { isExactNumber } from '../../../support/exact-numbers.js';
import { clusterOf } from '../../clusters/adapter/api/members.js';
import {
  isObserved,
  isOwnOperation,
  listScriptedOperations,
  type OperationScript,
  scriptAlone,
} from '../../search/scripts/lone-scripts.js';
import type { Preparation } from '../../search/scripts/script-context.js';
import { flattenReply } from '../compare/state/rows.js';
import { isAdapterRequest } from '../model/conflicts.js';
import type { WireStep } from '../model/wire-steps.js';
import { scriptBetweenReads } from './operation-scripts.js';
import { REQUEST_EFFECTS, type TracedRequest } from './request-effects.js';
import type { ScriptInputs } from './script-inputs.js';

/**
 * Finds a state in which each operation does its work. A preparation is the way to such a state: the updates to send
 * first, and a choice of arguments. For example, `cancel` is refused when it is sent alone, and works after `book`.
 *
 * An update that is refused or writes nothing is tried after the other updates, and with other arguments. But a refusal
 * may look like a success, such as a 200 from a member that keeps its state in memory. So an update that seems to work
 * is tried after the others too. If it behaves differently there, it is tested in both states.
 *
 * Reads that fail alone get the same search. An operation that works in no state is listed, so that the user can be told.
 *
 * Each attempt is `trace(scriptAlone(inputs, 'cancel', {after: ['book']}))` or the like. That runs a script without faults: `book`, and
 * then `cancel` two or more times, with waits between them. The trace has only the requests of `cancel`. Its rank is the most that one
 * of them has achieved: REFUSED < UNWRITTEN (accepted without a write) < DONE. The search keeps a preparation if it raises the rank.
 * The `usual` trace of an update is the one with its highest rank.
 *
 * An operation is observed unless the user has asked only for scenarios that do not need it. It is the user's own if the system file
 * defines it, and only such updates are searched.
 */

/** What one run of a script without faults has shown. */
export interface ScriptTrace {
  /** The requests under test. Each has its `result`, and an `effect`: 'refused', 'unwritten' or 'done'. */
  requests: TracedRequest[];
  /** The statements and messages that those requests have caused. The same step has the same `id` in every trace. */
  steps: WireStep[];
  /** Why a request was not sent. */
  unsent?: string | undefined;
  /** The requests were refused, and the user's checks assert on that, so the refusal may be what is under test. */
  isCheckedRefusal?: boolean;
  /** How a member has exited during the script, if one has. */
  exit?: string | undefined;
  /** Why a member could not reach or log in to another, if that is known. */
  deadEnd?: string | undefined;
  /** On shared members: the tables, keys and streams that the script has changed, without those that idle members change too. */
  changed?: string[] | undefined;
  output?: readonly NodeOutput[] | undefined;
}

export interface FoundPreparations {
  /** For each update that does not work in the initial state, the state in which it works best. */
  needed: Map<string, Preparation>;
  /**
   * For an update that works at once, a second state in which it behaves differently. If it returns another result
   * there, it has taken another path, so its steps count as new even if they look the same.
   */
  further: Map<string, Preparation & { hasOtherResult: boolean }>;
  /** The updates that never did anything, each with a clause on what happened. */
  ineffective: Map<string, string>;
  /** The states in which the reads succeed that fail alone. */
  servedAfter: Map<string, Preparation>;
  /**
   * The reads declared with `http` or `nats` that succeed in no state, each with a clause on what happened. Such a read
   * would agree with every serial run, and so test nothing.
   */
  failingReads: Map<string, string>;
}

/** Traces a script, or returns undefined if its run is unusable. It must cache its results, because scripts recur. */
export type Tracer = (script: OperationScript) => Promise<ScriptTrace | undefined>;

const REFUSED = REQUEST_EFFECTS.indexOf('refused');
const UNWRITTEN = REQUEST_EFFECTS.indexOf('unwritten');
const DONE = REQUEST_EFFECTS.indexOf('done');
/**
 * The choices that give each argument the lowest or highest value of its range. The lowest is the likeliest to work: different
 * ranges tend to begin with the same value, and the requests under `given` tend to create it.
 */
const LOWEST = 0;
const HIGHEST = 0.999;
const MAX_REPLY_LENGTH = 120;
const ID_OUTLINE = '<id>';

/** The progress of the search for states in which the updates work. */
interface UpdateSearch {
  /** The trace with the highest rank so far, for each update that has been traced. */
  best: Map<string, ScriptTrace>;
  /** The preparation that gave that trace, if it took one. */
  needed: Map<string, Preparation>;
}

/** Finds the state that each update needs, then a further state for those that need none, and last the states for the reads. */
export async function findPreparations(inputs: ScriptInputs, trace: Tracer): Promise<FoundPreparations> {
  const search = await searchWorkingStates(inputs, trace);
  const { needed, best } = search;
  const further: FoundPreparations['further'] = new Map();
  const ineffective = new Map<string, string>();
  // A built-in check knows when an operation such as `cas` takes effect, and itself requires the workloads to achieve that.
  // So such an operation gets no further state, and is never listed as ineffective. The pilot is the system's default scenario.
  const modelled = new Set(inputs.pilot.checks.flatMap((check) => [...operationsReadBy(check).keys()]));
  for (const [name, usual] of best) {
    if (inputs.isBrief || modelled.has(name) || !isObserved(inputs, name)) continue;
    const furtherState = needed.has(name) ? undefined : await findFurtherState(inputs, name, usual, trace);
    if (furtherState !== undefined) further.set(name, furtherState);
    // The states in which to look for an effect that only a read shows.
    const states = [needed.get(name) ?? { after: [] }, furtherState ?? { after: listOtherUpdates(inputs, name) }];
    const seemsIneffective = rankOf(usual) < DONE && !usual.isCheckedRefusal && !inputs.isComparedOnly;
    if (seemsIneffective && !(await changesReads(inputs, name, states, trace)))
      ineffective.set(name, describeIneffective(usual));
  }
  return { needed, further, ineffective, ...(await prepareReads(inputs, search, trace)) };
}

/** Sends each update alone. Those that do not work are tried in other states, until none improves any more. */
async function searchWorkingStates(inputs: ScriptInputs, trace: Tracer): Promise<UpdateSearch> {
  const search: UpdateSearch = { best: await traceUpdatesAlone(inputs, trace), needed: new Map() };
  const { best, needed } = search;
  // Once `pay` works after `book`, `refund` may work after both.
  for (let hasImproved = true; hasImproved;) {
    hasImproved = false;
    for (const name of best.keys())
      for (const candidate of [
        ...listCandidates(inputs, name, search),
        ...listPromptCandidates(inputs, name, search),
      ]) {
        if (rankOf(best.get(name)) >= (candidate.isPrompt ? UNWRITTEN : DONE)) break;
        const traced = await trace(scriptAlone(inputs, name, candidate));
        if (rankOf(traced) <= rankOf(best.get(name))) continue;
        best.set(name, traced!);
        needed.set(name, candidate);
        hasImproved = true;
      }
  }
  return search;
}

/** Traces the observed updates, and those that supply their arguments. The others are traced only if one of these fails alone. */
async function traceUpdatesAlone(inputs: ScriptInputs, trace: Tracer): Promise<Map<string, ScriptTrace>> {
  const own = listScriptedOperations(inputs).updates.filter((name) => isOwnOperation(inputs, name));
  // An operation that takes an argument from the result of `book` has a reference such as `book.id`, whose source is `book`.
  const sources = (inputs.observed ?? [])
    .flatMap((name) => inputs.pilot.definition.operations[name].references ?? [])
    .map(sourceOfReference);
  const wanted = own.filter((name) => isObserved(inputs, name) || sources.includes(name));
  const toTrace = (await doAllWorkAlone(inputs, wanted, trace)) ? wanted : own;
  const traces = new Map<string, ScriptTrace>();
  for (const name of toTrace) {
    const alone = await trace(scriptAlone(inputs, name));
    if (alone !== undefined) traces.set(name, alone);
  }
  return traces;
}

async function doAllWorkAlone(inputs: ScriptInputs, names: readonly string[], trace: Tracer): Promise<boolean> {
  for (const name of names) if (rankOf(await trace(scriptAlone(inputs, name))) < DONE) return false;
  return true;
}

function listOtherUpdates(inputs: ScriptInputs, name: string): string[] {
  return listScriptedOperations(inputs).updates.filter((other) => other !== name);
}

/** Returns the preparations to try for an operation, the likeliest first. */
function listCandidates(inputs: ScriptInputs, name: string, { best, needed }: UpdateSearch): Preparation[] {
  const { updates } = listScriptedOperations(inputs);
  const others = listOtherUpdates(inputs, name);
  const working = others.filter((other) => !best.has(other) || rankOf(best.get(other)) > REFUSED);
  const chains = working.map((other) => [...(needed.get(other)?.after ?? []), other]);
  const listedEarlier = updates.slice(0, updates.indexOf(name));
  // The updates to send first: one that works, with its own preparation; those that are listed before this one; or all others.
  const sequences = [...chains, listedEarlier, others];
  return [
    ...sequences.map((after) => ({ after })),
    ...[[], ...sequences].map((after) => ({ after, choice: LOWEST })),
    { after: [], choice: HIGHEST },
  ];
}

/**
 * An update that is always refused may work only before the job of another, as a cancellation does before shipping. That job's writes
 * would count as the update's, so only a refusal is overcome in this way. The comparison needs none of this, because it holds the job.
 */
function listPromptCandidates(inputs: ScriptInputs, name: string, { best, needed }: UpdateSearch): Preparation[] {
  const hasLateWork = (other: string) => best.get(other)?.steps.some(({ outlastsReply }) => outlastsReply);
  const sources = inputs.isComparedOnly ? [] : listOtherUpdates(inputs, name).filter(hasLateWork);
  return sources.map((source) => ({ after: [...(needed.get(source)?.after ?? []), source], isPrompt: true }));
}

/** Tries an update after one other, and after all others. Returns the first state in which it behaves differently than `usual`. */
async function findFurtherState(
  inputs: ScriptInputs,
  name: string,
  usual: ScriptTrace,
  trace: Tracer,
): Promise<(Preparation & { hasOtherResult: boolean }) | undefined> {
  const others = listOtherUpdates(inputs, name);
  for (const after of [others.slice(0, 1), others]) {
    const traced = await trace(scriptAlone(inputs, name, { after }));
    if (traced === undefined || rankOf(traced) < Math.max(UNWRITTEN, rankOf(usual))) continue;
    const differsFrom = (other: ScriptTrace) => differsInResult(other, traced, inputs) || hasNewWrite(other, traced);
    if (!differsFrom(usual)) continue;
    // On shared members, the difference may have another cause than the state, so it must also hold against a new trace alone.
    const controlled = inputs.sharesMembers ? await addControl(inputs, name, usual, after.length, trace) : usual;
    if (differsFrom(controlled)) return { after, hasOtherResult: differsInResult(controlled, traced, inputs) };
  }
  return undefined;
}

/** Looks for a state in which each declared read succeeds, if it fails alone. */
async function prepareReads(
  inputs: ScriptInputs,
  search: UpdateSearch,
  trace: Tracer,
): Promise<Pick<FoundPreparations, 'servedAfter' | 'failingReads'>> {
  const servedAfter = new Map<string, Preparation>();
  const failingReads = new Map<string, string>();
  // `cluster.requests` has the operations that are declared with `http` or `nats`.
  const { spec } = inputs.pilot.definition;
  const cluster = clusterOf(inputs.pilot.definition);
  const { reads } = listScriptedOperations(inputs);
  for (const name of reads.filter((read) => cluster?.requests?.[read] && isObserved(inputs, read))) {
    const alone = await trace(scriptAlone(inputs, name));
    if (alone === undefined || alone.requests.length === 0) continue;
    // A refusal is a normal reply if a check asserts on it, or if the read lists it under its own `errors`.
    const ownErrors = spec.errorClasses?.[name] ?? {};
    const isOwnError = findErrorRow(spec, name, alone.requests[0].result, ownErrors) !== undefined;
    if (rankOf(alone) > REFUSED || alone.isCheckedRefusal || isOwnError) continue;
    for (const candidate of listCandidates(inputs, name, search)) {
      if (rankOf(await trace(scriptAlone(inputs, name, candidate))) === REFUSED) continue;
      servedAfter.set(name, candidate);
      break;
    }
    if (!servedAfter.has(name)) failingReads.set(name, describeIneffective(alone));
  }
  return { servedAfter, failingReads };
}

/** Returns the index in `REQUEST_EFFECTS` of the request that achieved the most. */
function rankOf(traced: ScriptTrace | undefined): number {
  return Math.max(REFUSED, ...(traced?.requests ?? []).map(({ effect }) => REQUEST_EFFECTS.indexOf(effect)));
}

/**
 * Returns whether an update changes the result of some read, in any of the states. A member may write where no traffic
 * shows it, such as to a file, or through a function in a SELECT.
 */
export async function changesReads(
  inputs: ScriptInputs,
  name: string,
  states: readonly (Preparation | undefined)[],
  trace: Tracer,
): Promise<boolean> {
  for (const preparation of states) {
    const script = scriptBetweenReads(inputs, name, preparation);
    const traced = script.subjects.length > 0 ? await trace(script) : undefined;
    const results = traced?.requests.map(({ result }) => result) ?? [];
    // The script sends all reads three times: twice before the update, and once after it.
    const passLength = results.length / 3;
    const fieldsOfPass = (pass: number) => listFields(results.slice(pass * passLength, (pass + 1) * passLength));
    const [first, second, last] = [0, 1, 2].map(fieldsOfPass);
    // A field such as the time changes without an update too, so a field counts only if the first two passes agree on it.
    const hasChanged = (path: string) => first.get(path) === second.get(path) && second.get(path) !== last.get(path);
    if ([...second.keys(), ...last.keys()].some(hasChanged)) return true;
  }
  return false;
}

/** Returns the values of each field of the results, as one text. */
function listFields(results: readonly object[]): Map<string, string> {
  const cells = results.flatMap((result, i) =>
    flattenReply('', result).cells.map(({ column, value }) => ({ path: `${i} ${column}`, value })),
  );
  const byPath = Map.groupBy(cells, ({ path }) => path);
  return new Map(Array.from(byPath, ([path, own]) => [path, canonicalJson(own.map(({ value }) => value))]));
}

/**
 * Returns `usual` merged with a control: one more trace of the update alone, after a long pause. On shared members, two
 * traces may differ for reasons other than the state. `given` may have been repeated between them, with other generated
 * values. Or a member may do periodic work, such as a cleanup, in the first request after some time. The control shows
 * such differences too.
 *
 * `attempt` only makes the script unique, so that the tracer does not return an earlier control from its cache.
 */
async function addControl(
  inputs: ScriptInputs,
  name: string,
  usual: ScriptTrace,
  attempt: number,
  trace: Tracer,
): Promise<ScriptTrace> {
  const alone = scriptAlone(inputs, name);
  const pause = [{ wait: inputs.waits.last }, { wait: `${attempt}ms` }];
  const control = await trace({
    ...alone,
    entries: [...pause, ...alone.entries],
    preparingCount: pause.length + alone.preparingCount!,
  });
  return {
    requests: [...usual.requests, ...(control?.requests ?? [])],
    steps: [...usual.steps, ...(control?.steps ?? [])],
  };
}

/**
 * Returns whether `other` has a lasting step, such as a commit, that `usual` lacks. The client's request does not count, because its
 * path may have another ID.
 */
function hasNewWrite(usual: ScriptTrace, other: ScriptTrace): boolean {
  const writes = other.steps.filter(({ effect, exchange }) => effect === 'lasting' && !isAdapterRequest(exchange));
  return writes.some(({ id }) => !usual.steps.some((step) => step.id === id));
}

/**
 * Returns whether an accepted request of `other` has another kind of result than those of `usual`. It compares only the fields on
 * which the usual requests agree, which leaves out IDs and times.
 */
function differsInResult(usual: ScriptTrace, other: ScriptTrace, { sharesMembers }: ScriptInputs): boolean {
  const [first = [], ...rest] = usual.requests.map(({ result }) => outlineResult(result));
  // An ID is recognized by its digits. If `given` is repeated, the new ID may happen to have none. So on shared members,
  // the fields with an ID are not compared.
  const stable = first.filter(
    (field) => rest.every((fields) => fields.includes(field)) && !(sharesMembers && field.endsWith(ID_OUTLINE)),
  );
  return other.requests.some(
    ({ effect, result }) => effect !== 'refused' && stable.some((field) => !outlineResult(result).includes(field)),
  );
}

/**
 * Returns a rough description of each field: the sign of a number, whether a list is empty, the keys of a map, and a
 * text itself unless it has a digit and so may be an ID. `{id: 'b7', seats: 2}` gives ` {id,seats}`, `.id <id>` and `.seats 1`.
 */
function outlineResult(value: unknown, path = ''): string[] {
  if (isExactNumber(value)) return [`${path} ${Math.sign(Number(value))}`];
  if (Array.isArray(value)) return outlineResult(value.length, path);
  if (typeof value !== 'object' || value === null) return [`${path} ${/\d/.test(String(value)) ? ID_OUTLINE : value}`];
  const fields = Object.entries(value).flatMap(([key, field]) => outlineResult(field, `${path}.${key}`));
  return [`${path} {${Object.keys(value)}}`, ...fields];
}

function describeIneffective({ requests, unsent = 'it was never sent' }: ScriptTrace): string {
  if (requests.length === 0) return unsent;
  const refusal = `it was refused (${clipWireText(requests[0].reply, MAX_REPLY_LENGTH)})`;
  return requests.some(({ effect }) => effect === 'unwritten') ? 'it wrote nothing' : refusal;
}
