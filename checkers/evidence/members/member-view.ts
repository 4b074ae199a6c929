import type { Header } from '../../../src/history/header.js';
import type { History, Kind, Process } from '../../../src/history/history.js';
import {
  createMemberNamer,
  createMessageMatcher,
  findIntendedField,
  MEMBER_MESSAGE_KINDS,
} from '../../../src/history/member-messages.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { type MemberEvent, memberEventsOf } from './member-events.js';
import type { MemberEvidence, MemberView } from './member-order.js';

type Fields = Record<string, unknown>;
type ReadableEvent = MemberEvent & { body: Fields };

/**
 * Returns the history as checkers see it: each incarnation of a member is a process, and what it reported are its local
 * events, sends and deliveries. Every event keeps its index. The adapter of a member remains a process of its own, because
 * its replies are not in the member's program order. Returns undefined if the members reported only invariants.
 */
export const memberViewOf = oncePerHistory((history): MemberView | undefined => {
  const { events: declared } = history.header.spec;
  const isLocal = (kind: string) => Object.hasOwn(declared, kind) || MEMBER_MESSAGE_KINDS.includes(kind);
  const events = memberEventsOf(history).filter((one): one is ReadableEvent => isLocal(String(one.body?.kind)));
  if (events.length === 0) return undefined;
  const builder = createViewBuilder(history);
  const { paired, unpaired } = pairMessages(history, events);
  for (const event of events) {
    if (event.body.kind === 'send') addSend(builder, event);
    else if (event.body.kind !== 'recv') addLocalEvent(builder, event);
    else if (paired.has(event.row)) addDelivery(builder, event, paired.get(event.row)!);
  }
  endIncarnations(builder, events);
  return assembleView(builder, {
    events: new Map(events.map((event) => [event.row, event])),
    lastEvent: events.at(-1)!.row,
    unpaired,
  });
});

/** A delivery must follow its send. One that was reported first is paired only so that their clocks can be compared. */
function pairMessages({ header }: History, all: readonly ReadableEvent[]) {
  const events = all.filter(({ isCaptured }) => !isCaptured);
  const matcher = createMessageMatcher<ReadableEvent>(header);
  for (const event of events) if (event.body.kind === 'send') matcher.send(event.member, event.body, event);
  const paired = pairCapturedMessages(all);
  const unpaired: MemberEvidence['unpaired'][number][] = [];
  for (const receipt of events.filter(({ body }) => body.kind === 'recv')) {
    const send = matcher.receive(receipt.member, receipt.body);
    if (send !== undefined && send.row < receipt.row) paired.set(receipt.row, send.row);
    else unpaired.push({ receipt, send });
  }
  return { paired, unpaired };
}

/** Any member may receive such a message, any number of times. One without a send came from a client. */
function pairCapturedMessages(events: readonly ReadableEvent[]): Map<number, number> {
  const sends = new Map<string, number>();
  const paired = new Map<number, number>();
  for (const { row, body } of events.filter(({ isCaptured }) => isCaptured)) {
    const key = JSON.stringify([body.id, body.digest]);
    if (body.kind === 'send') sends.getOrInsertComputed(key, () => row);
    else if (sends.has(key)) paired.set(row, sends.get(key)!);
  }
  return paired;
}

type ViewBuilder = ReturnType<typeof createViewBuilder>;

function createViewBuilder(base: History) {
  const accounts = Object.keys(base.header.accounts);
  const txKeys = new Map([...new Set(base.tx)].filter((key) => key >= 0).map((key) => [base.txName(key), key]));
  return {
    base,
    nameOf: createMemberNamer(base.header),
    kinds: [...base.kinds] as Kind[],
    processes: [...base.processes] as Process[],
    types: [...base.types],
    typeIds: new Map(base.types.map((type, id) => [type, id])),
    participants: [...new Set([...base.participants, ...(base.header.spec.members?.others ?? [])])],
    columns: {
      kind: base.kind.slice(),
      process: base.process.slice(),
      position: base.position.slice(),
      seq: base.seq.slice(),
      seen: base.seen.slice(),
      ref: base.ref.slice(),
      type: base.type.slice(),
      to: base.to.slice(),
      clock: base.clock.slice(),
      tx: base.tx.slice(),
    },
    onlyAccount: accounts.length === 1 ? accounts[0] : undefined,
    /** How many blocks each member has reported. */
    heights: new Map<string, number>(),
    bodies: new Map<number, Fields>(),
    incarnations: new Map<string, { process: number; events: number; published: number; delivered: number }>(),
    txKeys,
    /** The keys of transactions that only members name begin here. */
    firstOwnTx: [...txKeys.values()].reduce((max, key) => Math.max(max, key), 0) + 1,
    ownTxNames: [] as string[],
  };
}

