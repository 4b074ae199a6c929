import type { PendingWorkReport } from '../../../../history/pending-work.js';
import type { TrialEvent, TrialRequest } from '../../../../history/trial-events.js';
import { EPOCH_SECONDS } from '../../../../hosts/sim/clock.js';
import type { PlannedFault } from '../../../../system/faults/fault.js';
import { epochOfDate } from '../../../clusters/members/member-date.js';
import { formatStepLabel } from '../../model/wire-steps.js';
import type { TrialPace } from '../../waits.js';
import type { CrossTrialState } from './cross-trial-state.js';
import { createServiceState, type ServiceState } from './service-state.js';
import { awaitCallback, sleep, type TrialTask } from './task.js';
import type { SerialRequest } from './trial-plans.js';
import { TrialError, type TrialPorts, toTrialRequest } from './trial-ports.js';

/**
 * The actions from which every trial is built. A trial calls `begin` to reset the state, `send` for each request, and `settle` to wait
 * until the members have finished their work. reference-trials.ts builds serial runs from these, and planned-trials.ts builds races
 * and trials with a fault.
 */

export interface TrialMode {
  /** Whether each trial starts the members anew, instead of restoring their stores. */
  usesFreshMembers: boolean;
  /** Whether each trial goes back to the state before `given`, and sends that again. */
  repeatsGiven?: boolean;
  /** How many ns `settle` waits by default. It covers work that the traffic does not show as pending, such as a job on a timer. */
  wait: number;
}

/** A trial that has ended, before its state has been read. `problem` says why it proves nothing. TrialEvent explains the other fields. */
export type PerformedTrial = Pick<
  TrialEvent,
  | 'number'
  | 'since'
  | 'clock'
  | 'requests'
  | 'problem'
  | 'wasSentInTurn'
  | 'outlastsLock'
  | 'outlastsClients'
  | 'losesAwaitedStep'
  | 'skipsLocked'
>;

export interface TrialRunner {
  ports: TrialPorts;
  /** What lasts from one trial to the next, such as the counters and the saved state. */
  crossTrial: CrossTrialState;
  /** The lengths of all waits, in ns. */
  pace: TrialPace;
  /** Resets and reads the service's data. */
  state: ServiceState;
  /** The requests that have succeeded alone in any round, by their IDs. */
  succeeded: Map<number, TrialRequest>;
  /** The member at which the latest fault was aimed. */
  lastVictim?: string;
  /** The mode changes if serial runs do not repeat, and when the work of the requests has been measured. */
  mode(): TrialMode;
  /**
   * Resets the state, and numbers the trial. `since` is the index of its first event in the history. `clock` is its start and its end
   * on the members' clock, and the end is replaced when the state is read.
   */
  begin(): TrialTask<Pick<TrialEvent, 'number' | 'since' | 'clock'>>;
  /** Sends a request at once, and returns a task that waits for its end. So a race can send two requests before it waits for either. */
  send(step: SerialRequest): TrialTask<TrialRequest>;
  /** Waits `wait` ns, and then until the traffic shows no pending work. Returns the reason if the state may still change. */
  settle(wait?: number): TrialTask<string | undefined>;
  /** Adds a fault to the run without beginning it, and returns its number. */
  addFault(fault: Omit<PlannedFault, 'number'>): number;
  /** Returns the ms since 1970 on the members' clock. */
  readClock(): number;
}

export function createTrialRunner(
  ports: TrialPorts,
  crossTrial: CrossTrialState,
  pace: TrialPace,
  mode: () => TrialMode,
): TrialRunner {
  const { run, context, members } = ports;
  const state = createServiceState(ports, crossTrial, settle);

  function* begin(): ReturnType<TrialRunner['begin']> {
    yield* state.reset(mode());
    // A member that watches a store may react to the restore. This wait keeps that reaction out of the trial's traffic.
    yield* sleep(ports, pace.afterRestore);
    crossTrial.traffic.beginTrial();
    return { number: ++crossTrial.trialCount, since: context.eventCount(), clock: [readClock(), readClock()] };
  }

  function send(step: SerialRequest): TrialTask<TrialRequest> {
    let ended: TrialRequest | undefined;
    let onEnd: ((request: TrialRequest) => void) | undefined;
    const tx = createIdempotencyKey(ports, step.client, crossTrial.trialCount);
    const { follows, overtakes: early } = step;
    const overtakes = early && {
      id: crossTrial.idOf(early.request),
      step: formatStepLabel(early.step.label, early.step.ordinal),
    };
    context.clients.get(step.client)!.perform({ ...state.requestOf(early?.request ?? step), tx }, (completion) => {
      const request = toTrialRequest(crossTrial.idOf(step), step.operation, completion!, run);
      ended = { ...request, ...(follows && { follows }), ...(overtakes && { overtakes }) };
      onEnd?.(ended);
    });
    return awaitCallback((then) => {
      if (ended) then(ended);
      else onEnd = then;
    });
  }

  function* settle(wait = mode().wait): TrialTask<string | undefined> {
    yield* sleep(ports, wait);
    const pending = yield* awaitCallback<PendingWorkReport | undefined>(members.settling.waitBetweenRequests);
    if (members.hasExit()) throw new TrialError('a member has exited, so the remaining trials did not run');
    // Pending work is premature if the wait has ended before the members had enough time for it.
    return pending?.isPremature ? `${pending.what}. Raise limits.patience` : undefined;
  }

  function addFault(fault: Omit<PlannedFault, 'number'>): number {
    const number = ++crossTrial.faultCount;
    context.addFault({ number, ...fault });
    return number;
  }

  function readClock(): number {
    if (pace.isRealTime) return Date.now();
    const startSeconds = epochOfDate(run.header.date) ?? EPOCH_SECONDS;
    return Math.round(1000 * startSeconds + context.now() / 1e6);
  }

  return { ports, crossTrial, pace, state, succeeded: new Map(), mode, begin, send, settle, addFault, readClock };
}

/**
 * Returns a key such as `tx-10000042`, one for each trial and client, so a request that is sent again within a trial keeps its key. The
 * number has eight digits, so that no stored value equals it by chance. The prefix must not name the client, because
 * equal requests of two clients share their serial runs.
 */
export function createIdempotencyKey({ context }: TrialPorts, client: string, trialNumber: number): string {
  const clients = [...context.clients.keys()];
  return `tx-${1e7 + trialNumber * clients.length + clients.indexOf(client)}`;
}
