/** A customer's request, together with the reply that the output shows for it. */
export interface CustomerRequest {
  customer: string;
  /** The zero-based index of the branch. `at` is its name. */
  branch: number;
  at: string;
  interface: 'query' | 'deposit' | 'withdraw';
  /** The change to the balance if the request is applied, or 0 for a query. */
  change: number;
  tx: string;
  /** Whether the request is known to have completed. Otherwise it may or may not have been applied. */
  hasReply: boolean;
  /** The printed result, or undefined if the output has none. */
  result: 'applied' | 'refused' | undefined;
  balance: number | undefined;
  line: number | undefined;
}

/** The requests of all customers, each session in program order. */
export interface CustomerSessions {
  initialBalance: number;
  /** The number of branches. */
  branches: number;
  sessions: readonly (readonly CustomerRequest[])[];
  /** Orders in which the customers may have run one request at a time. Each names the session of every request. */
  likelyOrders?: readonly (readonly number[])[];
}
