import { FAULT_KINDS, type FaultKindOn } from '../../../history/fault-kinds.js';
import type { OperatorStep } from '../../../history/operator-steps.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import { addIfAbsent } from '../../../support/collections.js';
import type { AdapterFeatures, OperatorCall } from '../adapter/api/adapter-protocol.js';
import { type MemberFault, memberTimeoutOf } from '../adapter/api/members.js';
import { planMembers } from '../members/cluster-layout.js';
import type { MemberHost } from '../members/member-host.js';
import { membersOf } from '../members/section.js';
import type { AdapterCalls } from './adapter-calls.js';
import { createFailovers, type Failovers, type OperatorTask } from './failover.js';
import type { MemberStates } from './member-states.js';
import type { MemberReadiness } from './readiness.js';
import { createReplacements, type Replacements } from './replacements.js';
import { whyNotOperable } from './startup-plan.js';

/**
 * Performs the operator's faults. The steps of `failover` are in failover.ts, and those of `replace` in replacements.ts.
 *
 *     action:  call
 *     wipe:    kill, reinstall                  | start
 *     restart: stop                             | start
 *     upgrade: stop, change the settings        | start
 *     replace: leave, until that succeeds       | kill, reinstall, start, join, until that succeeds
 *
 * The bar is the end of the fault.
 */
export interface Operator extends Pick<Replacements, 'excuseExit' | 'findUnfinished' | 'noteRecovery'> {
  /** Calls `onBegun` once the steps before the bar are over, or `leave` has been tried once. */
  begin(fault: MemberFault, onBegun: () => void): OperatorProcedure;
  isUpgraded(member: string): boolean;
  failovers: Omit<Failovers, 'begin'> | undefined;
  /** Like AdapterCalls.findPersistentError. */
  findPersistentError(): string | undefined;
  /** Returns whether `leave` or `join` keeps failing, has never worked, and no other fault can be the cause. */
  isUnproven(): boolean;
}

export interface OperatorProcedure {
  end(): void;
  isDone(): boolean;
  /** The number of members on which it has succeeded. */
  countHits(): number;
}

export interface OperatorPorts extends Pick<AdapterCalls, 'call'>, Pick<MemberReadiness, 'waitForMember'> {
  states: MemberStates;
  features(): AdapterFeatures;
  isOver(): boolean;
  after(delay: number, action: () => void): void;
  /** Calls `then` once the changes to the members have taken effect. */
  whenChanged(then: () => void): void;
  /** Returns whether any other fault is active, or waits for the cluster to recover. */
  hasOtherFault(): boolean;
  hasHadOtherFault(): boolean;
}

/** A clean shutdown may write a checkpoint. */
const DEFAULT_STOP_TIMEOUT = '10s';
/** A call that a fault has swallowed must leave time for another within `members.timeout`. */
const CALLS_PER_TIMEOUT = 3;

