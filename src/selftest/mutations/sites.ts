import type { BodyFields, EditableEvent, HistoryEditor } from '../history-editor.js';
import {
  balancesReportedFrom,
  type HistoryIndex,
  type IndexedBalance,
  type NodeAccount,
  replyIdsOf,
} from '../history-index.js';

/** Somewhere in a history where a mistake can be made. */
export interface MutationSite {
  /** Row of the event that goes wrong. */
  row: number;
  apply(editor: HistoryEditor): void;
  /** No history could show it there: the rule that says so stands beside the mistake. */
  isUndetectable: boolean;
}

/** Finds all places for one mistake. */
export type FindMutationSites = (index: HistoryIndex) => MutationSite[];

/** Changes what a telling says of its account. */
export function editReportedBalance(
  editor: HistoryEditor,
  { id, list, position }: IndexedBalance,
  change: (fields: BodyFields) => BodyFields,
): void {
  const { body } = editor.at(id);
  if (list === undefined) return editor.setBody(id, change(body));
  const entries = (body[list] as BodyFields[]).map((entry, k) =>
    k === position ? { ...entry, ...change(entry) } : entry,
  );
  editor.setBody(id, { [list]: entries });
}

/** Changes an answer, as its client was told and as it was sent, however often. */
export function editReply(
  index: HistoryIndex,
  editor: HistoryEditor,
  id: number,
  change: (body: BodyFields) => BodyFields,
): void {
  for (const eventId of [id, ...replyIdsOf(index, id)]) editor.setBody(eventId, change(editor.at(eventId).body));
}

export function mutationSiteAt(
  row: number,
  apply: (editor: HistoryEditor) => void,
  isUndetectable = false,
): MutationSite {
  return { row, apply, isUndetectable };
}

/** Events that say something else in some fields, each in a copy of its own; undefined: it cannot. */
export function bodyEditSites(
  events: readonly EditableEvent[],
  change: (event: EditableEvent) => BodyFields | undefined,
): MutationSite[] {
  return events.flatMap((event) => {
    const fields = change(event);
    return fields === undefined ? [] : [mutationSiteAt(event.id, (editor) => editor.setBody(event.id, fields))];
  });
}

/** By how much a node is wrong about an account, and about its version, from a row on. */
export interface BalanceDeviation extends NodeAccount {
  from: number;
  by: number;
  versions?: number;
}

/** From there on the node says so wherever it speaks of the account. */
export function applyDeviation(
  index: HistoryIndex,
  editor: HistoryEditor,
  { by, versions = 0, ...replica }: BalanceDeviation,
): void {
  const add = (value: unknown, more: number) => (typeof value === 'number' ? value + more : undefined);
  for (const report of balancesReportedFrom(index, replica, replica.from)) {
    editReportedBalance(editor, report, ({ balance, version, previous }) => ({
      balance: add(balance, by),
      ...(versions !== 0 && version !== undefined && { version: add(version, versions) }),
      ...(versions !== 0 && previous !== undefined && { previous: add(previous, versions) }),
    }));
  }
}

/** Whether nodes would have decided the same all the while: who was refused lacks the money, who paid had it. */
export function keepsDecisions(index: HistoryIndex, deviations: readonly BalanceDeviation[]): boolean {
  return deviations.every(({ by, from, ...replica }) =>
    balancesReportedFrom(index, replica, from).every(({ balance, isRefusal, tx }) =>
      isRefusal ? balance + by < (index.transfers.get(tx ?? '')?.amount ?? 0) : balance < 0 || balance + by >= 0,
    ),
  );
}

/** A node does something else than it should, and goes by the wrong balances from then on. */
export function deviationSites(
  index: HistoryIndex,
  row: number,
  deviations: readonly BalanceDeviation[],
  change: (editor: HistoryEditor) => void = () => {},
  isUndetectable = false,
): MutationSite[] {
  if (!keepsDecisions(index, deviations)) return [];
  const apply = (editor: HistoryEditor) => {
    for (const deviation of deviations) applyDeviation(index, editor, deviation);
    change(editor);
  };
  return [mutationSiteAt(row, apply, isUndetectable)];
}
