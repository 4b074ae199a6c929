import type { History } from '../../src/history/history.js';
import { holdersIn } from './holders.js';
import { oncePerHistory } from './once-per-history.js';
import { FAIL, OK, operationsOf } from './operations.js';

export interface Dump {
  node: string;
  /** Rows of the answers. */
  rows: number[];
  /** Whether it has told all its accounts. */
  whole: boolean;
  /** Whether its last page promises more, and has brought no new account. */
  isStuck?: boolean;
  accounts: Map<string, Entry>;
  /** Changes that it holds for transactions of which it does not know the end. They are in no balance. */
  held: { tx: string; account: string; change: number }[];
}

/** An account as a node tells it at the end. */
export interface Entry {
  version: number;
  balance: number;
  row: number;
  /** The set of writes that the balance reflects, as it was told, where it was. */
  seen: unknown;
  also: unknown;
}

export interface OutcomeAnswer {
  row: number;
  node: string;
  tx: string;
  outcome: 'applied' | 'never' | 'unknown';
}

/**
 * What the nodes answered when everything was over: to `dump` and `outcome {tx}`, which the harness asks. A dump asked for
 * anew replaces the one before.
 */
export const finalPhase = oncePerHistory((history) => {
  const operations = operationsOf(history);
  const final = {
    /** One for each node that was asked for its accounts, in the order of the first question. */
    dumps: [] as Dump[],
    /** Answers about transactions, in the order of the history. */
    outcomes: [] as OutcomeAnswer[],
    /** Questions that got no answer, not even an error: the row of the question. */
    unanswered: [] as { row: number; node: string; asked: string; why: string }[],
  };
  const dumps = new Map<string, Dump>();
  for (let i = 0; i < operations.count; i++) {
    if (!operations.isHarness(i)) continue;
    const { do: asked, at: node } = operations.asked(i);
    if (typeof node !== 'string' || (asked !== 'dump' && asked !== 'outcome')) continue;
    const before = dumps.get(node);
    const isNextPage = before !== undefined && before.rows.length > 0 && !before.whole;
    if (asked === 'dump' && !isNextPage)
      dumps.set(node, { node, rows: [], whole: false, accounts: new Map(), held: [] });

    const [row, end] = [operations.invoke[i], operations.end[i]];
    // An error is an answer: a node may do without these requests.
    if (operations.ending[i] === FAIL) continue;
    if (operations.ending[i] !== OK) {
      const why = end < 0 ? 'no answer' : history.why(end) || 'info';
      final.unanswered.push({ row, node, asked, why });
    } else if (asked === 'dump') addPage(dumps.get(node)!, operations.result(i), end);
    else {
      const { tx, outcome } = operations.result(i);
      const known = outcome === 'applied' || outcome === 'never' ? outcome : 'unknown';
      if (typeof tx === 'string') final.outcomes.push({ row: end, node, tx, outcome: known });
    }
  }
  final.dumps = [...dumps.values()];
  for (const dump of final.dumps) dump.whole ||= hasAll(history, dump);
  return final;
});

/** Who says that there is more has told all the same what he holds, if no account is missing. */
function hasAll(history: History, { node, accounts }: Dump): boolean {
  const { ofNode, ofAccount } = holdersIn(history);
  const own = Object.keys(history.header.accounts).filter((account) => ofAccount(account) === ofNode(node));
  return own.length > 0 && own.every((account) => accounts.has(account));
}

function addPage(dump: Dump, { accounts, more, held }: Record<string, unknown>, row: number): void {
  const known = dump.accounts.size;
  dump.rows.push(row);
  dump.whole = more === false;
  for (const entry of Array.isArray(accounts) ? accounts : []) {
    const { account, version, balance, seen, also } = (entry ?? {}) as Record<string, unknown>;
    if (typeof account !== 'string' || typeof version !== 'number' || typeof balance !== 'number') dump.whole = false;
    else dump.accounts.set(account, { version, balance, row, seen, also });
  }
  dump.isStuck = more === true && dump.accounts.size === known;
  for (const one of Array.isArray(held) ? held : []) {
    const { tx, account, change } = (one ?? {}) as Record<string, unknown>;
    if (typeof tx !== 'string' || typeof account !== 'string' || typeof change !== 'number') dump.whole = false;
    else dump.held.push({ tx, account, change });
  }
}
