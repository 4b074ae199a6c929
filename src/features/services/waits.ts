import { parseDuration } from '../../hosts/node-api/duration.js';
import type { Scenario } from '../../scenario/scenario.js';
import { trialsOf } from './definition/trials.js';

/**
 * Every wait of the service path, in ns. The patience is how long the service may take to recover. Simulated time is cheap, so
 * there every run has all of it.
 *
 * In real time, a run that looks for findings is hurried: it asks brokers to redeliver at once, and gives a differing state only a few
 * seconds. A correct service that adds a missing receipt after a minute then looks wrong. So each finding is confirmed by a patient
 * run. Its scenario has `trials.first`, which names the test to confirm, or `trials.fresh`, which asks for fresh members.
 *
 * `SIMULATED` lists the fixed waits, and `REAL_TIME` overrides a few. `chooseTrialPace` adds those that depend on the scenario.
 */

const MS = 1e6;
const SECOND = 1e9;

const SIMULATED = {
  // Observing.

  /** Between two requests of a script, which is a list of requests whose traffic is traced. */
  betweenRequests: 2 * SECOND,
  /** The last wait of a script, for work that no traffic announces. Many locks and retries last 30 s by default. */
  long: 35 * SECOND,
  /** Replaces `long` if there is a leader, whose heartbeats make waiting costly. */
  longWithLeader: 5 * SECOND,
  /** Bounds a `limits.patience` that replaces `long`. */
  longest: 120 * SECOND,
  /** How long a trace outlasts the last step that its operation is known to have. */
  afterLastStep: SECOND,
  /** The longest time for which idle members are watched, to see what their own timers do. */
  timerWatch: 600 * SECOND,
  /** A wait from this length on often includes a tick of a slow timer. */
  timerProne: 10 * SECOND,
  /** From this age on, a token from the setup requests (`given`) may be why a request is refused. Most last five minutes or more. */
  shortestCredential: 240 * SECOND,

  // Faults and holds.

  /** How long a crashed member stays down. */
  downtime: SECOND,
  /** How long a process may wait for its turn on a busy machine. */
  scheduling: 0,
  /** A request counts as blocked once it has taken twice as long as alone, and this much more to open connections. */
  connecting: 100 * MS,
  /** How far a trial's hold may outlast the other request. A longer one would let leases expire, and would no longer be a race. */
  backgroundHold: 2 * SECOND,
  /** A further limit if the held request has not replied yet. The other may wait for its locks, so both clients could time out. */
  holdBeforeReply: Infinity,
  /** How long a request is kept back until the adapter sends the other. It must not make a client time out. */
  secondRequest: 400 * MS,

  // Trials.

  /** The wait after a request if the scenario states none. */
  usual: 35 * SECOND,
  /** Covers the round trips of work that follows a reply at once. */
  shortest: 100 * MS,
  /** Replaces `shortest` if the state is a member's own memory or files, whose changes no traffic shows. */
  unseenWork: 2 * SECOND,
  /** Outlasts the usual periods at which a member sends the writes that it has collected in memory. */
  batch: 6 * SECOND,
  /** The wait after the stores are restored, because a member that watches a store reacts to that. */
  afterRestore: 20 * MS,
  /** The shortest run without requests. It is long enough to see a poll a few times. */
  idle: 3 * SECOND,
  /** The first of the growing waits in which a differing state is watched. */
  firstRecheck: SECOND,
  /** The longest delay of each request in a run that shows which stored numbers are durations. */
  slowdown: 100 * MS,
  /** By how much a race with a hold may outlast a serial run. */
  raceLead: 3 * SECOND,
  /** How long to wait after a lost reply even if the state looks right, because a member may repeat the step after a back-off. */
  retry: 10 * SECOND,

  // Hurried trials.

  /** What a hurried trial adds to twice its wait before it gives up on a differing state. */
  hurriedMargin: 2 * SECOND,
  /** A delivery counts as abandoned this long after its usual work would be done. */
  abandonedAfter: SECOND,
  /** How often a hurried trial looks for abandoned deliveries. */
  redeliveryInterval: 200 * MS,
};

export type ServiceWaits = Readonly<typeof SIMULATED>;

const REAL_TIME: ServiceWaits = {
  ...SIMULATED,
  betweenRequests: SECOND,
  timerWatch: 65 * SECOND,
  // A real member takes a while to start, which already makes the outage long enough.
  downtime: 100 * MS,
  scheduling: 150 * MS,
  holdBeforeReply: 400 * MS,
  usual: 2 * SECOND,
};

