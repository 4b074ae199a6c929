/**
 * A checker reads only the fields that it knows by name. If a user's system has others, a correct history can look wrong:
 *
 *     write {shelf: "a", value: 1}, write {shelf: "b", value: 2}, read {shelf: "a"} returns 1
 *
 * A checker that ignores `shelf` sees one register and a stale read. This file guesses what such fields may mean, and builds a view
 * of the history for each guess, here one in which `shelf` is the `key`. The caller checks those views, to learn whether a guess
 * explains the violation. There are three kinds of guess:
 *
 *     meaningAsKey        an unread argument selects the object, as `shelf` does
 *     meaningAsLostKey    the node ignores the key, because `rename` in the system file sends it under another name
 *     meaningsAsRefusal   one value of an unread result, such as {status: "busy"}, says that an update had no effect
 */

import type { History } from '../../../src/history/history.js';
import { parseExactJson } from '../../../src/history/json/exact-json.js';
import { operationMeaningOf, ownNameAt } from '../../../src/history/meaning.js';
import type { OperationFields } from '../../evidence/calls/operation-fields.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../../evidence/calls/operations.js';

type Fields = Record<string, unknown>;

/** An operation of a user's system that may have taken effect. */
export interface MappedCall {
  /** The user's name of the operation, and the checks'. */
  name: string;
  means: string;
  /** The file and line of its definition. */
  place: string;
  /** What the checker reads of it, or undefined if the checker does not know it. */
  fields: OperationFields | undefined;
  /** The names of its fields in the node's messages, where they differ. */
  rename: Readonly<Record<string, string>>;
  /** Its `errors`: the results that stand for error codes. */
  errors: Readonly<Record<string, Fields>>;
  node: unknown;
  args: Fields;
  /** Undefined unless the operation succeeded. */
  result: Fields | undefined;
  invoke: number;
  end: number;
  isHarness: boolean;
}

/** Reads at most `max` operations, half of them from the end of the history, where the final reads are. */
export function readMappedCalls(history: History, known: ReadonlyMap<string, OperationFields>, max: number) {
  const { count, invoke, end, ending, args, result, isHarness } = clientOperationsOf(history);
  const { definedAt = {}, renames = {}, errorResults = {}, name: system } = history.header.spec;
  const calls: MappedCall[] = [];
  for (let index = 0; index < count; index++) {
    if (ending[index] === ENDED_FAIL || Math.min(index, count - index) > max / 2) continue;
    // These are the fields that Touchstone adds to an invocation.
    const { do: operation, at: node, intended: _intended, tx: _tx, final: _final, ...own } = args(index);
    const means = String(operation);
    // The result of an interactive transaction is that of its last step.
    const name = ownNameAt(history, Math.max(invoke[index], end[index]));
    calls.push({
      name,
      means,
      place: definedAt[`operations.${name}`] ?? system,
      fields: known.get(means),
      rename: operationMeaningOf(history.header.spec, name)?.rename ?? renames[name] ?? {},
      errors: errorResults[name] ?? {},
      node,
      args: own,
      result: ending[index] === ENDED_OK ? result(index) : undefined,
      invoke: invoke[index],
      end: end[index],
      isHarness: isHarness(index),
    });
  }
  return calls;
}

/** A meaning that unread fields may have. `view` returns the history as a system file with that mapping would record it. */
interface Reinterpretation {
  why: string;
  /** False if nothing but a coincidence suggests this meaning. It then does not excuse a violation. */
  isPlausible: boolean;
  view(): History;
}

/** The changes that a meaning makes: new bodies by event, and the completions that become failures. */
export interface Meaning {
  why: string;
  isPlausible: boolean;
  bodies: [row: number, changed: Fields][];
  failures: number[];
}

/**
 * Finds the arguments and results that a checker ignores, and what they may mean: the key, or that an update was refused.
 * `others` are further meanings to try.
 */
export function findUnreadFields(
  history: History,
  checker: string,
  calls: readonly MappedCall[],
  others: readonly Meaning[],
): { warnings: string[]; reinterpretations: Reinterpretation[] } {
  const args = listUnread(calls, unreadArgumentsOf);
  const mayBeUnreadStatus = ({ name, values }: UnreadField) =>
    values.size <= MAX_STATUS_VALUES && !(name === 'ok' && readsOk(checker, calls));
  const results = listUnread(calls, unreadResultsOf).filter(mayBeUnreadStatus);

  // The key may be any one unread argument, or all of them together.
  const keyCandidates = args.map((one) => [one]);
  if (args.length > 1) keyCandidates.push(args);
  const keys = [...keyCandidates.flatMap((fields) => meaningAsKey(checker, calls, fields)), ...meaningAsLostKey(calls)];
  const refusals = results.flatMap((field) => meaningsAsRefusal(history, checker, calls, field));

  // Each meaning is tried alone, and then each key together with each refusal.
  const singles = [...others, ...keys, ...refusals].map((one) => [one]);
  const pairs = keys.flatMap((key) => refusals.map((refusal) => [key, refusal]));
  const meanings = [...singles, ...pairs];

  // A constant, or an ID that never repeats, is rarely meant for a checker.
  const isSignificant = ({ values, calls }: UnreadField) => values.size > 1 && values.size < calls.length;
  return {
    warnings: [
      ...args.filter(isSignificant).map((field) => describeUnread(checker, 'argument', field)),
      ...results.filter(isSignificant).map((field) => describeUnread(checker, 'result', field)),
    ],
    reinterpretations: meanings.map((parts) => ({
      why: parts.map(({ why }) => why).join('. '),
      isPlausible: parts.every(({ isPlausible }) => isPlausible),
      view: () => reinterpret(history, parts),
    })),
  };
}

