import { type Diagnosis, failingStep, step } from '../../../../../checkers/base/findings.js';
import type { Verdict, Violation } from '../../../../../checkers/base/verdict.js';
import type {
  ComparedRun,
  ComparisonDetails,
  StateDifference,
} from '../../../../../checkers/base/violation-details.js';
import { formatReportedErrorRow } from '../../../../../checkers/diagnosis/error-rows.js';
import { USER_ARGUMENT, userOfArguments } from '../../../../history/event.js';
import type { History } from '../../../../history/history.js';
import { canonicalJson } from '../../../../history/json/exact-json.js';
import { clipWireText } from '../../../../history/secret-fields.js';
import type { TrialEvent, TrialRequest } from '../../../../history/trial-events.js';
import { SECRET_MASK } from '../../../../support/secrets/seen-secrets.js';
import { joinWithAnd } from '../../../../support/text/format-text.js';
import { isRaceTrial } from '../../model/trials.js';
import { findFinalObservation, listNearestRuns } from '../compare-trial.js';
import { LINK_TABLE } from '../noise/id-links.js';
import { isAcknowledged, type SerialRuns } from '../serial-runs.js';
import type { ChangedRow } from '../state/rows.js';
import { listChangedPaths, listDuplicatedRows } from '../state/states.js';
import { describeTrialReply, formatWaiver, type TrialResult, type TrialResults } from '../trial-results.js';
import { describeRunDifferences } from './describe-differences.js';
import { compareMaskedArguments } from './masked-arguments.js';
import { findIgnorableRows, listRepeatedCalls } from './waiver-hints.js';

/**
 * Describes a failing trial for the reports: its requests, how its state differs from the nearest serial runs, and the
 * waivers that would accept it. Nothing here affects a verdict.
 *
 * `explainFinding` collects these facts when the history is checked. The reports later turn them into text with `listRunDifferences`
 * ("seats.free (id 1) is 9 instead of 8") and `listWaiverChoices` ("compare: {allow: [book + cancel]}").
 *
 * A path is a table or a column, and the nearest serial run is the one that differs in the fewest rows. A table whose name begins
 * with `LINK_TABLE` is not real: it records which rows share a generated ID, so a report names the referring column instead.
 */

/** For each serial run, the details keep this many differences, and the diagnosis states the first few. */
const MAX_DIFFERENCES = 20;
const MAX_STATED_DIFFERENCES = 3;
const MAX_ARGUMENTS_LENGTH = 100;

/**
 * Returns the text (`diagnosis`) and the data (`details`) of the violation for the trial `result`. `failed` are all failing trials of
 * the same subject, such as `book + cancel`. `eventIndices` maps each observation to the index of its event in the history.
 *
 * `nearest` has one serial run for each order of requests that the replies allow, with the `rows` in which the trial differs from it.
 * The run with the fewest such rows comes first. The diagnosis is a summary, then a line for each request, and then a line for each
 * of those runs. `step` and `failingStep` build such a line from its text and the events that prove it.
 */
export function explainFinding(
  result: TrialResult,
  failed: readonly TrialResult[],
  { serial, eventIndices }: TrialResults,
  history: History,
): { diagnosis: Diagnosis; details: ComparisonDetails } {
  const { observations } = result;
  const trial = findFinalObservation(observations);
  const nearest = listNearestRuns(observations, serial);
  const describeRun = (run: TrialEvent) => describeRunBesideTrial(history, run, eventIndices.get(run)!, trial);
  const listPaths = (difference: readonly ChangedRow[]) => [
    ...new Set(listChangedPaths(difference).map(({ path, row }) => generalizePath(history, trial, path, row))),
  ];
  const listPathsOf = (other: TrialResult) => listPaths(listNearestRuns(other.observations, serial)[0].rows);

  // An acknowledged reply may report an error in its body, as GraphQL does. `errorRow` is then the line for the system file that
  // declares this error. In a race it is most often a refusal, but after a fault it may follow a write, so its effect is unknown.
  const meaning = isRaceTrial(trial) ? 'refused' : 'unknown';
  const [errorRow] = trial.requests
    .filter(isAcknowledged)
    .flatMap(({ reply }) => formatReportedErrorRow(reply, meaning) ?? []);

  const maskedArguments = compareMaskedArguments(history, trial);
  const duplicated = listPaths(listDuplicatedRows(serial.stateOf(trial), nearest[0].rows));

  const details: ComparisonDetails = {
    kind: 'comparison',
    test: trial.test!,
    trial: describeRun(trial),
    serial: nearest.map(({ run, rows: difference }) => {
      const described = describeRunDifferences(trial, run, difference, serial);
      const differences = described.slice(0, MAX_DIFFERENCES);
      return { ...describeRun(run), differences, omittedDifferences: described.length - differences.length };
    }),
    paths: listPaths(nearest[0].rows),
    allPaths: [...new Set(failed.flatMap(listPathsOf))].sort(),
    ...(duplicated.length > 0 && { duplicated }),
    ignorable: listPaths(findIgnorableRows(observations, serial)),
    repeated: isRaceTrial(trial) ? [] : listRepeatedCalls(observations, serial),
    ...(errorRow && { errorRow }),
    ...(maskedArguments && { maskedArguments }),
    waiver: formatWaiver('allow', [result.subject]),
  };
  const diagnosis: Diagnosis = [
    `${describeAnomaly(result, history)}. ${describeIgnoredClaim(trial, serial)}${describeSerialRun(details.serial[0], 1)}`,
    ...details.trial.requests.map((one) => step(`${one.name} ${one.arguments} ${one.reply}`, ...one.events)),
    ...details.serial.map((run) =>
      failingStep(describeSerialRun(run, MAX_STATED_DIFFERENCES), eventIndices.get(trial)),
    ),
  ];
  return { diagnosis, details };
}

