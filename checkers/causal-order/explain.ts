import type { History } from '../../src/history/history.js';
import { readNamedField } from '../../src/history/rename.js';
import { firstAbove } from '../../src/support/numbers.js';
import { truncateText } from '../../src/support/text/format-text.js';
import { type FindingsBuilder, step } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import { formatBrokenAssumption } from '../evidence/faults/preconditions.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import type { ApplicationDeliveries } from './deliveries.js';
import { listReceipts } from './subjects.js';

/**
 * Reports that a process made delivery `earlier` before delivery `k`, although the message of `k` was sent first by the
 * same process (fifo) or causally precedes the other message (causal).
 */
export function reportLateDelivery(
  deliveries: ApplicationDeliveries,
  k: number,
  earlier: number,
  findings: FindingsBuilder,
): void {
  const { history } = findings;
  const late = deliveries.sent[k];
  const first = deliveries.sent[earlier];
  const row = deliveries.at[k];
  const isFifo = history.process[late] === history.process[first];
  const rule = isFifo ? 'fifo' : 'causal';
  const waiver = reorderingWaiver(history, deliveries, row);
  if (waiver !== undefined) return findings.unjudged(rule, 'precondition', waiver);
  const receiver = formatIncarnation(history, history.process[row]);
  const lateName = formatSentMessage(history, late);
  const firstName = formatSentMessage(history, first);
  if (!isFifo && memberEvidenceOf(history)?.events.get(first)?.isCaptured)
    findings.warn(
      'a message counts as sent when it reaches the socket. If it was published earlier and buffered, flush after each one',
    );
  findings.lazyViolation(rule, () => [
    isFifo
      ? `${receiver} delivered ${firstName} before ${lateName}, which was sent first.`
      : `${receiver} delivered ${firstName} before ${lateName}, on which it causally depends.`,
    sendStep(history, late),
    ...(isFifo ? [] : dependencySteps(history, deliveries, late, first)),
    sendStep(history, first),
    step(`${receiver} delivers ${firstName}`, deliveries.at[earlier]),
    step(`${receiver} delivers ${lateName}`, row),
  ]);
}

/** Returns the steps between two sends that make the second depend on the first. */
export function dependencySteps(history: History, deliveries: ApplicationDeliveries, from: number, to: number) {
  return pathBetween(history, deliveries, from, to).flatMap(({ sent, at }) => [
    ...(sent === from ? [] : [sendStep(history, sent, ', which carries the dependency')]),
    step(`${formatIncarnation(history, history.process[at])} delivers ${formatSentMessage(history, sent)}`, at),
  ]);
}

/** Returns the earliest chain of deliveries through which the sender of `to` came to depend on `from`, in send order. */
function pathBetween(
  { process }: History,
  { at, sent, count }: ApplicationDeliveries,
  from: number,
  to: number,
): { sent: number; at: number }[] {
  /** For each process: the event from which it depends on `from`, and the message that brought the dependency. */
  const knows = new Map([[process[from], { since: from, via: from }]]);
  for (let k = firstAbove(at, from); k < count && at[k] <= to; k++) {
    const sender = knows.get(process[sent[k]]);
    if (sender !== undefined && sender.since <= sent[k])
      knows.getOrInsertComputed(process[at[k]], () => ({ since: at[k], via: sent[k] }));
  }
  const path: { sent: number; at: number }[] = [];
  for (let link = knows.get(process[to]); link && link.since !== from; link = knows.get(process[link.via]))
    path.unshift({ sent: link.via, at: link.since });
  return path;
}

/** Formats a message as `Transfer t17 from n1`. */
export function formatSentMessage(history: History, sent: number): string {
  return `${formatTypeAndId(history, sent)} from ${formatIncarnation(history, history.process[sent])}`;
}

/** Builds the step `n1 sends Transfer t17`, followed by `note`. */
export function sendStep(history: History, sent: number, note = '') {
  const sender = formatIncarnation(history, history.process[sent]);
  return step(`${sender} sends ${formatTypeAndId(history, sent)}${note}`, sent);
}

/** A message is identified by its transaction, by the `id` fields of the spec, or else by its sequence number. */
function formatTypeAndId(history: History, sent: number): string {
  const fields = history.header.spec.delivery?.id ?? [];
  const values = fields.map((field) => readNamedField(history.body(sent), field));
  const isPlain = values.length > 0 && values.every((id) => typeof id === 'string' || typeof id === 'number');
  const id =
    values.length === 1 ? String(values[0]) : `(${fields.map((field, i) => `${field} ${values[i]}`).join(', ')})`;
  const name = isPlain ? truncateText(id, 40) : history.seq[sent];
  return `${history.types[history.type[sent]]} ${history.txName(history.tx[sent]) || name}`;
}

/**
 * Returns why the nodes are not responsible for the delivery order up to `row`, if that is so: they deliver in arrival
 * order, the network reordered a message, and the system does not claim to tolerate reordering.
 */
export function reorderingWaiver(history: History, deliveries: ApplicationDeliveries, row: number): string | undefined {
  const at = networkFaults(history).overtaking;
  if (deliveries.byEvents || history.header.spec.tolerates.reordering || at > row) return undefined;
  return formatBrokenAssumption(history.header, 'the network reordered messages', at);
}

/** Returns why a node is not responsible for delivering a message twice by `row`, if that is so. */
export function duplicationWaiver(history: History, sent: number, row: number): string | undefined {
  const copy = memberEvidenceOf(history)?.events.get(sent)?.isCaptured
    ? listReceipts(history, sent, history.process[row])[1]
    : networkFaults(history).copies.get(sent);
  const at = copy ?? Number.POSITIVE_INFINITY;
  if (history.header.spec.tolerates.duplication || at > row) return undefined;
  return formatBrokenAssumption(history.header, 'the network delivered a message twice', at);
}

/**
 * Finds reordering and duplication by the network. `overtaking` is the first delivery that arrives after a later message
 * on the same link. `copies` maps each duplicated send to its second delivery.
 */
const networkFaults = oncePerHistory((history: History) => {
  const { kind, process, processes, ref, length } = history;
  const deliver = history.kindOf('relay', 'deliver');
  const latest = new Map<number, number>();
  const delivered = new Uint8Array(length);
  const faults = { overtaking: Number.POSITIVE_INFINITY, copies: new Map<number, number>() };
  for (let row = 0; row < length; row++) {
    const sent = ref[row];
    if (kind[row] !== deliver || sent < 0) continue;
    if (delivered[sent] === 1) {
      faults.copies.getOrInsertComputed(sent, () => row);
      continue;
    }
    delivered[sent] = 1;
    const link = process[sent] * processes.length + process[row];
    if (sent < (latest.get(link) ?? -1)) faults.overtaking = Math.min(faults.overtaking, row);
    else latest.set(link, sent);
  }
  return faults;
});
