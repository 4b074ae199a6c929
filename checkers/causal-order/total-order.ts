import { type FindingsBuilder, step } from '../base/findings.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import type { ApplicationDeliveries } from './deliveries.js';
import { formatSentMessage, reorderingWaiver } from './explain.js';

/** One process's deliveries in order, and how many of them have been removed. */
interface Chain {
  all: number[];
  removed: number;
}

/** Two deliveries at one process, as indexes into the deliveries. */
interface DeliveryPair {
  early: number;
  late: number;
}

/**
 * Checks that one order of all messages is consistent with every process's delivery order, by topological sort (Kahn
 * 1962). A message is removed once it is at the head of every chain that contains it. If no message can be removed, the
 * cycle is reported and one of its messages is removed anyway. O(deliveries). Returns the number of messages that more
 * than one process delivered.
 */
export function checkTotalOrder(deliveries: ApplicationDeliveries, findings: FindingsBuilder): number {
  const { count, at, sent, last, before } = deliveries;
  const { process } = findings.history;
  const chains = new Map<number, Chain>();
  /** For each message: whether it is removed, and how many of its deliveries are not yet at the head of their chain. */
  const isRemoved = new Uint8Array(last.length);
  const waiting = new Int32Array(last.length);
  for (let k = 0; k < count; k++) {
    chains.getOrInsertComputed(process[at[k]], () => ({ all: [], removed: 0 })).all.push(k);
    waiting[sent[k]]++;
  }
  const ready: number[] = [];
  const chainOf = (k: number) => chains.get(process[at[k]])!;
  const nextOf = ({ all, removed }: Chain) => all[removed];

  function advance(chain: Chain): void {
    while (isRemoved[sent[nextOf(chain)]] === 1) chain.removed++;
    const message: number | undefined = sent[nextOf(chain)];
    if (message !== undefined && --waiting[message] === 0) ready.push(message);
  }

  function remove(message: number): void {
    isRemoved[message] = 1;
    for (let k = last[message]; k >= 0; k = before[k]) if (nextOf(chainOf(k)) === k) advance(chainOf(k));
  }

  /** Every remaining message waits behind the head of some chain, so following the heads must lead to a cycle. */
  function findCycle(first: number): DeliveryPair[] {
    const path: DeliveryPair[] = [];
    const visited = new Map<number, number>();
    let message = first;
    while (!visited.has(message)) {
      let late = last[message];
      while (nextOf(chainOf(late)) === late) late = before[late];
      const early = nextOf(chainOf(late));
      visited.set(message, path.push({ early, late }) - 1);
      message = sent[early];
    }
    return path.slice(visited.get(message));
  }

  chains.forEach(advance);
  for (;;) {
    for (let message = ready.pop(); message !== undefined; message = ready.pop()) remove(message);
    const stuck = [...chains.values()].find(({ all, removed }) => removed < all.length);
    if (stuck === undefined) break;
    const cycle = findCycle(sent[nextOf(stuck)]);
    reportCycle(deliveries, cycle, findings);
    remove(sent[cycle[0].early]);
  }
  return last.reduce((sum, delivery) => sum + Number(delivery >= 0 && before[delivery] >= 0), 0);
}

function reportCycle(
  deliveries: ApplicationDeliveries,
  cycle: readonly DeliveryPair[],
  findings: FindingsBuilder,
): void {
  const { history } = findings;
  const { at, sent } = deliveries;
  const waiver = reorderingWaiver(history, deliveries, Math.max(...cycle.map(({ late }) => at[late])));
  if (waiver !== undefined) return findings.unjudged('total', 'precondition', waiver);
  const receiverOf = (k: number) => formatIncarnation(history, history.process[at[k]]);
  const messageOf = (k: number) => formatSentMessage(history, sent[k]);
  const [{ early, late }, other] = cycle;
  findings.lazyViolation('total', () => [
    cycle.length === 2
      ? `${receiverOf(late)} delivered ${messageOf(early)} before ${messageOf(late)}, but ${receiverOf(other.late)} delivered them in the opposite order.`
      : `the delivery orders of ${cycle.length} nodes form a cycle, so no total order is consistent with all of them.`,
    ...cycle.flatMap((pair) =>
      [pair.early, pair.late].map((k) => step(`${receiverOf(k)} delivers ${messageOf(k)}`, at[k])),
    ),
  ]);
}
