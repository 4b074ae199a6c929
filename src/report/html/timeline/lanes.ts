import { pluralize } from '../../../support/text/pluralize.js';
import { escapeTerminal } from '../../escape.js';
import { clientsFirst } from '../lane-order.js';
import type { UnpackedHistory } from './unpack.js';

/** With more clients than this, clients that are never active at the same time share a lane. */
const MAX_UNSHARED_CLIENTS = 16;

/** The lane of one participant, or of several clients. */
export interface TimelineLane {
  name: string;
  isShared: boolean;
  /** Positions of the participant's events, including deliveries to it, in ascending order. */
  positions: Int32Array;
  /** The first and last event of each incarnation. */
  incarnations: [first: number, last: number][];
}

/** A period drawn as a bar: an operation, a critical section, a leader's term or a held lock. */
export interface LaneInterval {
  lane: number;
  from: number;
  to: number;
}

export interface TimelineLanes {
  lanes: readonly TimelineLane[];
  /** Maps a process index to its lane. */
  laneOfProcess: Int32Array;
  intervals: readonly LaneInterval[];
  /** The names of the participants that have events. */
  participants: readonly string[];
  /** Maps a process index to its index in `participants`. */
  participantOfProcess: Int32Array;
}

/** Assigns a lane to each participant, with nodes above clients, and finds the intervals in each lane. */
export function buildLanes(history: UnpackedHistory): TimelineLanes {
  const { processes, process, length, kinds, kind, ref, nodes } = history;
  const participants = findParticipants(history);
  const isNode = new Set(nodes);
  const clients = participants.filter(({ name }) => !isNode.has(name));
  // A member such as a database has no events, but it has faults and traffic.
  const others = nodes.filter((name) => !processes.some(({ participant }) => participant === name));
  const groups = [
    ...participants.filter(({ name }) => isNode.has(name)).map((node) => [node]),
    ...others.map((name) => [{ name }]),
    ...(clients.length > MAX_UNSHARED_CLIENTS ? shareLanes(clients) : clients.map((client) => [client])),
  ];
  const laneOfName = new Map(groups.flatMap((group, lane) => group.map(({ name }) => [name, lane] as const)));
  const indexOfName = new Map(participants.map(({ name }, index) => [name, index]));
  const laneOfProcess = Int32Array.from(processes, ({ participant }) => laneOfName.get(participant) ?? -1);
  const positions: number[][] = groups.map(() => []);
  const incarnations = new Map<number, [first: number, last: number]>();
  const intervals: LaneInterval[] = [];
  for (let i = 0; i < length; i++) {
    const p = process[i]!;
    const { v, k } = kinds[kind[i]!]!;
    if (p < 0) continue;
    const lane = laneOfProcess[p]!;
    positions[lane]!.push(i);
    const incarnation = incarnations.get(p);
    if (incarnation === undefined) incarnations.set(p, [i, i]);
    // A message that is dropped or held on its way to a crashed node does not extend the incarnation.
    else if (k !== 'drop' && k !== 'hold') incarnation[1] = i;
    if (v === 'client' && k !== 'invoke' && ref[i]! >= 0) intervals.push({ lane, from: ref[i]!, to: i });
  }
  const lanes = groups.map(
    (group, lane): TimelineLane => ({
      name: group.length > 1 ? pluralize(group.length, 'client') : escapeTerminal(group[0]!.name),
      isShared: group.length > 1,
      positions: Int32Array.from(positions[lane]!),
      incarnations: others.includes(group[0]!.name) ? [[0, length - 1]] : [],
    }),
  );
  for (const [p, incarnation] of incarnations) lanes[laneOfProcess[p]!]!.incarnations.push(incarnation);
  return {
    lanes,
    laneOfProcess,
    intervals: [...intervals, ...findNodeIntervals(history, laneOfProcess, incarnations)],
    participants: participants.map(({ name }) => escapeTerminal(name)),
    participantOfProcess: Int32Array.from(processes, ({ participant }) => indexOfName.get(participant) ?? -1),
  };
}

/** Returns the participants that have events, with clients before nodes. */
function findParticipants({ processes, process, length, nodes }: UnpackedHistory): (ActivePeriod & { name: string })[] {
  const byName = new Map<string, ActivePeriod & { name: string }>();
  for (let i = 0; i < length; i++) {
    if (process[i]! < 0) continue;
    const name = processes[process[i]!]!.participant;
    const known = byName.get(name);
    if (known === undefined) byName.set(name, { name, first: i, last: i });
    else known.last = i;
  }
  const compare = clientsFirst(nodes);
  return [...byName.values()].sort((a, b) => compare(a.name, b.name));
}

/** The kinds of local events that open and close an interval. */
const INTERVAL_KINDS = [
  { begins: 'enter', ends: ['leave'] },
  { begins: 'lead', ends: ['resign'] },
  { begins: 'hold', ends: ['release', 'post'], isForTransaction: true },
];

function findNodeIntervals(
  { kinds, kind, process, tx, length }: UnpackedHistory,
  laneOfProcess: Int32Array,
  incarnations: ReadonlyMap<number, readonly [first: number, last: number]>,
): LaneInterval[] {
  const intervals: LaneInterval[] = [];
  for (const { begins, ends, isForTransaction = false } of INTERVAL_KINDS) {
    const isBegin = kinds.map(({ v, k }) => v === 'node' && k === begins);
    const isEnd = kinds.map(({ v, k }) => v === 'node' && ends.includes(k));
    /** Start positions, keyed by process and, for locks, by transaction. */
    const openIntervals = new Map<number, number>();
    const keyOf = (i: number) => process[i]! + (isForTransaction ? (tx[i]! + 1) * laneOfProcess.length : 0);
    for (let i = 0; i < length; i++) {
      if (!isBegin[kind[i]!] && !isEnd[kind[i]!]) continue;
      const from = openIntervals.get(keyOf(i));
      if (from !== undefined) intervals.push({ lane: laneOfProcess[process[i]!]!, from, to: i });
      openIntervals.delete(keyOf(i));
      if (isBegin[kind[i]!]) openIntervals.set(keyOf(i), i);
    }
    // An interval that is never closed, such as the term of a crashed leader, lasts until its incarnation ends.
    if (isForTransaction) continue;
    for (const [p, from] of openIntervals)
      intervals.push({ lane: laneOfProcess[p]!, from, to: incarnations.get(p)![1] });
  }
  return intervals;
}
/** The positions of a participant's first and last event. */
interface ActivePeriod {
  first: number;
  last: number;
}

/** Groups periods into the fewest lanes in which none overlap. Each lane is in order of time. */
function shareLanes<T extends ActivePeriod>(periods: readonly T[]): T[][] {
  const byEnd = periods.toSorted((a, b) => a.last - b.last);
  const lanes: T[][] = [];
  const laneOf = new Map<T, T[]>();
  const free: T[][] = [];
  let ended = 0;
  for (const period of periods.toSorted((a, b) => a.first - b.first)) {
    while (byEnd[ended]!.last < period.first) free.push(laneOf.get(byEnd[ended++]!)!);
    const lane = free.pop() ?? [];
    if (lane.push(period) === 1) lanes.push(lane);
    laneOf.set(period, lane);
  }
  return lanes;
}
