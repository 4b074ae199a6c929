/** A set of fault classes: those that a scenario injects, or those that a system tolerates. */
export interface Conditions {
  loss: boolean;
  duplication: boolean;
  reordering: boolean;
  crashes: boolean;
}

/** The faults that a system is designed for. */
export interface FaultModel extends Conditions {
  /** Whether clocks may be wrong. The default is false. */
  skew?: boolean;
  /** Whether a crash may lose unsynced writes. The default is true. */
  powerLoss?: boolean;
  /** Whether a member may restart with an empty folder. With `alone`, the others must be healthy until then. The default is false. */
  wipe?: boolean | 'alone';
}
