import type { History } from '../../src/history/history.js';
import { runMilestonesOf } from '../analysis/incarnations.js';
import { ownershipTimelineOf } from '../analysis/ownership.js';
import { formatTransfer, transferRequestsOf } from '../analysis/transfer-requests.js';
import { createFindings, type Explanation } from '../core/findings.js';
import { firstUntoleratedCrash, formatUntoleratedCrash } from '../core/preconditions.js';

/** What the rules share while they judge a history. */
export type MoneyContext = ReturnType<typeof createMoneyContext>;

export function createMoneyContext(history: History, counters: readonly string[]) {
  const findings = createFindings(history);
  /** Row from which on money on its way may be forgotten, since a node was started again; -1: there is none. */
  const crashedAt = history.header.spec.transit === undefined ? -1 : firstUntoleratedCrash(history);
  /** Nodes of which something is wrong that makes their balances and totals wrong as well. */
  const suspects = new Set<string>();
  const counts: Record<string, number> = Object.fromEntries(counters.map((counter) => [counter, 0]));
  return {
    ...findings,
    requests: transferRequestsOf(history),
    ownership: ownershipTimelineOf(history),
    /** Row at which the system had come to rest, or -1. */
    settledAt: runMilestonesOf(history).settled,
    crashedAt,
    suspects,
    counts,
    /** Counts one more, if that is counted of such a bank. */
    count(what: string): void {
      if (counts[what] !== undefined) counts[what]++;
    },
    formatTransfer: (tx: string) => formatTransfer(history, tx),
    /**
     * Tells of a violation that makes the balances of these nodes wrong, unless it showed after a node was started again that
     * may have forgotten money.
     */
    report(rule: string, nodes: readonly string[], explain: () => Explanation): void {
      for (const node of nodes) suspects.add(node);
      const [, ...steps] = crashedAt < 0 ? [''] : explain();
      if (steps.some(({ events }) => events.some((row) => row >= crashedAt)))
        findings.unjudged(rule, 'precondition', formatUntoleratedCrash(history, crashedAt));
      else findings.tell(rule, explain);
    },
  };
}

/** A transfer that a node has carried out or refused, when its account held so much. */
export interface TransferDecision {
  node: string;
  tx: string;
  account: string;
  amount: number;
  /** What it held at least and at most; the same where that is known. */
  min: number;
  max: number;
  row: number;
  /** Of the last change before. */
  before?: number;
}

/** Where each node has a balance of its own, it matters which one decided. */
export function formatDecidingNode({ history }: MoneyContext, node: string): string {
  return history.header.spec.observation === 'chain' ? '' : ` at ${node}`;
}
