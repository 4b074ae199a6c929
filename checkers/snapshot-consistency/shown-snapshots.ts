/**
 * Assembles the snapshots that members or nodes show. A snapshot consists of parts: a state for each account, and the money in the
 * channels. A reply has all parts of one snapshot. Reported parts come one in each event, and a program may give its snapshots no
 * names, or reuse them. So the parts are grouped in two steps:
 *
 * 1. The nth state of each account under one name belongs to the nth snapshot of that name.
 * 2. A channel joins the snapshot of a state that its member reported next to it, which is usually the last one.
 *
 *     p1: balance 7            the first state of p1       snapshot 1
 *     p2: balance 10           the first state of p2       snapshot 1
 *     p2: 3 in flight from p1  follows that state          snapshot 1
 *     p2: balance 13           the second state of p2      snapshot 2
 *     p1: balance 7            the second state of p1      snapshot 2
 *
 * Here each member reports its own account. A member that reports several is a collector, and then only the collectors' states
 * count. Where the grouping could be wrong, a snapshot `isGuessed`, and its wrong total need not be a violation.
 */

import type { History } from '../../src/history/history.js';
import { createMemberNamer } from '../../src/history/member-messages.js';
import type { ExactNumber } from '../../src/support/exact-numbers.js';
import { firstAbove } from '../../src/support/numbers.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { clientOperationsOf, ENDED_OK } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import type { MemberEvent } from '../evidence/members/member-events.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import { type ChannelItem, readChannelItems } from './channel-items.js';
import { isSnapshotRequest } from './names.js';
import { addUp } from './shown-amounts.js';

/** A state, or money in a channel. */
export interface ShownPart {
  row: number;
  /** The member that showed it. */
  member: string;
  name: string;
  /** The account, or the two ends of the channel. */
  place: string;
  /** Whether the event names the channel's sender. */
  hasSender?: boolean;
  /** NaN if it cannot be read. */
  amount: ExactNumber;
  /** The amount as it was shown. */
  value: unknown;
  /** Only a channel has them. */
  items?: ChannelItem[];
}

export interface ShownSnapshot {
  states: ShownPart[];
  channels: ShownPart[];
  /** Whether only the order of the lines says that these parts belong together. */
  isGuessed: boolean;
  isReturned?: true;
  /** The event at which a client asked for it, if that is known. */
  requested?: number | undefined;
}

export function formatSnapshot({ states, channels }: ShownSnapshot): string {
  if (states[0]?.name) return `snapshot ${states[0].name}`;
  const rows = [...states, ...channels].map(({ row }) => row);
  return `the snapshot of event ${Math.min(...rows)}`;
}

export function readReturnedSnapshots(history: History): ShownSnapshot[] {
  const { count, invoke, end, ending, args, result } = clientOperationsOf(history);
  const nameOf = createMemberNamer(history.header);
  const snapshots: ShownSnapshot[] = [];
  for (let operation = 0; operation < count; operation++) {
    if (ending[operation] !== ENDED_OK || !isSnapshotRequest(history, operation)) continue;
    const reply = result(operation);
    const states = returnedStatesOf(reply);
    if (states === undefined) continue;
    const origin = { row: end[operation], member: String(args(operation).at), name: '' };
    const toPart = (place: string, value: unknown): ShownPart => ({ ...origin, place, value, amount: addUp(value) });
    snapshots.push({
      states: Object.entries(Object(states)).map(([account, balance]) => toPart(account, balance)),
      channels: [
        { ...toPart('', reply.channels ?? 0), items: readChannelItems({ amount: reply.channels ?? 0 }, nameOf) },
      ],
      isGuessed: false,
      isReturned: true,
      requested: invoke[operation],
    });
  }
  return snapshots;
}

function returnedStatesOf({ states, balances, channels }: Record<string, unknown>): unknown {
  if (states !== undefined) return states;
  // Balances without channels may be only a part of the snapshot.
  return channels === undefined ? undefined : balances;
}