/** The waits between the requests of a script and after its last, in real time if the traffic is not seen. */
export const BLIND_WAITS = { between: '200ms', last: '1s' };

/** For the scripts of a dry run in real time, whose user is waiting. */
export const DRY_RUN_WAITS = { between: '300ms', last: '1s' };

export function serviceWaitsOf(isRealTime = false): ServiceWaits {
  return isRealTime ? REAL_TIME : SIMULATED;
}

/** Bounds the cost of a watch, if idle members poll often. */
const MAX_WATCHED_EXCHANGES = 20_000;

/**
 * Returns for how many ns idle members may be watched: `timerWatch`, or less if they would send too many exchanges at the rate of this
 * shorter trace.
 */
export function limitTimerWatch(trace: {
  exchanges: readonly unknown[];
  start: number;
  end: number;
  isRealTime?: boolean | undefined;
}): number {
  const { exchanges, start, end, isRealTime } = trace;
  const affordable =
    exchanges.length === 0 ? Infinity : Math.ceil((MAX_WATCHED_EXCHANGES * (end - start)) / exchanges.length);
  return Math.min(serviceWaitsOf(isRealTime).timerWatch, affordable);
}

/** The waits of one scenario's trials. */
export interface TrialPace extends ServiceWaits {
  isRealTime: boolean;
  isHurried: boolean;
  /** Set in a dry run, which neither starts the members again nor watches them for slow timers. */
  isDryRun?: boolean;
  /** The wait after each request. */
  wait: number;
  /** The longer wait that is tried if equal serial runs leave different states, perhaps because work was still going on. */
  slowWait: number;
  /** How long the service may take to work again. */
  patience: number;
  /**
   * How long a state that differs from the serial runs may take to become right: after a fault in the request itself, and after one in
   * its background work.
   */
  watch: { foreground: number; background: number };
}

/** Returns the waits of a scenario's trials. A differing state is watched for all of the patience, unless the run is hurried. */
export function chooseTrialPace(scenario: Scenario, host: string): TrialPace {
  const { settle, patience = settle } = scenario.limits;
  const isRealTime = host !== 'sim';
  const isHurried = isHurriedRun(scenario, host);
  const waits = serviceWaitsOf(isRealTime);
  const { wait = Math.min(patience, waits.usual) } = trialsOf(scenario)!;
  const common = { ...waits, isRealTime, isHurried, wait, patience };
  if (!isRealTime) {
    const watch = { foreground: patience, background: patience };
    return { ...common, watch, slowWait: Math.max(wait, Math.min(patience, waits.long)) };
  }
  // A derived scenario adds the lease of a job to the patience of the system file. Only background work needs that addition, so a
  // fault in the request itself gets the patience that the system file states.
  const isDerived = Object(scenario.source).generated;
  const statedPatience = (isDerived && parseDuration(scenario.definition.limits?.patience)) || patience;
  const brief = 2 * wait + waits.hurriedMargin;
  return {
    ...common,
    slowWait: brief,
    watch: isHurried ? { foreground: brief, background: brief } : { foreground: statedPatience, background: patience },
    retry: Math.min(statedPatience, waits.retry),
  };
}

/**
 * Returns the waits for the serial runs of a dry run. In real time they are as short as those of its scripts. `isQuiet` means that an
 * earlier idle run has changed nothing, so that a further one may be brief.
 */
export function toDryRunPace(pace: TrialPace, isQuiet: boolean): TrialPace {
  if (!pace.isRealTime) return { ...pace, isDryRun: true };
  const [between, last] = [DRY_RUN_WAITS.between, DRY_RUN_WAITS.last].map((text) => parseDuration(text)!);
  const wait = Math.min(pace.wait, last);
  return { ...pace, isDryRun: true, wait, slowWait: wait + between, idle: isQuiet ? pace.shortest : last };
}

/**
 * Returns whether a scenario's trials are hurried: they use short waits, so a finding must be confirmed by a patient
 * run.
 */
export function isHurriedRun(scenario: Pick<Scenario, 'plans'>, host: string): boolean {
  const trials = trialsOf(scenario);
  return host !== 'sim' && trials?.first === undefined && !trials?.fresh;
}
