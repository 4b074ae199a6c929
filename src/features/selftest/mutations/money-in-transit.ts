import type { EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import { eventsOfKind, type HistoryIndex, reportsConsumption } from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { appliedTransfers, changeAmountSites, editRecordedChannel } from './edit-transfers.js';
import { deviationSites, editReportedBalance, type FindMutationSites, type MutationSite } from './sites.js';

/** Mutations for systems whose nodes send money to each other in messages. */
export const TRANSIT_MUTATIONS = {
  'credit-forgotten': (index) =>
    credits(index).flatMap((event) => {
      const delivery = index.firstDeliveries.get(index.carriers.get(event.tx)?.id ?? -1);
      const isUndetectable = delivery === undefined || !reportsConsumption(index, delivery);
      return deviationAfter(index, event, -amountOf(event), -1, (editor) => editor.drop(event.id), isUndetectable);
    }),
  'credit-doubled': (index) => credits(index).flatMap((event) => repeatSites(index, event, amountOf(event))),
  'credit-altered': (index) =>
    credits(index).flatMap((event) => {
      const wrong = { amount: amountOf(event) + 1, balance: Number(event.body.balance) + 1 };
      return deviationAfter(index, event, 1, 0, (editor) => editor.setBody(event.id, wrong));
    }),

  'debit-forgotten': (index) =>
    debits(index).flatMap((event) =>
      deviationAfter(index, event, amountOf(event), -1, (editor) => {
        editor.drop(event.id);
        // Without the debit, the reply has the same version before and after the transfer.
        for (const report of index.balances)
          if (report.id !== event.id && report.tx === event.tx && report.node === event.node && !report.isRefusal)
            editReportedBalance(editor, report, ({ previous }) =>
              previous === undefined ? {} : { previous: Number(previous) + 1 },
            );
      }),
    ),
  'debit-doubled': (index) => debits(index).flatMap((event) => repeatSites(index, event, -amountOf(event))),

  'transfer-unsent': (index) =>
    appliedTransfers(index).flatMap(({ transfer: { tx }, parts }) => {
      const message = index.carriers.get(tx);
      if (message === undefined) return [];
      const deviations = parts
        .filter(({ change }) => change > 0)
        .map(({ id, node, account, change }) => ({ node, account, from: id, by: -change, versions: -1 }));
      return deviationSites(index, message.id, deviations, (editor) => {
        for (const { id, body, type } of index.events) if (type === message.type && body.tx === tx) editor.drop(id);
        for (const { from } of deviations) editor.drop(from);
        editRecordedChannel(index, editor, tx, undefined);
      });
    }),

  'transfer-altered': (index) =>
    index.spec.transit === undefined
      ? []
      : appliedTransfers(index).flatMap(({ parts }) => changeAmountSites(index, parts, 1)),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

const credits = (index: HistoryIndex) => eventsOfKind(index, 'node', index.spec.transit?.credit);
const debits = (index: HistoryIndex) => eventsOfKind(index, 'node', index.spec.transit?.debit);
const amountOf = ({ body }: EditableEvent) => Number(body.amount);

/** Returns a site after which the node's balance is off by `by` and its version by `versions`. */
function deviationAfter(
  index: HistoryIndex,
  event: EditableEvent,
  by: number,
  versions: number,
  change: (editor: HistoryEditor) => void,
  isUndetectable = false,
): MutationSite[] {
  const deviation = { node: event.node!, account: String(event.body.account), from: event.id + 1, by, versions };
  return deviationSites(index, event.id, [deviation], change, isUndetectable);
}

/** Returns a site that repeats a debit or credit, starting from the balance that the original left. */
function repeatSites(index: HistoryIndex, event: EditableEvent, by: number): MutationSite[] {
  const { version, balance } = event.body as Record<string, number>;
  const body = { ...event.body, previous: version, version: version + 1, balance: balance + by };
  return deviationAfter(index, event, by, 1, (editor) => void editor.add(event, { body }, event.id));
}
