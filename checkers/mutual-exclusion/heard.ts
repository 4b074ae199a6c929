import type { MutualExclusionSpec } from '../../src/history/header.js';
import { consumptionOf, createInbox } from '../evidence/consumption.js';
import { kept } from '../evidence/kept.js';
import { nameOf } from '../evidence/lives.js';
import { type FindingsBuilder, step } from '../verdict/findings.js';
import type { Section } from './sections.js';

interface Request {
  section: Section;
  surely: Set<string>;
  perhaps: Set<string>;
}

/**
 * Lamport 1978, condition (ii) for entering: the node has received from every other node a message with a timestamp
 * later than its request's (`stale-reply`). An answer to the request itself serves as well, whatever clock it claims: it says
 * that the request was heard, and what is wrong with the clock is lamport-clock's business.
 */
export function createHearing({ history, tell, unjudged }: FindingsBuilder, { messages }: MutualExclusionSpec) {
  const { processes, process, ref, type, clock } = history;
  const request = history.typeOf(messages.request);
  const { exact } = consumptionOf(history);
  /** By process and node: the last message that came, and the highest clock that did. */
  const heard = processes.map(() => new Map<string, { last: number; highest: number }>());
  /** By process its latest request, and by row of a REQUEST the one that it makes: who was heard of about it. */
  const latest: Request[] = [];
  const requestOf = new Map<number, Request>();
  const isLater = (than: number, node: string, { section }: Request) =>
    than > section.clock || (than === section.clock && node > section.node);

  const inbox = createInbox(history, (p, delivery, isCertain) => {
    const message = ref[delivery];
    const sender = processes[process[message]].participant;
    const known = kept(heard[p], sender, () => ({ last: message, highest: Number.NEGATIVE_INFINITY }));
    known.last = message;
    if (clock[message] > known.highest) known.highest = clock[message];
    const asked = latest[p];
    if (asked === undefined) return;
    if (!isLater(clock[message], sender, asked) && requestOf.get(ref[message]) !== asked) return;
    asked.perhaps.add(sender);
    if (isCertain) asked.surely.add(sender);
  });

  return {
    step(row: number): void {
      inbox.step(row);
      if (type[row] === request && latest[process[row]] !== undefined) requestOf.set(row, latest[process[row]]);
    },
    onRequest(section: Section): void {
      latest[section.process] = { section, surely: new Set(), perhaps: new Set() };
    },
    onEnter(section: Section): void {
      const p = section.process;
      const name = nameOf(history, p);
      const asked = latest[p];
      // What was only possible before the request may have been consumed after it.
      const mayHave = (node: string) =>
        exact[p] === 0 && isLater(heard[p].get(node)?.highest ?? Number.NaN, node, asked);
      const unsure = history.header.nodes.filter((node) => node !== section.node && !asked.surely.has(node));
      const never = unsure.filter((node) => !asked.perhaps.has(node) && !mayHave(node));
      if (never.length > 0) {
        tell('stale-reply', () => [
          `${name} entered its critical section before it had heard from ${never.join(' and ')} about this request`,
          step(`${name} asks, at clock ${section.clock}`, section.requested),
          ...never.map((node) => {
            const last = heard[p].get(node)?.last;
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
