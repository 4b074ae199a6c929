/**
 * A node delivers only messages that some node has sent. One kind needs no send: a message that a client has handed to the node, and
 * that is meant for that node alone. So each update that a node was asked for, and that led to no message, explains one delivery.
 */

import type { DeliverySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { readNamedField } from '../../src/history/rename.js';
import { isUpdateIn } from '../../src/history/updates.js';
import { truncateText } from '../../src/support/text/format-text.js';
import { type FindingsBuilder, MAX_LISTED_VIOLATIONS, step } from '../base/findings.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import type { ApplicationDeliveries } from './deliveries.js';

export function checkUnsentMessages(
  { unsent, count, messageOf }: ApplicationDeliveries,
  { id = [] }: DeliverySpec,
  findings: FindingsBuilder,
): void {
  if (unsent.length === 0) return;
  const { history } = findings;
  const sends = Array.from(rowsOfKind(history, 'relay', 'send')).filter((row) => messageOf[row] === row);
  const fieldOf = (row: number, field: string) => readNamedField(history.body(row), field);
  // If a field of the ID always names the sender, only a message with the node's own name there can have come from its client.
  const senderField = id.find(
    (field) => sends.length > 0 && sends.every((row) => fieldOf(row, field) === nodeAt(history, row)),
  );
  const unexplained = [...Map.groupBy(unsent, (row) => nodeAt(history, row))].flatMap(([node, rows]) => {
    let spare = countUpdatesAt(history, node) - sends.filter((row) => nodeAt(history, row) === node).length;
    const mayBeOwn = (row: number) => senderField === undefined || fieldOf(row, senderField) === node;
    return rows.filter((row) => !(mayBeOwn(row) && spare-- > 0));
  });
  for (const row of unexplained.slice(0, MAX_LISTED_VIOLATIONS)) {
    const node = nodeAt(history, row);
    const values = id.map((field) => fieldOf(row, field));
    const name = truncateText(id.map((field, i) => `${field} ${JSON.stringify(values[i])}`).join(' and '), 80);
    const observed = `${node} delivered a message with ${name}`;
    const carrier = findOtherCarrier(history, messageOf, row, values);
    // If no delivery at all matches a send, the spec is more likely wrong than the nodes.
    if (count === 0) {
      const why = `no delivery matches a sent message, as in event ${row}. Check delivery.messages and delivery.id`;
      findings.unjudged('unsent', 'bad-evidence', why);
    } else if (carrier !== undefined) {
      const why = `${observed} (event ${row}), which it may have got in a "${history.types[history.type[carrier]]}". Only the types in delivery.messages are followed`;
      findings.unjudged('unsent', 'ambiguous', why, 'unstated-assumption');
    } else if (memberEvidenceOf(history) !== undefined) {
      const why = `${observed} (event ${row}), whose send no member had reported`;
      findings.unjudged('unsent', 'ambiguous', why, 'unstated-assumption');
    } else findings.violation('unsent', `${observed}, but no node had sent it.`, step(`${node} delivers it`, row));
  }
}

function countUpdatesAt(history: History, node: string): number {
  const { invoke, at, args } = clientOperationsOf(history);
  return invoke.filter((_, i) => history.participants[at[i]] === node && isUpdateIn(history.header.spec, args(i)))
    .length;
}

/** Finds the send of a node's message of another type that reached the process before `row`, and has all these values. */
function findOtherCarrier(history: History, messageOf: Int32Array, row: number, values: unknown[]): number | undefined {
  const { process, processes, ref } = history;
  const texts = values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value)));
  const isCarrier = (sent: number) =>
    messageOf[sent] < 0 &&
    processes[process[sent]].role === 'node' &&
    texts.every((text) => history.bodyText(sent).includes(text));
  const arrival = rowsOfKind(history, 'relay', 'deliver').find(
    (one) => one < row && process[one] === process[row] && isCarrier(ref[one]),
  );
  return arrival === undefined ? undefined : ref[arrival];
}
