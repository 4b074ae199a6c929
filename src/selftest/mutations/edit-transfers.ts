import { type LedgerBlock as Block, blockHash, GENESIS_HASH } from '../../history/block-hash.js';
import type { BodyFields, EditableEvent, HistoryEditor } from '../history-editor.js';
import { eventsOfKind, type HistoryIndex, type IndexedPosting, type IndexedTransfer } from '../history-index.js';
import { applyDeviation, editReply, keepsDecisions, type MutationSite, mutationSiteAt } from './sites.js';

/** Transfers that were carried out, with their changes of accounts, first to last. */
export function appliedTransfers({
  transfers: orders,
  postingsByTxOrRow: parts,
}: HistoryIndex): { order: IndexedTransfer; parts: readonly IndexedPosting[] }[] {
  return [...orders.values()]
    .map((transfer) => ({ order: transfer, parts: parts.get(transfer.tx) ?? [] }))
    .filter((one) => one.parts.length > 0);
}

/**
 * A transfer is carried out with so much more, wherever it is told. `mayOverdraw`: it may take more than there is. `ask`
 * changes what had been asked for.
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
 * A recorded channel that has this transfer tells so much more of it; undefined: it does not have it. `only`: the one
 * event that records it, else all.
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
    const more = by ?? -index.transfers.get(tx)!.amount;
    const amount = Number(editor.at(id).body.amount) + more;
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

/** Answers that tell a client what a node has recorded of a snapshot. */
export function collectResultsOf(
  { events, replies: answers }: HistoryIndex,
  node: string,
  snapshot: unknown,
): EditableEvent[] {
  return events.filter(
    ({ id, v, body, ref }) =>
      v === 'client' &&
      body.snapshot === snapshot &&
      Array.isArray(body.channels) &&
      (events[answers.get(id) ?? -1]?.node ?? events[ref]?.body.at) === node,
  );
}

export interface LedgerBlock extends Block {
  /** Row of its first report. */
  row: number;
}

/** The blocks of the ledger that all nodes share, by height. */
export function sharedChainOf(index: HistoryIndex): LedgerBlock[] {
  const blocks = new Map<string, LedgerBlock>();
  for (const { id, body } of eventsOfKind(index, 'node', index.spec.hashChain?.append))
    if (!blocks.has(String(body.hash))) blocks.set(String(body.hash), { ...(body as unknown as Block), row: id });
  return [...blocks.values()].sort((a, b) => a.height - b.height);
}

/**
 * Changes blocks of the ledger, wherever they are told, and links them and all after them anew, with right hashes. `hashAt`
 * gives the new hash at a lower height. With `node` only that node's own ledger.
 */
export function rehashChain(
  index: HistoryIndex,
  editor: HistoryEditor,
  change: (block: Block, hashAt: (height: number) => string) => Partial<Block>,
  node?: string,
): void {
  const profile = hashProfileOf(index);
  const hashes = [GENESIS_HASH];
  const fresh = new Map<string, Partial<Block>>();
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

/** How the hash-chain check is told to hash. */
export function hashProfileOf({ header, spec }: HistoryIndex): string {
  const configured = header.checks.find(({ name }) => name === 'hash-chain')?.options.profile;
  return String(configured ?? header.config.hashProfile ?? spec.hashChain?.profile);
}
