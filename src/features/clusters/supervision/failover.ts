import type { OperatorStep } from '../../../history/operator-steps.js';
import type { FailoverHost, PrimaryChange } from '../members/member-host.js';

/**
 * Switches the primary of a group to its next member.
 *
 *     demote, restart the old primary if the group asks for that, promote | move the name
 *
 * Other faults may interrupt a command, so it is repeated until it succeeds. The name moves last, which keeps clients from
 * writing to a member that is not yet the primary for good. The failovers of one group take turns.
 */
export interface Failovers {
  begin(group: string, members: readonly string[], task: OperatorTask): void;
  /** Returns the error of a command that is still being repeated, as a clause. */
  findFailure(): string | undefined;
  /** Returns whether a failover is under way, and has not failed. */
  isAdvancing(): boolean;
}

/** One member's part of an operator's fault, or all of it if the members depend on each other. */
export interface OperatorTask {
  begun(): void;
  /** Calls `then` once the fault has ended. */
  whenEnded(then: () => void): void;
  done(hasSucceeded: boolean): void;
}

interface FailoverPorts {
  /** For one command, in ns. */
  timeout: number;
  record(step: OperatorStep, why?: string): void;
  after(delay: number, action: () => void): void;
  afterDemotion(change: PrimaryChange, then: () => void): void;
}

const RETRY_DELAY = 1e9;

export function createFailovers(
  host: FailoverHost,
  { timeout, record, after, afterDemotion }: FailoverPorts,
): Failovers {
  /** The first of a group's tasks is under way. */
  const groups = new Map<string, { primary: number; tasks: OperatorTask[]; failure?: string | undefined }>();

  function insist(step: 'demote' | 'promote', change: PrimaryChange, then: () => void): void {
    const state = groups.get(change.group)!;
    const member = step === 'demote' ? change.from : change.to;
    host.run(step, change, timeout, (error) =>
      after(0, () => {
        const failure = error && `"${step}" of the group ${change.group} keeps failing for ${member} (${error})`;
        if (failure === undefined || failure !== state.failure) record({ member, step }, error);
        state.failure = failure;
        if (failure === undefined) return then();
        // A later step may have to end the fault that is in the way.
        state.tasks[0]!.begun();
        after(RETRY_DELAY, () => insist(step, change, then));
      }),
    );
  }

  function switchPrimary(group: string, members: readonly string[]): void {
    const state = groups.get(group)!;
    const task = state.tasks[0]!;
    const next = (state.primary + 1) % members.length;
    const change = { group, from: members[state.primary]!, to: members[next]! };
    function moveName(): void {
      host.moveName(change);
      record({ member: change.to, step: 'failover', name: group });
      state.primary = next;
      state.tasks.shift();
      task.done(true);
      if (state.tasks.length > 0) switchPrimary(group, members);
    }
    function onPromoted(): void {
      task.whenEnded(moveName);
      task.begun();
    }
    insist('demote', change, () => afterDemotion(change, () => insist('promote', change, onPromoted)));
  }

  return {
    begin(group, members, task) {
      const state = groups.getOrInsertComputed(group, () => ({ primary: 0, tasks: [] }));
      if (state.tasks.push(task) === 1) switchPrimary(group, members);
      else task.begun();
    },
    findFailure: () => [...groups.values()].find(({ failure }) => failure)?.failure,
    isAdvancing: () => [...groups.values()].some(({ tasks, failure }) => tasks.length > 0 && failure === undefined),
  };
}