export function readReportedSnapshots(history: History): ShownSnapshot[] {
  const { states, channels } = reportedPartsOf(history);
  const snapshots = groupStates(states);
  attachChannels(history, snapshots, channels);
  const { invoke, args } = clientOperationsOf(history);
  const requests = new Map<string, number>();
  for (const [i, row] of invoke.entries())
    if (isSnapshotRequest(history, i) && args(i).snapshot !== undefined)
      requests.getOrInsert(formatName(args(i).snapshot), row);
  return snapshots.map((snapshot) => ({ ...snapshot, requested: requests.get(snapshot.states[0].name) }));
}

const formatName = (name: unknown) => (typeof name === 'string' ? name : JSON.stringify(name));

/** By node: the states that it reported of its own account, in order. */
export const ownRecordsOf = oncePerHistory((history) =>
  Map.groupBy(
    reportedPartsOf(history).states.filter(({ member, place }) => member === place),
    ({ place }) => place,
  ),
);

const reportedPartsOf = oncePerHistory((history) => {
  const { record = '', channel = '' } = history.header.spec.snapshots!;
  const events = listReports(history, [record, channel]);
  const nameOf = createMemberNamer(history.header);
  const formatPlace = (...ends: unknown[]) => ends.map((end) => nameOf(end) ?? end).join(' ');

  function toPart({ row, member, body }: Report): ShownPart {
    // A member reports its own account and its incoming channels. Without a sender, each event stands for a channel of its own.
    const { kind, snapshot = '', account = member, balance } = body!;
    const { from = `event ${row}`, to = account, amount = 0 } = body!;
    const isState = kind === record;
    const value = isState ? balance : amount;
    return {
      row,
      member,
      name: formatName(snapshot),
      place: isState ? formatPlace(account) : formatPlace(from, to),
      hasSender: 'from' in body!,
      value,
      amount: addUp(value),
      ...(!isState && { items: readChannelItems(body!, nameOf, formatPlace(account)) }),
    };
  }

  const partsOf = (kind: string) => events.filter(({ body }) => body!.kind === kind).map(toPart);
  return { states: partsOf(record), channels: partsOf(channel) };
});

type Report = Pick<MemberEvent, 'row' | 'member' | 'body'>;

/** Returns all events of the members. In a history of nodes, it returns their local events of these kinds, in the same form. */
function listReports(history: History, kinds: readonly string[]): Report[] {
  const evidence = memberEvidenceOf(history);
  if (evidence !== undefined) return [...evidence.events.values()];
  const toReport = (kind: string, row: number) => ({
    row,
    member: nodeAt(history, row),
    body: { ...history.body(row), kind },
  });
  return kinds.flatMap((kind) => Array.from(rowsOfKind(history, 'node', kind), (row) => toReport(kind, row)));
}

function splitParts(parts: readonly ShownPart[], keyOf: (part: ShownPart) => string): ShownPart[][] {
  return [...Map.groupBy(parts, keyOf).values()];
}

const memberAndNameOf = ({ member, name }: ShownPart) => `${member} ${name}`;

/** Step 1: returns the snapshots without their channels. */
function groupStates(states: readonly ShownPart[]): ShownSnapshot[] {
  const hasSeveralAccounts = (own: readonly ShownPart[]) => own.some(({ place }) => place !== own[0].place);
  const ofCollectors = splitParts(states, memberAndNameOf).filter(hasSeveralAccounts);
  if (ofCollectors.length > 0) return ofCollectors.flatMap(groupCollectedStates);
  return splitParts(states, ({ name }) => name).flatMap(groupOwnStates);
}

/** Groups the states under one name. Members report independently, so a name that is used twice leaves the grouping open. */
function groupOwnStates(states: readonly ShownPart[]): ShownSnapshot[] {
  const byAccount = splitParts(states, ({ place }) => place);
  const isNameReused = byAccount.some((own) => own.length > 1);
  return groupByPosition(byAccount, isNameReused);
}

