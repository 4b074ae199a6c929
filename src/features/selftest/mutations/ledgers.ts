import { blockHash } from '../../../history/block-hash.js';
import type { BodyFields, EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import {
  accountStateBefore,
  eventsOfKind,
  type HistoryIndex,
  type IndexedPosting,
  successiveEventPairs,
} from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { appliedTransfers, changeAmountSites, hashProfileOf, rehashChain, sharedChainOf } from './edit-transfers.js';
import {
  type BalanceDeviation,
  bodyEditSites,
  deviationSites,
  editReportedBalance,
  type FindMutationSites,
  mutationSiteAt,
} from './sites.js';

/** Mutations of ledgers, and of transfers that all nodes apply wrongly in the same way. */
export const LEDGER_MUTATIONS = {
  'terms-altered': (index) =>
    index.spec.transit === undefined
      ? appliedTransfers(index).flatMap(({ parts }) => changeAmountSites(index, parts, 1))
      : [],

  'payee-replaced': (index) =>
    sharedChainOf(index).flatMap(({ row, tx, from, to, amount }) => {
      const other = Object.keys(index.header.accounts).find((name) => name !== from && name !== to);
      if (other === undefined) return [];
      const parts = (index.postingsByTxOrRow.get(tx) ?? []).filter(({ account }) => account === to);
      const deviations = parts.flatMap(({ id, node }) => [
        { node, account: to, from: id, by: -amount, versions: -1 },
        { node, account: other, from: id, by: amount, versions: 1 },
      ]);
      return deviationSites(index, row, deviations, (editor) => redirectCredit(index, editor, parts, other));
    }),

  'transfer-repeated': (index) => {
    const tip = sharedChainOf(index).at(-1);
    const parts = index.postingsByTxOrRow.get(tip?.tx) ?? [];
    const isCovered = parts.every((part) => accountStateBefore(index, part, part.id + 1).balance + part.change >= 0);
    if (tip === undefined || !isCovered) return [];
    return deviationSites(index, tip.row, repeatDeviations(parts, 1), (editor) => appendAgain(index, editor, parts[0]));
  },

  'block-altered': (index) => bodyEditSites(appends(index), ({ body }) => ({ amount: Number(body.amount) + 1 })),

  'block-unlinked': (index) =>
    sharedChainOf(index)
      .filter(({ height }) => height > 1)
      .map(({ row, height }) =>
        mutationSiteAt(row, (editor) =>
          rehashChain(index, editor, (block, hashAt) => (block.height === height ? { prev: hashAt(height - 2) } : {})),
        ),
      ),

  'genesis-replaced': (index) =>
    sharedChainOf(index)
      .slice(0, 1)
      .map(({ row }) =>
        mutationSiteAt(row, (editor) =>
          rehashChain(index, editor, ({ height }) => (height === 1 ? { prev: EMPTY_STRING_HASH } : {})),
        ),
      ),

  'block-skipped': (index) => {
    const last = new Map(appends(index).map(({ node, id }) => [node, id]));
    return received(index)
      .filter(({ node, id }) => last.get(node) !== id)
      .flatMap(({ id }) =>
        deviationSites(index, id, repeatDeviations(index.postingsByTxOrRow.get(id)!, -1), (editor) => editor.drop(id)),
      );
  },

  'block-repeated': (index) =>
    received(index).flatMap((event) => {
      const deviations = repeatDeviations(index.postingsByTxOrRow.get(event.id)!, 1);
      return deviationSites(index, event.id, deviations, (editor) => void editor.add(event, {}, event.id));
    }),

  'blocks-exchanged': (index) =>
    successiveEventPairs(appends(index)).flatMap(([first, second]) => {
      const { node } = first;
      if (!isReceived(index, first) || !isReceived(index, second)) return [];
      // No balance may be read between the two blocks, because it would reveal the original order.
      const isObserved = index.balances.some(
        (report) => report.node === node && report.asOf > first.id && report.asOf < second.id,
      );
      // The second transfer must have been possible first: already requested, and covered by the balance.
      const { from, amount, tx } = second.body;
      const isReady = Number(index.transfers.get(String(tx))?.invokes[0]) < first.id;
      const isCovered =
        accountStateBefore(index, { node: node!, account: String(from) }, first.id).balance >= Number(amount);
      if (isObserved || !isReady || !isCovered) return [];
      return [mutationSiteAt(first.id, (editor: HistoryEditor) => swapBlocks(index, editor, first, second))];
    }),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

const EMPTY_STRING_HASH = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

function appends(index: HistoryIndex): readonly EditableEvent[] {
  return eventsOfKind(index, 'node', index.spec.hashChain?.append);
}

/** Returns the appends of blocks that another node created. */
function received(index: HistoryIndex): EditableEvent[] {
  return appends(index).filter((event) => isReceived(index, event));
}

function isReceived({ transfers }: HistoryIndex, { node, body }: EditableEvent): boolean {
  return transfers.get(String(body.tx))?.at !== node;
}

/** Returns the deviations caused by applying the postings once more (`times` = 1) or once less (-1). */
function repeatDeviations(parts: readonly IndexedPosting[], times: 1 | -1): BalanceDeviation[] {
  return parts.map(({ id, node, account, change }) => {
    return { node, account, from: id + 1, by: times * change, versions: times };
  });
}

/** Credits a transfer to the account `other`, in the ledger and in the reply to the client. */
function redirectCredit(
  index: HistoryIndex,
  editor: HistoryEditor,
  parts: readonly IndexedPosting[],
  other: string,
): void {
  const [{ tx, account: to }] = parts;
  rehashChain(index, editor, (block) => (block.tx === tx ? { to: other } : {}));
  for (const { id, node, change } of parts) {
    const { balance, version } = accountStateBefore(index, { node, account: other }, id);
    const leg = { account: other, previous: version, version: version + 1, balance: balance + change };
    for (const report of index.balances)
      if (report.list === 'legs' && report.tx === tx && report.account === to && report.node === node)
        editReportedBalance(editor, report, () => leg);
  }
}

/** Repeats the last block's transfer in a new block, which its creator broadcasts and every node appends. */
function appendAgain(index: HistoryIndex, editor: HistoryEditor, { id }: IndexedPosting): void {
  const { height, hash: prev, ...terms } = index.events[id].body as BodyFields & { height: number; hash: string };
  const block = { ...terms, height: height + 1, prev } as unknown as Parameters<typeof blockHash>[1];
  const fields = { height: block.height, prev, hash: blockHash(hashProfileOf(index), block) };
  for (const event of index.events.filter(({ body }) => body.hash === prev)) {
    const sent = editor.add(event, { body: { ...event.body, ...fields } }, event.id);
    if (event.v !== 'relay') continue;
    for (const link of index.events)
      if (link.ref === event.id && LINKS.includes(link.k)) editor.add(link, { ref: sent }, link.id);
  }
}

const LINKS = ['deliver', 'hold', 'drop'];

/** Swaps the contents of two blocks in one node's ledger and rehashes the chain from there. */
function swapBlocks(index: HistoryIndex, editor: HistoryEditor, first: EditableEvent, second: EditableEvent): void {
  const contents = ({ body: { from, to, amount, tx } }: EditableEvent) => ({ from, to, amount, tx }) as object;
  const changes = new Map([
    [first.body.height, contents(second)],
    [second.body.height, contents(first)],
  ]);
  rehashChain(index, editor, ({ height }) => changes.get(height) ?? {}, first.node);
}
