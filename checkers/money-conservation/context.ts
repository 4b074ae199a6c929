import { formatAccount } from '../../src/history/account-names.js';
import type { History } from '../../src/history/history.js';
import { createFindings, type Diagnosis, extendFindings } from '../base/findings.js';
import { formatTransfer, transferRequestsOf } from '../evidence/bank/transfer-requests.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { ownershipTimelineOf } from '../evidence/replicas/ownership.js';

/** The state that the rules of money-conservation share while they check one history. */
export type MoneyContext = ReturnType<typeof createMoneyContext>;

export function createMoneyContext(history: History, counters: readonly string[]) {
  const findings = createFindings(history);
  /** Nodes with a reported violation that also makes their balances and totals wrong. Those are not reported again. */
  const suspects = new Set<string>();
  const counts: Record<string, number> = Object.fromEntries(counters.map((counter) => [counter, 0]));
  const context = extendFindings(findings, {
    ownership: ownershipTimelineOf(history),
    /** The event at which the system settled, or -1. */
    settledAt: runMilestonesOf(history).settled,
    suspects,
    counts,
    /** Increments a counter, if this kind of bank has it. */
    count(what: string): void {
      if (counts[what] !== undefined) counts[what]++;
    },
    formatAccount: (account: unknown) => formatAccount(history, account),
    formatTransfer: (tx: string) => formatTransfer(history, tx),
    /** Reports a violation and marks `nodes` as suspects. */
    report(rule: string, nodes: readonly string[], explain: () => Diagnosis): void {
      for (const node of nodes) suspects.add(node);
      findings.lazyViolation(rule, explain);
    },
  });
  return {
    ...context,
    /** Collecting these parses every operation, and the rules of an open bank do not read them. */
    get requests() {
      return transferRequestsOf(history);
    },
  };
}

/** A node's decision to apply or refuse a transfer, and the source account's balance at that moment. */
export interface TransferDecision {
  node: string;
  tx: string;
  account: string;
  amount: number;
  /** Bounds on the balance. They are equal if it is known exactly. */
  min: number;
  max: number;
  row: number;
  /** The event of the account's previous change. */
  before?: number;
}

/** Returns ` at NODE` if replicas may legitimately hold different balances, so that it matters which node decided. */
export function formatDecidingNode({ history }: MoneyContext, node: string): string {
  return history.header.spec.observation === 'chain' ? '' : ` at ${node}`;
}