/** Returns a name such as `book`, or `book by ann`. */
function nameRequest(history: History, { operation, events }: TrialRequest): string {
  const user = userOfArguments(history.body(events[0]));
  return user === undefined ? operation : `${operation} by ${user}`;
}

/** `run` is the trial itself, or a serial run that is shown beside it. Its events reach from the index `run.since` to `lastEvent`. */
function describeRunBesideTrial(history: History, run: TrialEvent, lastEvent: number, trial: TrialEvent): ComparedRun {
  const [a, b] = trial.requests;
  // Two different requests with one name are numbered in the order of the trial.
  const needsNumbers = b !== undefined && nameRequest(history, a) === nameRequest(history, b) && a.id !== b.id;
  const nameOf = (request: TrialRequest) =>
    nameRequest(history, request) + (needsNumbers ? ` #${request.id === a.id ? 1 : 2}` : '');
  const requests = run.requests.map((request) => {
    // The first event of a request is its invocation, such as `{do: 'book', seat: 1}`. Without `do` and `at`, the arguments remain.
    const { do: _operation, at: _member, [USER_ARGUMENT]: _user, ...args } = history.body(request.events[0]);
    const shown = clipWireText(canonicalJson(args), MAX_ARGUMENTS_LENGTH);
    return { name: nameOf(request), arguments: shown, reply: describeTrialReply(request), events: request.events };
  });
  const { follows, overtakes } = run.requests[1] ?? {};
  const timing = overtakes
    ? ` before its background work at ${overtakes.step}`
    : follows
      ? ' after its background work'
      : '';
  const order = run.requests.map(nameOf).join(', then ') + timing;
  const titlesByRequestCount = ['no request', `${order} alone`, order];
  return { title: run.test?.name ?? titlesByRequestCount[requests.length], requests, events: [run.since, lastEvent] };
}

/**
 * Returns a path as `compare.ignore` should name it. If the name of a Redis key contains an argument of the trial, that part becomes
 * `*`. With the argument `b`, `job:b.attempts` becomes `job:*.attempts`, so that the waiver also covers other arguments.
 */
function generalizePath(history: History, trial: TrialEvent, path: string, { table, source }: ChangedRow): string {
  if (table.startsWith(LINK_TABLE)) return table.slice(LINK_TABLE.length);
  if (source.kind !== 'key') return path;
  const args = trial.requests.flatMap(({ events }) =>
    Object.values<unknown>({ ...history.body(events[0]), do: undefined }),
  );
  const pattern = table.replace(/(?<=[:.])[^:.]+/g, (part) => (args.includes(part) ? '*' : part));
  return pattern + path.slice(table.length);
}

/** Returns the first sentence of a violation. `test.name` names the hold or the fault, such as `crash after COMMIT`. */
function describeAnomaly(result: TrialResult, history: History): string {
  const { anomaly } = result;
  const { requests, test } = result.observations[0];
  const [firstName, secondName] = requests.map((request) => nameRequest(history, request));
  if (anomaly === 'not-atomic') {
    const faulted = test!.isEarlyFault ? `${secondName}, sent before the background work of ${firstName},` : firstName;
    return isAcknowledged(requests.at(-1)!)
      ? `${faulted} was acknowledged despite a ${test!.name}, but did not take effect exactly once within limits.patience`
      : `a ${test!.name} left ${faulted} neither done once nor undone`;
  }
  const race = requests[1].follows
    ? `${secondName} ran during the background work of ${firstName} (${test!.name})`
    : `${firstName} and ${secondName} ran concurrently (${test!.name})`;
  if (anomaly === 'no-serial-order') return `${race}, and left a state that no serial order gives`;
  if (anomaly === 'both-succeeded') return `${race}, and both succeeded where a serial run refuses one`;
  return `${race}, and ${anomaly === 'replies' ? 'got replies that no serial order gives' : 'one ended with a server error'}`;
}

