import { blockHash, GENESIS_HASH, type LedgerBlock } from '../../../history/block-hash.js';
import type { BodyFields, EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import { eventsOfKind, type HistoryIndex, type IndexedPosting, type IndexedTransfer } from '../history-index.js';
import { applyDeviation, editReply, keepsDecisions, type MutationSite, mutationSiteAt } from './sites.js';

/** Returns the transfers that were applied, each with its postings (`parts`) in history order. */
export function appliedTransfers({
  transfers,
  postingsByTxOrRow,
}: HistoryIndex): { transfer: IndexedTransfer; parts: readonly IndexedPosting[] }[] {
  return [...transfers.values()]
    .map((transfer) => ({ transfer, parts: postingsByTxOrRow.get(transfer.tx) ?? [] }))
    .filter((one) => one.parts.length > 0);
}

/**
 * Returns a site that increases a transfer's amount by `by` in every message and event that reports it, or no site if
 * that would have changed a later decision. `editRequest` can change the client's request to match. `mayOverdraw` allows
 * the new amount to exceed the balance.
 */
export function changeAmountSites(
  index: HistoryIndex,
  parts: readonly IndexedPosting[],
  by: number,
  editRequest: (editor: HistoryEditor) => void = () => {},
  mayOverdraw = false,
): MutationSite[] {
  const [{ id: row, tx }] = parts;
  const { spec, events } = index;
  const deviations = parts.map(({ id, node, account, change }) => {
    return { node, account, from: id, by: Math.sign(change) * by };
  });
  if (!keepsDecisions(index, mayOverdraw ? deviations.filter((one) => one.by > 0) : deviations)) return [];
  const more = ({ amount }: BodyFields) => ({ amount: Number(amount) + by });
  const apply = (editor: HistoryEditor) => {
    editRequest(editor);
    if (spec.hashChain !== undefined)
      rehashChain(index, editor, (block) => (block.tx === tx ? more({ ...block }) : {}));
    else {
      for (const { id, v, k, type, body } of events) {
        const isMessage = v === 'relay' && k === 'send' && (type === spec.transit?.message || body.by !== undefined);
        if (body.tx === tx && typeof body.amount === 'number' && (isMessage || v === 'node'))
          editor.setBody(id, more(body));
      }
    }
    for (const deviation of deviations) {
      const { change } = events[deviation.from].body;
      if (typeof change === 'number') editor.setBody(deviation.from, { change: change + deviation.by });
      applyDeviation(index, editor, deviation);
    }
    editRecordedChannel(index, editor, tx, by);
  };
  return [mutationSiteAt(row, apply)];
}

/**
 * Increases a transfer's amount by `by` in the recorded channels that contain it, or removes it from them if `by` is
 * undefined. `only` restricts the edit to one channel event.
 */
export function editRecordedChannel(
  index: HistoryIndex,
  editor: HistoryEditor,
  tx: string,
  by: number | undefined,
  only?: number,
): void {
  for (const { id, node, body } of eventsOfKind(index, 'node', index.spec.snapshots?.channel)) {
    const transfers = body.transfers as string[];
    if (!transfers.includes(tx) || (only ?? id) !== id) continue;
    const delta = by ?? -index.transfers.get(tx)!.amount;
    const amount = Number(editor.at(id).body.amount) + delta;
    editor.setBody(id, { amount, ...(by === undefined && { transfers: transfers.filter((name) => name !== tx) }) });
    for (const collectResult of collectResultsOf(index, node!, body.snapshot)) {
      editReply(index, editor, collectResult.id, ({ channels }) => ({
        channels: (channels as BodyFields[]).map((channel) =>
          channel.from === body.from ? { ...channel, amount } : channel,
        ),
      }));
    }
  }
}

/** Returns the client results that contain a node's recorded part of a snapshot. */
export function collectResultsOf({ events, replies }: HistoryIndex, node: string, snapshot: unknown): EditableEvent[] {
  return events.filter(
    ({ id, v, body, ref }) =>
      v === 'client' &&
      body.snapshot === snapshot &&
      Array.isArray(body.channels) &&
      (events[replies.get(id) ?? -1]?.node ?? events[ref]?.body.at) === node,
  );
}

export interface IndexedBlock extends LedgerBlock {
  /** The event that first reports the block. */
  row: number;
}

/** Returns the blocks of the ledger that all nodes share, ordered by height. */
export function sharedChainOf(index: HistoryIndex): IndexedBlock[] {
  const blocks = new Map<string, IndexedBlock>();
  for (const { id, body } of eventsOfKind(index, 'node', index.spec.hashChain?.append))
    if (!blocks.has(String(body.hash))) blocks.set(String(body.hash), { ...(body as unknown as LedgerBlock), row: id });
  return [...blocks.values()].sort((a, b) => a.height - b.height);
}

/**
 * Changes blocks in every message and event that reports them, then relinks and rehashes the chain so that it stays
 * valid. `hashAt` returns the new hash at a lower height. With `node`, only that node's ledger is changed.
 */
export function rehashChain(
  index: HistoryIndex,
  editor: HistoryEditor,
  change: (block: LedgerBlock, hashAt: (height: number) => string) => Partial<LedgerBlock>,
  node?: string,
): void {
  const profile = hashProfileOf(index);
  const hashes = [GENESIS_HASH];
  const fresh = new Map<string, Partial<LedgerBlock>>();
  for (const { row: _, hash: old, ...block } of sharedChainOf(index)) {
    const prev = hashes[block.height - 1];
    const next = { ...block, prev, ...change({ ...block, hash: old }, (height) => hashes[height]) };
    const hash = blockHash(profile, next);
    hashes[block.height] = hash;
    const { from, to, amount, tx } = next;
    fresh.set(old, { prev: next.prev, hash, from, to, amount, tx });
  }
  for (const { id, v, node: emitter, body } of index.events) {
    const block = fresh.get(String(body.hash));
    const isTarget = node === undefined || (v === 'node' && emitter === node);
    if (block !== undefined && isTarget && block.hash !== body.hash) editor.setBody(id, { ...block });
  }
}

/** Returns the hash profile that the hash-chain checker uses for this history. */
export function hashProfileOf({ header, spec }: HistoryIndex): string {
  const configured = header.checks.find(({ name }) => name === 'hash-chain')?.options.profile;
  return String(configured ?? header.config.hashProfile ?? spec.hashChain?.profile);
}
