/** Why a register is not linearizable. `task` and the other operations are indexes into the partition's operations. */
export type RegisterRefutation =
  /** Nothing that was invoked before `task` completed produces the value that it finds. */
  | { reason: 'never-written'; task: number }
  /**
   * `separator` shows another value, after every source of the value that `task` finds and before `task`. `earlierRead`
   * shows that the last of those sources had taken effect, if its own completion does not.
   */
  | {
      reason: 'overwritten';
      task: number;
      separator: number;
      lastSource: number | undefined;
      earlierRead: number | undefined;
    }
  /** A string that was appended once appears after two different prefixes, in one read or in two. */
  | { reason: 'appended-twice'; task: number; otherRead: number; appended: string }
  /**
   * The operations from the event `since` on have no order, whatever the value was then. The last orders failed when
   * `task` completed. Some of them failed because they lost the value that `starved` finds.
   */
  | { reason: 'no-order'; task: number; starved: number | undefined; since: number | undefined };
