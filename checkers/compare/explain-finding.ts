import type { History } from '../../src/history/history.js';
import { canonicalJson } from '../../src/history/json/exact-json.js';
import { clipWireText } from '../../src/history/traffic/masking.js';
import type { TrialEvent, TrialRequest } from '../../src/history/trials.js';
import { type Diagnosis, failingStep, step } from '../core/findings.js';
import type { ComparedRun, ComparisonDetails, StateDifference } from '../core/violation-details.js';
import { listNearestRuns } from './compare-trial.js';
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
  const [trial] = looks;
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

  const details: ComparisonDetails = {
    kind: 'comparison',
    test: trial.test!,
    trial: describeRun(trial),
    serial: nearest.map(({ run, rows }) => {
      const all = describeStateDifferences(rows);
      const differences = all.slice(0, MAX_DIFFERENCES);
      return { ...describeRun(run), differences, omittedDifferences: all.length - differences.length };
    }),
    paths: listChangedPaths(nearest[0].rows).map(({ path }) => path),
    waiver: formatWaiver('allow', [subject]),
  };
  const diagnosis: Diagnosis = [
    `${describeAnomaly(result)}. ${describeSerialRun(details.serial[0], 1)}. If that is intended, add: ${details.waiver}`,
    ...details.trial.requests.map((one) => step(`${one.name} ${one.arguments} ${one.reply}`, ...one.events)),
    ...details.serial.map((run) => failingStep(describeSerialRun(run, MAX_STATED_DIFFERENCES), rows.get(trial))),
  ];
  return { diagnosis, details };
}

function describeAnomaly({ anomaly, looks: [{ requests, test }] }: TrialResult): string {
  const names = requests.map(({ operation }) => operation).join(' and ');
  if (anomaly === 'not-atomic')
    return isAcknowledged(requests[0])
      ? `${names} was acknowledged despite a ${test!.name}, but did not take effect exactly once`
      : `a ${test!.name} left ${names} neither done once nor undone`;
  const race = `${names} ran concurrently (${test!.name})`;
  if (anomaly === 'no-serial-order') return `${race}, and left a state that no serial order gives`;
  if (anomaly === 'both-succeeded') return `${race}, and both succeeded where a serial run refuses one`;
  return `${race}, and ${anomaly === 'replies' ? 'got replies that no serial order gives' : 'one ended with an error'}`;
}

function describeSerialRun(run: ComparisonDetails['serial'][number], limit: number): string {
  const { title, requests, differences, omittedDifferences } = run;
  if (differences.length === 0)
    return [
      `The state is that of "${title}"`,
      ...requests.slice(-limit).map((one) => `${one.name} ${one.reply} there`),
    ].join('; ');
  const more = differences.length + omittedDifferences - limit;
  const stated = differences.slice(0, limit).map(formatStateDifference).join('; ');
  return `Compared with "${title}", ${stated}${more > 0 ? ` (and ${more} more)` : ''}`;
}

export function formatStateDifference({ table, column, row, observed, expected }: StateDifference): string {
  if (column !== undefined) return `${table}.${column}${row ? ` (${row})` : ''} is ${observed} instead of ${expected}`;
  return observed === undefined ? `${table} lacks a row (${expected})` : `${table} has an extra row (${observed})`;
}
