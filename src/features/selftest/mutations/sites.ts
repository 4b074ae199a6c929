import type { BodyFields, EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import {
  balancesReportedFrom,
  type HistoryIndex,
  type IndexedBalance,
  type NodeAccount,
  replyIdsOf,
} from '../history-index.js';

/** A position in a history at which a mutation can be applied. */
export interface MutationSite {
  /** The event that the mutation affects. */
  row: number;
  apply(editor: HistoryEditor): void;
  /** True if no checker could detect the mutation here. The catalog's `undetectableWhen` gives the reason. */
  isUndetectable: boolean;
  /** A checker that cannot detect the mutation here, although the catalog lists it. */
  hiddenFrom?: string;
}

/** Finds all sites for one mutation. */
export type FindMutationSites = (index: HistoryIndex) => MutationSite[];

/** Changes the fields of one reported balance. */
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

/** Changes an operation's result in the client's completion event and in every copy of the reply message. */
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

/** Returns one site per event that changes its body fields. Skips events for which `change` returns undefined. */
export function bodyEditSites(
  events: readonly EditableEvent[],
  change: (event: EditableEvent) => BodyFields | undefined,
): MutationSite[] {
  return events.flatMap((event) => {
    const fields = change(event);
    return fields === undefined ? [] : [mutationSiteAt(event.id, (editor) => editor.setBody(event.id, fields))];
  });
}

/** From the event `from` on, a node's balance of an account is off by `by`, and its version by `versions`. */
export interface BalanceDeviation extends NodeAccount {
  from: number;
  by: number;
  versions?: number;
}

/** Applies a deviation to every later balance that the node reports for the account. */
export function applyDeviation(
  index: HistoryIndex,
  editor: HistoryEditor,
  { by, versions = 0, ...replica }: BalanceDeviation,
): void {
  const add = (value: unknown, delta: number) => (typeof value === 'number' ? value + delta : undefined);
  for (const report of balancesReportedFrom(index, replica, replica.from)) {
    editReportedBalance(editor, report, ({ balance, version, previous }) => ({
      balance: add(balance, by),
      ...(versions !== 0 && version !== undefined && { version: add(version, versions) }),
      ...(versions !== 0 && previous !== undefined && { previous: add(previous, versions) }),
    }));
  }
}

/**
 * Whether all decisions remain valid with the deviations: refused transfers stay uncovered, and applied ones stay
 * covered.
 */
export function keepsDecisions(index: HistoryIndex, deviations: readonly BalanceDeviation[]): boolean {
  return deviations.every(({ by, from, ...replica }) =>
    balancesReportedFrom(index, replica, from).every(({ balance, isRefusal, tx }) =>
      isRefusal ? balance + by < (index.transfers.get(tx ?? '')?.amount ?? 0) : balance < 0 || balance + by >= 0,
    ),
  );
}

/**
 * Returns a site that makes `change` and applies the resulting deviations. Returns no site if the deviations would have
 * changed a later decision.
 */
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
