import type { BodyFields, EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import { eventsOfKind, type HistoryIndex, reportsConsumption } from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { collectResultsOf, editRecordedChannel } from './edit-transfers.js';
import { editReply, type FindMutationSites, type MutationSite, mutationSiteAt } from './sites.js';

/** Mutations of the Chandy-Lamport snapshot protocol. */
export const SNAPSHOT_MUTATIONS = {
  'state-misrecorded': (index) =>
    records(index).map(({ id }) => mutationSiteAt(id, (editor) => editRecordedState(index, editor, id, 1))),

  'state-recorded-late': (index) => records(index).flatMap((record) => lateRecordSites(index, record, false)),
  'snapshot-begun-late': (index) => records(index).flatMap((record) => lateRecordSites(index, record, true)),

  'state-recorded-twice': (index) =>
    records(index).map((record) => mutationSiteAt(record.id, (editor) => void editor.add(record, {}, record.id))),

  'marker-forgotten': (index) =>
    laterMarkers(index)
      .filter(({ sent, closed }) => !isCollected(index, closed) && sent !== undefined)
      .map(({ sent, closed }) =>
        mutationSiteAt(sent.id, (editor) => {
          editor.drop(sent.id);
          editor.drop(closed.id);
        }),
      ),

  'marker-late': (index) => laterMarkers(index).flatMap((marker) => lateMarkerSites(index, marker)),

  'channel-misrecorded': (index) =>
    channels(index).flatMap(({ id, body }) => {
      const [tx] = body.transfers as string[];
      return tx === undefined
        ? []
        : [mutationSiteAt(id, (editor) => editRecordedChannel(index, editor, tx, undefined, id))];
    }),

  'channel-closed-early': (index) =>
    laterMarkers(index).map(({ consumed, closed }) =>
      mutationSiteAt(closed.id, (editor) => editor.move(closed.id, consumed.id - 1)),
    ),

  'channel-never-closed': (index) =>
    channels(index)
      .filter((closed) => !isCollected(index, closed))
      .map((closed) => mutationSiteAt(closed.id, (editor) => editor.drop(closed.id))),

  'snapshot-misstated': (index) =>
    records(index).flatMap(({ node, body: { snapshot } }) =>
      collectResultsOf(index, node!, snapshot).map(({ id }) =>
        mutationSiteAt(id, (editor: HistoryEditor) =>
          editReply(index, editor, id, ({ balance }) => ({ balance: Number(balance) + 1 })),
        ),
      ),
    ),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

const records = (index: HistoryIndex) => eventsOfKind(index, 'node', index.spec.snapshots?.record);
const channels = (index: HistoryIndex) => eventsOfKind(index, 'node', index.spec.snapshots?.channel);

/** Whether a client has collected the node's part of this snapshot, which implies that the part was complete. */
const isCollected = (index: HistoryIndex, { node, body }: EditableEvent) =>
  collectResultsOf(index, node!, body.snapshot).length > 0;

/** Changes a node's recorded balance by `delta`, in its record event and in the results that clients collect. */
function editRecordedState(index: HistoryIndex, editor: HistoryEditor, id: number, delta: number): void {
  const { node, body } = index.events[id];
  const change = ({ balance }: BodyFields) => ({ balance: Number(balance) + delta });
  editor.setBody(id, change(body));
  for (const collectResult of collectResultsOf(index, node!, body.snapshot))
    editReply(index, editor, collectResult.id, change);
}

/** A marker that ends the recording of a channel and is not the first marker that its recipient gets. */
interface Marker {
  sent: EditableEvent;
  delivery: EditableEvent;
  /** The recipient's `recv` event for the marker or, without one, the delivery. */
  consumed: EditableEvent;
  closed: EditableEvent;
}

function laterMarkers(index: HistoryIndex): Marker[] {
  const { events, spec } = index;
  return channels(index).flatMap((closed) => {
    const { node, body } = closed;
    const isOf = (event: EditableEvent) => event.body.snapshot === body.snapshot;
    const sent = events.find(
      (event) => event.type === spec.snapshots!.marker && event.node === body.from && event.to === node && isOf(event),
    );
    const delivery = index.firstDeliveries.get(sent?.id ?? -1);
    const record = records(index).find((event) => event.node === node && isOf(event));
    if (delivery === undefined) return [];
    const consumed = events.find(({ v, k, ref }) => v === 'node' && k === 'recv' && ref === delivery.id) ?? delivery;
    const isLater = record !== undefined && record.id < consumed.id && consumed.id < closed.id;
    return isLater ? [{ sent: sent!, delivery, consumed, closed }] : [];
  });
}

/**
 * Returns a site that sends the marker after the next transfer on its channel, so that the transfer is recorded too.
 */
function lateMarkerSites(index: HistoryIndex, { sent, delivery, consumed, closed }: Marker): MutationSite[] {
  const { events, spec } = index;
  const transfer = events.find(
    ({ id, type, node, to }) => id > sent.id && type === spec.transit!.message && node === sent.node && to === sent.to,
  );
  const credit = events.find(
    ({ v, k, node, body }) =>
      v === 'node' && k === spec.transit!.credit && node === sent.to && body.tx === transfer?.tx,
  );
  if (transfer === undefined || credit === undefined || credit.id < closed.id) return [];
  // No client may have collected the snapshot before its new, later end.
  if (collectResultsOf(index, closed.node!, closed.body.snapshot).some(({ id }) => id < credit.id)) return [];
  const apply = (editor: HistoryEditor) => {
    editor.move(sent.id, transfer.id);
    editor.move(delivery.id, index.firstDeliveries.get(transfer.id)!.id);
    if (consumed !== delivery) editor.move(consumed.id, credit.id);
    editor.move(closed.id, credit.id);
    const transfers = [...(closed.body.transfers as string[]), transfer.tx!];
    const amount = Number(closed.body.amount) + Number(transfer.body.amount);
    editor.setBody(closed.id, { transfers, amount });
    editCollectedChannel(index, editor, closed, amount);
  };
  return [mutationSiteAt(sent.id, apply)];
}

function editCollectedChannel(
  index: HistoryIndex,
  editor: HistoryEditor,
  { node, body }: EditableEvent,
  amount: number,
): void {
  const change = ({ channels: all }: BodyFields) => ({
    channels: (all as BodyFields[]).map((channel) => (channel.from === body.from ? { ...channel, amount } : channel)),
  });
  for (const { id } of collectResultsOf(index, node!, body.snapshot)) editReply(index, editor, id, change);
}

/**
 * Returns a site at which a node that must start a snapshot, on a marker or a request, credits the next transfer first.
 * All its snapshot steps except the reply to the client move behind that credit.
 */
function lateRecordSites(index: HistoryIndex, record: EditableEvent, isInitiator: boolean): MutationSite[] {
  const { events, spec, header } = index;
  const own = events.filter(
    ({ process, id, v, k }) => process === record.process && id >= record.id && (v === 'node' || k === 'send'),
  );
  const credit = own.find(({ v, k }) => v === 'node' && k === spec.transit!.credit);
  const snapshotSteps = own.slice(0, own.indexOf(credit!)).filter(({ to = '' }) => !header.clients.includes(to));
  const isPart = ({ body, type, v }: EditableEvent) =>
    body.snapshot === record.body.snapshot && (v === 'node' || type === spec.snapshots!.marker);
  const cause = index.inboxes.get(record.process)?.findLast(({ id }) => id < record.id);
  const isTarget = events[cause?.ref ?? -1]?.type === (isInitiator ? spec.snapshots!.begin : spec.snapshots!.marker);
  if (credit === undefined || !isTarget || !snapshotSteps.every(isPart)) return [];
  if (snapshotSteps.some(({ id }) => index.firstDeliveries.has(id) && index.firstDeliveries.get(id)!.id < credit.id))
    return [];
  const tx = String(credit.body.tx);
  const apply = (editor: HistoryEditor) => {
    for (const { id } of snapshotSteps) editor.move(id, credit.id);
    editRecordedState(index, editor, record.id, Number(credit.body.amount));
    const listed = channels(index).find(
      ({ node, body }) =>
        node === record.node && body.snapshot === record.body.snapshot && (body.transfers as string[]).includes(tx),
    );
    if (listed !== undefined) editRecordedChannel(index, editor, tx, undefined, listed.id);
  };
  return [mutationSiteAt(record.id, apply, !reportsConsumption(index, cause!))];
}
