import { operationsReadBy } from '../../../../checkers/analysis/operation-fields.js';
import { flattenReply } from '../../../../checkers/compare/rows.js';
import { findErrorRow } from '../../../history/error-table.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { sourceOfReference } from '../../../history/references.js';
import { clipWireText } from '../../../history/traffic/masking.js';
import type { NodeOutput } from '../../../runtime/hosts/sim/simulator.js';
import { groupByKey } from '../../../support/collections.js';
import type { WireStep } from '../model/wire-steps.js';
import {
  isObserved,
  isOwnOperation,
  listScriptedOperations,
  type OperationScript,
  scriptAlone,
  scriptBetweenReads,
} from './operation-scripts.js';
import { REQUEST_EFFECTS, type TracedRequest } from './request-effects.js';
import type { Preparation, ScriptInputs } from './script-inputs.js';

/**
 * Finds a state in which each update does its work. One that is refused or writes nothing when alone is tried after the others,
 * and with other arguments. But a refusal may look like a success, such as a 200 from a member that keeps its state in memory. So
 * the remaining updates are tried after others too, and get both states if they behave differently there.
 */

export interface ScriptTrace {
  /** The requests under test. */
  requests: TracedRequest[];
  steps: WireStep[];
  /** Why a request was not sent. */
  unsent?: string | undefined;
  /** The requests were refused, and the user's checks assert on that, so the refusal may be what is under test. */
  isCheckedRefusal?: boolean;
  /** How a member has exited during the script, if one has. */
  exit?: string | undefined;
  /** See `TracedRun`. What idle members change too is left out. */
  changed?: string[] | undefined;
  output?: readonly NodeOutput[] | undefined;
}

export interface FoundPreparations {
  /** These replace the initial state. */
  needed: Map<string, Preparation>;
  /** These are tried as well. With `hasOtherResult`, a step that looks the same is still on another path. */
  further: Map<string, Preparation & { hasOtherResult: boolean }>;
  /** The updates that never did anything, each with a clause on what happened. */
  ineffective: Map<string, string>;
  /** The states in which the reads succeed that fail alone. */
  servedAfter: Map<string, Preparation>;
  /** The reads with `http` or `nats` that no state lets succeed, each with a clause on what happened. They would agree with every serial run. */
  failingReads: Map<string, string>;
}

/** Returns undefined if the run is of no use. It must not run the same script twice. */
export type Tracer = (script: OperationScript) => Promise<ScriptTrace | undefined>;

const DONE = REQUEST_EFFECTS.indexOf('done');
/** Ranges that differ tend to begin alike, and `given` tends to create their first value. */
const LOWEST = 0;
const HIGHEST = 0.999;
const MAX_REPLY_LENGTH = 120;
const ID_OUTLINE = '<id>';