/** A result with more values, such as a version, is not a status. */
export const MAX_STATUS_VALUES = 4;

/** Whether the checker takes `{ok: false}` to mean that an operation had no effect. Only these two do, and not for transactions. */
function readsOk(checker: string, calls: readonly MappedCall[]): boolean {
  return ['linearizability', 'mutual-exclusion'].includes(checker) && calls[0]?.means !== 'txn';
}

interface UnreadField {
  name: string;
  /** The calls that have the field, and its distinct values as JSON. */
  calls: MappedCall[];
  values: Set<string>;
}

function unreadArgumentsOf({ args, fields }: MappedCall): [string, unknown][] {
  return Object.entries(args).filter(([name]) => name !== 'key' && !fields!.args?.includes(name));
}

/** Only the results of updates count. A reply that repeats an argument says nothing new. */
function unreadResultsOf({ args, result = {}, fields }: MappedCall): [string, unknown][] {
  // A read returns a value and takes no argument but the key. A transaction has both, and is an update.
  const isRead = fields!.returns !== undefined && fields!.args === undefined;
  if (isRead) return [];
  return Object.entries(result).filter(([name]) => !fields!.returns?.includes(name) && !(name in args));
}

function listUnread(calls: readonly MappedCall[], unreadOf: (call: MappedCall) => [string, unknown][]): UnreadField[] {
  const fields = new Map<string, UnreadField>();
  for (const call of calls) {
    for (const [name, value] of unreadOf(call)) {
      const field = fields.getOrInsertComputed(name, () => ({ name, calls: [], values: new Set<string>() }));
      field.calls.push(call);
      field.values.add(JSON.stringify(value));
    }
  }
  return [...fields.values()];
}

function describeUnread(checker: string, noun: 'argument' | 'result', { name, calls: [call] }: UnreadField): string {
  return `${call.place}: ${checker} does not read the ${noun} "${name}" of "${call.name}"`;
}

/** The fields can select an object only if they give every operation a key of the same shape. */
function meaningAsKey(checker: string, calls: readonly MappedCall[], fields: readonly UnreadField[]): Meaning[] {
  const names = ['key', ...fields.map(({ name }) => name)];
  const keys = calls.map(({ args }) => names.flatMap((name) => (name in args ? [args[name]] : [])));
  if (keys.some(({ length }) => length !== keys[0].length)) return [];
  const unread = fields.map((field) => describeUnread(checker, 'argument', field)).join('. ');
  const remedy = `Call it "key", and map it to your name, as in "rename: {key: ${fields[0].name}}"`;
  const why = `${unread}. If it selects the object, the history has no violation. ${remedy}`;
  const texts = keys.map((key) => JSON.stringify(key));
  // An argument that never repeats, such as a trace ID, would give each operation an object of its own.
  const isPlausible = new Set(texts).size < texts.length;
  return [{ why, isPlausible, bodies: calls.map(({ invoke }, i) => [invoke, { key: texts[i] }]), failures: [] }];
}

/** A node that gets the key under a name that it does not know uses one object for all keys. */
function meaningAsLostKey(calls: readonly MappedCall[]): Meaning[] {
  const renamed = calls.find(({ args, rename }) => 'key' in args && rename.key !== undefined);
  if (renamed === undefined) return [];
  const why = describeIgnoredRename(renamed, 'key', 'the node acts as if all keys were the same');
  return [{ why, isPlausible: true, bodies: calls.map(({ invoke }) => [invoke, { key: 0 }]), failures: [] }];
}

export function describeIgnoredRename({ place, name, rename }: MappedCall, field: string, symptom: string): string {
  return `${place}: "rename" sends the "${field}" of "${name}" as "${rename[field]}", and ${symptom}. Check that the node reads "${rename[field]}"`;
}

/** These operations have a precondition, so their replies must say somehow whether it held. */
const CONDITIONAL_OPERATIONS = ['cas', 'acquire', 'release', 'txn'];

