import type { Header } from '../../history/header.js';
import type { SingleRequestOperation } from '../workload/operation.js';
import type { ClientSession, OperationCompletion } from '../workload/session.js';

/** A transaction whose outcome its client never learned, and the nodes that may know it. */
export interface UnresolvedTransaction {
  tx: string;
  nodes: readonly string[];
}

/** What the harness knows about the nodes' ability to reply. */
export interface NodeLiveness {
  /** See FailureDetector.isSuspected. */
  isSuspected(node: string): boolean;
  /** Returns true if no fault could currently keep the node from replying. */
  isUndisturbed(node: string): boolean;
}

/**
 * Reads every account at every node, then queries the outcome of every unresolved transaction. The requests are recorded
 * as operations of the harness's own client. Outcome queries skip suspected nodes, and nodes that have already timed out
 * with no fault to explain it, because each query would cost a full timeout.
 */
export function runFinalReads(
  harness: ClientSession,
  { nodes, accounts }: Pick<Header, 'nodes' | 'accounts'>,
  unresolved: readonly UnresolvedTransaction[],
  { isSuspected, isUndisturbed }: NodeLiveness,
  done: () => void,
): void {
  const maxPages = Object.keys(accounts).length + EXTRA_PAGES;
  const toRead = [...nodes];
  const queries = unresolved.flatMap(({ tx, nodes: targets }) => targets.map((at) => ({ tx, at })));
  const unresponsive = new Set<string>();
  const client: Pick<ClientSession, 'perform'> = {
    perform: (request, then) =>
      harness.perform(request, (completion) => {
        if (completion?.timedOut === true && isUndisturbed(request.at)) unresponsive.add(request.at);
        then(completion);
      }),
  };
  function next(): void {
    const node = toRead.shift();
    if (node !== undefined) return readAccounts(client, node, maxPages, next);
    let query = queries.shift();
    while (query !== undefined && (unresponsive.has(query.at) || isSuspected(query.at))) query = queries.shift();
    if (query === undefined) return done();
    const { at, tx } = query;
    client.perform({ at, name: 'outcome', operation: outcome, arguments: { tx } }, next);
  }
  next();
}

/** Pages allowed beyond one per known account. This bounds the read if a node keeps inventing accounts. */
const EXTRA_PAGES = 1000;

/**
 * Reads pages until one is marked as the last or contains no new account. Nodes may order accounts as they like, so that
 * is the only way to detect a node that makes no progress. The last reply shows checkers whether the read was complete.
 */
function readAccounts(harness: Pick<ClientSession, 'perform'>, at: string, maxPages: number, done: () => void): void {
  const known = new Set<unknown>();
  let pages = 0;
  const readPage = (args: Record<string, unknown>): void =>
    harness.perform({ at, name: 'dump', operation: dump, arguments: args }, (completion) => {
      const before = known.size;
      const accounts = accountNames(completion);
      for (const account of accounts) known.add(account);
      const isLast = completion?.result.more !== true || known.size === before || ++pages >= maxPages;
      if (isLast) done();
      else readPage({ after: accounts.at(-1) });
    });
  readPage({});
}

/** Returns the account names in a page. A user's node may return entries of any shape. */
function accountNames(completion: OperationCompletion | undefined): string[] {
  const entries = (completion?.result.accounts ?? []) as ({ account?: unknown } | null)[];
  return entries.map((entry) => entry?.account).filter((account) => typeof account === 'string');
}

/**
 * Reads a node's accounts: `dump {after?}` -> `dump_ok {accounts: [{account, version, balance}], more, held?}`. Balances
 * exclude transactions that may still be rolled back, which are listed as `held: [{tx, account, change}]`.
 */
const dump: SingleRequestOperation = {
  says: 'reads all accounts, page by page',
  arguments: {},
  draw: () => ({}),
  request: (args) => ({ type: 'dump', ...args }),
  outcome: ({ type, accounts, more, held }) =>
    type === 'dump_ok' && Array.isArray(accounts)
      ? { result: { accounts, more: more === true, ...(held !== undefined && { held }) } }
      : undefined,
};

/** Queries a transaction: `outcome {tx}` -> `outcome_ok {tx, outcome: applied | never | unknown}`. */
const outcome: SingleRequestOperation = {
  says: 'queries the outcome of a transaction',
  arguments: {},
  draw: () => ({}),
  request: (args) => ({ ...args, type: 'outcome' }),
  outcome: ({ type, tx, outcome }) =>
    type === 'outcome_ok' && typeof outcome === 'string' ? { result: { tx, outcome } } : undefined,
};
