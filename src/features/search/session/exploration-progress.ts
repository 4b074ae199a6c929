import type { BehaviourGrowth } from '../explore/behaviours.js';

// The library publishes this type, so this file must not import any that needs the types of Node.js.

/** How far a search has got, beyond the number of its seeds. `--json` and the library have these fields. */
export interface ExplorationProgress {
  behaviours: BehaviourGrowth;
  /** The number of runs in which nodes reported each `reached` name. */
  reached: Record<string, number>;
  /** The names that were declared with `hit: false`, and that no run reached. */
  unreached: string[];
  /** The runs in which the faults left too little to check. */
  starved: number;
  /** The runs that had less load, because a check could not decide the full one. */
  smaller: number;
  /** The kinds of fault that were planned, but affected nothing in any run. */
  neverFired: string[];
  /** The longest time for which a node or member was stopped or cut off. A pass says nothing about longer timeouts. */
  longestOutageMs: number;
}

/** Something without which reruns of a failure passed. */
export interface FailureNeed {
  /** `power-loss`, `reorder`, `skew` or `duplicate`, or `nodes` for more than one node. */
  kind: string;
  /** The number of reruns that passed. None violated the rule. */
  reruns: number;
  /** False if the reruns may have passed only because their timing or their scenarios differed. */
  conclusive: boolean;
  /** The sentence in the report. */
  summary: string;
}

/** A kept file in the folder of `--known`. */
export interface KeptFailureState {
  file: string;
  /** Whether the file still shows its finding, now passes, or does neither. */
  state: 'open' | 'resolved' | 'unknown';
  /** The findings that count as known because of it. */
  signatures: string[];
  /** The number of seeds that had them. */
  runs: number;
  /** Why it is unknown, such as that it now fails in another way. */
  because?: string;
}
