import { readNamedField } from '../../src/history/rename.js';
import { isUpdateIn } from '../../src/history/updates.js';
import type { FindingsBuilder } from '../base/findings.js';
import { requestsByServerOf } from '../evidence/availability/node-answers.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import type { ApplicationDeliveries } from './deliveries.js';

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
  const pairs = [...Map.groupBy(sends, ({ member }) => member)].flatMap(([member, own]) => {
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