/** Makes the event the next one in the program order of its member. */
function addOwnEvent(builder: ViewBuilder, { row, member, life }: MemberEvent, kind: Kind, body: Fields): void {
  const { columns, processes } = builder;
  const incarnation = builder.incarnations.getOrInsertComputed(`${member} ${life}`, () => ({
    process: processes.push({ participant: member, life, role: 'node' }) - 1,
    ...{ events: 0, published: 0, delivered: 0 },
  }));
  const isDelivery = kind.v === 'relay' && kind.k === 'deliver';
  const known = builder.kinds.findIndex(({ v, k }) => v === kind.v && k === kind.k);
  columns.kind[row] = known >= 0 ? known : builder.kinds.push(kind) - 1;
  columns.process[row] = incarnation.process;
  columns.position[row] = incarnation.events++;
  columns.seq[row] = isDelivery ? ++incarnation.delivered : ++incarnation.published;
  columns.seen[row] = incarnation.delivered;
  if (Number.isSafeInteger(body.clock)) columns.clock[row] = body.clock as number;
  if (!isDelivery && typeof body.tx === 'string') {
    const { tx } = body;
    columns.tx[row] = builder.txKeys.getOrInsertComputed(
      tx,
      () => builder.firstOwnTx + builder.ownTxNames.push(tx) - 1,
    );
  }
  const vclock = body.vclock === undefined ? undefined : normalizeVectorClock(builder, body.vclock);
  builder.bodies.set(row, vclock === undefined ? body : { ...body, vclock });
}

function addLocalEvent(builder: ViewBuilder, event: ReadableEvent): void {
  const { spec, accounts } = builder.base.header;
  const kind = String(event.body.kind);
  const body = withTextFields(event.body, spec.events[kind].fields);
  const isBlock = kind === spec.hashChain?.append;
  if (kind === spec.snapshots?.channel) body.from = builder.nameOf(body.from) ?? body.from;
  // An account may have the name of a member, which the program knows by another one.
  for (const field of isBlock ? ['from', 'to'] : ['account']) {
    const name = builder.nameOf(body[field]);
    if (name !== undefined && name in accounts && !(String(body[field]) in accounts)) body[field] = name;
  }
  if (kind === spec.postings?.post && builder.onlyAccount !== undefined) body.account = builder.onlyAccount;
  // After a restart, it is unknown how many blocks the member has kept.
  if (isBlock && event.life === 1) {
    builder.heights.set(event.member, (builder.heights.get(event.member) ?? 0) + 1);
    body.height ??= builder.heights.get(event.member);
  }
  addOwnEvent(builder, event, { v: 'node', k: kind }, body);
}

