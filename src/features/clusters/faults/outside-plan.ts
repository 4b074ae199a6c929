import type { EndSlowFault } from '../../../run/relay/slow-faults.js';
import type { Fault, FaultTargets } from '../../../system/faults/fault.js';
import type { ReplyChoice } from '../../simulators/network/reply-choice.js';
import type { MemberFault } from '../adapter/api/members.js';

/** A scenario's `outside` section, merged with its system's and with the defaults filled in. */
export interface OutsidePlan {
  /** What the files list for the nodes. The commands get these variables too. */
  inheritEnv?: readonly string[];
  setup?: OutsideCommand;
  teardown?: OutsideCommand;
  /** The values may refer to variables, and may hold passwords. So may the targets of `proxies`. */
  environment: Record<string, string>;
  proxies: Record<string, string>;
  faults: Record<string, { begin: OutsideCommand; end?: OutsideCommand }>;
  /** The time limit of each command, in ns. */
  timeout: number;
  parallel: boolean;
}

/** Returns the plan of an `outside` section that is empty. */
export function createEmptyOutsidePlan(): OutsidePlan {
  return { environment: {}, proxies: {}, faults: {}, timeout: 60e9, parallel: false };
}

export interface OutsideCommand {
  /** A shell command. It may hold a password, so it is never printed or recorded. */
  text: string;
  /** The working directory, as an absolute path. */
  folder: string;
}

/** A fault of an outside system. `name` is that of the user's fault for `command`, and otherwise that of a proxy. */
export interface OutsideAction extends ReplyChoice {
  kind: 'command' | 'cut' | 'stall' | 'lose-reply';
  name: string;
}

/** A fault that may act on a system outside the run. */
export interface OutsideFault<Options> extends Fault<Options> {
  actsOutside: true;
  /** Returns what the fault does to that system, or undefined if these options name only members. */
  outside(options: Options): OutsideAction | undefined;
}

export function isOutsideFault<Options>(fault: Fault<Options>): fault is OutsideFault<Options> {
  return 'outside' in fault;
}

/** Applies faults to a system outside the run. Unlike other faults, these take time to begin and to end. */
export interface OutsideFaults {
  /** Begins a fault, and calls `onBegun` once it is in effect. Returns the function that ends it. */
  begin(action: OutsideAction, onBegun: () => void): EndSlowFault;
}

/** Follows the faults on the members of a cluster, which take time too. The last one ends only when the cluster has recovered. */
export interface MemberFaults {
  /** Like OutsideFaults.begin. It is called before the fault's actions are applied, and so is the function that it returns. */
  begin(fault: MemberFault, onBegun: () => void): EndSlowFault;
}

/** Returns the names that faults may refer to. */
export function outsideTargetsOf(plan: OutsidePlan | undefined): FaultTargets['outside'] {
  return plan && { faults: Object.keys(plan.faults), proxies: Object.keys(plan.proxies) };
}
