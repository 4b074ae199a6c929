import { HTTP_STATUS, WHOLE_RESULT } from './event.js';
import { vocabularyEntryOf } from './meaning.js';
import type { OperationMeaning, OutcomeWord, Rename } from './meaning-spec.js';
import { isFieldMap, readFieldPath, toCheckFields } from './rename.js';
import { withValueTable } from './scans.js';

/** Translates the arguments and the result of one operation. Clients and meaning-view.ts share these functions. */

type Fields = Record<string, unknown>;

/** Touchstone sets these fields of an invocation, so an argument that is sent under such a name is recorded under the checks' name. */
const INVOCATION_FIELDS = ['do', 'at', 'intended', 'final'];

const invocationRenames = new WeakMap<Rename, Rename>();

/** Returns the part of a `rename` that applies to the record of an invocation. */
export function invocationRenameOf({ rename }: OperationMeaning = {}): Rename | undefined {
  if (rename === undefined) return undefined;
  if (!invocationRenames.has(rename)) {
    const entries = Object.entries(rename).filter(([, own]) => !INVOCATION_FIELDS.includes(own.split('.')[0]!));
    invocationRenames.set(rename, Object.fromEntries(entries));
  }
  return invocationRenames.get(rename);
}

/** Rules that were written for a `rename` without `means` read the checks' names, so they get those beside the user's. */
export function hasBothNames({ means, rename, isService }: OperationMeaning = {}): boolean {
  return rename !== undefined && vocabularyEntryOf(means ?? '') === undefined && !isService;
}

export interface TranslatedResult {
  /** The result in the checks' names. `result` is `applied` or `refused` only if the reply says so. */
  fields: Fields;
  /** `none`: the request was rejected, which shows nothing about the state. `unknown`: it may have taken effect. */
  effect: 'as-stated' | 'none' | 'unknown';
  /** The value of `result`, if `results` does not say what it means. It is JSON, or `NO_RESULT_WORD` if the field is missing. */
  unknownWord?: string;
}

export const NO_RESULT_WORD = 'nothing';

/** The request was accepted, but has not been executed yet. */
const HTTP_ACCEPTED = 202;

export function translateResult(result: Fields, meaning: OperationMeaning): TranslatedResult {
  const { rename, results, isService } = meaning;
  const status = isService ? statusOfResult(result) : undefined;
  const renamed = isService ? readServiceResult(result, rename) : toCheckFields(result, rename);
  const fields = meaning.means === 'scan' ? withValueTable(renamed) : withBalanceTable(renamed);
  const isRejected = status !== undefined && status >= 400;
  const isUnfinished = status === HTTP_ACCEPTED || (status !== undefined && status >= 300 && !isRejected);
  if (results === undefined) return { fields, effect: isRejected ? 'none' : isUnfinished ? 'unknown' : 'as-stated' };

  const { result: word, ...others } = fields;
  // A service may state the outcome only by its status.
  const outcome = findOutcome(results, word ?? status);
  if (outcome === 'unknown') return { fields: others, effect: 'unknown' };
  if (outcome !== undefined) return { fields: { ...others, result: outcome }, effect: 'as-stated' };
  const hasWord = word !== undefined && word !== status;
  if (!hasWord && (isRejected || fields.ok === false)) return { fields: others, effect: 'none' };
  const needsWord = rename?.result !== undefined || Object.values(results).includes('applied');
  if (!hasWord && !needsWord && !isUnfinished) return { fields: { ...others, result: 'applied' }, effect: 'as-stated' };
  return { fields: others, effect: 'unknown', unknownWord: JSON.stringify(word ?? status) ?? NO_RESULT_WORD };
}

/** The checks' own word stands for itself, unless the system has another word for that outcome. */
function findOutcome(results: Record<string, OutcomeWord>, word: unknown): OutcomeWord | undefined {
  if (word === undefined || (typeof word === 'object' && word !== null)) return undefined;
  if (Object.hasOwn(results, String(word))) return results[String(word)];
  return (word === 'applied' || word === 'refused') && !Object.values(results).includes(word) ? word : undefined;
}

function statusOfResult({ status, body }: Fields): number | undefined {
  return typeof status === 'number' && body !== undefined ? status : undefined;
}

/** A name refers to the reply's body. If that lacks it, it may be `status`, or `body` for the whole of it. */
function readServiceResult(result: Fields, rename: Rename = {}): Fields {
  const { [HTTP_STATUS]: _status, [WHOLE_RESULT]: whole, ...plain } = result;
  const body = statusOfResult(result) !== undefined ? result.body : whole === undefined ? plain : whole;
  const reply = { status: statusOfResult(result), body };
  const inner = isFieldMap(body) ? body : {};
  const outer = Object.values(rename).flatMap((path) => {
    const [first] = path.split('.');
    return Object.hasOwn(inner, first!) || readFieldPath(reply, path) === undefined ? [] : (first as 'status' | 'body');
  });
  // With `balances: body`, the fields of the body are accounts.
  const kept = Object.values(rename).includes('body') && outer.includes('body') ? {} : inner;
  return toCheckFields({ ...kept, ...Object.fromEntries(outer.map((name) => [name, reply[name]])) }, rename);
}

/** Many systems list their accounts as `[{account, balance}]`. */
function withBalanceTable(fields: Fields): Fields {
  const { balances } = fields;
  if (!Array.isArray(balances) || !balances.every((entry) => entry?.account !== undefined)) return fields;
  return { ...fields, balances: Object.fromEntries(balances.map(({ account, balance }) => [account, balance])) };
}

/** Returns the value of the `session` field in a reply. The adapter of a service wraps the reply. */
export function readSessionToken(reply: Fields, field: string): unknown {
  const values = [reply.body, reply[WHOLE_RESULT], reply].map((fields) => readFieldPath(fields, field));
  return reply.type === 'error' ? undefined : values.find((one) => one !== undefined);
}

/** Returns a result with the checks' names beside the user's. A service keeps its `status` and `body`. */
export function withCheckNames(result: Fields, meaning: OperationMeaning | undefined): Fields {
  if (meaning === undefined) return result;
  const { status, body } = result;
  const isHttp = meaning.isService && statusOfResult(result) !== undefined;
  return { ...result, ...translateResult(result, meaning).fields, ...(isHttp && { status, body }) };
}
