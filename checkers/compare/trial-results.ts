import type { History } from '../../src/history/history.js';
import { canonicalJson } from '../../src/history/json/exact-json.js';
import { clipWireText } from '../../src/history/traffic/masking.js';
import {
  isHurriedRun,
  nameTrialSubject,
  STEP_NOT_REACHED,
  type TrialEvent,
  type TrialRequest,
  type TrialsEvent,
} from '../../src/history/trials.js';
import { groupByKey } from '../../src/support/collections.js';
import { joinWithAnd } from '../../src/support/format-text.js';
import { isCertainlyValid } from '../../src/support/schema-fast-path.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { type Anomaly, findAnomaly, hasLeasedJob, isFailingAnomaly, listAllowedOrders } from './compare-trial.js';
import { trialEventSchemas } from './event-schemas.js';
import { type SerialRuns, studySerialRuns, type Unsteadiness } from './serial-runs.js';

/** Reads the trials of a history, and decides which of them prove something. */

export interface TrialResult {
  /** See `nameTrialSubject`. */
  subject: string;
  looks: TrialEvent[];
  anomaly?: Anomaly | undefined;
  /** Why it proves nothing. */
  problem?: string | undefined;
  /** Set with `problem` if it looked like a failure. Another attempt at the same test then cannot make up for it. */
  isSuspect?: boolean;
}

export interface TrialResults extends TrialsEvent {
  /** The events of the last series, each with its index. */
  rows: ReadonlyMap<TrialEvent, number>;
  serial: SerialRuns;
  tests: TrialResult[];
}

const STILL_LEASED =
  'Celery still held the job in "unacked" when limits.patience ended. It delivers it again after its visibility timeout, by default an hour. For the test, set broker_transport_options = {"visibility_timeout": 10} in the application, or raise limits.patience to 2 minutes more than that timeout';

export function hasTrials({ header }: History): boolean {
  return Object(header.scenario).trials !== undefined;
}

export const trialResultsOf = oncePerHistory((history): TrialResults => {
  const schemas = trialEventSchemas(history.length);
  let malformed: string | undefined;
  function read<Body>(kind: keyof typeof schemas) {
    const bodies = Array.from(rowsOfKind(history, 'run', kind), (row) => [history.body(row) as Body, row] as const);
    const [, row] = bodies.find(([body]) => !isCertainlyValid(body, schemas[kind])) ?? [];
    if (row !== undefined) malformed = `the event #${row} is malformed`;
    return row === undefined ? bodies : [];
  }
  const all = read<TrialEvent>('trial');
  const rows = new Map(all.filter(([{ series }]) => series === all.at(-1)![0].series));
  const events = [...rows.keys()];
  const serial = studySerialRuns(events, history.header);
  const ending = read<TrialsEvent>('trials')[0]?.[0] ?? { omissions: [], problem: 'the trials did not finish' };
  const unsteady = serial.unsteady && explainUnsteadiness(serial.unsteady);
  const { strict } = history.header.spec.compare || {};
  const lastSerial = events.findLast(({ test }) => test === undefined)?.number ?? 0;

  function review(looks: TrialEvent[]): Omit<TrialResult, 'subject' | 'looks'> {
    const last = looks.findLast(({ stage }) => stage !== 'resent') ?? looks[0];
    const { requests, number, problem = unsteady } = last;
    if (problem === STEP_NOT_REACHED) return { problem };
    const anomaly = findAnomaly(looks, serial);
    const isSuspect = isFailingAnomaly(anomaly, strict);
    if (problem !== undefined) return { problem, isSuspect };
    // The requests to a dead service would match the run without requests.
    if (number > lastSerial) return { problem: 'no serial run followed it, so the service may have stopped working' };
    if (
      requests.length > 1 &&
      !last.outlastsLock &&
      requests.every(({ outcome }) => outcome === 'timeout') &&
      serial.stateOf(last).size === 0
    )
      return {
        problem: 'both requests timed out and changed nothing. Look for a deadlock, or raise limits.timeout',
        isSuspect: true,
      };
    // After a hurried run, only a finding leads to a run with all of the patience.
    if (isSuspect && !isHurriedRun(Object(history.header.scenario), history.header.host) && hasLeasedJob(looks, serial))
      return { problem: STILL_LEASED, isSuspect };
    const isPatient = [looks, ...listAllowedOrders(requests).map(serial.find)].every((runs) =>
      runs.some(({ stage }) => stage === 'late'),
    );
    return isPatient || !isSuspect
      ? { anomaly }
      : { problem: 'it differed from the serial runs, but the run did not wait for it to recover', isSuspect };
  }

  const tests = [...groupByKey(events, ({ number }) => number).values()].flatMap((looks) => {
    const [{ test, requests }] = looks;
    return test
      ? { subject: nameTrialSubject(requests.map(({ operation }) => operation)), looks, ...review(looks) }
      : [];
  });
  return { rows, serial, tests, ...ending, problem: malformed ?? ending.problem ?? unsteady };
});

function explainUnsteadiness({ paths, requests }: Unsteadiness): string {
  if (requests === undefined)
    return `the same requests left different data in ${joinWithAnd(paths)}, even with fresh members. If that is intended, add: ${formatWaiver('ignore', paths)}`;
  const [first, second] = requests.map(describeTrialReply);
  return `the same "${requests[0].operation}" once ${first} and once ${second}, even with fresh members. The comparison needs requests that repeat`;
}

const MAX_REPLY_LENGTH = 100;

/** Returns a predicate, such as `returned {"status":409}`. */
export function describeTrialReply({ reply }: TrialRequest): string {
  const text = clipWireText(typeof reply === 'string' ? reply : canonicalJson(reply), MAX_REPLY_LENGTH);
  return typeof reply === 'string' ? `ended with "${text}"` : `returned ${text}`;
}

/** Returns a line for the system file. */
export function formatWaiver(key: 'ignore' | 'allow' | 'repeatable', entries: readonly string[]): string {
  const quoted = entries.map((entry) => (/^[a-z_][\w.+ -]*$/i.test(entry) ? entry : JSON.stringify(entry)));
  return `compare: {${key}: [${quoted.join(', ')}]}`;
}
