import type { CheckRequest, Header, SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { isSessionCheck } from '../../../src/history/meaning.js';
import { traitsOf } from '../../../src/history/traits.js';
import type { Checker, Findings } from '../../base/checker.js';
import { blameSystemFile, endSentence, unsupportedFindings } from '../../base/findings.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import {
  lockOperationsReadBy,
  operationsReadBy,
  STORE_OPERATION_FIELDS,
} from '../../evidence/calls/operation-fields.js';
import { findFileMistake } from './file-mistakes.js';
import {
  describeOpaqueSetup,
  describeSuspectRenames,
  meaningAsOneKeyType,
  meaningAsSetupWrites,
} from './mapping-suspects.js';
import { isShownReadOnly } from './read-only-operations.js';
import {
  describeIgnoredRename,
  errorCodeOf,
  findUnreadFields,
  type MappedCall,
  readMappedCalls,
} from './unread-fields.js';
import { findExchangedResults } from './unread-refusals.js';

/**
 * Runs `check` so that a node is not blamed for the user's system file. A checker knows operations and fields only by
 * its own names. If the history has others, and they would explain a violation, the rules are not checked instead.
 */
export function checkWithMapping(
  checker: Checker,
  options: CheckRequest['options'],
  history: History,
  check: (history: History) => Findings,
): Findings {
  const { header } = history;
  if (header.spec.definedAt === undefined) return check(history);
  const findings = checkWithKnownFields(checker, options, history, check);
  const isAboutMeaning = !checker.isCustom && !checker.readsRecordedEvents && checker.name !== 'progress';
  if (!isAboutMeaning || findings.violations.length === 0) return findings;
  const mistake = findFileMistake({ checker, history, findings, check });
  if (mistake !== undefined) return blameSystemFile(checker, mistake);
  if (checker.usesModel) return findings;
  // A broken node can look just like these mistakes, so the violations stand.
  const request = { name: checker.name, options };
  const hint = isOpenBank(header) ? findExchangedResults(history) : findLostValues(request, history, findings);
  return withNotes(findings, hint === undefined ? [] : [hint]);
}

/** The reads of a shrunk run are often all empty, whatever the bug. */
const MIN_CALLS_WITHOUT_DATA = 20;

/** A node that does not find the value in a request stores null instead. */
function findLostValues(
  request: Pick<CheckRequest, 'name' | 'options'>,
  history: History,
  { violations }: Findings,
): string | undefined {
  const isOfSessions = isSessionCheck(history.header.spec, request.name);
  const known = isOfSessions ? STORE_OPERATION_FIELDS : operationsReadBy(request);
  const calls = readMappedCalls(history, known, SAMPLED_OPERATIONS).filter(({ fields }) => fields);
  const isSignificant =
    calls.length >= MIN_CALLS_WITHOUT_DATA || violations.some(({ rule }) => rule === 'unwritten-value');
  return isSignificant ? findIgnoredArgument(calls) : undefined;
}

/**
 * The checker first runs on the history as it is. Then two kinds of mistake in the system file are looked for:
 *
 * 1. The operations do not fit the checker, as when "read" returns `val` and never `value`. The rules are then not checked.
 * 2. The checker fails, but ignores a field that may matter, such as an argument `shelf` that selects the register. It runs again
 *    with each possible meaning of such fields. If the violations disappear under a plausible one, the rules are not checked. Under
 *    an implausible one, the violations stand and get a note.
 */
