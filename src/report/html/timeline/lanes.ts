import { escapeTerminal } from '../../escape.js';
import { clientsFirst } from '../lane-order.js';
import type { UnpackedHistory } from './unpack.js';

/** The lane of one participant. */
export interface TimelineLane {
  name: string;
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
  /** The periods in which faults were active. */
  faults: readonly Omit<LaneInterval, 'lane'>[];
}

/** Assigns a lane to each participant, with clients above nodes, and finds the intervals in each lane. */
export function buildLanes(history: UnpackedHistory): TimelineLanes {
  const { processes, process, length, kinds, kind, ref, seq } = history;
  const seen = new Uint8Array(processes.length);
  for (let i = 0; i < length; i++) if (process[i]! >= 0) seen[process[i]!] = 1;
  const names = [...new Set(processes.flatMap(({ participant }, p) => (seen[p] === 1 ? [participant] : [])))].sort(
    clientsFirst(history.nodes),
  );
  const laneOfProcess = Int32Array.from(processes, ({ participant }) => names.indexOf(participant));
  const positions: number[][] = names.map(() => []);
  const incarnations = new Map<number, [first: number, last: number]>();
  const intervals: LaneInterval[] = [];
  const faults = new Map<number, Omit<LaneInterval, 'lane'>>();
  for (let i = 0; i < length; i++) {
    const p = process[i]!;
    const { v, k } = kinds[kind[i]!]!;
    if (v === 'fault' && k === 'begin') faults.set(seq[i]!, { from: i, to: length - 1 });
    if (v === 'fault' && k === 'end' && faults.has(seq[i]!)) faults.get(seq[i]!)!.to = i;
    if (p < 0) continue;
    const lane = laneOfProcess[p]!;
    positions[lane]!.push(i);
    const incarnation = incarnations.get(p);
    if (incarnation === undefined) incarnations.set(p, [i, i]);
    // A message that is dropped or held on its way to a crashed node does not extend the incarnation.
    else if (k !== 'drop' && k !== 'hold') incarnation[1] = i;
    if (v === 'client' && k !== 'invoke' && ref[i]! >= 0) intervals.push({ lane, from: ref[i]!, to: i });
  }
  return {
    lanes: names.map((name, lane) => ({
      name: escapeTerminal(name),
      positions: Int32Array.from(positions[lane]!),
      incarnations: [...incarnations].flatMap(([p, incarnation]) => (laneOfProcess[p] === lane ? [incarnation] : [])),
    })),
    laneOfProcess,
    intervals: [...intervals, ...findNodeIntervals(history, laneOfProcess, incarnations)],
    faults: [...faults.values()],
  };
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
