import type { Header } from '../../history/header.js';
import type { SingleRequestOperation } from '../workload/operation.js';
import type { ClientSession, OperationCompletion } from '../workload/session.js';

/** A transaction whose end is unknown, and the nodes that may know it. */
export interface UnresolvedTransaction {
  tx: string;
  nodes: readonly string[];
}

/** What is known of nodes when they are asked. */
export interface NodeLiveness {
  /** Whether it has said nothing for so long that it is in doubt. */
  isSuspected(node: string): boolean;
  /** Whether nothing that the scenario does can keep it from answering now. */
  isUndisturbed(node: string): boolean;
}

/**
 * The final phase: the harness reads every account at every node, and asks what became of every operation whose end is
 * unknown. Its requests are operations of a client of its own and are recorded as such. A node that is mute is asked
 * for its accounts, and for nothing else; one that could answer and lets a question pass is asked nothing more, as each
 * question would cost a whole timeout.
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

/** A node may have made up accounts, and need not be asked for them for ever. */
const EXTRA_PAGES = 1000;

/**
 * Asks for page after page, until one says that it is the last, or brings no account that is new: nodes have orders of
 * their own, and one that does not get on would be asked for ever. The last answer shows whether all came.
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

/** Names; what somebody else's node tells may be anything. */
function accountNames(completion: OperationCompletion | undefined): string[] {
  const entries = (completion?.result.accounts ?? []) as ({ account?: unknown } | null)[];
  return entries.map((entry) => entry?.account).filter((account) => typeof account === 'string');
}

/**
 * All accounts of a node: `dump {after?}` -> `dump_ok {accounts: [{account, version, balance}], more, held?}`. What is held
 * for transactions that may still be undone is in no balance: `held: [{tx, account, change}]`.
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

/** What became of a transaction: `outcome {tx}` -> `outcome_ok {tx, outcome: applied | never | unknown}`. */
const outcome: SingleRequestOperation = {
  says: 'asks what became of a transaction',
  arguments: {},
  draw: () => ({}),
  request: (args) => ({ ...args, type: 'outcome' }),
  outcome: ({ type, tx, outcome }) =>
    type === 'outcome_ok' && typeof outcome === 'string' ? { result: { tx, outcome } } : undefined,
};
