import { concludeRun } from '../../../checkers/verdict/obligations/conclude.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { compare } from '../../../src/features/services/compare/checker.js';
import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import type { CompareSettings, StoreChange, TrialEvent, TrialRequest } from '../../../src/history/trial-events.js';

/** What a model of a service has done in one trial. By default each request is acknowledged. */
export interface ModelOutcome {
  changes: StoreChange[];
  outcomes?: TrialRequest['outcome'][];
  replies?: unknown[];
  /** Further fields of its events. */
  fields?: Partial<TrialEvent>;
}

export interface ModelTrial extends ModelOutcome {
  order: string[];
  problem?: string;
  /** Sends the second request only when the first has ended, as in a serial run. */
  missesOverlap?: boolean;
  /** The changes after the request was sent again. */
  resent?: StoreChange[];
}

interface ModelOptions {
  settings?: CompareSettings;
  /** Adds a back-to-back run that equals the trial. */
  repeatsBackToBack?: boolean;
  /** Adds a crash without a request, which makes these changes. */
  restarted?: StoreChange[];
  /** Leaves out the serial runs that follow the trial, or its long wait. */
  omits?: 'controls' | 'patience';
  /** An earlier attempt at the same test. */
  earlier?: ModelTrial;
  /** Gives that attempt a long wait too, so that it can fail. */
  watchesEarlier?: boolean;
  /** Why the run gave up after its last trial, as it does at a reply that exceeds a limit. */
  exceededLimit?: string;
}

const CLIENTS = ['c1', 'c2'];

/** Checks one trial between the serial runs that a real run has. `serially` gets a number that is new in each call. */
export function checkModelTrial(
  serially: (order: string[], number: number) => ModelOutcome,
  trial: ModelTrial,
  { settings = {}, omits, repeatsBackToBack, restarted, earlier, watchesEarlier, exceededLimit }: ModelOptions = {},
) {
  const events: EventLine[] = [];
  let number = 0;
  function record(one: ModelTrial, stages: TrialEvent['stage'][], test?: TrialEvent['test']): void {
    const { order, outcomes = [], replies = [], problem } = one;
    const since = events.length;
    const recordAt = (i: number, k: 'invoke' | 'ok', body: object) =>
      events.push({ v: 'client', k, node: CLIENTS[i], body: JSON.stringify(body) }) - 1;
    const invoke = (operation: string, i: number) => recordAt(i, 'invoke', { do: operation });
    const sentAtOnce = test && !one.missesOverlap ? order.map(invoke) : [];
    const requests = order.map((operation, i) => ({
      id: trial.order.indexOf(operation) + 1,
      operation,
      outcome: outcomes[i] ?? 'acknowledged',
      reply: replies[i] ?? {},
      events: [sentAtOnce[i] ?? invoke(operation, i), recordAt(i, 'ok', {})],
    }));
    number++;
    for (const stage of stages) {
      const changes = stage === 'resent' ? one.resent : one.changes;
      const body = JSON.stringify({ number, series: 1, since, test, requests, stage, changes, problem, ...one.fields });
      if (changes) events.push({ v: 'run', k: 'trial', body });
    }
  }
  const pairs = trial.order.length > 1 ? [trial.order, trial.order.toReversed()] : [];
  function recordSerialRuns(...stages: TrialEvent['stage'][]): void {
    for (const order of [[], ['read'], ...trial.order.map((one) => [one]), ...pairs])
      record({ order, ...serially(order, number) }, stages);
  }
  recordSerialRuns('settled');
  recordSerialRuns('settled');
  const name = pairs.length > 0 ? 'at once' : 'crash after COMMIT';
  if (earlier) record(earlier, watchesEarlier ? ['settled', 'late'] : ['settled'], { list: 'races', index: 0, name });
  record(trial, omits === 'patience' ? ['settled'] : ['settled', 'late', 'resent'], { list: 'races', index: 0, name });
  if (repeatsBackToBack) record(trial, ['back-to-back']);
  if (restarted) record({ order: [], changes: restarted }, ['restarted']);
  if (omits !== 'controls') recordSerialRuns('settled', 'late');
  events.push({ v: 'run', k: 'trials', body: '{"omissions":[]}' });
  if (exceededLimit) events.push({ v: 'run', k: 'unsettled', why: exceededLimit, body: '{"isLimit":true}' });
  const history = historyFromEvents({ nodes: ['n1', 'n2'], clients: CLIENTS }, events);
  Object.assign(history.header, {
    host: 'sim',
    scenario: { trials: {} },
    spec: { ...history.header.spec, compare: settings },
  });
  const check = runChecker(compare, history);
  return { history, check, ...concludeRun([check], [{ name: 'compare', options: {}, named: false }], history) };
}
