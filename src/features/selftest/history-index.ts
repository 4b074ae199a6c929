import { HARNESS } from '../../history/event.js';
import type { Header, SystemSpec } from '../../history/header.js';
import type { History } from '../../history/history.js';
import { type BodyFields, type EditableEvent, editableEventsOf } from './editable-event.js';

/**
 * A history with the indexes needed to find mutation sites. It deliberately shares no analysis with the checkers, so that
 * a bug in their analysis cannot hide itself from the selftest.
 */
export interface HistoryIndex {
  history: History;
  header: Header;
  spec: SystemSpec;
  events: readonly EditableEvent[];
  /** Events by source and kind, with keys such as `node enter`. */
  kinds: ReadonlyMap<string, readonly EditableEvent[]>;
  /** Each process's deliveries, in order. */
  inboxes: ReadonlyMap<number, readonly EditableEvent[]>;
  /** Each message's first delivery. */
  firstDeliveries: ReadonlyMap<number, EditableEvent>;
  /** Maps a client's completion event to the reply that caused it. Empty if the history has no messages. */
  replies: ReadonlyMap<number, number>;
  /** Keyed by transaction id. */
  transfers: ReadonlyMap<string, IndexedTransfer>;
  balances: readonly IndexedBalance[];
  postings: readonly IndexedPosting[];
  /** The next two are keyed by node and account, such as `n1 a`. */
  balancesByAccount: ReadonlyMap<string, readonly IndexedBalance[]>;
  postingsByAccount: ReadonlyMap<string, readonly IndexedPosting[]>;
  /** Postings under two keys: their transaction id (a string) and their event id (a number). */
  postingsByTxOrRow: ReadonlyMap<unknown, readonly IndexedPosting[]>;
  /** The first message that carries each transaction's money. */
  carriers: ReadonlyMap<unknown, EditableEvent>;
}

/** A transfer that a client requested. */
export interface IndexedTransfer {
  tx: string;
  client: string;
  /** The node that the client contacted. In systems with one account per node, this is also the source account. */
  at: string;
  amount: number;
  /** The event ids of its invocations, request messages and completions. */
  invokes: number[];
  requests: number[];
  ends: number[];
}

/** A balance that a node reported in a message or local event. */
export interface IndexedBalance {
  id: number;
  node: string;
  account: string;
  balance: number;
  version: number | undefined;
  /** The list in the body that contains the balance, at `position`. Undefined if it is at the top level. */
  list: 'legs' | 'accounts' | undefined;
  position: number;
  /** The event at which the balance was read. This is earlier than `id` for a repeated reply or a recorded snapshot. */
  asOf: number;
  isRefusal: boolean;
  tx: string | undefined;
}

/** A balance change that a node reported. */
export interface IndexedPosting {
  id: number;
  node: string;
  tx: string;
  account: string;
  change: number;
}

export function buildHistoryIndex(history: History): HistoryIndex {
  const { header } = history;
  const events = editableEventsOf(history);
  const kinds = groupIndexed(events, ({ v, k }) => `${v} ${k}`);
  const deliveries = kinds.get('relay deliver') ?? [];
  const inboxes = groupIndexed(deliveries, ({ process }) => process);
  const firstDeliveries = new Map(deliveries.toReversed().map((event) => [event.ref, event]));
  const base = {
    history,
    header,
    spec: header.spec,
    events,
    kinds,
    inboxes,
    firstDeliveries,
    replies: indexReplies(events),
  };
  const postings = indexPostings(base.spec, events);
  const balances = indexBalances(base);
  const keyOf = ({ node, account }: { node: string; account: string }) => `${node} ${account}`;
  const indexes = {
    balancesByAccount: groupIndexed(balances, keyOf),
    postingsByAccount: groupIndexed(postings, keyOf),
    postingsByTxOrRow: new Map<unknown, IndexedPosting[]>([
      ...groupIndexed(postings, ({ tx }) => tx),
      ...groupIndexed(postings, ({ id }) => id),
    ]),
    carriers: indexCarriers(base.spec, kinds.get('relay send') ?? []),
  };
  return { ...base, transfers: indexTransfers(history, events), postings, balances, ...indexes };
}

