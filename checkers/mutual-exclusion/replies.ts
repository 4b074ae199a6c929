import type { MutualExclusionSpec } from '../../src/history/header.js';
import { getOrCreate } from '../analysis/collections.js';
import { consumptionOf, createConsumptionCursor } from '../analysis/consumption.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { type FindingsBuilder, step } from '../core/findings.js';
import type { CriticalSection } from './sections.js';

interface Request {
  section: CriticalSection;
  certain: Set<string>;
  possible: Set<string>;
}

/**
 * Lamport 1978, condition (ii) for entering: the node has received from every other node a message with a timestamp
 * later than its request's (`stale-reply`). An answer to the request itself serves as well, whatever clock it claims: it says
 * that the request was heard, and what is wrong with the clock is lamport-clock's business.
 */
export function createReplyTracker({ history, tell, unjudged }: FindingsBuilder, { messages }: MutualExclusionSpec) {
  const { processes, process, ref, type, clock } = history;
  const request = history.typeOf(messages.request);
  const { exact } = consumptionOf(history);
  /** By process and node: the last message that came, and the highest clock that did. */
  const received = processes.map(() => new Map<string, { last: number; highest: number }>());
  /** By process its latest request, and by row of a REQUEST the one that it makes: who was heard of about it. */
  const latest: Request[] = [];
  const requestOf = new Map<number, Request>();
  const isLater = (timestamp: number, node: string, { section }: Request) =>
    timestamp > section.clock || (timestamp === section.clock && node > section.node);

  const inbox = createConsumptionCursor(history, (p, delivery, isCertain) => {
    const message = ref[delivery];
    const sender = processes[process[message]].participant;
    const known = getOrCreate(received[p], sender, () => ({ last: message, highest: Number.NEGATIVE_INFINITY }));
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
      // What was only possible before the request may have been consumed after it.
      const mayHave = (node: string) =>
        exact[p] === 0 && isLater(received[p].get(node)?.highest ?? Number.NaN, node, pending);
      const unsure = history.header.nodes.filter((node) => node !== section.node && !pending.certain.has(node));
      const never = unsure.filter((node) => !pending.possible.has(node) && !mayHave(node));
      if (never.length > 0) {
        tell('stale-reply', () => [
          `${name} entered its critical section before it had heard from ${never.join(' and ')} about this request`,
          step(`${name} asks, at clock ${section.clock}`, section.requested),
          ...never.map((node) => {
            const last = received[p].get(node)?.last;
            return step(
              last === undefined ? `nothing of ${node} had come` : `the last it knew of ${node} was older`,
              last,
            );
          }),
          step(`${name} enters all the same`, section.entered),
        ]);
      } else if (unsure.length > 0) {
        const what = `whether ${name} had consumed the answer of ${unsure.join(' and ')} by event ${section.entered}`;
        unjudged('stale-reply', 'ambiguous', `${what} is not known: it does not tell what it had consumed`);
      }
    },
  };
}
