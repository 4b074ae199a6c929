import type { AdapterCalls } from './adapter-calls.js';

/** Follows the leader of a cluster, or of one shard, by asking the adapter or from the members' own events. */
export interface LeaderWatch {
  /** Asks once. `problem` says why no leader is known. */
  ask(then: (problem: string | undefined) => void): void;
  /** Notes a member's `lead` or `resign` event. The latest `lead` wins. */
  claim(member: string, isLeader: boolean): void;
  isKnown(): boolean;
  /** Returns whether no leader is known, or a fault may be about to depose it. */
  isInDoubt(): boolean;
  /** Reports a change since the last report as local events, so that faults can use it. */
  report(): void;
}

export interface LeaderWatchPorts {
  call: AdapterCalls['call'];
  isRunning(member: string): boolean;
  isImpaired(member: string, peers: readonly string[]): boolean;
  report(member: string, kind: 'lead' | 'resign'): void;
  abort(problem: string): void;
}

/** A query to a member that is paused or cut off may never return. */
const CALL_TIMEOUT = 2e9;

export function createLeaderWatch(
  shard: string | undefined,
  members: readonly string[],
  ports: LeaderWatchPorts,
): LeaderWatch {
  let named: string | undefined;
  let reported: string | undefined;

  return {
    ask(then) {
      ports.call({ hook: 'leader', shard }, CALL_TIMEOUT, ({ value, error }) => {
        named = members.find((member) => member === value);
        if (named !== undefined) return then(undefined);
        if (value === undefined)
          return then(error ?? `in "leader": it returned no member${shard ? ` of ${shard}` : ''}`);
        const list = shard === undefined ? 'cluster.members' : `the members of its second argument, the shard ${shard}`;
        ports.abort(
          `the adapter's "leader" returned ${JSON.stringify(value)}, but must return one of ${list}, or its name (${members.join(', ')})`,
        );
      });
    },
    claim(member, isLeader) {
      if (isLeader && members.includes(member)) named = member;
      else if (named === member) named = undefined;
    },
    isKnown: () => named !== undefined,
    isInDoubt: () =>
      named === undefined ||
      ports.isImpaired(
        named,
        members.filter((member) => member !== named),
      ),
    report() {
      // The answer may be older than a crash.
      if (named !== undefined && !ports.isRunning(named)) named = undefined;
      if (named === reported) return;
      const previous = reported;
      reported = named;
      if (previous !== undefined) ports.report(previous, 'resign');
      if (named !== undefined) ports.report(named, 'lead');
    },
  };
}

/** What has happened since the adapter last answered who leads. */
interface LeaderSituation {
  /** How often a query has been considered, including this time. */
  intervals: number;
  isInDoubt: boolean;
  /** The number of operations that are in progress or have completed, and of those that have succeeded. */
  requests: number;
  successes: number;
  /** Whether a fault has begun or ended. */
  hasHadChange: boolean;
}

const INTERVALS_PER_QUERY = { routine: 10, disturbed: 3 };

/**
 * A query costs as much as several operations, so a simulation asks in every interval only while a new leader is likely. That
 * does not depend on the faults still to come, so a run stays the same when the shrinker removes them.
 */
export function isLeaderQueryDue(situation: LeaderSituation): boolean {
  const { intervals, isInDoubt, requests, successes, hasHadChange } = situation;
  if (isInDoubt && (requests === 0 || successes > 0)) return true;
  return intervals >= INTERVALS_PER_QUERY[isInDoubt || hasHadChange ? 'disturbed' : 'routine'];
}
