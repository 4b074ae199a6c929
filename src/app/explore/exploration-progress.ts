import type { BehaviourGrowth } from '../../engine/explore/behaviours.js';

// The library publishes this type, so this file must not import any that needs the types of Node.js.

/** How far a search has got, beyond the number of its seeds. `--json` and the library have these fields. */
export interface ExplorationProgress {
  behaviours: BehaviourGrowth;
  /** The number of runs in which nodes reported each `reached` name. */
  reached: Record<string, number>;
  /** The runs in which the faults left too little to check. */
  starved: number;
  /** The kinds of fault that were planned, but affected nothing in any run. */
  neverFired: string[];
}