/** Whether a result may be a status. Its name proves nothing, but an ID never repeats, and a version or a term only grows. */
function maySignalRefusal(
  history: History,
  all: readonly MappedCall[],
  field: UnreadField,
  refused: readonly MappedCall[],
): boolean {
  if (refused.every(({ means }) => CONDITIONAL_OPERATIONS.includes(means))) return true;
  // A kept scenario is a failure that the user has saved as a regression test, and so has accepted as real.
  if ('kept' in Object(history.header.scenario)) return false;
  const sameOperation = all.filter(({ name, result }) => name === refused[0].name && result);
  const values = sameOperation.map(({ result }) => result![field.name]);
  // An ID or a version is never false, null, empty or missing.
  const hasBlankValue = values.some((value) => !value && value !== 0);
  if (hasBlankValue) return true;
  const isCounter = values.every(
    (value, i) => typeof value === 'number' && (i === 0 || [0, 1].includes(value - Number(values[i - 1]))),
  );
  const hasRepeatedValue = field.values.size < values.length;
  return hasRepeatedValue && !isCounter;
}

/** Returns one meaning for each value of the field that may stand for a refusal. */
function meaningsAsRefusal(
  history: History,
  checker: string,
  all: readonly MappedCall[],
  field: UnreadField,
): Meaning[] {
  const { name, calls, values } = field;
  const isOkRead = readsOk(checker, all);
  return [...values].flatMap((json): Meaning[] => {
    const refused = calls.filter(({ result }) => JSON.stringify(result![name]) === json);
    // Discarding every result of a kind of operation would excuse almost any node. Only `false` is clear enough for that.
    if (json !== 'false' && !leavesResultOfEachKind(all, refused)) return [];
    // A value such as "n1" says who served the request.
    const isNodeName = history.header.nodes.includes(parseExactJson(json));
    if (isNodeName) return [];
    const remedy = adviseOnRefusal(refused[0], name, json, isOkRead);
    const why = `${describeUnread(checker, 'result', { ...field, calls: refused })}. If ${name}: ${json} means that the operation had no effect, the history has no violation. ${remedy}`;
    const ends = refused.map(({ end }) => end);
    const isPlausible = maySignalRefusal(history, all, field, refused);
    // The view shows a refusal in the form that the checker understands: as `{ok: false}`, or as a failed operation.
    return isOkRead
      ? [{ why, isPlausible, bodies: ends.map((end) => [end, { ok: false }]), failures: [] }]
      : [{ why, isPlausible, bodies: [], failures: ends }];
  });
}

/** Whether each kind of operation in `refused` also has a successful call that is not in it. */
function leavesResultOfEachKind(all: readonly MappedCall[], refused: readonly MappedCall[]): boolean {
  const isRefused = new Set(refused);
  const hasOtherResult = (kind: string) =>
    all.some((call) => call.name === kind && call.result !== undefined && !isRefused.has(call));
  return [...new Set(refused.map((call) => call.name))].every(hasOtherResult);
}

function adviseOnRefusal(call: MappedCall, field: string, json: string, isOkRead: boolean): string {
  const code = errorCodeOf(call);
  if (code !== undefined) return isOkRead ? `Write "errors: {${code}: {ok: false}}"` : `Remove ${code} from "errors"`;
  const otherwise = 'If it means something else, the violation is real: leave the field out of the reply to see it';
  if (isOkRead && json === 'false') return `In that case, map it with "rename: {ok: ${field}}". ${otherwise}`;
  return `Reply with an error instead${isOkRead ? ', or return {ok: false}' : ''}. ${otherwise}`;
}

/** Returns the code under `errors` that gave a call its result. `rename` does not apply to such a result. */
export function errorCodeOf({ errors, result }: MappedCall): string | undefined {
  return Object.keys(errors).find((code) => JSON.stringify(errors[code]) === JSON.stringify(result));
}

/** Returns a view of the history with the changes of these meanings. It shares no cached analysis (`readings`) with the original. */
export function reinterpret(history: History, meanings: readonly Pick<Meaning, 'bodies' | 'failures'>[]): History {
  const bodies = new Map(meanings.flatMap((meaning) => meaning.bodies));
  const kinds =
    history.kindOf('client', 'fail') < 0 ? [...history.kinds, { v: 'client', k: 'fail' } as const] : history.kinds;
  const kindOf: History['kindOf'] = (v, k) => kinds.findIndex((kind) => kind.v === v && kind.k === k);
  const kind = history.kind.slice();
  for (const row of meanings.flatMap(({ failures }) => failures)) kind[row] = kindOf('client', 'fail');
  return {
    ...history,
    readings: new Map(),
    kinds,
    kind,
    kindOf,
    body: (row) => ({ ...history.body(row), ...bodies.get(row) }),
  };
}