export async function findPreparations(inputs: ScriptInputs, trace: Tracer): Promise<FoundPreparations> {
  const found: FoundPreparations = {
    needed: new Map(),
    further: new Map(),
    servedAfter: new Map(),
    ineffective: new Map(),
    failingReads: new Map(),
  };
  const { updates, reads } = listScriptedOperations(inputs);
  const attempt = (name: string, preparation?: Preparation) => trace(scriptAlone(inputs, name, preparation));
  const best = new Map<string, ScriptTrace>();
  const own = updates.filter((one) => isOwnOperation(inputs, one));
  const sources = (inputs.observed ?? [])
    .flatMap((name) => inputs.pilot.definition.operations[name].references ?? [])
    .map(sourceOfReference);
  const wanted = own.filter((name) => isObserved(inputs, name) || sources.includes(name));
  // The other updates matter only if one of these needs them.
  let needsOthers = false;
  for (const name of wanted) needsOthers ||= rankOf(await attempt(name)) < DONE;
  for (const name of needsOthers ? own : wanted) {
    const alone = await attempt(name);
    if (alone !== undefined) best.set(name, alone);
  }
  const othersOf = (name: string) => updates.filter((other) => other !== name);

  function listCandidates(name: string): Preparation[] {
    const working = othersOf(name).filter((other) => !best.has(other) || rankOf(best.get(other)) > 0);
    const chains = working.map((other) => [...(found.needed.get(other)?.after ?? []), other]);
    const lists = [...chains, updates.slice(0, updates.indexOf(name)), othersOf(name)];
    return [
      ...lists.map((after) => ({ after })),
      ...[[], ...lists].map((after) => ({ after, choice: LOWEST })),
      { after: [], choice: HIGHEST },
    ];
  }

  // Once `pay` works after `book`, `refund` may work after both.
  for (let hasImproved = true; hasImproved; ) {
    hasImproved = false;
    for (const name of best.keys())
      for (const candidate of listCandidates(name)) {
        if (rankOf(best.get(name)) === DONE) break;
        const traced = await attempt(name, candidate);
        if (rankOf(traced) <= rankOf(best.get(name))) continue;
        best.set(name, traced!);
        found.needed.set(name, candidate);
        hasImproved = true;
      }
  }

  // A built-in check knows when an operation such as `cas` takes effect, and requires that of the workloads.
  const modelled = new Set(inputs.pilot.checks.flatMap((check) => [...operationsReadBy(check).keys()]));
  for (const [name, usual] of best) {
    if (modelled.has(name) || !isObserved(inputs, name)) continue;
    const others = othersOf(name);
    for (const after of found.needed.has(name) ? [] : [others.slice(0, 1), others]) {
      const traced = await attempt(name, { after });
      if (traced === undefined || rankOf(traced) < Math.max(1, rankOf(usual))) continue;
      const differs = (from: ScriptTrace) => differsInResult(from, traced, inputs) || hasNewWrite(from, traced);
      if (!differs(usual)) continue;
      const reference = inputs.sharesMembers ? await addControl(inputs, name, usual, after.length, trace) : usual;
      if (!differs(reference)) continue;
      const hasOtherResult = differsInResult(reference, traced, inputs);
      found.further.set(name, { after, hasOtherResult });
      break;
    }
    const states = [found.needed.get(name), found.further.get(name) ?? { after: others }];
    const seemsIneffective = rankOf(usual) < DONE && !usual.isCheckedRefusal && !inputs.isComparedOnly;
    if (seemsIneffective && !(await changesReads(inputs, name, states, trace)))
      found.ineffective.set(name, describeIneffective(usual));
  }

  const { cluster, spec } = inputs.pilot.definition;
  for (const name of reads.filter((one) => cluster?.requests?.[one] && isObserved(inputs, one))) {
    const alone = await attempt(name);
    if (alone === undefined || alone.requests.length === 0) continue;
    const ownRows = spec.errorClasses?.[name] ?? {};
    let isServed =
      rankOf(alone) > 0 ||
      alone.isCheckedRefusal ||
      findErrorRow(spec, name, alone.requests[0].result, ownRows) !== undefined;
    for (const candidate of listCandidates(name)) {
      if (isServed) break;
      isServed = rankOf(await attempt(name, candidate)) > 0;
      if (isServed) found.servedAfter.set(name, candidate);
    }
    if (!isServed) found.failingReads.set(name, describeIneffective(alone));
  }
  return found;
}

function rankOf(traced: ScriptTrace | undefined): number {
  return Math.max(0, ...(traced?.requests ?? []).map(({ effect }) => REQUEST_EFFECTS.indexOf(effect)));
}

/** A member may write where no traffic shows it, such as to a file or through a function in a SELECT. */
export async function changesReads(
  inputs: ScriptInputs,
  name: string,
  states: readonly (Preparation | undefined)[],
  trace: Tracer,
): Promise<boolean> {
  for (const preparation of states) {
    const script = scriptBetweenReads(inputs, name, preparation);
    const results = (script.subjects.length > 0 && (await trace(script))?.requests.map(({ result }) => result)) || [];
    const length = results.length / 3;
    const [first, second, last] = [0, 1, 2].map((round) =>
      listFields(results.slice(round * length, (round + 1) * length)),
    );
    // A field such as the time changes without an update too.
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
  const byPath = groupByKey(cells, ({ path }) => path);
  return new Map(Array.from(byPath, ([path, own]) => [path, canonicalJson(own.map(({ value }) => value))]));
}

/**
 * On shared members, two traces also differ in what has nothing to do with the state. `given` may have been repeated between them, with
 * other generated values. Or a member may do a chore, such as a cleanup, in the first request after some time. So the update is sent
 * alone once more, after a long pause. Another `attempt` gets a trace of its own.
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
    steps: [...pause, ...alone.steps],
    preparingSteps: pause.length + alone.preparingSteps!,
  });
  return {
    requests: [...usual.requests, ...(control?.requests ?? [])],
    steps: [...usual.steps, ...(control?.steps ?? [])],
  };
}

function hasNewWrite(usual: ScriptTrace, other: ScriptTrace): boolean {
  return other.steps.some(({ id, effect }) => effect === 'lasting' && !usual.steps.some((step) => step.id === id));
}

/** Compares only the fields on which the usual requests agree, which leaves out IDs and times. */
function differsInResult(usual: ScriptTrace, other: ScriptTrace, { sharesMembers }: ScriptInputs): boolean {
  const [first = [], ...rest] = usual.requests.map(({ result }) => outlineResult(result));
  // After another `given`, an ID may happen to have no digit.
  const stable = first.filter(
    (field) => rest.every((fields) => fields.includes(field)) && !(sharesMembers && field.endsWith(ID_OUTLINE)),
  );
  return other.requests.some(
    ({ effect, result }) => effect !== 'refused' && stable.some((field) => !outlineResult(result).includes(field)),
  );
}

/** Of a number or a list, only whether it is zero or empty counts. A text with a digit may be an ID. */
function outlineResult(value: unknown, path = ''): string[] {
  if (typeof value === 'number') return [`${path} ${Math.sign(value)}`];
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