export function createOperator(run: RunContext, host: MemberHost, ports: OperatorPorts): Operator {
  const { states, after, whenChanged } = ports;
  const plan = membersOf(run.scenario)!;
  const timeout = memberTimeoutOf(plan.members);
  const callTimeout = Math.ceil(timeout / CALLS_PER_TIMEOUT);
  const upgraded = new Set<string>();
  /** By the name of a function. */
  const worked = new Set<string>();
  const suspects = new Map<string, string>();
  const kill = (node: string) => states.apply({ do: 'kill', node });
  const start = (node: string) => states.apply({ do: 'start', node });
  const { now } = run.host;
  const replacements = createReplacements({ states, now, after, callTimeout, call, record, start, stop, reinstall });
  const failovers =
    host.failover &&
    createFailovers(host.failover, {
      timeout: callTimeout,
      record,
      after,
      afterDemotion: ({ group, from }, then) =>
        plan.members.groups![group]!.failover!.restart ? restartAndWait(from, then) : then(),
    });

  function record(step: OperatorStep, why?: string): void {
    run.record({ v: 'run', k: 'operator', ...(why !== undefined && { why }), body: JSON.stringify(step) });
  }

  function call(request: OperatorCall, then: (error: string | undefined) => void): void {
    const name = request.name ?? request.hook;
    const wasDisturbed = ports.hasOtherFault();
    ports.call(request, callTimeout, ({ error, isSuspect }) => {
      if (ports.isOver()) return;
      if (error === undefined) worked.add(name);
      else if (isSuspect && !wasDisturbed && !ports.hasOtherFault()) suspects.set(name, error);
      then(error);
    });
  }

  function stop(member: string, defaultSignal: 'SIGTERM' | 'SIGKILL', then: () => void): void {
    if (states.hasExited(member)) return then();
    const { group } = planMembers(plan).find(({ name }) => name === member)!;
    const { stopSignal: signal = defaultSignal, stopTimeout = plan.members.stopTimeout ?? DEFAULT_STOP_TIMEOUT } =
      group;
    states.stop(member, { signal, timeout: parseDuration(stopTimeout)! }, (isOverdue) => {
      if (ports.isOver()) return;
      if (isOverdue) record({ member, step: 'stop' }, `did not exit within ${stopTimeout} of ${signal} (stopTimeout)`);
      then();
    });
  }

  function restartAndWait(member: string, then: () => void): void {
    stop(member, 'SIGTERM', () => {
      start(member);
      whenChanged(() => ports.waitForMember(member, then));
    });
  }

  /** Only the last member stays down until the fault ends. */
  function restartInTurn([member, ...later]: readonly string[], task: OperatorTask, hadHit = false): void {
    const hasHit = hadHit || states.isRunning(member!);
    if (later.length > 0) restartAndWait(member!, () => restartInTurn(later, task, hasHit));
    else stop(member!, 'SIGTERM', () => whenChanged(() => restartAtEnd(member!, task, hasHit)));
  }

  function upgrade(member: string): void {
    if (addIfAbsent(upgraded, member)) host.upgrade(member);
    record({ member, step: 'upgrade' });
  }

  function reinstall(member: string, isJoining: boolean, then: () => void): void {
    kill(member);
    // An operator would not install the old release, which a cluster of upgraded members may refuse.
    if (isJoining && upgraded.size > 0 && !upgraded.has(member)) upgrade(member);
    host.reinstall(member, { isJoining, timeout }, (life) => {
      record({ member, step: 'wipe', life });
      whenChanged(then);
    });
  }

  function restartAtEnd(member: string, { begun, whenEnded, done }: OperatorTask, hasHit = true): void {
    whenEnded(() => {
      start(member);
      done(hasHit);
    });
    begun();
  }

  const procedures: Record<
    FaultKindOn<'operator'>,
    (member: string, task: OperatorTask, name: string, all: readonly string[]) => void
  > = {
    action: (member, { begun, done }, name) =>
      call({ hook: 'action', name, member }, (error) => {
        record({ member, step: 'action', name }, error);
        done(error === undefined);
        begun();
      }),
    replace: replacements.begin,
    restart: (_first, task, _name, all) => restartInTurn(all, task),
    failover: (_first, task, group, all) => failovers!.begin(group, all, task),
    wipe: (member, task) => reinstall(member, false, () => restartAtEnd(member, task)),
    upgrade: (member, task) =>
      stop(member, 'SIGKILL', () => {
        upgrade(member);
        whenChanged(() => restartAtEnd(member, task));
      }),
  };

  return {
    begin({ kind, members, options }, onBegun) {
      const isOneTask = FAULT_KINDS[kind].aims === 'group' || options?.rolling === true;
      const subjects = isOneTask ? members.slice(0, 1) : members;
      const beginning = new Set(subjects);
      const unfinished = new Set(subjects);
      let waiters: (() => void)[] | undefined = [];
      let hits = 0;
      const name = options?.name as string | undefined;
      for (const member of subjects) {
        const task: OperatorTask = {
          begun: () => beginning.delete(member) && beginning.size === 0 && onBegun(),
          whenEnded: (then) => (waiters === undefined ? then() : waiters.push(then)),
          done(hasSucceeded) {
            unfinished.delete(member);
            hits += Number(hasSucceeded);
          },
        };
        // The trigger may be a member's step, which must end first.
        after(0, () => {
          // Only a live run has faults that were not validated when the adapter was loaded.
          const refusal = whyNotOperable(kind, name, ports.features());
          if (refusal === undefined && !states.hasExited(member))
            return procedures[kind as FaultKindOn<'operator'>](member, task, name!, isOneTask ? members : [member]);
          if (refusal !== undefined)
            record({ member, step: name ? 'action' : 'leave', name }, `in "${name ?? 'leave'}": ${refusal}`);
          task.done(false);
          task.begun();
        });
      }
      return {
        end() {
          const due = waiters ?? [];
          waiters = undefined;
          for (const then of due) then();
        },
        isDone: () => unfinished.size === 0,
        countHits: () => hits,
      };
    },
    excuseExit: replacements.excuseExit,
    failovers,
    isUpgraded: (member) => upgraded.has(member),
    findUnfinished: replacements.findUnfinished,
    noteRecovery() {
      replacements.noteRecovery();
      for (const member of upgraded) host.noteExecutables?.(member);
    },
    findPersistentError() {
      const [name, text] = [...suspects].find(([one]) => !worked.has(one)) ?? [];
      return name && `"${name}" has never worked. It last failed ${text}`;
    },
    isUnproven: () => !ports.hasHadOtherFault() && replacements.listFailingHooks().some((hook) => !worked.has(hook)),
  };
}