export function eventsOfKind(
  { kinds }: HistoryIndex,
  v: EditableEvent['v'],
  k: string | undefined,
): readonly EditableEvent[] {
  return kinds.get(`${v} ${k}`) ?? [];
}

/** Pairs each event with the next one from the same process. */
export function successiveEventPairs(events: readonly EditableEvent[]): [EditableEvent, EditableEvent][] {
  return [...groupIndexed(events, ({ process }) => process).values()].flatMap((all) =>
    all.slice(1).map((next, position): [EditableEvent, EditableEvent] => [all[position], next]),
  );
}

export function groupIndexed<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}

/** Returns the clients' `ok` events that have the given result. */
export function completionsWithResult(index: HistoryIndex, result: string): EditableEvent[] {
  const { clients } = index.header;
  return eventsOfKind(index, 'client', 'ok').filter(
    ({ body, node }) => body.result === result && clients.includes(node!),
  );
}

/** Whether the recipient of a delivery reports having consumed it, by Ts-Seen or a `recv` event. */
export function reportsConsumption({ kinds, inboxes, events }: HistoryIndex, { id, process }: EditableEvent): boolean {
  const number = 1 + (inboxes.get(process) ?? []).findIndex((delivery) => delivery.id === id);
  const isReported = (kinds.get('node recv') ?? []).some(({ ref }) => ref === id);
  const last = events.findLast((event) => event.process === process && event.seen >= 0);
  return isReported || (last !== undefined && last.seen >= number);
}

function indexCarriers({ transit }: SystemSpec, messages: readonly EditableEvent[]): Map<unknown, EditableEvent> {
  const carriers = messages.filter(({ type }) => type === transit?.message);
  return new Map(carriers.toReversed().map((event) => [event.body.tx, event]));
}

/** Returns the messages that a process consumed between two of its events. */
export function consumedBetween(
  { inboxes, events }: HistoryIndex,
  before: EditableEvent,
  event: EditableEvent,
): EditableEvent[] {
  const inbox = inboxes.get(event.process) ?? [];
  return inbox.slice(Math.max(before.seen, 0), Math.max(event.seen, 0)).map(({ ref }) => events[ref]);
}

function indexReplies(events: readonly EditableEvent[]): Map<number, number> {
  const replies = new Map<number, number>();
  /** The last reply delivered to each process. */
  const last = new Map<number, number>();
  for (const { id, v, k, ref, process } of events) {
    if (v === 'relay' && k === 'deliver' && events[ref]?.inReplyTo !== undefined) last.set(process, ref);
    else if (v === 'client' && k === 'invoke') last.delete(process);
    else if (v === 'client' && last.has(process)) replies.set(id, last.get(process)!);
  }
  return replies;
}

function indexTransfers(
  { header, processes }: History,
  events: readonly EditableEvent[],
): Map<string, IndexedTransfer> {
  const transfers = new Map<string, IndexedTransfer>();
  for (const { id, v, k, node, tx, body, process, ref } of events) {
    if (v === 'client' && k === 'invoke' && node !== HARNESS && typeof body.amount === 'number' && tx !== undefined) {
      const transfer = transfers.get(tx);
      const at = String(body.at);
      const amount = body.amount;
      if (transfer !== undefined) transfer.invokes.push(id);
      else transfers.set(tx, { tx, client: node!, at, amount, invokes: [id], requests: [], ends: [] });
    } else if (v === 'client' && k !== 'invoke' && node !== HARNESS)
      transfers.get(events[ref]?.tx ?? '')?.ends.push(id);
    else if (v === 'relay' && k === 'send' && processes[process].role === 'client' && header.clients.includes(node!))
      transfers.get(tx ?? '')?.requests.push(id);
  }
  return transfers;
}

function indexPostings(
  { hashChain, transit, writeSets, postings }: SystemSpec,
  events: readonly EditableEvent[],
): IndexedPosting[] {
  return events.flatMap(({ id, v, k, node, body }) => {
    if (v !== 'node') return [];
    const { tx, account, from, to, amount, change } = body as Record<string, never>;
    const posting = { id, node: node!, tx };
    if (k === transit?.debit) return [{ ...posting, account, change: -amount }];
    if (k === transit?.credit) return [{ ...posting, account, change: +amount }];
    if (k === writeSets?.apply || k === postings?.post) return [{ ...posting, account, change }];
    if (k !== hashChain?.append) return [];
    return [
      { ...posting, account: from, change: -amount },
      { ...posting, account: to, change: +amount },
    ];
  });
}