/** Returns a sentence with a trailing space if the trial has the state of an early run whose job has ignored a lost claim, and otherwise ''. */
function describeIgnoredClaim(trial: TrialEvent, serial: SerialRuns): string {
  const ignored = [trial.requests, trial.requests.toReversed()]
    .flatMap(serial.listIgnoredClaims)
    .find(({ run }) => serial.differenceOf(trial, run).length === 0);
  if (ignored === undefined) return '';
  const [{ operation }, { overtakes }] = ignored.run.requests;
  return `The job of ${operation} changed nothing with ${overtakes!.lostClaim!.step}, but still wrote to ${joinWithAnd(ignored.tables)}. `;
}

type SerialRun = ComparisonDetails['serial'][number];

function describeSerialRun(run: SerialRun, limit: number): string {
  return `Compared with "${run.title}", ${listRunDifferences(run, limit).join('; ')}`;
}

/**
 * Describes in at most `limit` clauses how the trial differs from a serial run. If their states are equal, the finding is about the
 * replies, so the serial run's replies are stated instead.
 */
export function listRunDifferences({ requests, differences, omittedDifferences }: SerialRun, limit: number): string[] {
  if (differences.length === 0) {
    const replies = requests.slice(-limit).map((one) => `in that run, ${one.name} ${one.reply}`);
    return [['the state is the same', ...replies].join('; ')];
  }
  const stated = differences.slice(0, limit).map(formatStateDifference);
  const more = differences.length + omittedDifferences - stated.length;
  return more > 0 ? stated.with(-1, `${stated.at(-1)} (and ${more} more)`) : stated;
}

/** How queues name a job that a worker has taken. This only selects a hint. */
const TAKEN_JOB =
  /(?<![a-z])(?:unacked|leased?|locked_(?:at|by|until)|processing|running|wip)(?![a-z])|:(?:active|reserved)\b/i;

const REPEATED_CALL =
  'A call was repeated. Send the same Idempotency-Key with each attempt or, if a repetition is harmless, add:';

const REPORTED_ERROR = 'A reply reports an error, but counts as acknowledged. If it is no success, add:';

const LEASED_JOB = 'If a job is only waiting for its lease to end, outlast the lease, as in:';

/**
 * Returns the lines for the system file that would make a finding go away, each with the case in which it is right. In `details`,
 * `ignorable` are the differing paths if they all look like bookkeeping, and `repeated` are the routes of stubs that were called again.
 */
export function listWaiverChoices(details: ComparisonDetails): { when: string; line: string }[] {
  const { errorRow, waiver, ignorable, repeated, test, serial } = details;
  const choices: { when: string; line: string }[] = [];
  if (errorRow !== undefined) choices.push({ when: REPORTED_ERROR, line: errorRow });
  // The scenario's list `breaks` has the requests that meet a fault, which may leave a job with a worker that has died.
  if (test.list === 'breaks' && serial[0].differences.some(looksLikeTakenJob))
    choices.push({ when: LEASED_JOB, line: 'limits: {patience: 10m}' });
  if (repeated.length > 0) choices.push({ when: REPEATED_CALL, line: formatWaiver('repeatable', repeated) });
  choices.push({ when: 'If that is intended, add to the system file:', line: waiver });
  if (ignorable.length > 0)
    choices.push({ when: 'Or, if this is only bookkeeping:', line: formatWaiver('ignore', ignorable) });
  return choices;
}

function looksLikeTakenJob({ table, column = '', observed }: StateDifference): boolean {
  return observed !== undefined && TAKEN_JOB.test(`${table} ${column} ${observed}`);
}

export type ComparisonFinding = Violation & { details: ComparisonDetails };

export function findComparisonFinding(checks: readonly Verdict[]): ComparisonFinding | undefined {
  const all = checks.flatMap(({ violations }) => violations);
  return all.find((one): one is ComparisonFinding => one.details?.kind === 'comparison');
}

/**
 * A difference is either a cell, as in `{table: 'seats', column: 'free', row: 'id 1', observed: '9', expected: '8'}`, or, without
 * `column`, a whole row that only the trial (`observed`) or only the serial run (`expected`) has.
 */
function formatStateDifference({ table, column, row, observed, expected, undoes }: StateDifference): string {
  if (undoes !== undefined)
    return `${table} undoes an extra ${undoes}, but its ${column} is ${observed} instead of ${expected}`;
  if (column !== undefined && table.startsWith(LINK_TABLE))
    return `for one ID in ${table.slice(LINK_TABLE.length)}, ${column} is ${observed} instead of ${expected}`;
  if (column !== undefined) {
    // The two values differ, so they look the same only if the part that differs is masked.
    const looksEqual = observed === expected && observed!.includes(SECRET_MASK);
    const values = `${observed} instead of ${expected}${looksEqual ? ' (the masked values differ)' : ''}`;
    return `${table}.${column}${row ? ` (${row})` : ''} is ${values}`;
  }
  return observed === undefined ? `${table} lacks a row (${expected})` : `${table} has an extra row (${observed})`;
}