function checkWithKnownFields(
  checker: Checker,
  options: CheckRequest['options'],
  history: History,
  check: (history: History) => Findings,
): Findings {
  const { header } = history;
  const known = lockOperationsReadBy(checker.name, header.spec) ?? operationsReadBy({ name: checker.name, options });
  if (known.size === 0 || checker.usesModel || !traitsOf(header.spec).hasOwnOperations) return check(history);

  const findings = check(history);
  const hasFailed = findings.violations.length > 0;
  const all = readMappedCalls(history, known, hasFailed ? Number.POSITIVE_INFINITY : SAMPLED_OPERATIONS);
  const calls = all.filter(({ fields }) => fields !== undefined);
  const isUndecided = !hasFailed && (findings.unjudged ?? []).length > 0;
  const problem =
    findIncompleteErrorResult(calls) ??
    findMissingField(calls) ??
    (isUndecided ? findIgnoredArgument(calls) : undefined) ??
    (hasFailed ? (findSuspectRename(calls) ?? findUnknownUpdate(checker, header, all)) : undefined);
  if (problem !== undefined) return unsupportedFindings(checker, problem);

  const others = hasFailed ? [...meaningAsOneKeyType(calls), ...meaningAsSetupWrites(header.spec, known, calls)] : [];
  const unread = findUnreadFields(history, checker.name, calls, others);
  const suspects = (hasFailed ? unread.reinterpretations : [])
    .toSorted((a, b) => Number(b.isPlausible) - Number(a.isPlausible))
    .slice(0, MAX_RECHECKS);
  const cause = suspects.find(({ view }) => check(view()).violations.length === 0);
  if (cause?.isPlausible) return unsupportedFindings(checker, cause.why);
  const notes = hasFailed ? [...describeSuspectRenames(calls), ...describeOpaqueSetup(header.spec, known)] : [];
  if (cause !== undefined) return withNotes(findings, [cause.why, ...notes]);
  // A system's own checkers may read any field.
  return withWarnings(withNotes(findings, notes), header.custom?.checkers.length ? [] : unread.warnings);
}

const STEP_FIELDS = new Map([...STORE_OPERATION_FIELDS, ['scan', { returns: ['values'] }]]);

/** A folded transaction hides the arguments of its steps, so their names are compared in `view`, which has each step. */
export function withSuspectRenames(checker: Checker, view: History, findings: Findings): Findings {
  if (findings.violations.length === 0) return findings;
  const calls = readMappedCalls(view, STEP_FIELDS, Number.POSITIVE_INFINITY).filter(({ fields }) => fields);
  const problem = findSuspectRename(calls);
  return problem === undefined ? withNotes(findings, describeSuspectRenames(calls)) : blameSystemFile(checker, problem);
}

/** Without a violation, a sample shows which fields the operations have. */
const SAMPLED_OPERATIONS = 1000;
const MAX_RECHECKS = 16;

function withWarnings(findings: Findings, warnings: readonly string[]): Findings {
  return warnings.length === 0 ? findings : { ...findings, warnings: [...(findings.warnings ?? []), ...warnings] };
}

/** A report omits the warnings of a failed check, so doubts about the system file also go into each violation. */
function withNotes(findings: Findings, notes: readonly string[]): Findings {
  if (notes.length === 0) return findings;
  const text = notes.map((note) => `Note: ${endSentence(note)}`).join(' ');
  const violations = findings.violations.map((one) => ({ ...one, summary: `${endSentence(one.summary)} ${text}` }));
  return withWarnings({ ...findings, violations }, notes);
}

/** The checks that read each section. The first is the one to suggest. */
export const SECTION_READERS: Partial<Record<keyof SystemSpec, readonly string[]>> = {
  mutualExclusion: ['mutual-exclusion'],
  lamportClock: ['lamport-clock'],
  delivery: ['causal-delivery', 'causal-order'],
  snapshots: ['snapshot-consistency'],
  transit: ['snapshot-consistency', 'money-conservation', 'exactly-once'],
  postings: ['exactly-once', 'money-conservation', 'replica-agreement', 'lock-safety'],
  hashChain: ['hash-chain', 'exactly-once', 'replica-agreement'],
  recency: ['recency', 'linearizability'],
  totals: ['money-conservation', 'linearizability'],
  changes: ['money-conservation', 'exactly-once', 'linearizability'],
};

