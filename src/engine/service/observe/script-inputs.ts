import type { SearchSetup } from '../../../systems/api/system.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { OperationRow } from '../model/operation-row.js';

/** How a script reaches the state in which an update does its work. */
export interface Preparation {
  /** The updates to send first. */
  after: readonly string[];
  /** Chooses the arguments: 0 gives each the lowest value of its range, and a number just below 1 the highest. */
  choice?: number | undefined;
}

type Preparations = ReadonlyMap<string, Preparation>;

/** What it takes to write a script: a short list of requests and waits that exercises operations without faults. */
export interface ScriptInputs {
  /** A scenario that serves as the template. It names the system, its members and its mix of operations. */
  pilot: Scenario;
  setup: SearchSetup;
  /** Whether only a leader may serve a request, so that each member must be tried. */
  hasLeader: boolean;
  /** How long a script waits for background work: between two operations, after the last, and after those that prepare a read. */
  waits: { between: string; last: string; prepared?: string };
  /** The operations whose steps are needed. By default, all. */
  observed?: readonly string[] | undefined;
  /** Set if only the comparison uses the traces. It sees in the state itself whether an update has done anything. */
  isComparedOnly?: boolean;
  /** Set if the scripts run one after another on the same members. */
  sharesMembers?: boolean | undefined;
  /** Set for `conform --dry-run`. Its scripts take turns on one start of the members, and in real time do not wait for late work. */
  isDryRun?: boolean | undefined;
  /** Gets the row of each operation, as soon as it is known. */
  onOperation?: ((row: OperationRow) => void) | undefined;
  /**
   * By update: the state that it needs, and a further one in which it behaves differently. Known only after tracing.
   */
  preparations?: { needed: Preparations; further: Preparations } | undefined;
}
