import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { type FindingsBuilder, step } from '../base/findings.js';
import { consumptionOf, createConsumptionCursor } from '../evidence/events/consumption.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import { mayMissReceipts } from './members.js';
import type { CriticalSection } from './sections.js';

/** A request for the critical section, with the nodes that have certainly or possibly replied to it. */
interface Request {
  section: CriticalSection;
  certain: Set<string>;
  possible: Set<string>;
}

/**
 * Checks `stale-reply`, which is Lamport's (1978) entry condition (ii): the node has received a message from every other
 * node with a timestamp later than its request. A direct reply to the request also qualifies, whatever its clock, because
 * it proves that the request was received. The lamport-clock checker reports the wrong clock.
 */
export function createReplyTracker(
  { history, lazyViolation, unjudged }: FindingsBuilder,
  { messages }: MutualExclusionSpec,
) {
  const { processes, process, ref, type, clock } = history;
  const request = history.typeOf(messages?.request ?? '');
  const { exact } = consumptionOf(history);
  /** For each process and sender: the last message received, and the highest clock received. */
  const received = processes.map(() => new Map<string, { last: number; highest: number }>());
  /** Each process's latest request, and the request that each REQUEST message belongs to. */
  const latest: Request[] = [];
  const requestOf = new Map<number, Request>();
  const isLater = (timestamp: number, node: string, { section }: Request) =>
    timestamp > section.clock || (timestamp === section.clock && node > section.node);

  const inbox = createConsumptionCursor(history, (p, delivery, isCertain) => {
    const message = ref[delivery];
    const sender = processes[process[message]].participant;
    const known = received[p].getOrInsertComputed(sender, () => ({ last: message, highest: Number.NEGATIVE_INFINITY }));
    known.last = message;
    if (clock[message] > known.highest) known.highest = clock[message];
    const pending = latest[p];
    if (pending === undefined) return;
    if (!isLater(clock[message], sender, pending) && requestOf.get(ref[message]) !== pending) return;
    pending.possible.add(sender);
    if (isCertain) pending.certain.add(sender);
  });

  return {
    step(row: number): void {
      inbox.step(row);
      if (type[row] === request && latest[process[row]] !== undefined) requestOf.set(row, latest[process[row]]);
    },
    onRequest(section: CriticalSection): void {
      latest[section.process] = { section, certain: new Set(), possible: new Set() };
    },
    onEnter(section: CriticalSection): void {
      const p = section.process;
      const name = formatIncarnation(history, p);
      const pending = latest[p];
      // Without order evidence, a message delivered before the request may have been consumed after it.
      const mayHave = (node: string) =>
        exact[p] === 0 && isLater(received[p].get(node)?.highest ?? Number.NaN, node, pending);
      const unsure = history.header.nodes.filter((node) => node !== section.node && !pending.certain.has(node));
      const never = unsure.filter((node) => !pending.possible.has(node) && !mayHave(node));
      if (never.length > 0 && mayMissReceipts(history, section)) {
        const why = `${name} may have printed a receipt late, or not at all, so its replies at event ${section.entered} are unknown`;
        unjudged('stale-reply', 'ambiguous', why);
      } else if (never.length > 0) {
        lazyViolation('stale-reply', () => [
          `${name} entered the critical section without a reply to its current request from ${never.join(' and ')}.`,
          step(`${name} requests the critical section at clock ${section.clock}`, section.requested),
          ...never.map((node) => {
            const last = received[p].get(node)?.last;
            return step(
              last === undefined
                ? `${name} has received nothing from ${node}`
                : `${node} sends ${history.types[type[last]]}, the last message that ${name} has from ${node}. It does not answer the request at clock ${section.clock}`,
              last,
            );
          }),
          step(`${name} enters without a reply from ${never.join(' and ')}`, section.entered),
        ]);
      } else if (unsure.length > 0) {
        const question = `whether it had the reply from ${unsure.join(' and ')} by event ${section.entered}`;
        unjudged(
          'stale-reply',
          'ambiguous',
          `${name} does not report which messages it has consumed, so the checker cannot determine ${question}`,
        );
      }
    },
  };
}
