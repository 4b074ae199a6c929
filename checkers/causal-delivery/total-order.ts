import { getOrCreate } from '../analysis/collections.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { type FindingsBuilder, step } from '../core/findings.js';
import type { ApplicationDeliveries } from './deliveries.js';
import { formatSentMessage, reorderingWaiver } from './explain.js';

interface Chain {
  all: number[];
  removed: number;
}

/** At one process a message was delivered earlier than another one: places of both deliveries. */
interface DeliveryPair {
  early: number;
  late: number;
}

/**
 * Whether one order of all messages agrees with the order in which each process delivered its own. Messages that are next
 * wherever they are delivered are taken away (Kahn 1962). Where all that are next wait for each other, that is told, and one
 * of them is taken away all the same. O(deliveries). Answers how many messages several processes delivered.
 */
export function checkTotalOrder(deliveries: ApplicationDeliveries, findings: FindingsBuilder): number {
  const { count, at, sent, last, before } = deliveries;
  const { process } = findings.history;
  const chains = new Map<number, Chain>();
  /** By row of a message: whether it is taken away; how many of its deliveries are not the next of their chains. */
  const isRemoved = new Uint8Array(last.length);
  const waiting = new Int32Array(last.length);
  for (let k = 0; k < count; k++) {
    getOrCreate(chains, process[at[k]], () => ({ all: [], removed: 0 })).all.push(k);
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

  /** Each message waits at some process for the one that is next there, which leads round a circle. */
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
  findings.tell('total', () => [
    cycle.length === 2
      ? `${receiverOf(late)} was given ${messageOf(early)} before ${messageOf(late)}, and ${receiverOf(other.late)} the other way round`
      : `no one order of messages agrees with what ${cycle.length} nodes were given: each puts one before the next, in a circle`,
    ...cycle.flatMap((pair) =>
      [pair.early, pair.late].map((k) => step(`${receiverOf(k)} was given ${messageOf(k)}`, at[k])),
    ),
  ]);
}
