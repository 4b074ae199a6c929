import type { System } from '../../src/banks/system/system.js';

export type Fields = Record<string, unknown>;

/** An amount that goes from one account to another. In branch-bank, one of the two is outside the bank and undefined. */
export interface Move {
  from: string | undefined;
  to: string | undefined;
  amount: number;
  tx?: string;
}

/** A request as a step writes it. */
export interface Call {
  at: string;
  operation: string;
  args: Fields;
}

/** What the generator must know about a bank. Everything else comes from its `spec.json` and its operations. */
export interface EdgeProfile {
  // biome-ignore lint/suspicious/noExplicitAny: each system has its own configuration type.
  system: System<any>;
  /** The top-level keys of a small bank, without `config.initialBalance`. */
  setup: { nodes: { count: number }; config?: Fields; limits?: Fields };
  /** Three accounts. One node, or one cluster, serves the first two. A bank with a single account leaves the others undefined. */
  accounts: readonly [string, string | undefined, string | undefined];
  move(move: Move): Call;
  /** Returns a read that shows an account's balance once the bank has settled. */
  read(account: string): Call;
  /** Set if a correct node may fail any request, so that only the checkers can judge its results. */
  mayFail?: boolean;
  /** How long a script waits before its first request, so that the nodes can elect a leader. */
  warmUp?: string;
  /** The number of accounts that `n1` holds, if the bank has `dump`. */
  dumpSize?: number;
  /** The `workload` of the scenarios that have one, without its size. */
  load: Fields;
  /** What differs in it if there is only one node. */
  loneLoad?: Fields;
  /** The `config` for a number of nodes, if the default does not suit. */
  configFor?(nodes: number): Fields;
  /** The requirement under which each kind of scenario is filed. A kind without one is not generated. */
  requirements: Partial<Record<'zeroBalances' | 'oddIds' | 'lateRetries' | 'outcomes' | 'sizes', string>>;
  /** A valid body for each type of request whose fields are made invalid, one at a time. */
  requests: readonly { at: string; body: Fields }[];
  /**
   * What the specification says about a flaw, by `TYPE.FIELD` or `FIELD`, and optionally the flaw, as in `tx missing`. The default is the node protocol's
   * `malformed-request` with error 12.
   */
  invalid: Readonly<Record<string, InvalidRule>>;
  /** The errors that a correct node may return in place of any other, such as "temporarily unavailable". */
  alwaysAllowedCodes?: readonly number[];
}

export interface InvalidRule {
  requirement: string;
  codes?: readonly number[];
}
