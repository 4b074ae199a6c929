import { HARNESS } from '../../../history/event.js';
import type { EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import { eventsOfKind, type HistoryIndex, successiveEventPairs } from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { bodyEditSites, type FindMutationSites, type MutationSite, mutationSiteAt } from './sites.js';

/** Mutations that break the message contract, the delivery order or liveness. */
export const PROTOCOL_MUTATIONS = {
  'reply-to-nothing': (index) =>
    published(index)
      .filter(({ inReplyTo }) => inReplyTo !== undefined)
      .map(({ id }) =>
        mutationSiteAt(id, (editor) => {
          editor.set(id, { ref: -1 });
          editor.setBody(id, { in_reply_to: UNUSED_MESSAGE_ID });
        }),
      ),

  'field-left-out': (index) =>
    bodyEditSites(published(index), (event) => {
      const [field] = required(index, event);
      return field === undefined ? undefined : { [field]: undefined };
    }),

  'amount-broken': (index) =>
    bodyEditSites(published(index), (event) => {
      const field = required(index, event).find((name) => typeof event.body[name] === 'number');
      return field === undefined ? undefined : { [field]: String(event.body[field]) };
    }),

  'type-unknown': (index) =>
    extraMessageSites(index, ({ msgId }) => ({ type: 'gossip', body: { type: 'gossip', msg_id: msgId } })),
  'message-misdirected': (index) => extraMessageSites(index, ({ body }) => ({ to: index.header.clients[0], body })),

  'payload-garbled': (index) =>
    betweenNodes(index).map((event) =>
      mutationSiteAt(event.id, (editor) => {
        const { v, id, time, process, node, life, to, seen, ahead } = event;
        const garbled = { v, id, time, process, node, life, to, seen, ahead, k: 'garbled', why: 'not JSON' };
        editor.add({ ...garbled, body: {}, ref: -1 }, {}, id);
      }),
    ),

  'sender-forged': (index) =>
    betweenNodes(index).map((event) =>
      mutationSiteAt(event.id, (editor) => editor.set(event.id, { why: `its src says "${event.to}"` })),
    ),

  'delivery-invented': (index) => {
    const deliveredCount = new Map<number, number>();
    return index.events.flatMap((event): MutationSite[] => {
      const { id, k, process, seen } = event;
      if (k === 'deliver') deliveredCount.set(process, index.history.seq[id]);
      const next = (deliveredCount.get(process) ?? 0) + 1;
      return seen < 0 ? [] : [mutationSiteAt(event.id, (editor) => editor.set(id, { seen: next }))];
    });
  },

  'recv-forgotten': (index) =>
    eventsOfKind(index, 'node', 'recv')
      .filter(({ id, ref, process, seen }) => {
        const message = index.events[index.events[ref]?.ref];
        const isAnswered = index.events.some(
          (one) => one.id > id && one.process === process && one.ref === message?.id,
        );
        // `init` is exempt, because it is the message that tells a node how to consume its messages.
        return seen < 0 && isAnswered && message.type !== 'init';
      })
      .map(({ id }) => mutationSiteAt(id, (editor) => editor.drop(id))),

  'publication-lost': (index) =>
    published(index)
      .filter(({ seen }) => seen >= 0)
      .map((event) =>
        mutationSiteAt(event.id, (editor) => {
          for (const { id, process, ahead } of published(index))
            if (id >= event.id && process === event.process) editor.set(id, { ahead: ahead + 1 });
        }),
      ),

  'node-died': (index) => {
    const done = index.events.findLast(({ v, k }) => v === 'run' && k === 'done');
    return eventsOfKind(index, 'run', 'stop')
      .filter(({ id }) => done !== undefined && id > done.id)
      .map((event) =>
        mutationSiteAt(event.id, (editor) => {
          editor.set(event.id, { k: 'exit', why: 'status 1' });
          editor.move(event.id, done!.id - 1);
        }),
      );
  },

  'messages-exchanged': (index) =>
    index.spec.delivery?.deliver === undefined ? fifoReorderSites(index) : causalReorderSites(index),

  'operation-unanswered': (index) => {
    const last = new Map(index.events.map((event) => [`${event.v} ${event.node}`, event.id]));
    return index.events
      .filter(
        ({ id, v, k, node, ref }) => v === 'client' && k === 'ok' && last.get(`client ${node}`) === id && ref >= 0,
      )
      .filter(({ node, body }) => node !== HARNESS && body.tx === undefined)
      .map((event) => ({ ...dropReplySite(index, event), isUndetectable: isDisturbed(index, event.ref) }));
  },

  'question-unanswered': (index) => {
    const last = index.events.findLast(({ v, node }) => v === 'client' && node === HARNESS);
    return last?.k === 'ok' && Array.isArray(last.body.accounts) ? [dropReplySite(index, last)] : [];
  },

  'never-at-rest': (index) =>
    eventsOfKind(index, 'run', 'settled')
      .slice(-1)
      .map((event) => mutationSiteAt(event.id, (editor) => editor.set(event.id, { k: 'unsettled' }))),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

const UNUSED_MESSAGE_ID = 999_999_999;

/** Returns all messages and local events published by nodes. */
function published({ events, header }: HistoryIndex): EditableEvent[] {
  return events.filter(
    ({ v, k, node }) => (v === 'node' || (v === 'relay' && k === 'send')) && header.nodes.includes(node!),
  );
}

/** Returns the node-to-node messages that are not replies and carry no money. */
function betweenNodes(index: HistoryIndex): EditableEvent[] {
  const { header, spec } = index;
  const isPlain = ({ to = '', ref, type }: EditableEvent) =>
    header.nodes.includes(to) && ref < 0 && type !== spec.transit?.message;
  return published(index).filter(isPlain);
}

/** Returns sites that insert an extra message after a node-to-node message. */
function extraMessageSites(
  index: HistoryIndex,
  message: (event: EditableEvent) => Partial<EditableEvent>,
): MutationSite[] {
  return betweenNodes(index).map((event) =>
    mutationSiteAt(event.id, (editor) => void editor.add(event, message(event), event.id)),
  );
}

/** Returns the fields of a message or event that its schema requires. */
function required({ spec }: HistoryIndex, { type = '', v, k, body }: EditableEvent): string[] {
  const schema = v === 'node' ? spec.events[k]?.fields : spec.messages[type]?.body;
  const names = (schema as { required?: string[] } | undefined)?.required ?? [];
  return names.filter((name) => body[name] !== undefined);
}

function dropReplySite({ replies }: HistoryIndex, end: EditableEvent): MutationSite {
  return mutationSiteAt(end.id, (editor) => {
    editor.drop(end.id);
    if (replies.has(end.id)) editor.drop(replies.get(end.id)!);
  });
}

/** Whether any fault is active or fires after the event `from`. */
function isDisturbed({ events }: HistoryIndex, from: number): boolean {
  const faults = events.filter(({ v }) => v === 'fault');
  const ends = new Set(faults.filter(({ k }) => k === 'end').map(({ fault }) => fault));
  return faults.some(({ id, k, fault }) => id > from || (k === 'begin' && !ends.has(fault)));
}

/** Returns sites at which a node applies a write only after another write that causally depends on it. */
function causalReorderSites(index: HistoryIndex): MutationSite[] {
  const { deliver, messages } = index.spec.delivery!;
  const nameOf = ({ body }: EditableEvent) => `${body.by} ${body.seq}`;
  const sent = eventsOfKind(index, 'relay', 'send').filter(({ type = '' }) => messages.includes(type));
  const first = new Map(sent.toReversed().map((event) => [nameOf(event), event]));
  return successiveEventPairs(eventsOfKind(index, 'node', deliver)).flatMap(([cause, next]) => {
    const { node, body } = cause;
    const message = first.get(nameOf(next));
    const known = (message?.body.seen ?? {}) as Record<string, number>;
    const isCause = known[String(body.by)] >= Number(body.seq) || (next.body.by === body.by && message !== undefined);
    if (!isCause || next.body.by === node || body.by === node) return [];
    // No balance may be read between the two writes, because it would reveal the original order.
    if (index.balances.some((one) => one.node === node && one.asOf > cause.id && one.asOf < next.id)) return [];
    const apply = (editor: HistoryEditor) => {
      const change = Number(next.body.change);
      editor.setBody(next.id, { balance: Number(body.balance) - Number(body.change) + change });
      editor.setBody(cause.id, { balance: Number(body.balance) + change });
      editor.move(cause.id, next.id);
    };
    return [mutationSiteAt(cause.id, apply)];
  });
}

/**
 * Returns sites at which a node consumes two transfers from one sender in reverse order, and reports that with `recv`.
 */
function fifoReorderSites(index: HistoryIndex): MutationSite[] {
  const { events, spec, history } = index;
  const credits = eventsOfKind(index, 'node', spec.transit?.credit);
  return credits.flatMap((first) => {
    const { process } = first;
    const second = events.find(
      ({ id, v, k, process: owner }) => id > first.id && owner === process && (v === 'node' || k === 'send'),
    );
    if (second === undefined || !credits.includes(second)) return [];
    const a = index.carriers.get(first.tx);
    const b = index.carriers.get(second.tx);
    const delivery = index.firstDeliveries.get(b?.id ?? -1);
    if (
      delivery === undefined ||
      a?.node !== b?.node ||
      history.seq[delivery.id] !== second.seen ||
      first.seen + 1 !== second.seen
    )
      return [];
    const apply = (editor: HistoryEditor) => {
      const { previous, version } = first.body;
      const balance = Number(first.body.balance) - Number(first.body.amount) + Number(second.body.amount);
      editor.drop(first.id);
      const recv = { k: 'recv', ref: delivery.id, body: { kind: 'recv', delivery: second.seen } };
      editor.add(second, recv, second.id - 1);
      editor.add(second, { body: { ...second.body, previous, version, balance } }, second.id - 1);
      editor.setBody(second.id, { tx: first.tx, amount: first.body.amount });
      for (const { id, body } of eventsOfKind(index, 'node', spec.snapshots?.channel)) {
        const transfers = body.transfers as unknown[];
        const position = transfers.indexOf(first.tx);
        if (position >= 0 && transfers[position + 1] === second.tx && index.events[id].process === process)
          editor.setBody(id, { transfers: transfers.with(position, second.tx).with(position + 1, first.tx) });
      }
    };
    return [mutationSiteAt(first.id, apply)];
  });
}