/** Finds every balance that a node reports to clients, the harness or other nodes, or in a local event. */
function indexBalances({
  header,
  spec,
  events,
  replies,
}: Pick<HistoryIndex, 'header' | 'spec' | 'events' | 'replies'>): IndexedBalance[] {
  const balances: IndexedBalance[] = [];
  /** For a report that may be repeated: the event at which it was first made. */
  const firstReported = new Map<string, number>();
  const only = Object.keys(header.accounts).length === 1 ? Object.keys(header.accounts)[0] : undefined;
  for (const { id, v, k, type, node, process, body, tx: claimed } of events) {
    const tx = typeof body.tx === 'string' ? body.tx : claimed;
    const reply = v === 'client' ? events[replies.get(id) ?? -1] : undefined;
    const isNode = header.nodes.includes(node!) && (v === 'node' || k === 'send');
    const reporter = isNode ? node! : (reply?.node ?? (k === 'ok' ? String(events[events[id].ref]?.body.at) : ''));
    if (!header.nodes.includes(reporter)) continue;
    const name = body.by === undefined ? tx : `${body.by} ${body.seq}`;
    const isRecord = v === 'node' && k === spec.snapshots?.record;
    const isRecorded = isRecord || Array.isArray(body.channels);
    const origin = reply ?? { process, type: type ?? k };
    const key = isRecorded ? `${reporter} ${body.snapshot}` : `${origin.process} ${origin.type} ${name}`;
    if (isNode && name !== undefined && !isRecorded && !firstReported.has(key)) firstReported.set(key, id);
    if (isRecord) firstReported.set(key, id);
    const asOf = firstReported.get(key) ?? reply?.id ?? id;
    const own = spec.transit === undefined ? only : reporter;
    const add = (fields: BodyFields, list: IndexedBalance['list'], position: number) => {
      const { balance, version, account = own } = fields;
      if (typeof balance !== 'number' || typeof account !== 'string') return;
      const isRefusal = body.result === 'refused' || k === 'refuse';
      const reportedVersion = typeof version === 'number' ? version : undefined;
      balances.push({
        id,
        node: reporter,
        account,
        balance,
        version: reportedVersion,
        list,
        position,
        asOf,
        isRefusal,
        tx,
      });
    };
    for (const list of ['legs', 'accounts'] as const)
      if (Array.isArray(body[list])) for (const [position, entry] of body[list].entries()) add(entry, list, position);
    add(body, undefined, 0);
  }
  return balances;
}

/** Returns the reply that completed an operation, along with any retransmissions of it. */
export function replyIdsOf({ replies, events }: HistoryIndex, end: number): number[] {
  const reply = events[replies.get(end) ?? -1];
  if (reply === undefined || reply.ref < 0) return reply === undefined ? [] : [reply.id];
  return events.flatMap(({ id, ref, type }) => (ref === reply.ref && type === reply.type ? [id] : []));
}

/** One node's replica of an account. */
export type NodeAccount = Pick<IndexedPosting, 'node' | 'account'>;

/** Returns the balances that a node reports for an account as of the event `from` or later. */
export function balancesReportedFrom(
  { balancesByAccount }: HistoryIndex,
  { node, account }: NodeAccount,
  from: number,
): IndexedBalance[] {
  return (balancesByAccount.get(`${node} ${account}`) ?? []).filter(({ asOf }) => asOf >= from);
}

/** Computes a node's balance and version of an account just before an event, from the node's own postings. */
export function accountStateBefore(
  { postingsByAccount, header }: HistoryIndex,
  { node, account }: NodeAccount,
  row: number,
) {
  const earlier = (postingsByAccount.get(`${node} ${account}`) ?? []).filter(({ id }) => id < row);
  return {
    balance: earlier.reduce((sum, { change }) => sum + change, header.accounts[account] ?? 0),
    version: earlier.length,
  };
}
