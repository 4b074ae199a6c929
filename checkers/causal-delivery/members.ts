import { readNamedField } from '../../src/history/rename.js';
import { isUpdateIn } from '../../src/history/updates.js';
import { groupByKey } from '../../src/support/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { memberEvidenceOf } from '../analysis/member-order.js';
import { requestsByServerOf } from '../analysis/node-answers.js';
import { clientOperationsOf } from '../analysis/operations.js';
import type { FindingsBuilder } from '../core/findings.js';
import type { ApplicationDeliveries } from './deliveries.js';
import { formatSentMessage } from './explain.js';
import { listReceipts } from './subjects.js';

/**
 * Leaves the causal order unchecked if a member never delivered a message to it, but did deliver one that depends on it. That
 * is no violation, because the program may discard old messages on purpose, or its pattern may miss a line.
 *
 * `dependentOf` returns the process's delivery that depends on a send, or -1.
 */
export function checkSkippedMessages(
  { byEvents, messageOf, at, sent, last, before }: ApplicationDeliveries,
  dependentOf: (process: number, sent: number) => number,
  { history, unjudged, qualify }: FindingsBuilder,
): void {
  const events = memberEvidenceOf(history)?.events;
  if (events === undefined || !byEvents) return;
  const { process, processes, participants, to } = history;
  // A restarted member may have delivered the message before.
  const receivers = [...new Set(Array.from(at, (row) => process[row]))].filter((p) => processes[p].life === 1);
  for (const { row, isCaptured } of events.values()) {
    const message = messageOf[row];
    if (message < 0) continue;
    const delivering = new Set([process[message]]);
    for (let k = last[message]; k >= 0; k = before[k]) delivering.add(process[at[k]]);
    // Only the broker knows who subscribes to a subject.
    const isAddressed = (p: number) =>
      isCaptured
        ? listReceipts(history, row, p).length > 0
        : to[row] < 0 || participants[to[row]] === processes[p].participant;
    const skipper = receivers.find((p) => isAddressed(p) && !delivering.has(p) && dependentOf(p, message) >= 0);
    if (skipper === undefined) continue;
    const dependent = dependentOf(skipper, message);
    // A connection that breaks takes unread messages with it.
    if (isCaptured && rowsOfKind(history, 'fault', 'begin')[0] < at[dependent]) {
      qualify('a member received a message but never delivered it, which a fault may explain');
      continue;
    }
    const why = `${formatIncarnation(history, skipper)} delivered ${formatSentMessage(history, sent[dependent])} (event ${at[dependent]}), but never ${formatSentMessage(history, message)}, on which that depends. If it was still on its way, a longer limits.recovery shows the violation`;
    return unjudged('causal', 'ambiguous', why);
  }
}

/**
 * A program may stamp a message, sleep, and only then print it. Returns the printed sends by the event at which a client asked
 * for each: the latest request that no later message needs. A member that also sends by itself has none.
 */
export function findRequestedSends(
  { messageOf }: ApplicationDeliveries,
  { history, qualify }: FindingsBuilder,
): Map<number, number> {
  const { invoke, args } = clientOperationsOf(history);
  const { spec } = history.header;
  const sends = [...memberEvidenceOf(history)!.events.values()].filter(
    ({ row, isPrinted }) => isPrinted && messageOf[row] === row,
  );
  const pairs = [...groupByKey(sends, ({ member }) => member)].flatMap(([member, own]) => {
    const requests = (requestsByServerOf(history).get(member) ?? []).filter((i) => isUpdateIn(spec, args(i)));
    const requested = own.toReversed().flatMap(({ row, body }): [number, number][] => {
      // Random sleeps may reorder the lines, so a request that has the message's text is the better guess.
      const texts = (spec.delivery!.id ?? []).map((field) => String(readNamedField(body, field)));
      const hasText = (i: number) =>
        texts.length === 1 &&
        Object.values(args(i)).some(
          (value) => String(value) === texts[0] || `${value}` === texts[0].replace(/^\D+/, ''),
        );
      const earlier = requests.filter((i) => invoke[i] < row);
      const request = earlier.findLast(hasText) ?? earlier.at(-1);
      return request === undefined ? [] : [[invoke[requests.splice(requests.indexOf(request), 1)[0]], row]];
    });
    return requested.length === own.length ? requested : [];
  });
  if (pairs.length > 0) qualify('a printed "send" is assumed to have been stamped when a client asked for it');
  return new Map(pairs);
}
