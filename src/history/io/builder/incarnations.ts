import type { Process } from '../../history.js';
import { LineError } from '../errors.js';
import { HISTORY_LIMITS } from '../limits.js';
import type { NameTable } from '../parser/name-table.js';

/** What is known of each life while a history is read; the index is the process's. */
export interface IncarnationTable {
  readonly processes: Process[];
  /** Participant of a process. */
  readonly participant: number[];
  /** Events of its own so far. */
  readonly positions: number[];
  /** Rows of its publications (send, garbled, node event), and of its deliveries. */
  readonly published: number[][];
  readonly delivered: number[][];
  /** Clients: row of the open invoke or -1, number of the last operation. */
  readonly openInvoke: number[];
  /** Clients: whether an `info` has ended it. */
  readonly endedByInfo: boolean[];
  /** By participant: the latest life that was spoken of, its process, and the number of a client's last operation. */
  readonly latestLife: number[];
  readonly latestProcess: number[];
  readonly lastOp: number[];
  /** By participant: how many lives were spoken of. */
  readonly incarnationCounts: number[];
  readonly byLife: Map<string, number>;
  readonly names: NameTable;
  readonly nodeCount: number;
}

/** `names`: all participants, the `nodes` nodes first. */
export function createIncarnationTable(names: NameTable, nodeCount: number): IncarnationTable {
  return {
    processes: [],
    participant: [],
    positions: [],
    published: [],
    delivered: [],
    openInvoke: [],
    endedByInfo: [],
    latestLife: [],
    latestProcess: [],
    lastOp: [],
    incarnationCounts: [],
    byLife: new Map(),
    names,
    nodeCount,
  };
}

/** The process of a participant's life, which begins to exist when it is first spoken of. */
export function getOrCreateProcess(incarnations: IncarnationTable, participant: number, life: number): number {
  if (incarnations.latestLife[participant] === life) return incarnations.latestProcess[participant]!;
  const key = `${participant}/${life}`;
  let process = incarnations.byLife.get(key);
  if (process === undefined) {
    process = incarnations.processes.length;
    if (process >= HISTORY_LIMITS.processes) {
      throw new LineError(`more than ${HISTORY_LIMITS.processes} lives`, 'that is more than a history may have');
    }
    incarnations.byLife.set(key, process);
    const role = participant < incarnations.nodeCount ? 'node' : 'client';
    incarnations.processes.push({ participant: incarnations.names.list[participant]!, life, role });
    incarnations.participant.push(participant);
    incarnations.incarnationCounts[participant] = (incarnations.incarnationCounts[participant] ?? 0) + 1;
    incarnations.positions.push(0);
    incarnations.published.push([]);
    incarnations.delivered.push([]);
    incarnations.openInvoke.push(-1);
    incarnations.endedByInfo.push(false);
  }
  if (!(incarnations.latestLife[participant]! > life)) {
    incarnations.latestLife[participant] = life;
    incarnations.latestProcess[participant] = process;
  }
  return process;
}

/** The process of a life that was spoken of before, or -1. */
export function findProcess(incarnations: IncarnationTable, participant: number, life: number): number {
  if (incarnations.latestLife[participant] === life) return incarnations.latestProcess[participant]!;
  return incarnations.byLife.get(`${participant}/${life}`) ?? -1;
}

/** The life that an event belongs to where a hand-written line does not say: the latest; a client's `info` ends its own. */
export function currentIncarnation(incarnations: IncarnationTable, participant: number): number {
  const latest = incarnations.latestLife[participant];
  if (latest === undefined) return 1;
  return incarnations.endedByInfo[incarnations.latestProcess[participant]!] ? latest + 1 : latest;
}
