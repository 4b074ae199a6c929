import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { firstAbove } from '../analysis/numbers.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { type FindingsBuilder, step } from '../core/findings.js';
import { formatBrokenAssumption } from '../core/preconditions.js';
import type { ApplicationDeliveries } from './deliveries.js';

/**
 * Tells that delivery `k` came too late: delivery `earlier`, at the same process, was of a message that was sent because
 * of it, or by the same sender after it.
 */
export function reportLateDelivery(
  deliveries: ApplicationDeliveries,
  k: number,
  earlier: number,
  findings: FindingsBuilder,
): void {
  const { history } = findings;
  const [late, first] = [deliveries.sent[k], deliveries.sent[earlier]];
  const row = deliveries.at[k];
  const isFifo = history.process[late] === history.process[first];
  const rule = isFifo ? 'fifo' : 'causal';
  const waiver = reorderingWaiver(history, deliveries, row);
  if (waiver !== undefined) return findings.unjudged(rule, 'precondition', waiver);
  const receiver = formatIncarnation(history, history.process[row]);
  const [m, n] = [formatSentMessage(history, late), formatSentMessage(history, first)];
  const path = isFifo ? [] : pathBetween(history, deliveries, late, first);
  findings.tell(rule, () => [
    isFifo
      ? `${receiver} was given ${n} before ${m}, which the same node had sent earlier`
      : `${receiver} was given ${n} before ${m}, without which it would not have been sent`,
    step(`${m} was sent`, late),
    ...path.map((sent) => step(`${formatSentMessage(history, sent)} went out after it, and knew of it`, sent)),
    step(`${n} was sent`, first),
    step(`${receiver} was given ${n}`, deliveries.at[earlier]),
    step(`${receiver} was given ${m}`, row),
  ]);
}

/** The messages by which the sender of `to` had come to know of `from`, first to last: a shortest way in time. */
function pathBetween(
  { process }: History,
  { at, sent, count }: ApplicationDeliveries,
  from: number,
  to: number,
): number[] {
  /** By process: the row from which it knows, and the message that told it. */
  const knows = new Map([[process[from], { since: from, via: from }]]);
  for (let k = firstAbove(at, from); k < count && at[k] <= to; k++) {
    const sender = knows.get(process[sent[k]]);
    if (sender !== undefined && sender.since <= sent[k])
      getOrCreate(knows, process[at[k]], () => ({ since: at[k], via: sent[k] }));
  }
  const path: number[] = [];
  for (let via = knows.get(process[to])?.via ?? from; via !== from; via = knows.get(process[via])!.via)
    path.unshift(via);
  return path;
}

/** `the Transfer t17 of n1`. */
export function formatSentMessage(history: History, sent: number): string {
  const tx = history.txName(history.tx[sent]);
  const type = history.types[history.type[sent]];
  return `the ${type} ${tx === '' ? `${history.seq[sent]}` : tx} of ${formatIncarnation(history, history.process[sent])}`;
}

/**
 * Why the order of deliveries up to `row` cannot be held against the nodes: they go by the order of the links, and the
 * network let a message overtake another one, from which the system does not promise to recover.
 */
export function reorderingWaiver(history: History, deliveries: ApplicationDeliveries, row: number): string | undefined {
  const at = networkFaults(history).overtaking;
  if (deliveries.byEvents || history.header.spec.tolerates.reordering || at > row) return undefined;
  return formatBrokenAssumption(history.header, 'the network let a message overtake another one', at);
}

/** Why a node may have been given a message twice by `row`, which it cannot be blamed for. */
export function duplicationWaiver(history: History, sent: number, row: number): string | undefined {
  const at = networkFaults(history).copies.get(sent) ?? Number.POSITIVE_INFINITY;
  if (history.header.spec.tolerates.duplication || at > row) return undefined;
  return formatBrokenAssumption(history.header, 'the network delivered a message twice', at);
}

/**
 * Row of the first delivery of a message that was sent before one that was delivered on the same link already; and, by row
 * of the send, the second delivery of those that came twice.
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
      getOrCreate(faults.copies, sent, () => row);
      continue;
    }
    delivered[sent] = 1;
    const link = process[sent] * processes.length + process[row];
    if (sent < (latest.get(link) ?? -1)) faults.overtaking = Math.min(faults.overtaking, row);
    else latest.set(link, sent);
  }
  return faults;
});
