import type { RunParts } from '../../../run/runner/participants.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import { membersOf } from '../members/section.js';
import { createLeaderWatch, isLeaderQueryDue, type LeaderWatch, type LeaderWatchPorts } from './leader-watch.js';

export interface LeaderPollingPorts extends LeaderWatchPorts {
  after(delay: number, action: () => void): void;
  lastFaultAt(): number;
  /** Whether the adapter can name the leader. */
  canAsk(): boolean;
  clients(): RunParts['clients'];
}

const REPORT_INTERVAL = 50e6;
const QUERY_INTERVAL = 200e6;

/** Creates a watch for the cluster or for each of its shards, and decides when each asks and reports. */
export function createLeaderPolling(run: RunContext, ports: LeaderPollingPorts) {
  const { after } = ports;
  const { shards } = run.header.spec.members!;
  const alwaysAsks = run.host.kind !== 'sim';
  const leaders = shards
    ? Object.entries(shards).map(([name, members]) => createLeaderWatch(name, members, ports))
    : [createLeaderWatch(undefined, membersOf(run.scenario)!.nodes, ports)];

  function keepWatching(leader: LeaderWatch): void {
    leader.report();
    if (ports.canAsk()) askWhenDue(leader);
    else after(REPORT_INTERVAL, () => keepWatching(leader));
  }

  function askWhenDue(leader: LeaderWatch): void {
    const clients = ports.clients();
    const since = run.host.now();
    const completed = clients.completedCount();
    const successes = clients.successCount();
    function check(intervals: number): void {
      const situation = {
        intervals,
        isInDoubt: leader.isInDoubt(),
        requests: clients.openCount() + clients.completedCount() - completed,
        successes: clients.successCount() - successes,
        // A member that returns from a fault may force an election a little later.
        hasHadChange: ports.lastFaultAt() > since - QUERY_INTERVAL,
      };
      if (alwaysAsks || isLeaderQueryDue(situation)) leader.ask(() => keepWatching(leader));
      else after(QUERY_INTERVAL, () => check(intervals + 1));
    }
    after(QUERY_INTERVAL, () => check(1));
  }

  return { leaders, keepWatching };
}
