import type { Disk } from '../../hosts/node-api/disk.js';
import { createWriteAheadLog } from '../common/paxos/write-ahead-log.js';

/** An entry of the Raft log. The entry with which a leader starts its term has no command. */
export interface RaftEntry<Command> {
  term: number;
  command?: Command;
}

/** Raft's persistent state. Changes are visible at once, and durable when a later `whenDurable` calls back. */
export interface RaftStorage<Command> {
  readonly term: number;
  readonly votedFor: string | undefined;
  /** The entry with index i is `log[i - 1]`. */
  readonly log: readonly RaftEntry<Command>[];
  /** How often the node has started, including this time. */
  readonly incarnation: number;
  setTerm(term: number, votedFor: string | undefined): void;
  /** Stores an entry at `index`, and discards all entries after it. */
  put(index: number, entry: RaftEntry<Command>): void;
  whenDurable(action: () => void): void;
}

type StoredRecord<Command> =
  | { term: number; votedFor: string | undefined }
  | { index: number; entry: RaftEntry<Command> }
  | { incarnation: number };

/** Recovers the state from `disk`. The log is never compacted. */
export function openRaftStorage<Command>(disk: Disk): RaftStorage<Command> {
  const wal = createWriteAheadLog<StoredRecord<Command>>(disk, (): StoredRecord<Command>[] => [
    { incarnation: storage.incarnation },
    { term: storage.term, votedFor: storage.votedFor },
    ...storage.log.map((entry, i) => ({ index: i + 1, entry })),
  ]);
  const storage = {
    term: 0,
    votedFor: undefined as string | undefined,
    log: [] as RaftEntry<Command>[],
    incarnation: 0,
    setTerm: (term: number, votedFor: string | undefined) => write({ term, votedFor }),
    put: (index: number, entry: RaftEntry<Command>) => write({ index, entry }),
    whenDurable: wal.whenDurable,
  };

  function write(record: StoredRecord<Command>): void {
    wal.append(record);
    replay(record);
  }

  function replay(record: StoredRecord<Command>): void {
    if ('entry' in record) storage.log.splice(record.index - 1, Infinity, record.entry);
    else if ('incarnation' in record) storage.incarnation = record.incarnation;
    else {
      storage.term = record.term;
      storage.votedFor = record.votedFor;
    }
  }

  for (const record of wal.recovered) replay(record);
  write({ incarnation: storage.incarnation + 1 });
  return storage;
}
