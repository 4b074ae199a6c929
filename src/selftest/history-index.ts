import { HARNESS } from '../history/event.js';
import type { Header, SystemSpec } from '../history/header.js';
import type { History } from '../history/history.js';
import { type BodyFields, type EditableEvent, editableEventsOf } from './history-editor.js';

/** A history, and what mistakes are looked for by. Read anew from the events, so that no checker's reading is trusted. */
export interface HistoryIndex {
  history: History;
  header: Header;
  spec: SystemSpec;
  events: readonly EditableEvent[];
  /** By vantage and name: `node enter`. */
  kinds: ReadonlyMap<string, readonly EditableEvent[]>;
  /** Deliveries by the life that got them, in order; the first one by message. */
  inboxes: ReadonlyMap<number, readonly EditableEvent[]>;
  firstDeliveries: ReadonlyMap<number, EditableEvent>;
  /** By id of a client's ok or fail: the message that told it; absent where the history has no messages. */
  replies: ReadonlyMap<number, number>;
  /** By transaction. */
  transfers: ReadonlyMap<string, IndexedTransfer>;
  balances: readonly IndexedBalance[];
  postings: readonly IndexedPosting[];
  /** The same by node and account: `n1 n2`; and postings by transaction, and by row. */
  balancesByAccount: ReadonlyMap<string, readonly IndexedBalance[]>;
  postingsByAccount: ReadonlyMap<string, readonly IndexedPosting[]>;
  postingsByTxOrRow: ReadonlyMap<unknown, readonly IndexedPosting[]>;
  /** By transaction: the message that carries its money. */
  carriers: ReadonlyMap<unknown, EditableEvent>;
}

/** Money that a client asked to be moved. */
export interface IndexedTransfer {
  tx: string;
  client: string;
  /** The node that was asked, and the account that pays or changes. */
  at: string;
  amount: number;
  /** Ids: invokes, requests, and ends. */
  invokes: number[];
  requests: number[];
  ends: number[];
}

/** A balance that a node tells. */
export interface IndexedBalance {
  id: number;
  node: string;
  account: string;
  balance: number;
  version: number | undefined;
  /** Where it stands in the body: there itself, or in a list. */
  list: 'legs' | 'accounts' | undefined;
  position: number;
  /** Row as of which it is told: an answer may be the one of old, and a snapshot tells what was recorded. */
  asOf: number;
  isRefusal: boolean;
  tx: string | undefined;
}

/** A change of an account that a node reports. */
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

/** Events of one kind. */
export function eventsOfKind(
  { kinds }: HistoryIndex,
  v: EditableEvent['v'],
  k: string | undefined,
): readonly EditableEvent[] {
  return kinds.get(`${v} ${k}`) ?? [];
}

/** Each of these events with the next one of the same life. */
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

/** Ends of operations whose result says this word. */
export function completionsWithResult(index: HistoryIndex, result: string): EditableEvent[] {
  const { clients } = index.header;
  return eventsOfKind(index, 'client', 'ok').filter(
    ({ body, node }) => body.result === result && clients.includes(node!),
  );
}

/** Whether the life that got a delivery tells that it has consumed it. */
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

/** What a life had consumed by one event and not by an earlier one: the messages. */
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
  /** By process: the last reply that came. */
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
      const [at, amount] = [String(body.at), body.amount];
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

/** Every balance that nodes tell clients, the harness, each other, and in events. */
function indexBalances({
  header,
  spec,
  events,
  replies,
}: Pick<HistoryIndex, 'header' | 'spec' | 'events' | 'replies'>): IndexedBalance[] {
  const balances: IndexedBalance[] = [];
  /** By what is told again: the row in which it was said first. */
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

/** The message that told a client how its operation ended, and others by which the node said the same again. */
export function replyIdsOf({ replies, events }: HistoryIndex, end: number): number[] {
  const reply = events[replies.get(end) ?? -1];
  if (reply === undefined || reply.ref < 0) return reply === undefined ? [] : [reply.id];
  return events.flatMap(({ id, ref, type }) => (ref === reply.ref && type === reply.type ? [id] : []));
}

/** An account as one node has it. */
export type NodeAccount = Pick<IndexedPosting, 'node' | 'account'>;

/** What a node tells of an account from a row on. */
export function balancesReportedFrom(
  { balancesByAccount }: HistoryIndex,
  { node, account }: NodeAccount,
  from: number,
): IndexedBalance[] {
  return (balancesByAccount.get(`${node} ${account}`) ?? []).filter(({ asOf }) => asOf >= from);
}

/** What a node holds in an account right before a row, by its own reports. */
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
