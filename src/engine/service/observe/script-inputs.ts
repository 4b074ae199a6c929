import type { SearchSetup } from '../../../systems/api/system.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { OperationRow } from '../model/operation-row.js';

/** How a script reaches the state in which an update does its work. */
export interface Preparation {
  /** The updates to send first. */
  after: readonly string[];
  /** A number in [0, 1) that replaces all of the script's shared draws. */
  choice?: number | undefined;
}

type Preparations = ReadonlyMap<string, Preparation>;

export interface ScriptInputs {
  /** Names the system, its members and its mix. */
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
  /** See `FoundPreparations`. Finding them takes the traffic. */
  preparations?: { needed: Preparations; further: Preparations } | undefined;
}
