/** The settings of a Jepsen bank test, which its log does not record. */
export interface JepsenBankOptions {
  /** Jepsen's `:total-amount`. The default is the total of the first read. */
  totalAmount?: number;
  /** Jepsen's `:negative-balances?`. */
  negativeBalances?: boolean;
}

/** Facts about a test that its log does not record. */
export interface ImportOptions extends JepsenBankOptions {
  /** Whether keys had values before the log began. If absent, this is unknown. */
  preloaded?: boolean;
  /** The value of every register or map key before the log began, in EDN or JSON. */
  initial?: string;
  /** The meaning of a register read that returns nil. If absent, the format decides, or it is unknown. */
  nilReads?: NilReads;
  /** The key in `JEPSEN_WORKLOADS` that the selected model is for. It decides if the log fits several workloads. */
  workload?: string;
}

/** A read of nil either found the register absent, or has an unknown result and is ignored, as in Knossos. */
export const NIL_READS = ['absent', 'ignore'] as const;
export type NilReads = (typeof NIL_READS)[number];

/** The options of a Jepsen importer. */
export interface JepsenOptions extends ImportOptions {
  /** In Jepsen's console output, nil means absent, and a failed `cas` found a different value than it expected. */
  isConsoleOutput?: boolean;
}
