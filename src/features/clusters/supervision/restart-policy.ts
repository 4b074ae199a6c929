import { readExitStatus } from '../../../history/recorded-why.js';
import type { MemberStates } from './member-states.js';

/**
 * Starts a `supervised` member again when it exits, with Docker's back-off. A fault or a request may explain an exit. A member
 * that keeps exiting without either is in a crash loop, and its last exit then counts as if it had no supervisor. A run must not
 * end in the middle of a loop, so it waits until each restarted member has stayed up.
 */
export interface RestartPolicy {
  /** Returns false in a crash loop, and otherwise starts the member again. */
  restart(member: string, why: string): boolean;
  /** Returns the members that have exited, and have yet to start again. */
  listPending(): string[];
  /** Returns whether a restarted member has yet to stay up for long enough. */
  isUnstable(): boolean;
  /** Without a fault, new requests wait for a restart, which would otherwise use up a whole workload. */
  holdsRequests(): boolean;
}

export interface RestartPolicyPorts {
  states: Pick<MemberStates, 'stop' | 'apply' | 'isRunning'>;
  now(): number;
  after(delay: number, action: () => void): void;
  /** Returns a value that each fault and request changes, or undefined while a fault is active. */
  readActivity(): string | undefined;
  /** Returns when a fault last began or ended. */
  lastFaultAt(): number;
  /** Returns whether requests need not wait for a member that has restarted `uptime` ns ago. */
  isServing(member: string, uptime: number): boolean;
  /** `members.timeout`, in ns. */
  timeout: number;
}

interface LatestExit {
  activity: string | undefined;
  /** The number of exits with the same `activity`, and the time of the first. */
  count: number;
  since: number;
  delay: number;
  restartAt: number;
  stableAt: number;
}

const DELAY = { min: 100e6, max: 3.2e9 };
const STABLE_TIME = 10e9;
const MIN_LOOP_EXITS = 4;

export function createRestartPolicy(ports: RestartPolicyPorts): RestartPolicy {
  const { states, now, after, readActivity, isServing, timeout } = ports;
  const exits = new Map<string, LatestExit>();

  return {
    restart(member, why) {
      const last = exits.get(member);
      const activity = readActivity();
      const uptime = now() - (last?.restartAt ?? 0);
      // A worker may end after a fixed time, to free its memory.
      const isRecycled = uptime > STABLE_TIME && readExitStatus(why) === 'code 0';
      const isRepeated = activity !== undefined && activity === last?.activity && !isRecycled;
      const [count, since] = isRepeated ? [last.count + 1, last.since] : [1, now()];
      // The loop must be found before a wait for the member times out.
      if (count >= MIN_LOOP_EXITS && now() - since >= timeout / 2) {
        exits.delete(member);
        return false;
      }
      const backsOff = last !== undefined && uptime < STABLE_TIME && (isRepeated || activity === undefined);
      const delay = backsOff ? Math.min(2 * last.delay, DELAY.max) : DELAY.min;
      const restartAt = now() + delay;
      // An exit that no fault explains may come from a timer, so the member must outlast its previous uptime.
      const isUnprovoked = activity !== undefined && ports.lastFaultAt() < now() - uptime;
      const suspectedPeriod = isUnprovoked ? Math.min(uptime, timeout) : 0;
      const stableAt = restartAt + (isRecycled ? DELAY.min : STABLE_TIME + (isRepeated ? uptime : suspectedPeriod));
      exits.set(member, { activity, count, since, delay, restartAt, stableAt });
      states.stop(member, { signal: 'SIGKILL', timeout }, () =>
        after(delay, () => states.apply({ do: 'start', node: member })),
      );
      return true;
    },
    listPending: () => [...exits.keys()].filter((member) => !states.isRunning(member)),
    holdsRequests: () =>
      [...exits].some(
        ([member, { restartAt }]) => now() < restartAt + STABLE_TIME && !isServing(member, now() - restartAt),
      ) && readActivity() !== undefined,
    isUnstable: () => [...exits.values()].some(({ stableAt }) => now() < stableAt) && readActivity() !== undefined,
  };
}
