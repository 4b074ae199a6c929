import type { KnownNoise, TrialEvent, TrialRequest } from '../../../../history/trial-events.js';

/**
 * Groups the serial runs by their requests, so that repetitions can be compared with each other. For example, two runs of `book` and
 * then `cancel` form one group, and the runs of `cancel` and then `book` form another. Such a sequence of requests is an order.
 *
 * Each `TrialEvent` is one observation. Its `stage` says when the stores were read, or what special kind of run it belongs to. The
 * special runs (`slowed`, `restarted` and `idle`) serve only to find stored durations and bookkeeping.
 */
export interface RunIndex {
  /** The observations of all serial runs, at the stages `settled` and `late`. */
  all: TrialEvent[];
  /** Returns those of `all` that have sent these requests in this order. Equal requests have the same `id`. */
  find(order: readonly Pick<TrialRequest, 'id'>[]): TrialEvent[];
  /** Like `find`, but includes the early runs, in which the second request precedes the background work of the first. */
  findWithEarly(order: readonly Pick<TrialRequest, 'id'>[]): TrialEvent[];
  /**
   * Returns the runs of this order in which the second request was sent before the background work of the first had ended. Only their
   * replies are of use, because that work may race.
   */
  findAtStage(stage: 'back-to-back' | 'during-work', order: readonly Pick<TrialRequest, 'id'>[]): TrialEvent[];
  /** For each order of requests, the observations that were made when the service had settled. */
  settled: TrialEvent[][];
  /** For each order of requests, the observations that were made after a long wait. */
  late: TrialEvent[][];
  /** For each order of requests, the runs with a slowed network. */
  slowed: TrialEvent[][];
  /** The runs that have a crash, but no request. */
  restarted: TrialEvent[];
  /** The runs that only wait for the members' own timers. */
  idle: TrialEvent[];
  /** The columns that hold random choices or a counter's numbers. The engine finds them by experiments, and records them as `controlled`. */
  noise: KnownNoise;
}

/** Returns a key that is the same for equal requests in the same order. */
export function keyOfOrder(requests: readonly Pick<TrialRequest, 'id'>[]): string {
  return requests.map(({ id }) => id).join();
}

/** `events` may include the observations of trials, which have a `test` (their race or fault) and are not serial runs. */
export function indexRuns(events: readonly TrialEvent[]): RunIndex {
  const groupByOrder = (runs: readonly TrialEvent[]) => Map.groupBy(runs, ({ requests }) => keyOfOrder(requests));
  const atStage = (runs: readonly TrialEvent[], wanted: TrialEvent['stage']) =>
    runs.filter(({ stage }) => stage === wanted);
  const all = events.filter(({ test, stage }) => test === undefined && (stage === 'settled' || stage === 'late'));
  const byOrder = groupByOrder(all);
  const byUsualOrder = Map.groupBy(all, ({ requests }) => keyOfOrder(requests.map((one) => one.overtakes ?? one)));
  const listGroups = (stage: TrialEvent['stage']) =>
    [...byOrder.values()].map((runs) => atStage(runs, stage)).filter(({ length }) => length > 0);
  return {
    all,
    find: (order) => byOrder.get(keyOfOrder(order)) ?? [],
    findWithEarly: (order) => byUsualOrder.get(keyOfOrder(order)) ?? [],
    findAtStage: (stage, order) => groupByOrder(atStage(events, stage)).get(keyOfOrder(order)) ?? [],
    settled: listGroups('settled'),
    late: listGroups('late'),
    slowed: [...groupByOrder(atStage(events, 'slowed')).values()],
    restarted: atStage(events, 'restarted'),
    idle: atStage(events, 'idle'),
    noise: atStage(events, 'controlled').at(-1)?.noise ?? { choices: [], numbered: [], counters: [] },
  };
}