/** A program may keep its vector clock as a list or under its own names for the members, and print it as text. */
function normalizeVectorClock({ base, nameOf }: ViewBuilder, vclock: unknown): Fields | undefined {
  const isList = typeof vclock === 'string' ? !vclock.includes(':') : Array.isArray(vclock);
  const printed = (text: string) =>
    isList
      ? (text.match(/\d+/g) ?? []).map(Number)
      : Object.fromEntries(
          Array.from(text.matchAll(/([\w-]+)["']?\s*:\s*(\d+)/g), ([, name, count]) => [name, Number(count)]),
        );
  const entries = Object.entries(Object(typeof vclock === 'string' ? printed(vclock) : vclock));
  const { nodes } = base.header;
  const named = entries.map(([key, count]) => [isList ? nodes[Number(key)] : nameOf(key), count] as const);
  const isComplete = isList ? named.length === nodes.length : typeof vclock !== 'number';
  return isComplete && named.every(([name]) => name !== undefined) ? Object.fromEntries(named) : undefined;
}

function addSend(builder: ViewBuilder, event: ReadableEvent): void {
  const { kind, to, type = 'message', ...reported } = event.body;
  const fields = event.isCaptured ? Object(reported.id) : reported;
  const { messages } = builder.base.header.spec;
  const name = String(type);
  const body = withTextFields({ type: name, ...fields }, Object.hasOwn(messages, name) ? messages[name].body : {});
  addOwnEvent(builder, event, { v: 'relay', k: 'send' }, body);
  builder.columns.type[event.row] = builder.typeIds.getOrInsertComputed(name, () => builder.types.push(name) - 1);
  builder.columns.to[event.row] = builder.participants.indexOf(builder.nameOf(to) ?? '');
}

/** Unlike a node's delivery, this is an event of the member itself, and may have its clock after the message. */
function addDelivery(builder: ViewBuilder, event: ReadableEvent, send: number): void {
  addOwnEvent(builder, event, { v: 'relay', k: 'deliver' }, event.body);
  builder.columns.ref[event.row] = send;
}

/** A printed line has no types, so an ID such as 7 arrives as a number. */
function withTextFields(
  body: Fields,
  { properties = {} }: { properties?: Record<string, { type?: unknown }> },
): Fields {
  const isText = (name: string) => name === 'tx' || properties[name]?.type === 'string';
  return Object.fromEntries(
    Object.entries(body).map(([name, value]) => [name, typeof value === 'number' && isText(name) ? `${value}` : value]),
  );
}

/** An incarnation ends when its member next goes down. Its last events may be recorded after that. */
function endIncarnations({ base, incarnations, columns }: ViewBuilder, events: readonly MemberEvent[]): void {
  const rows = [...rowsOfKind(base, 'run', 'member-loss'), ...rowsOfKind(base, 'run', 'member-exit')];
  const ends = Map.groupBy(
    rows.sort((a, b) => a - b),
    (row) => base.body(row).member,
  );
  const open = new Map(incarnations);
  for (const { member, life, notBefore } of events) {
    const { process } = open.get(`${member} ${life}`) ?? {};
    if (process === undefined) continue;
    open.delete(`${member} ${life}`);
    // An earlier incarnation may have reported nothing, and ended within the uncertainty of this one's first event.
    const end = ends
      .get(member)
      ?.find((row, i) => i >= life - 1 && columns.process[row] < 0 && base.time[row] >= notBefore);
    if (end !== undefined) columns.process[end] = process;
  }
}

/** The rules on overlap need only enters and leaves, so a request is required only if the user's own section names it. */
function withoutUnusedRequest(header: Header, { events }: Pick<MemberEvidence, 'events'>): Header {
  const { spec } = header;
  if (spec.mutualExclusion === undefined || spec.definedAt?.mutualExclusion !== undefined) return header;
  const { request, ...mutualExclusion } = spec.mutualExclusion;
  const isReported = [...events.values()].some(({ body }) => body!.kind === request);
  return isReported ? header : { ...header, spec: { ...spec, mutualExclusion } };
}

function assembleView(builder: ViewBuilder, evidence: Omit<MemberEvidence, 'recorded'>): MemberView {
  const { base, kinds, processes, types, participants, bodies, firstOwnTx, ownTxNames } = builder;
  const texts = new Map([...bodies].map(([row, body]) => [row, Buffer.from(JSON.stringify(body))]));
  return {
    ...base,
    ...builder.columns,
    header: withoutUnusedRequest(base.header, evidence),
    ...{ kinds, processes, types, participants },
    readings: new Map(),
    memberEvidence: { ...evidence, recorded: base },
    kindOf: (v, k) => kinds.findIndex((kind) => kind.v === v && kind.k === k),
    typeOf: (name) => types.indexOf(name),
    participantOf: (name) => participants.indexOf(name),
    txName: (key) => ownTxNames[key - firstOwnTx] ?? base.txName(key),
    body: (row) => bodies.get(row) ?? base.body(row),
    bodyText: (row) => texts.get(row)?.toString() ?? base.bodyText(row),
    bodyBytes: (row) => texts.get(row) ?? base.bodyBytes(row),
    bodyStart: (row) => (texts.has(row) ? 0 : base.bodyStart(row)),
    bodyLength: (row) => texts.get(row)?.length ?? base.bodyLength(row),
  };
}

/** Explains why a receipt is no delivery. `send` is undefined if no send matches it. */
export function describeUnpaired(send: MemberEvent | undefined): string {
  return send === undefined
    ? 'received a message that matches no "send" event. A "recv" needs the "id" of its "send", or "from" and the same "type"'
    : `received a message before ${send.member} reported it. Report "send" before the message leaves`;
}

/** A `send` without `to` is a broadcast, so a misspelled `to` would pair it with the wrong receipts. */
export function describeMisspelledReceiver(
  fields: Record<string, unknown>,
  nameOf: (value: unknown) => string | undefined,
): string | undefined {
  if (fields.kind !== 'send' || fields.to !== undefined) return undefined;
  const name = Object.keys(fields).find((one) => findIntendedField(one, ['to']) && nameOf(fields[one]) !== undefined);
  return name && `it has the field "${name}" instead of "to", so it would count as sent to every member`;
}
