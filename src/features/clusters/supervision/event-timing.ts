import type { MutualExclusionSpec } from '../../../history/lock-spec.js';
import type { MemberHost, MemberLine } from '../members/member-host.js';

/**
 * Finds the earliest time at which the action behind a member's event may have happened. An event thus has an interval, which ends
 * when it is read. Two events are ordered if their intervals do not overlap, or if one member wrote both to its event file. A printed
 * line has a longer interval than a line of that file, because the program may print it late. All times are in ns.
 */
export interface EventTiming {
  /** Must be called before the host is asked for new events. */
  beginPoll(): void;
  stalled(member: string, duration: number): void;
  /** Must be called once for each event, in order. */
  earliestOf(line: MemberLine, kind: string): number;
}

/** Other threads may run between an action and the line that describes it. */
const SIMULATED_PRINT_DELAY = 5e6;
/** In real time nothing shows how long a thread had to wait, and a line also passes through a terminal. */
const REAL_PRINT_DELAY = 1e9;

export function createEventTiming(
  now: () => number,
  exchanges: MemberHost['exchanges'],
  lock: MutualExclusionSpec | undefined,
): EventTiming {
  const stalls = new Map<string, { from: number; until: number }>();
  /** How many locks each incarnation holds. */
  const held = new Map<string, number>();
  let previousPoll = 0;
  let currentPoll = 0;
  const recentStallOf = (member: string) => {
    const stall = stalls.get(member);
    return stall !== undefined && now() <= stall.until + SIMULATED_PRINT_DELAY ? stall : undefined;
  };

  return {
    beginPoll() {
      [previousPoll, currentPoll] = [currentPoll, now()];
    },
    stalled(member, duration) {
      const { from = now(), until = 0 } = recentStallOf(member) ?? {};
      stalls.set(member, { from, until: Math.max(until, now() + duration) });
    },
    earliestOf({ member, life, isPrinted }, kind) {
      if (exchanges === undefined) return previousPoll - (isPrinted ? REAL_PRINT_DELAY : 0);
      const holder = `${member} ${life}`;
      const locks = held.get(holder) ?? 0;
      // A lease is entered again for each renewal.
      if (kind === lock?.enter && (locks === 0 || lock.lease !== undefined)) exchanges.restart(member);
      if (kind === lock?.enter || kind === lock?.leave)
        held.set(holder, Math.max(0, locks + (kind === lock.enter ? 1 : -1)));
      if (!isPrinted) return now();
      // Such a line often follows the replies to what it describes.
      const exchange = kind === lock?.leave || kind === 'send' ? exchanges.startOf(member) : undefined;
      return Math.min(exchange ?? Infinity, (recentStallOf(member)?.from ?? now()) - SIMULATED_PRINT_DELAY);
    },
  };
}
