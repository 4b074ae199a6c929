import { healthCheckOf, type MembersPlan } from '../adapter/api/members.js';
import { planMembers } from '../members/cluster-layout.js';
import type { MemberHost } from '../members/member-host.js';
import type { AdapterCalls } from './adapter-calls.js';
import type { MemberStates } from './member-states.js';
import { pauseAfter } from './readiness.js';

/**
 * Polls the URL under `ready` after each start of a member, until a GET succeeds. The member then stays healthy until its next
 * start, so that no further request disturbs the run.
 */
export interface HealthWatch {
  noteStart(member: string): void;
  /** Returns what the member has yet to do. There is nothing if it is healthy, or has no such URL. */
  findProblem(member: string): string | undefined;
}

export interface HealthWatchPorts extends Pick<MemberHost, 'listListening'>, Pick<MemberStates, 'isRunning'> {
  call: AdapterCalls['call'];
  now(): number;
  after(delay: number, action: () => void): void;
}

/** In ns. The first request to a JVM may take seconds. */
const CHECK_TIMEOUT = 5e9;

export function createHealthWatch(plan: MembersPlan, ports: HealthWatchPorts): HealthWatch {
  const checks = new Map(planMembers(plan).map(({ name, group }) => [name, healthCheckOf(group)]));
  /** The latest start of each member that is not healthy yet. */
  const pending = new Map<string, { since: number; lastError: string }>();

  function noteStart(member: string): void {
    const check = checks.get(member);
    if (check === undefined) return;
    const start = { since: ports.now(), lastError: 'it does not listen' };
    const isCurrent = () => pending.get(member) === start && ports.isRunning(member);
    const pollLater = () => ports.after(pauseAfter(ports.now() - start.since), poll);
    function poll(): void {
      if (!isCurrent()) return;
      if (!ports.listListening().includes(member)) return pollLater();
      const request = { hook: 'check-health', member, ...check!, timeoutMs: CHECK_TIMEOUT / 1e6 } as const;
      ports.call(request, 2 * CHECK_TIMEOUT, ({ error }) => {
        if (!isCurrent()) return;
        if (error === undefined) return void pending.delete(member);
        start.lastError = error;
        pollLater();
      });
    }
    pending.set(member, start);
    pollLater();
  }

  return {
    noteStart,
    findProblem(member) {
      const start = pending.get(member);
      return start && `${member} must answer GET ${checks.get(member)!.http} (ready), but ${start.lastError}`;
    },
  };
}
