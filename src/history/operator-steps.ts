import type { History } from './history.js';

/** The body of an `operator` event: a step of one of the operator's faults is over. The event's `why` is its error. */
export interface OperatorStep {
  member: string;
  /** `exit` means that the member has exited by itself during its replacement, which is no violation. `stop` is recorded only if it fails. */
  step: 'action' | 'leave' | 'join' | 'wipe' | 'upgrade' | 'exit' | 'stop' | 'demote' | 'promote' | 'failover';
  /** The name of an action, or the group of a failover. */
  name?: string | undefined;
  /** For `wipe`: the first incarnation that has the new folder. */
  life?: number;
  /** For `exit`: whether `join` had succeeded. */
  hasJoined?: boolean;
}

/** A history may be malformed, so a field of another type is read as empty. */
export function readOperatorStep(history: Pick<History, 'body'>, row: number): Required<OperatorStep> {
  const { member, step, name, life, hasJoined } = history.body(row);
  return {
    member: typeof member === 'string' ? member : 'a member',
    step: step as OperatorStep['step'],
    name: typeof name === 'string' ? name : '',
    life: Number(life),
    hasJoined: hasJoined === true,
  };
}

/** Returns a sentence without a period. `error` is the event's `why`. */
export function describeOperatorStep({ member, step, name }: OperatorStep, error: string): string {
  const outcome = error === '' ? 'succeeds' : `fails, but may take effect (${error})`;
  switch (step) {
    case 'wipe':
      return `${member} gets a newly installed folder`;
    case 'upgrade':
      return `${member} has stopped, and gets the settings of the upgrade`;
    case 'stop':
      return `${member} ${error}, and is killed`;
    case 'failover':
      return `failover of ${name}: new connections reach ${member}, open ones the old, read-only primary`;
    case 'exit':
      return `${member} exits during its replacement (${error})`;
    case 'action':
      return `the action ${name} on ${member} ${outcome}`;
    default:
      return `"${step}" for ${member} ${outcome}`;
  }
}

/** Counts how often each member's folder was emptied. What a member had promised on one folder does not bind it on the next. */
export interface WipeCounter {
  add(step: OperatorStep): void;
  /** Returns the number of wipes before an incarnation, or by default all so far. */
  count(member: string, life?: number): number;
}

export function createWipeCounter(): WipeCounter {
  const firstLives = new Map<string, number[]>();
  return {
    add({ member, step, life }) {
      if (step === 'wipe') firstLives.set(member, [...(firstLives.get(member) ?? []), life!]);
    },
    count: (member, life = Infinity) => firstLives.get(member)?.filter((first) => first <= life).length ?? 0,
  };
}
