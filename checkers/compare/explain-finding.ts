import type { History } from '../../src/history/history.js';
import { canonicalJson } from '../../src/history/json/exact-json.js';
import { clipWireText } from '../../src/history/traffic/masking.js';
import type { TrialEvent, TrialRequest } from '../../src/history/trials.js';
import { type Diagnosis, failingStep, step } from '../core/findings.js';
import type { Verdict, Violation } from '../core/verdict.js';
import type { ComparedRun, ComparisonDetails, StateDifference } from '../core/violation-details.js';
import { listNearestRuns } from './compare-trial.js';
import type { ChangedRow } from './rows.js';
import { isAcknowledged, listChangedPaths } from './serial-runs.js';
import { describeStateDifferences } from './states.js';
import { describeTrialReply, formatWaiver, type TrialResult, type TrialResults } from './trial-results.js';

const MAX_DIFFERENCES = 20;
const MAX_STATED_DIFFERENCES = 3;
const MAX_ARGUMENTS_LENGTH = 100;

export function explainFinding(
  result: TrialResult,
  { serial, rows }: TrialResults,
  history: History,
): { diagnosis: Diagnosis; details: ComparisonDetails } {
  const { subject, looks } = result;
  const trial = looks.findLast(({ stage }) => stage !== 'resent')!;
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
    if (row.source.kind !== 'key') return path;
    const values = trial.requests.flatMap(({ events }) =>
      Object.values<unknown>({ ...history.body(events[0]), do: undefined }),
    );
    return (
      row.table.replace(/(?<=[:.])[^:.]+/g, (part) => (values.includes(part) ? '*' : part)) +
      path.slice(row.table.length)
    );
  }

  const details: ComparisonDetails = {
    kind: 'comparison',
    test: trial.test!,
    trial: describeRun(trial),
    serial: nearest.map(({ run, rows }) => {
      const all = describeStateDifferences(rows);
      const differences = all.slice(0, MAX_DIFFERENCES);
      return { ...describeRun(run), differences, omittedDifferences: all.length - differences.length };
    }),
    paths: [...new Set(listChangedPaths(nearest[0].rows).map(generalizePath))],
    waiver: formatWaiver('allow', [subject]),
  };
  const diagnosis: Diagnosis = [
    `${describeAnomaly(result)}. ${describeSerialRun(details.serial[0], 1)}`,
    ...details.trial.requests.map((one) => step(`${one.name} ${one.arguments} ${one.reply}`, ...one.events)),
    ...details.serial.map((run) => failingStep(describeSerialRun(run, MAX_STATED_DIFFERENCES), rows.get(trial))),
  ];
  return { diagnosis, details };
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

export function listWaiverChoices({
  waiver,
  paths,
  test,
  serial,
}: ComparisonDetails): { when: string; line: string }[] {
  const mayBeLeased =
    test.list === 'breaks' &&
    serial[0].differences.some(
      ({ table, column = '', observed }) => observed !== undefined && TAKEN_JOB.test(`${table} ${column} ${observed}`),
    );
  return [
    ...(mayBeLeased
      ? [
          {
            when: 'If a job is only waiting for its lease to end, outlast the lease, as in:',
            line: 'limits: {patience: 10m}',
          },
        ]
      : []),
    { when: 'If that is intended, add to the system file:', line: waiver },
    ...(paths.length > 0 ? [{ when: 'Or, if that data never matters:', line: formatWaiver('ignore', paths) }] : []),
  ];
}

export type ComparisonFinding = Violation & { details: ComparisonDetails };

export function findComparisonFinding(checks: readonly Verdict[]): ComparisonFinding | undefined {
  const all = checks.flatMap(({ violations }) => violations);
  return all.find((one): one is ComparisonFinding => one.details?.kind === 'comparison');
}

function formatStateDifference({ table, column, row, observed, expected }: StateDifference): string {
  if (column !== undefined) return `${table}.${column}${row ? ` (${row})` : ''} is ${observed} instead of ${expected}`;
  return observed === undefined ? `${table} lacks a row (${expected})` : `${table} has an extra row (${observed})`;
}
