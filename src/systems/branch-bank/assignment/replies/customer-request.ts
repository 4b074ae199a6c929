/** What a customer asks of a branch, and what the output tells of the answer. */
export interface CustomerRequest {
  customer: string;
  /** Place of the branch among all, from 0, and its name. */
  branch: number;
  at: string;
  interface: 'query' | 'deposit' | 'withdraw';
  /** By how much it changes the account if it is applied; 0: a query. */
  change: number;
  tx: string;
  /** Whether it was carried out for certain; else nobody knows. */
  hasReply: boolean;
  /** As told; undefined: it is not. */
  result: 'applied' | 'refused' | undefined;
  balance: number | undefined;
  line: number | undefined;
}

/** All that customers ask, each in his own order. */
export interface CustomerSessions {
  initialBalance: number;
  /** How many there are. */
  branches: number;
  sessions: readonly (readonly CustomerRequest[])[];
}
