import type { History } from '../../src/history/history.js';
import { canonicalJson } from '../../src/history/json/exact-json.js';
import { clipWireText } from '../../src/history/traffic/masking.js';
import type { TrialEvent, TrialRequest } from '../../src/history/trials.js';
import { groupByKey } from '../../src/support/collections.js';
import { type Diagnosis, failingStep, step } from '../core/findings.js';
import type { Verdict, Violation } from '../core/verdict.js';
import type { ComparedRun, ComparisonDetails, StateDifference } from '../core/violation-details.js';
import { formatReportedErrorRow } from '../diagnosis/error-rows.js';
import { isAttemptTrace } from './attempt-traces.js';
import { findFinalLook, listNearestRuns } from './compare-trial.js';
import { LINK_TABLE } from './id-links.js';
import type { ChangedRow } from './rows.js';
import { isAcknowledged, type SerialRuns } from './serial-runs.js';
import { describeStateDifferences, listChangedPaths, type NetState } from './states.js';
import { describeTrialReply, formatWaiver, type TrialResult, type TrialResults } from './trial-results.js';

const MAX_DIFFERENCES = 20;
const MAX_STATED_DIFFERENCES = 3;
const MAX_ARGUMENTS_LENGTH = 100;

/** `all` are the failing trials of its subject. */
export function explainFinding(
  result: TrialResult,
  all: readonly TrialResult[],
  { serial, rows }: TrialResults,
  history: History,
): { diagnosis: Diagnosis; details: ComparisonDetails } {
  const { subject, looks } = result;
  const trial = findFinalLook(looks);
  const nearest = listNearestRuns(looks, serial);
  const [a, b] = trial.requests;
  const areNamesakes = a.operation === b?.operation && a.id !== b.id;
  const nameOf = ({ operation, id }: TrialRequest) =>
    areNamesakes ? `${operation} #${id === a.id ? 1 : 2}` : operation;

  function describeRequest(request: TrialRequest): ComparedRun['requests'][number] {
    const { do: _operation, at: _member, ...args } = history.body(request.events[0]);
    const shown = clipWireText(canonicalJson(args), MAX_ARGUMENTS_LENGTH);
    return { name: nameOf(request), arguments: shown, reply: describeTrialReply(request), events: request.events };
  }

  function describeRun(run: TrialEvent): ComparedRun {
    const order = run.requests.map(nameOf).join(', then ');
    const title = run.test?.name ?? ['no request', `${order} alone`, order][run.requests.length];
    return { title, requests: run.requests.map(describeRequest), events: [run.since, rows.get(run)!] };
  }

  /** A line that ignored `job:b.attempts` would not cover the next argument. */
  function generalizePath({ path, row }: { path: string; row: ChangedRow }): string {
    if (row.table.startsWith(LINK_TABLE)) return row.table.slice(LINK_TABLE.length);
    if (row.source.kind !== 'key') return path;
    const values = trial.requests.flatMap(({ events }) =>
      Object.values<unknown>({ ...history.body(events[0]), do: undefined }),
    );
    return (
      row.table.replace(/(?<=[:.])[^:.]+/g, (part) => (values.includes(part) ? '*' : part)) +
      path.slice(row.table.length)
    );
  }

  const listPaths = (rows: readonly ChangedRow[]) => [...new Set(listChangedPaths(rows).map(generalizePath))];

  // An error after a fault may follow a write, but one in a race is more often a refusal.
  const meaning = trial.requests.length > 1 ? 'refused' : 'unknown';
  const [errorRow] = trial.requests
    .filter(isAcknowledged)
    .flatMap(({ reply }) => formatReportedErrorRow(reply, meaning) ?? []);

  const details: ComparisonDetails = {
    kind: 'comparison',
    test: trial.test!,
    trial: describeRun(trial),
    serial: nearest.map(({ run, rows }) => {
      const described = describeStateDifferences(rows);
      const differences = described.slice(0, MAX_DIFFERENCES);
      return { ...describeRun(run), differences, omittedDifferences: described.length - differences.length };
    }),
    paths: listPaths(nearest[0].rows),
    allPaths: [...new Set(all.flatMap((one) => listPaths(listNearestRuns(one.looks, serial)[0].rows)))].sort(),
    ignorable: listPaths(findIgnorableRows(looks, serial)),
    repeated: trial.requests.length > 1 ? [] : listRepeatedCalls(looks, serial),
    ...(errorRow && { errorRow }),
    waiver: formatWaiver('allow', [subject]),
  };
  const diagnosis: Diagnosis = [
    `${describeAnomaly(result)}. ${describeSerialRun(details.serial[0], 1)}`,
    ...details.trial.requests.map((one) => step(`${one.name} ${one.arguments} ${one.reply}`, ...one.events)),
    ...details.serial.map((run) => failingStep(describeSerialRun(run, MAX_STATED_DIFFERENCES), rows.get(trial))),
  ];
  return { diagnosis, details };
}

/** How logs, statistics and the records of job queues tend to be named. This only selects a hint. */
const BOOKKEEPING_NAME =
  /(?<![a-z])(?:logs?|audits?|history|activity|analytics|metrics?|snapshots?|stats|attempts?\w*|retr(?:y|ies)|tries|errors?|rate|throttle|seen|locks?|leases?|bull|celery|sidekiq|unacked|rq|arq)(?![a-z])/i;