/** Finds an entry of `errors` whose result lacks the field that the checker needs. */
function findIncompleteErrorResult(calls: readonly MappedCall[]): string | undefined {
  for (const call of calls) {
    const { place, name, fields, result } = call;
    const { returns = [] } = fields!;
    if (returns.length === 0 || !result || result.ok === false || returns.some((field) => field in result)) continue;
    const code = errorCodeOf(call);
    if (code !== undefined)
      return `${place}: "errors" gives "${name}" the result ${JSON.stringify(result)} for error ${code}, which has no "${returns[0]}". Use the checker's name there, as in "errors: {${code}: {${returns[0]}: null}}"`;
  }
  return undefined;
}

/** Finds a field that the checker needs and that an operation never has, although it has others. */
function findMissingField(calls: readonly MappedCall[]): string | undefined {
  for (const name of new Set(calls.map((call) => call.name))) {
    const named = calls.filter((call) => call.name === name);
    const { args = [], returns = [] } = named[0].fields!;
    const given = new Set(named.flatMap((call) => Object.keys(call.args)));
    const missing = args.find((field) => !given.has(field));
    const spare = [...given].filter((field) => field !== 'key' && !args.includes(field));
    if (missing !== undefined && spare.length > 0)
      return `${named[0].place}: "${name}" has no argument "${missing}", only ${[...given].join(', ')}. Call it "${missing}", and map it to your name, as in "rename: {${missing}: ${spare[0]}}"`;
    const results = named.flatMap(({ result }) => (result === undefined || result.ok === false ? [] : [result]));
    const returned = [...new Set(results.flatMap(Object.keys))].filter((field) => field !== 'ok');
    if (returns.length === 0 || returned.length === 0 || returns.some((field) => returned.includes(field))) continue;
    const { place, rename } = named[0];
    const field = returns.find((one) => Object.hasOwn(rename, one)) ?? returns[0];
    return `${place}: "${name}" returned no "${rename[field] ?? field}", only ${returned.join(', ')}. Map the right field, as in "rename: {${field}: ${returned[0]}}"`;
  }
  return undefined;
}

function hasOnlyEmptyReads(calls: readonly MappedCall[]): boolean {
  const values = calls.flatMap(({ fields, result }) => (result && fields!.returns?.map((name) => result[name])) ?? []);
  return values.length > 0 && !values.flat().some(Boolean);
}

/** Finds a renamed argument of which no read shows a trace. Only the node knows whether its name is spelled right. */
function findIgnoredArgument(calls: readonly MappedCall[]): string | undefined {
  if (!hasOnlyEmptyReads(calls)) return undefined;
  for (const call of calls) {
    const field = call.fields!.args?.find((name) => Object.hasOwn(call.rename, name));
    if (field !== undefined) return describeIgnoredRename(call, field, 'no read returned any data');
  }
  return findSuspectRename(calls);
}

/** Empty reads are left to the system file only if it shows a mistake by itself, such as two names for one argument. */
function findSuspectRename(calls: readonly MappedCall[]): string | undefined {
  const [suspect] = hasOnlyEmptyReads(calls) ? describeSuspectRenames(calls) : [];
  return suspect && `${suspect}, because no read returned any data`;
}

/**
 * These checkers skip other operations, although one such as `remove` or `reset` would explain any read. One that the
 * reads show to be read-only, such as `size`, explains nothing.
 */
function findUnknownUpdate({ name }: Checker, header: Header, calls: readonly MappedCall[]): string | undefined {
  if (name !== 'set' && name !== 'counter') return undefined;
  const isRead = (operation: string) =>
    header.spec.readOnly?.[operation] === true || header.checks.some((check) => operationsReadBy(check).has(operation));
  const others = calls.filter((call) => call.fields === undefined && !call.isHarness && !isRead(call.means));
  const [unknown] =
    [...Map.groupBy(others, (call) => call.name).values()].find((own) => !isShownReadOnly(name, own, calls)) ?? [];
  return (
    unknown &&
    `${unknown.place}: no check knows the operation "${unknown.name}", which may have changed the ${name}. Give it "readOnly: true" if it does not, "means" if it is a known operation, or "weight: 0" to leave it out`
  );
}
