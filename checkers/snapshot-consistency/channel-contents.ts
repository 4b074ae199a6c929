/**
 * Compares what a snapshot shows in its channels with the transfers that are in flight across a cut. The more a program reports, the
 * finer the comparison:
 *
 *     it reports                          what must be equal
 *     no sender and no receiver           only the sum, which the total implies
 *     the sender, the receiver or both    the sum of each sender, receiver or channel
 *     a list of amounts for a channel     how often each amount occurs in it
 *     the IDs of the transfers            which transfers are in flight
 *
 * Each of these sorts the transfers into buckets. A bucket with too much in flight can only shrink if its sender is rolled back, and
 * one with too little can only grow if its receiver is. So a difference also gives the search for a cut its direction.
 */

import type { History } from '../../src/history/history.js';
import { addExact, type ExactNumber, isBelow, isNegative } from '../../src/support/exact-numbers.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import type { ChannelItem } from './channel-items.js';
import type { ShownSnapshot } from './shown-snapshots.js';
import { hasNegativeTransfers, type SentTransfer, transferSendsOf } from './timelines.js';

/** A missing field stands for any value. */
interface Bucket {
  from?: string | undefined;
  to?: string | undefined;
  amount?: ExactNumber;
  id?: string;
}

/** A bucket whose contents differ. They are numbers of transfers if it has an `amount` or an `id`, and otherwise sums. */
export interface ChannelDifference extends Bucket {
  shown: ExactNumber;
  actual: ExactNumber;
  /** The events that show it, and the transfers that are really in it. */
  rows: number[];
  transfers: SentTransfer[];
}

type Entry = [bucket: Bucket, weight: ExactNumber];

export interface ChannelComparison {
  /** Returns the differences. Those of sums come last, because they say least. */
  compare(inFlight: readonly SentTransfer[]): ChannelDifference[];
  /** By receiver: the money that is shown on its way there. Undefined if the receivers are not known. */
  incoming: ReadonlyMap<string, ExactNumber> | undefined;
}

/** By ID: the send of each transfer. It is empty if an ID does not identify one. */
const sendsByIdOf = oncePerHistory((history): ReadonlyMap<string, number> => {
  const sends = new Map<string, number>();
  for (const row of transferSendsOf(history)) {
    if (history.tx[row] < 0) return new Map();
    const first = sends.getOrInsert(history.txName(history.tx[row]), row);
    if (nodeAt(history, first) !== nodeAt(history, row) || history.to[first] !== history.to[row]) return new Map();
  }
  return sends;
});

/** With `trustsReporter`, a channel without a receiver leads to the node that reports it. */
export function createChannelComparison(
  history: History,
  { channels }: ShownSnapshot,
  trustsReporter: boolean,
): ChannelComparison {
  const { nodes } = history.header;
  const items = channels
    .flatMap(({ items = [], row }) => items.map((item) => ({ ...item, row })))
    .filter(({ amount }) => amount !== 0)
    .map((item) => ({ ...item, to: item.to ?? (trustsReporter ? item.reporter : undefined) }));
  // A negative amount is a node's own count of what it has sent and received.
  if (items.length === 0 || items.some(({ amount }) => isNegative(amount)) || hasNegativeTransfers(history))
    return { compare: () => [], incoming: undefined };
  const [hasSenders, hasReceivers] = (['from', 'to'] as const).map((end) =>
    items.every((item) => nodes.includes(item[end]!)),
  );
  const sendsById = sendsByIdOf(history);
  const hasIds = items.every(({ ids = [] }) => ids.length > 0 && ids.every((id) => sendsById.has(id)));
  const hasAmounts = hasSenders && items.every(({ amounts }) => amounts !== undefined);

  function listEntries({ from, to, amount, amounts = [], ids = [] }: ChannelItem): Entry[] {
    const ends = { from: hasSenders ? from : undefined, to: hasReceivers ? to : undefined };
    const ofId = (id: string): Entry => [{ id, from: nodeAt(history, sendsById.get(id)!) }, 1];
    const carriesMoney = (id: string) => history.body(sendsById.get(id)!).amount !== 0;
    return [
      ...(hasIds ? ids.filter(carriesMoney).map(ofId) : []),
      ...(hasAmounts ? amounts.filter((one) => one !== 0).map((one): Entry => [{ ...ends, amount: one }, 1]) : []),
      ...(hasSenders || hasReceivers ? [[ends, amount] as Entry] : []),
    ];
  }

  function toItem({ sender, receiver, amount, row }: SentTransfer): ChannelItem {
    const ids = hasIds ? [history.txName(history.tx[row])] : [];
    return { from: nodes[sender], to: nodes[receiver], amount, amounts: [amount], ids };
  }

  function compare(inFlight: readonly SentTransfer[]): ChannelDifference[] {
    const buckets = new Map<string, ChannelDifference>();
    const find = (bucket: Bucket) =>
      buckets.getOrInsertComputed(`${bucket.from} ${bucket.to} ${bucket.amount} ${bucket.id}`, () => ({
        ...bucket,
        shown: 0,
        actual: 0,
        rows: [],
        transfers: [],
      }));
    for (const item of items)
      for (const [bucket, weight] of listEntries(item)) {
        const contents = find(bucket);
        contents.shown = addExact(contents.shown, weight);
        contents.rows.push(item.row);
      }
    for (const transfer of inFlight.filter(({ amount }) => amount !== 0))
      for (const [bucket, weight] of listEntries(toItem(transfer))) {
        const contents = find(bucket);
        contents.actual = addExact(contents.actual, weight);
        contents.transfers.push(transfer);
      }
    const rankOf = ({ id, amount }: Bucket) => (id !== undefined ? 0 : amount !== undefined ? 1 : 2);
    return [...buckets.values()].filter(({ shown, actual }) => shown !== actual).sort((a, b) => rankOf(a) - rankOf(b));
  }

  const incoming = new Map<string, ExactNumber>();
  for (const { to, amount } of items) incoming.set(to!, addExact(incoming.get(to!) ?? 0, amount));
  return { compare, incoming: hasReceivers ? incoming : undefined };
}

/** Returns the node that must be rolled back to remove a difference, if that is known. */
export function findNodeToRollBack({ from, to, shown, actual }: ChannelDifference): string | undefined {
  return isBelow(shown, actual) ? from : to;
}

const formatTimes = (count: ExactNumber) => (count === 1 ? 'once' : count === 2 ? 'twice' : `${count} times`);

/** Returns a sentence that follows the name of the snapshot. */
export function formatChannelDifference({ from, to, amount, id, shown, actual }: ChannelDifference): string {
  const way = [from && `from ${from}`, to && `to ${to}`].filter(Boolean).join(' ');
  if (id === undefined && amount === undefined)
    return `has ${shown} in flight ${way}. Expected ${actual}, the sum of the transfers that cross its cut.`;
  const transfer = id === undefined ? `a transfer of ${amount} ${way}` : `transfer ${id} ${way}`;
  if (shown === 0) return `lacks ${transfer}, which crosses its cut.`;
  if (actual === 0) return `has ${transfer} in flight, which does not cross its cut.`;
  return `has ${transfer} in flight ${formatTimes(shown)}. Expected it ${formatTimes(actual)}.`;
}
