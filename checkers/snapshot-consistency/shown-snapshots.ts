import type { History } from '../../src/history/history.js';
import { createMemberNamer } from '../../src/history/member-messages.js';
import { type ExactNumber, isExactNumber, sumExact, toExactNumber } from '../../src/support/exact-numbers.js';
import { firstAbove } from '../../src/support/numbers.js';
import { clientOperationsOf, ENDED_OK } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import type { MemberEvent } from '../evidence/members/member-events.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import { isSnapshotRequest } from './names.js';

/**
 * Assembles the snapshots that members or nodes show: each reports its own part, one reports all parts, or a reply has them. A
 * program may give its snapshots no names, or reuse them, so the nth state of each account under one name belongs to the nth snapshot.
 */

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
}

export interface ShownSnapshot {
  states: ShownPart[];
  channels: ShownPart[];
  /** Whether only the order of the lines says that these parts belong together. */
  isGuessed: boolean;
  isReturned?: true;
}

export function formatSnapshot({ states, channels }: ShownSnapshot): string {
  if (states[0]?.name) return `snapshot ${states[0].name}`;
  return `the snapshot of event ${Math.min(...[...states, ...channels].map(({ row }) => row))}`;
}

export function readReturnedSnapshots(history: History): ShownSnapshot[] {
  const { end, ending, args, result } = clientOperationsOf(history);
  return [...end].flatMap((row, i) => {
    if (ending[i] !== ENDED_OK || !isSnapshotRequest(history, i)) return [];
    const { balances, channels } = result(i);
    // Balances without channels may be only a part of the snapshot.
    const { states = channels === undefined ? undefined : balances } = result(i);
    if (states === undefined) return [];
    const part = ([place, value]: [string, unknown]) => ({
      row,
      member: String(args(i).at),
      name: '',
      place,
      value,
      amount: addUp(value),
    });
    return {
      states: Object.entries(Object(states)).map(part),
      channels: [part(['', channels ?? 0])],
      isGuessed: false,
      isReturned: true,
    };
  });
}

/**
 * A member's ID before its list, as Python, Go and Java print a map: `{'P2': [5]}`, `map[2:[5]]`, `{B=[5]}`. Other keys stay
 * unreadable, because they may name fields that are not money.
 */
const LIST_KEY = /\bmap(?=\[)|(?<=(?:^|[{[\]])[\s,]*['"]?)(?:\w*\d|[A-Z])['"]?\s*[:=]\s*(?=\[)/g;

/** Returns the money in a number, a list or a map of them, or in the text of a list or of a map of lists. */
export function addUp(value: unknown): ExactNumber {
  if (isExactNumber(value)) return value;
  if (typeof value === 'object' && value !== null)
    return 'amount' in value ? addUp(value.amount) : sumExact(Object.values(value).map(addUp));
  if (typeof value !== 'string') return Number.NaN;
  return sumExact(
    value
      .replace(LIST_KEY, ' ')
      .replace(/empty|none|nil|null/i, '')
      .split(/[\s,[\]{}<>()$'"]+/)
      .map(toExactNumber),
  );
}

export function readReportedSnapshots(history: History): ShownSnapshot[] {
  const { record = '', channel = '' } = history.header.spec.snapshots!;
  const ofNodes = (kind: string) =>
    Array.from(rowsOfKind(history, 'node', kind), (row) => ({
      row,
      member: nodeAt(history, row),
      body: { ...history.body(row), kind },
    }));
  const events: Pick<MemberEvent, 'row' | 'member' | 'body'>[] = [
    ...(memberEvidenceOf(history)?.events.values() ?? [record, channel].flatMap(ofNodes)),
  ];
  const nameOf = createMemberNamer(history.header);
  const readParts = (kind: string) =>
    events.flatMap(({ row, member, body }): ShownPart | [] => {
      if (body!.kind !== kind) return [];
      const { snapshot = '', account = member, to = account, from = `event ${row}`, balance, amount = 0 } = body!;
      const place = (kind === record ? [account] : [from, to]).map((end) => nameOf(end) ?? end).join(' ');
      const value = kind === record ? balance : amount;
      return {
        row,
        member,
        name: typeof snapshot === 'string' ? snapshot : JSON.stringify(snapshot),
        place,
        hasSender: 'from' in body!,
        value,
        amount: addUp(value),
      };
    });
  const snapshots = groupStates(readParts(record));
  attachChannels(history, snapshots, readParts(channel));
  return snapshots;
}

function groupStates(states: readonly ShownPart[]): ShownSnapshot[] {
  const byMember = [...Map.groupBy(states, ({ member, name }) => `${member} ${name}`).values()];
  const collected = byMember.filter((own) => own.some(({ place }) => place !== own[0].place));
  const series = collected.length > 0 ? collected : [...Map.groupBy(states, ({ name }) => name).values()];
  return series.flatMap((parts): ShownSnapshot[] => {
    const accounts = [...Map.groupBy(parts, ({ place }) => place).values()];
    const counts = accounts.map(({ length }) => length);
    const fewest = Math.min(...counts);
    const most = Math.max(...counts);
    // A collector may also print its own state when it records it.
    if (collected.length > 0 && fewest === 1 && parts[0].name !== '')
      return [{ states: accounts.map((own) => own.at(-1)!), channels: [], isGuessed: false }];
    const isGuessed = fewest < most || (collected.length === 0 && most > 1);
    return Array.from({ length: most }, (_, i) => ({
      states: accounts.flatMap((own) => own[i] ?? []),
      channels: [],
      isGuessed,
    }));
  });
}

/** A channel belongs to the state that its member printed last, or to the table that it is about to print. */
function attachChannels({ time }: History, snapshots: readonly ShownSnapshot[], channels: readonly ShownPart[]): void {
  const states = snapshots.flatMap((snapshot) => snapshot.states.map((state) => ({ ...state, snapshot })));
  states.sort((a, b) => a.row - b.row);
  const byName = Map.groupBy(states, ({ name }) => name);
  const findNamed = (name: string) =>
    name === '' ? states : [name, ''].flatMap((one) => byName.get(one) ?? []).sort((a, b) => a.row - b.row);
  const candidates = new Map<string, { own: typeof states; rows: number[]; hasGuess: boolean }>();
  for (const channel of channels) {
    const { row, member, name } = channel;
    const series = candidates.getOrInsertComputed(`${member} ${name}`, () => {
      const named = findNamed(name);
      const ofMember = named.filter((state) => state.member === member);
      const own = ofMember.length > 0 ? ofMember : named;
      return { own, rows: own.map((state) => state.row), hasGuess: false };
    });
    const { own, rows } = series;
    const next = firstAbove(rows, row);
    const before: (typeof own)[number] | undefined = own[next - 1];
    const after: (typeof own)[number] | undefined = own[next];
    const isTableNext =
      after?.snapshot.states.every((state) => state.member === after.member) &&
      before &&
      time[after.row] - time[row] < time[row] - time[before.row];
    const { snapshot } = (isTableNext ? after : (before ?? after)) ?? {};
    if (snapshot === undefined) continue;
    snapshot.channels.push(channel);
    const isAdjacent = snapshot.states.some((state) => state.member === member && time[state.row] === time[row]);
    if (isAdjacent || series.hasGuess) continue;
    series.hasGuess = true;
    for (const state of own) if (state.snapshot !== snapshot) state.snapshot.isGuessed = snapshot.isGuessed = true;
  }
}
