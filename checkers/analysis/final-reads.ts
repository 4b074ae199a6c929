import type { History } from '../../src/history/history.js';
import { oncePerHistory } from './once-per-history.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from './operations.js';
import { ownershipTimelineOf } from './ownership.js';

export interface FinalDump {
  node: string;
  /** Rows of the answers. */
  rows: number[];
  /** Whether it has told all its accounts. */
  isComplete: boolean;
  /** What is wrong with a page of it, as a clause. */
  formatError?: string;
  /** An account that it lists once more, with another balance at the same version. */
  duplicate?: { account: string; balances: number[]; row: number };
  accounts: Map<string, FinalBalance>;
  /** Changes that it holds for transactions of which it does not know the end. They are in no balance. */
  held: { tx: string; account: string; change: number }[];
}

/** An account as a node tells it at the end. */
export interface FinalBalance {
  /** NaN in a bank that tells balances alone. */
  version: number;
  balance: number;
  row: number;
  /** The set of writes that the balance reflects, as it was told, where it was. */
  seen: unknown;
  also: unknown;
}

export interface OutcomeReply {
  row: number;
  node: string;
  tx: string;
  outcome: 'applied' | 'never' | 'unknown';
}

/**
 * What the nodes answered when everything was over: to `dump` and `outcome {tx}`, which the harness asks. A dump asked for
 * anew replaces the one before.
 */
export const finalReadsOf = oncePerHistory((history) => {
  const operations = clientOperationsOf(history);
  const final = {
    /** One for each node that was asked for its accounts, in the order of the first question. */
    dumps: [] as FinalDump[],
    /** Answers about transactions, in the order of the history. */
    outcomes: [] as OutcomeReply[],
    /** Questions that got no answer, not even an error: the row of the question. */
    unanswered: [] as { row: number; node: string; asked: string; why: string }[],
  };
  const dumps = new Map<string, FinalDump>();
  for (let i = 0; i < operations.count; i++) {
    if (!operations.isHarness(i)) continue;
    const { do: asked, at: node } = operations.args(i);
    if (typeof node !== 'string' || (asked !== 'dump' && asked !== 'outcome')) continue;
    const before = dumps.get(node);
    const isNextPage = before !== undefined && before.rows.length > 0 && !before.isComplete;
    if (asked === 'dump' && !isNextPage)
      dumps.set(node, { node, rows: [], isComplete: false, accounts: new Map(), held: [] });

    const [row, end] = [operations.invoke[i], operations.end[i]];
    // An error is an answer: a node may do without these requests.
    if (operations.ending[i] === ENDED_FAIL) continue;
    if (operations.ending[i] !== ENDED_OK) {
      const why = end < 0 ? 'no answer' : history.why(end) || 'info';
      final.unanswered.push({ row, node, asked, why });
    } else if (asked === 'dump') addPage(history, dumps.get(node)!, operations.result(i), end);
    else {
      const { tx, outcome } = operations.result(i);
      const normalized = outcome === 'applied' || outcome === 'never' ? outcome : 'unknown';
      if (typeof tx === 'string') final.outcomes.push({ row: end, node, tx, outcome: normalized });
    }
  }
  final.dumps = [...dumps.values()];
  for (const dump of final.dumps) dump.isComplete ||= hasAllAccounts(history, dump);
  return final;
});

/** Who says that there is more has told all the same what he holds, if no account is missing. */
function hasAllAccounts(history: History, { node, accounts }: FinalDump): boolean {
  const { ofNode, ofAccount } = ownershipTimelineOf(history);
  const owned = Object.keys(history.header.accounts).filter((account) => ofAccount(account) === ofNode(node));
  return owned.length > 0 && owned.every((account) => accounts.has(account));
}

function addPage(
  { header }: History,
  dump: FinalDump,
  { accounts, more, held }: Record<string, unknown>,
  row: number,
): void {
  const sizeBefore = dump.accounts.size;
  const page = `page ${dump.rows.push(row)} of ${dump.node}'s dump`;
  const markMissing = (fields: string) =>
    Object.assign(dump, { isComplete: false, formatError: `${page} has an entry without ${fields}` });
  const defaultVersion = header.spec.observation === 'balance-only' ? Number.NaN : undefined;
  dump.isComplete = more === false;
  if (!Array.isArray(accounts)) dump.formatError = `${page} has no list of "accounts"`;
  for (const entry of Array.isArray(accounts) ? accounts : []) {
    const { account, version = defaultVersion, balance, seen, also } = (entry ?? {}) as Record<string, unknown>;
    if (typeof account !== 'string') markMissing('a text as its "account"');
    else if (typeof version !== 'number') markMissing('a number as its "version"');
    else if (typeof balance !== 'number') markMissing('a number as its "balance"');
    else {
      const before = dump.accounts.get(account);
      if (before?.version === version && before.balance !== balance)
        dump.duplicate ??= { account, balances: [before.balance, balance], row };
      dump.accounts.set(account, { version, balance, row, seen, also });
    }
  }
  if (more === true && dump.accounts.size === sizeBefore)
    dump.formatError ??= `${page} has no new account, and says "more"`;
  for (const item of Array.isArray(held) ? held : []) {
    const { tx, account, change } = (item ?? {}) as Record<string, unknown>;
    const isValid = typeof tx === 'string' && typeof account === 'string' && typeof change === 'number';
    if (isValid) dump.held.push({ tx, account, change });
    else markMissing('"tx", "account" and "change" in what is "held"');
  }
}
