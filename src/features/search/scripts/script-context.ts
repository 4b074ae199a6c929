import type { Scenario } from '../../../scenario/scenario.js';
import type { SearchSetup } from '../../../system/system.js';

/** How a script reaches the state in which an update does its work. For `cancel`, that may be `{after: ['book']}`. */
export interface Preparation {
  /** The updates to send first. */
  after: readonly string[];
  /** Chooses the arguments: 0 gives each the lowest value of its range, and a number just below 1 the highest. */
  choice?: number | undefined;
  /** Set if the update works only before the background work of the last one in `after`, so that no wait may come between them. */
  isPrompt?: boolean | undefined;
}

/** Whether a second user can repeat the preparation of an update with the `same` arguments as the first, with `other` ones, or not at all. */
export type SecondUserArguments = 'same' | 'other' | 'none';

/** The maps are by the name of the update that is prepared. */
interface Preparations {
  /** For an update that does not work in the initial state: `cancel` is refused unless it follows `book`. */
  needed: ReadonlyMap<string, Preparation>;
  /** For one that works there, but has a second path: `close-account` also pays out the balance if it follows `deposit`. */
  further: ReadonlyMap<string, Preparation>;
  /** For one that has several users. */
  secondUser?: ReadonlyMap<string, SecondUserArguments>;
}

/** What it takes to write a script: a short list of requests and waits that exercises operations without faults. */
export interface ScriptContext {
  /** A scenario that serves as the template. It names the system, its members and its mix of operations. */
  pilot: Scenario;
  /** What the system allows its clients, such as the range of amounts, or whether a client may change members. */
  setup: SearchSetup;
  /** Whether only a leader may serve a request, so that each member must be tried. */
  hasLeader: boolean;
  /**
   * How long a script waits for background work, as durations such as `2s`: `between` two operations, after the `last`, and after
   * the update that gives a read something to find (`prepared`).
   */
  waits: { between: string; last: string; prepared?: string };
  /** The operations whose steps are needed. By default, all. */
  observed?: readonly string[] | undefined;
  /** Absent until the scripts have been traced. */
  preparations?: Preparations | undefined;
}
