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
}
