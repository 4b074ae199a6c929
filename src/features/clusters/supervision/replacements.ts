import { summarizeExit } from '../../../../checkers/more/protocol/exit-summary.js';
import type { OperatorStep } from '../../../history/operator-steps.js';
import type { OperatorCall } from '../adapter/api/adapter-protocol.js';
import type { OperatorTask } from './failover.js';
import type { MemberStates } from './member-states.js';
import { pauseAfter } from './readiness.js';

/** Replaces members with new machines. A member is never wiped before it has left, because it would still count as a voter. */
export interface Replacements {
  begin(member: string, task: OperatorTask): void;
  /** Returns whether a replacement explains this exit. The member then restarts, unless it has left. */
  excuseExit(member: string, why: string): boolean;
  /** Returns what an unfinished replacement waits for, as a sentence. */
  findUnfinished(): { member: string; observed: string } | undefined;
  /** Called when the cluster serves requests again, with all its members. */
  noteRecovery(): void;
  listFailingHooks(): ('leave' | 'join')[];
}

interface ReplacementPorts {
  states: MemberStates;
  now(): number;
  after(delay: number, action: () => void): void;
  callTimeout: number;
  call(request: OperatorCall, then: (error: string | undefined) => void): void;
  record(step: OperatorStep, why?: string): void;
  start(member: string): void;
  stop(member: string, signal: 'SIGKILL', then: () => void): void;
  reinstall(member: string, isJoining: boolean, then: () => void): void;
}

interface Replacement {
  /** `joined` lasts until the cluster has recovered. */
  phase: 'leaving' | 'left' | 'joining' | 'joined' | 'over';
  /** Whether a call of `leave` has failed, and so may still take effect after `join`. */
  mayLeaveLater: boolean;
  isRejoining?: boolean;
  /** Whether it has exited after leaving, and stays down until it joins. */
  hasExited?: boolean;
  /** The count of the member's starts at its first one with the new folder, and when that process exited by itself. */
  firstStart?: number;
  refusedAt?: number;
  lastError?: string | undefined;
  lastExit?: string;
  /** The later replacements of the member. */
  queue: (() => void)[];
}

/** A server may refuse to start before it has been added. As under a service manager, it restarts after this many ns. */
const RESTART_DELAY = 1e9;
const REJOIN_INTERVAL = 1e9;

export function createReplacements(ports: ReplacementPorts): Replacements {
  const { states, now, after, callTimeout, call, record, start, stop, reinstall } = ports;
  const replacements = new Map<string, Replacement>();

  /** Repeats a call until it succeeds, or `onError` returns false. The history has each new error. */
  function insist(hook: 'leave' | 'join', member: string, onError: () => boolean, then: () => void): void {
    const replacement = replacements.get(member)!;
    const since = now();
    const attempt = () =>
      call({ hook, member }, (error) => {
        if (error === undefined || error !== replacement.lastError) record({ member, step: hook }, error);
        replacement.lastError = error;
        if (error === undefined) return then();
        if (onError()) after(pauseAfter(now() - since), attempt);
      });
    attempt();
  }

  function replace(member: string, task: OperatorTask): void {
    const previous = replacements.get(member);
    const { mayLeaveLater = false, queue = [] } = previous ?? {};
    if (previous !== undefined && (previous.isRejoining || !hasJoined(previous))) {
      queue.push(() => replace(member, task));
      return task.begun();
    }
    const replacement: Replacement = { phase: 'leaving', mayLeaveLater, queue };
    replacements.set(member, replacement);
    const onLeaveError = () => {
      replacement.mayLeaveLater = true;
      task.begun();
      return true;
    };
    insist('leave', member, onLeaveError, () => {
      replacement.phase = 'left';
      task.whenEnded(() => reinstall(member, true, join));
      task.begun();
    });
    function join(): void {
      replacement.phase = 'joining';
      // The exit and the kill each keep the member down.
      if (replacement.hasExited) start(member);
      replacement.firstStart = states.countStarts(member) + 1;
      start(member);
      insist('join', member, onJoinError, () => {
        replacement.phase = 'joined';
        task.done(true);
        if (replacement.mayLeaveLater) keepJoined(member, replacement);
        queue.shift()?.();
      });
    }
    // A member that has started before its peers knew of it may have stored the identity of its predecessor, as etcd does.
    function onJoinError(): boolean {
      if (now() < (replacement.refusedAt ?? Infinity) + callTimeout) return true;
      replacement.phase = 'over';
      replace(member, task);
      return false;
    }
  }

  /** Undoes a `leave` that takes effect late, as an operator would. */
  function keepJoined(member: string, replacement: Replacement): void {
    after(REJOIN_INTERVAL, () => {
      if (replacements.get(member) !== replacement) return;
      // The next replacement must not wipe a member that this call has added again.
      replacement.isRejoining = true;
      call({ hook: 'join', member }, () => {
        replacement.isRejoining = false;
        replacement.queue.shift()?.();
        keepJoined(member, replacement);
      });
    });
  }

  return {
    begin: replace,
    excuseExit(member, why) {
      const replacement = replacements.get(member);
      if (replacement === undefined || (replacement.phase === 'over' && !replacement.mayLeaveLater)) return false;
      record({ member, step: 'exit', hasJoined: hasJoined(replacement) }, why);
      replacement.lastExit = why;
      if (states.countStarts(member) === replacement.firstStart) replacement.refusedAt = now();
      const restart = () => {
        const current = replacements.get(member)!;
        if (current.phase === 'left') current.hasExited = true;
        else start(member);
      };
      stop(member, 'SIGKILL', () => after(replacement.phase === 'left' ? 0 : RESTART_DELAY, restart));
      return true;
    },
    findUnfinished() {
      const [member, replacement] = [...replacements].find(([, one]) => !hasJoined(one) || one.queue.length > 0) ?? [];
      if (member === undefined) return undefined;
      const { lastError, lastExit } = replacement!;
      const call = lastError ? `The adapter last failed ${lastError}` : 'Its replacement is not over';
      return { member, observed: lastExit ? `It last exited with ${summarizeExit(lastExit)}. ${call}` : call };
    },
    noteRecovery() {
      for (const replacement of replacements.values()) if (replacement.phase === 'joined') replacement.phase = 'over';
    },
    listFailingHooks: () =>
      [...replacements.values()]
        .filter(({ lastError }) => lastError !== undefined)
        .map(({ phase }) => (phase === 'leaving' ? 'leave' : 'join')),
  };
}

function hasJoined({ phase }: Replacement): boolean {
  return phase === 'joined' || phase === 'over';
}