/** Groups one collector's states under one name. It prints whole tables, so the grouping is open only if one is incomplete. */
function groupCollectedStates(states: readonly ShownPart[]): ShownSnapshot[] {
  const byAccount = splitParts(states, ({ place }) => place);
  const isOneNamedTable = states[0].name !== '' && byAccount.some((own) => own.length === 1);
  // A collector may also print its own state when it records it, so the table has the last state of each account.
  if (isOneNamedTable) return [{ states: byAccount.map((own) => own.at(-1)!), channels: [], isGuessed: false }];
  const isUneven = byAccount.some((own) => own.length !== byAccount[0].length);
  return groupByPosition(byAccount, isUneven);
}

/** Puts the nth state of each account into the nth snapshot. */
function groupByPosition(byAccount: readonly ShownPart[][], isGuessed: boolean): ShownSnapshot[] {
  const count = Math.max(...byAccount.map((own) => own.length));
  return Array.from({ length: count }, (_, n) => ({
    states: byAccount.flatMap((own) => own[n] ?? []),
    channels: [],
    isGuessed,
  }));
}

interface GroupedState extends ShownPart {
  snapshot: ShownSnapshot;
}

/** The states whose snapshots a channel may join, in the order of their events. */
interface Candidates {
  states: GroupedState[];
  rows: number[];
}

/** Step 2: adds each channel to a snapshot. That is a guess, unless its member reported a state of it at the same instant. */
function attachChannels({ time }: History, snapshots: readonly ShownSnapshot[], channels: readonly ShownPart[]): void {
  const candidatesOf = createCandidateLookup(snapshots);
  const guessedAmong = new Set<Candidates>();
  for (const channel of channels) {
    const candidates = candidatesOf(channel);
    const snapshot = chooseNeighbor(time, candidates, channel.row)?.snapshot;
    if (snapshot === undefined) continue;
    snapshot.channels.push(channel);
    const isSimultaneous = (state: ShownPart) =>
      state.member === channel.member && time[state.row] === time[channel.row];
    if (!snapshot.states.some(isSimultaneous)) guessedAmong.add(candidates);
  }
  // A wrong guess gives one snapshot too much and another too little, so it puts them all in doubt.
  for (const { states } of guessedAmong) {
    const rivals = new Set(states.map(({ snapshot }) => snapshot));
    if (rivals.size > 1) for (const snapshot of rivals) snapshot.isGuessed = true;
  }
}

/** A channel's candidates are the states whose name does not contradict its own. If its member reported some, only those count. */
function createCandidateLookup(snapshots: readonly ShownSnapshot[]): (channel: ShownPart) => Candidates {
  const byRow = (a: ShownPart, b: ShownPart) => a.row - b.row;
  const all = snapshots.flatMap((snapshot) => snapshot.states.map((state) => ({ ...state, snapshot }))).sort(byRow);
  const byName = Map.groupBy(all, ({ name }) => name);
  const statesNamed = (name: string) => byName.get(name) ?? [];

  function findCandidates({ member, name }: ShownPart): Candidates {
    const matching = name === '' ? all : [...statesNamed(name), ...statesNamed('')].sort(byRow);
    const own = matching.filter((state) => state.member === member);
    const states = own.length > 0 ? own : matching;
    return { states, rows: states.map(({ row }) => row) };
  }

  const cache = new Map<string, Candidates>();
  return (channel) => cache.getOrInsertComputed(memberAndNameOf(channel), () => findCandidates(channel));
}

/** A channel follows its state. Only a collector may print it before its table, which is then closer in time than the last one. */
function chooseNeighbor(time: History['time'], { states, rows }: Candidates, row: number): GroupedState | undefined {
  const next = firstAbove(rows, row);
  const before: GroupedState | undefined = states[next - 1];
  const after: GroupedState | undefined = states[next];
  if (before === undefined || after === undefined) return before ?? after;
  const isTableNext = after.snapshot.states.every(({ member }) => member === after.member);
  const isNextCloser = time[after.row] - time[row] < time[row] - time[before.row];
  return isTableNext && isNextCloser ? after : before;
}
