import { findUnreportedReceives } from '../../../src/history/consumption.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { formatIncarnation, nodeAt } from '../../evidence/events/incarnations.js';

/**
 * Reports a node that replies to a message, or credits the money in it, without a `recv` event for it, although it emits
 * `recv` for other messages. Each incarnation is reported at most once.
 */
export function checkRecvEvents({ history, violation }: FindingsBuilder): void {
  const reported = new Set<number>();
  for (const { process, message, row } of findUnreportedReceives(history)) {
    if (!addIfAbsent(reported, process)) continue;
    const isThisDelivery = (other: number) => history.ref[other] === message && history.process[other] === process;
    const delivery = rowsOfKind(history, 'relay', 'deliver').find(isThisDelivery)!;
    const [did, does] = history.ref[row] === message ? ['replied to', 'replies to'] : ['credited', 'credits'];
    const node = formatIncarnation(history, process);
    const what = `delivery ${history.seq[delivery]} (${history.types[history.type[message]]} from ${nodeAt(history, message)})`;
    const summary = `${node} ${did} ${what} without reporting a recv event for it. It reports recv for other messages.`;
    violation('missing-recv', summary, step(`${node} receives ${what}`, delivery), step(`${node} ${does} it`, row));
  }
}