/**
 * A waiver for business data would hide the very bug that was found, so only bookkeeping is suggested. What keeps a further attempt
 * from doing its work is none, whatever it looks like.
 */
function findIgnorableRows(looks: readonly TrialEvent[], serial: SerialRuns): ChangedRow[] {
  const resent = looks.find(({ stage }) => stage === 'resent');
  const isComplete = (run: TrialEvent) =>
    looksLikeBookkeeping(serial.differenceOf(resent!, run), serial.stateOf(resent!));
  const isBlocked = resent !== undefined && !serial.find(resent.requests).some(isComplete);
  const trial = findFinalLook(looks);
  const nearest = listNearestRuns(looks, serial).filter(
    ({ run }) => !isBlocked || run.requests.length === trial.requests.length,
  );
  return nearest.find(({ rows }) => looksLikeBookkeeping(rows, serial.stateOf(trial)))?.rows ?? [];
}

function looksLikeBookkeeping(difference: readonly ChangedRow[], written: NetState): boolean {
  const tables = [...groupByKey(difference, ({ table }) => table).values()];
  const isNamedSo = (rows: ChangedRow[]) => listChangedPaths(rows).every(({ path }) => BOOKKEEPING_NAME.test(path));
  return tables.every((rows) => isAttemptTrace(rows, written) || isNamedSo(rows));
}

/** Returns the routes of stubs that were called more often than by the complete request. */
function listRepeatedCalls(looks: readonly TrialEvent[], serial: SerialRuns): string[] {
  const rows = serial.differenceOf(looks.at(-1)!, serial.find(looks[0].requests)[0]);
  return listChangedPaths(rows).flatMap(({ path, growth, row }) =>
    row.source.kind === 'call' && growth > 0 ? path : [],
  );
}

function describeAnomaly({ anomaly, looks: [{ requests, test }] }: TrialResult): string {
  const names = requests.map(({ operation }) => operation).join(' and ');
  if (anomaly === 'not-atomic')
    return isAcknowledged(requests[0])
      ? `${names} was acknowledged despite a ${test!.name}, but did not take effect exactly once within limits.patience`
      : `a ${test!.name} left ${names} neither done once nor undone`;
  const race = `${names} ran concurrently (${test!.name})`;
  if (anomaly === 'no-serial-order') return `${race}, and left a state that no serial order gives`;
  if (anomaly === 'both-succeeded') return `${race}, and both succeeded where a serial run refuses one`;
  return `${race}, and ${anomaly === 'replies' ? 'got replies that no serial order gives' : 'one ended with an error'}`;
}

type SerialRun = ComparisonDetails['serial'][number];

function describeSerialRun(run: SerialRun, limit: number): string {
  return `Compared with "${run.title}", ${listRunDifferences(run, limit).join('; ')}`;
}

/** Says in at most `limit` clauses how the trial differs from a serial run. */
export function listRunDifferences({ requests, differences, omittedDifferences }: SerialRun, limit: number): string[] {
  if (differences.length === 0) {
    const replies = requests.slice(-limit).map((one) => `${one.name} ${one.reply} there`);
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

export function listWaiverChoices({
  errorRow,
  waiver,
  ignorable,
  repeated,
  test,
  serial,
}: ComparisonDetails): { when: string; line: string }[] {
  const mayBeLeased =
    test.list === 'breaks' &&
    serial[0].differences.some(
      ({ table, column = '', observed }) => observed !== undefined && TAKEN_JOB.test(`${table} ${column} ${observed}`),
    );
  return [
    ...(errorRow === undefined ? [] : [{ when: REPORTED_ERROR, line: errorRow }]),
    ...(mayBeLeased
      ? [
          {
            when: 'If a job is only waiting for its lease to end, outlast the lease, as in:',
            line: 'limits: {patience: 10m}',
          },
        ]
      : []),
    ...(repeated.length > 0 ? [{ when: REPEATED_CALL, line: formatWaiver('repeatable', repeated) }] : []),
    { when: 'If that is intended, add to the system file:', line: waiver },
    ...(ignorable.length > 0
      ? [{ when: 'Or, if this is only bookkeeping:', line: formatWaiver('ignore', ignorable) }]
      : []),
  ];
}

export type ComparisonFinding = Violation & { details: ComparisonDetails };

export function findComparisonFinding(checks: readonly Verdict[]): ComparisonFinding | undefined {
  const all = checks.flatMap(({ violations }) => violations);
  return all.find((one): one is ComparisonFinding => one.details?.kind === 'comparison');
}

function formatStateDifference({ table, column, row, observed, expected }: StateDifference): string {
  if (column !== undefined && table.startsWith(LINK_TABLE))
    return `for one ID in ${table.slice(LINK_TABLE.length)}, ${column} is ${observed} instead of ${expected}`;
  if (column !== undefined) return `${table}.${column}${row ? ` (${row})` : ''} is ${observed} instead of ${expected}`;
  return observed === undefined ? `${table} lacks a row (${expected})` : `${table} has an extra row (${observed})`;
}
