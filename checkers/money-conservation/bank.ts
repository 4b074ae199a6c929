import type { History } from '../../src/history/history.js';
import { holdersIn } from '../evidence/holders.js';
import { runCourse } from '../evidence/lives.js';
import { ordersOf, spellTransfer } from '../evidence/orders.js';
import { type Argument, createFindings } from '../verdict/findings.js';
import { firstLifeEnd, whyLifeEnd } from '../verdict/preconditions.js';

/** What the rules share while they judge a history. */
export type Bank = ReturnType<typeof openBank>;

export function openBank(history: History, counters: readonly string[]) {
  const findings = createFindings(history);
  /** Row from which on money on its way may be forgotten, since a node was started again; -1: there is none. */
  const lifeEnd = history.header.spec.transit === undefined ? -1 : firstLifeEnd(history);
  /** Nodes of which something is wrong that makes their balances and totals wrong as well. */
  const suspect = new Set<string>();
  const counts: Record<string, number> = Object.fromEntries(counters.map((counter) => [counter, 0]));
  return {
    ...findings,
    orders: ordersOf(history),
    holders: holdersIn(history),
    /** Row at which the system had come to rest, or -1. */
    rest: runCourse(history).settled,
    lifeEnd,
    suspect,
    counts,
    /** Counts one more, if that is counted of such a bank. */
    count(what: string): void {
      if (counts[what] !== undefined) counts[what]++;
    },
    spell: (tx: string) => spellTransfer(history, tx),
    /**
     * Tells of a violation that makes the balances of these nodes wrong, unless it showed after a node was started again that
     * may have forgotten money.
     */
    blame(rule: string, nodes: readonly string[], argue: () => Argument): void {
      for (const node of nodes) suspect.add(node);
      const [, ...steps] = lifeEnd < 0 ? [''] : argue();
      if (steps.some(({ events }) => events.some((row) => row >= lifeEnd)))
        findings.unjudged(rule, 'precondition', whyLifeEnd(history, lifeEnd));
      else findings.tell(rule, argue);
    },
  };
}

/** A transfer that a node has carried out or refused, when its account held so much. */
export interface Decision {
  node: string;
  tx: string;
  account: string;
  amount: number;
  /** What it held at least and at most; the same where that is known. */
  least: number;
  most: number;
  row: number;
  /** Of the last change before. */
  before?: number;
}

/** Where each node has a balance of its own, it matters which one decided. */
export function spellPlace({ history }: Bank, node: string): string {
  return history.header.spec.observation === 'chain' ? '' : ` at ${node}`;
}
