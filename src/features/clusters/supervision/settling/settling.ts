import type { PendingWorkReport } from '../../../../history/pending-work.js';
import type { OpenWork } from './work.js';
import type { WorkTracker } from './work-tracker.js';

/**
 * Waits until the members have settled, which means that their background work is done. The wait lasts for at most the
 * patience. Work that is still open then is of two kinds:
 *
 * - A broker has yet to deliver a message again, for example after an `ack_wait` of 5 minutes with a patience of 30 s.
 *   The end of the wait was premature, and the final state proves nothing.
 * - Anything else has had its time, so the final state is checked. A consumer that has stopped or keeps failing, or a
 *   transaction that was never ended, may be the very bug.
 */
export interface Settling {
  /** Called when the requests and faults are over. The patience counts from here. */
  begin(): void;
  /** Calls `then` at once if the members have settled. */
  wait(then: () => void): void;
  /** Waits in the same way for the work so far, when more requests will follow. */
  waitBetweenRequests(then: (unfinished: PendingWorkReport | undefined) => void): void;
  /** Waits only until the workers that went down are back. */
  waitForRestarts(then: () => void): void;
  /** Returns whether a message has become pending since the wait, as when a poller found it during the final reads. */
  hasNewMessage(): boolean;
  /** Returns the receipts of the deliveries that have gone unacknowledged for `ns`, once their consumers are back. */
  listAbandoned(ns: number): string[];
  /** Shared members serve scenarios with limits of their own. */
  setPatience(ns: number): void;
  /** Returns what has outlasted the wait. */
  findUnfinished(): PendingWorkReport | undefined;
}

/** Durations are in ns. */
export interface SettlingPorts {
  now(): number;
  after(delay: number, action: () => void): void;
  /** Returns whether a worker that went down has yet to subscribe again. */
  isRestarting(): boolean;
  /**
   * Returns whether a member may still exit and be restarted. RestartPolicy bounds that wait, and the patience does
   * not.
   */
  isUnstable?(): boolean;
  /** How long the members must not have written anything. */
  quiet: number;
  patience: number;
}

const CHECK_INTERVAL = 50e6;
/** The time for handling a message that is delivered just before the patience ends. */
const HANDLING_TIME = 2e9;
/** A message that comes back after this many deliveries without a fault will probably do so forever. */
const FAIR_ATTEMPTS = 2;
/** One that is rejected without a delay would flood the network long before the patience ends. */
const MAX_ATTEMPTS = 100;

export function createSettling(tracker: WorkTracker, ports: SettlingPorts): Settling {
  const { now, after, isRestarting, quiet } = ports;
  let { patience } = ports;
  let begunAt = 0;
  /** When the last wait ended. */
  let waitedUntil: number | undefined;

  const isAwaited = ({ changedAt, due = changedAt, attempts = 0 }: OpenWork) =>
    now() < due + patience && attempts < MAX_ATTEMPTS;
  /** Returns whether the work has appeared after the wait, and is not just a message that keeps coming back. */
  const isNew = ({ changedAt, attempts = 0 }: OpenWork) => changedAt > waitedUntil! && attempts <= FAIR_ATTEMPTS;
  // A backlog also looks periodic while it is worked off, so the work must still recur when the patience has ended.
  const isPeriodic = ({ signature }: OpenWork) => tracker.lastRecurrence(signature) >= begunAt + patience;

  /** Returns whether a message has not had its chance. After several attempts, that holds only if the next one is far off. */
  function isPremature({ due = -Infinity, attempts = 0 }: OpenWork): boolean {
    const margin = attempts < FAIR_ATTEMPTS ? -CHECK_INTERVAL : patience;
    return due > now() + margin;
  }

  function isBusy(deadline: number): boolean {
    if (now() >= deadline + HANDLING_TIME) return false;
    // The run's own wait for silence covers the writes that follow the last request at once.
    const lastWrite = tracker.lastWrite();
    if (lastWrite > begunAt + CHECK_INTERVAL && now() < lastWrite + quiet) return true;
    return isRestarting() || tracker.list().some(isAwaited);
  }

  function begin(): void {
    begunAt = now();
    tracker.drain();
  }

  function wait(then: () => void): void {
    const deadline = (waitedUntil === undefined ? begunAt : now()) + patience;
    const check = (): void => {
      if (isBusy(deadline) || ports.isUnstable?.()) return after(CHECK_INTERVAL, check);
      waitedUntil = now();
      then();
    };
    check();
  }

  function findUnfinished(): PendingWorkReport | undefined {
    // The final reads may cause work themselves.
    const all = waitedUntil === undefined ? [] : tracker.list().filter((work) => !isNew(work) && !isPeriodic(work));
    const first = all.find(isPremature) ?? all[0];
    return first && { what: first.what, due: first.due, isPremature: isPremature(first), others: all.length - 1 };
  }

  return {
    begin,
    wait,
    waitBetweenRequests(then) {
      begin();
      wait(() => {
        const unfinished = findUnfinished();
        waitedUntil = undefined;
        tracker.resume();
        then(unfinished);
      });
    },
    waitForRestarts(then) {
      const deadline = now() + patience;
      const check = () => (isRestarting() && now() < deadline ? after(CHECK_INTERVAL, check) : then());
      check();
    },
    hasNewMessage: () => tracker.list().some((work) => work.isMessage && isNew(work)),
    listAbandoned: (ns) =>
      (isRestarting() ? [] : tracker.list()).flatMap(({ receipt, changedAt, attempts = 0 }) =>
        receipt !== undefined && now() - changedAt >= ns && attempts < FAIR_ATTEMPTS ? receipt : [],
      ),
    setPatience: (ns) => void (patience = ns),
    findUnfinished,
  };
}
