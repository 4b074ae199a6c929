/** The first and the last line of an output that show something. */
export type PrintedLines = readonly [first: number, last: number];

/** Replicas that must be up to date print different balances for the same account. */
export interface PrintedDisagreement {
  account: string;
  /** Each balance with the replicas that print it. */
  balances: { balance: number; replicas: string[] }[];
  /** The other accounts on which replicas disagree at that point. */
  otherAccounts: string[];
  lines: PrintedLines;
}

/** Accounts that have exchanged money only with each other are printed with another total than they began with. */
export interface PrintedTotal {
  total: number;
  expected: number;
  /** Absent for a snapshot, which has all accounts and the money in flight between them. */
  accounts?: string[];
  /** If replicas disagree: the one whose balances were added up. */
  replica?: string;
  lines: PrintedLines;
}

/** What is wrong with the balances of an assignment output, in any order of its operations. Only the first of each is kept. */
export interface PrintedDamage {
  disagreement?: PrintedDisagreement | undefined;
  wrongTotal?: PrintedTotal | undefined;
}
