import { SystemFileError } from '../../support/user-code/system-file-error.js';
import type { PendingTimer } from '../host.js';
import { integerIn, keyedRandom } from '../node-api/random.js';
import type { EventQueue } from './event-queue.js';
import type { IncarnationContext, SimulatedCode } from './incarnation.js';

/** Decides when the code of one incarnation runs: after the wait in its inbox, outside pauses, and not after its end. */
export interface NodeScheduler extends Pick<IncarnationContext, 'allowCall' | 'runCallback' | 'after'> {
  /** Puts a message into the inbox, where it waits for a random time, in FIFO order. */
  deliver: SimulatedCode['consume'];
  listTimers(): PendingTimer[];
  setPaused(paused: boolean): void;
  /** Runs the callbacks that came due during a pause. */
  runDeferred(): void;
  /** Crashes the node after a small random number of context calls, or after MAX_CRASH_DELAY at the latest. */
  crashSoon(): void;
}

interface ScheduledNode extends Pick<IncarnationContext, 'node' | 'incarnation' | 'seed'> {
  /** See SimulatorOptions.inbox. */
  inbox: number;
  code(): SimulatedCode;
  isAlive(): boolean;
  crash(): void;
}

/** After `kill soon`, a node makes at most this many more context calls and runs for at most this many more ns. */
const MAX_CALLS_BEFORE_CRASH = 4;
const MAX_CRASH_DELAY = 2_000_000;

export function createNodeScheduler(
  queue: EventQueue,
  { node, incarnation, seed, inbox, code, isAlive, crash }: ScheduledNode,
): NodeScheduler {
  const inboxLag = keyedRandom(seed, 'inbox lag', `${node}.${incarnation}`);
  const deferred: (() => void)[] = [];
  let isPaused = false;
  /** Context calls left before a pending crash. Undefined if no crash is pending. */
  let callsLeft: number | undefined;
  /** The time at which the latest delivery will be consumed. */
  let busyUntil = 0;
  /** May still have timers that are over. They are dropped when the list has reached `pruneAt`. */
  let timers: (PendingTimer & { timer: { isCanceled: boolean } })[] = [];
  let pruneAt = 0;

  function listTimers() {
    timers = timers.filter(({ due, timer }) => due > queue.now() && !timer.isCanceled);
    pruneAt = 2 * timers.length + 64;
    return timers;
  }

  function runCallback(action: () => void): void {
    if (!isAlive()) return;
    if (isPaused) return void deferred.push(action);
    try {
      action();
    } catch (error) {
      // A node's send may reach a client at once. An error in the client is not the node's.
      if (error instanceof SystemFileError) throw error;
      code().handleError(error);
    }
  }

  return {
    runCallback,
    listTimers,
    allowCall() {
      if (!isAlive()) return false;
      if (callsLeft === undefined || callsLeft-- > 0) return true;
      crash();
      return false;
    },
    after(delay, action) {
      // A timer that comes due during a pause is deferred, and an earlier deferred callback may still cancel it.
      const timer = queue.schedule(queue.now() + delay, () =>
        runCallback(isPaused ? () => timer.isCanceled || action() : action),
      );
      if (delay > 0 && timers.push({ due: queue.now() + delay, delay, timer }) > pruneAt) listTimers();
      return timer;
    },
    deliver(delivery, payload) {
      busyUntil = Math.max(busyUntil, queue.now() + integerIn(inboxLag(delivery), 0, inbox));
      queue.schedule(busyUntil, () => runCallback(() => code().consume(delivery, payload)));
    },
    setPaused: (paused) => void (isPaused = paused),
    runDeferred() {
      for (const action of deferred.splice(0)) runCallback(action);
    },
    crashSoon() {
      const calls = integerIn(keyedRandom(seed, 'fall', node)(incarnation), 0, MAX_CALLS_BEFORE_CRASH);
      if (calls === 0 || isPaused) return crash();
      callsLeft ??= calls;
      queue.schedule(queue.now() + MAX_CRASH_DELAY, crash);
    },
  };
}
