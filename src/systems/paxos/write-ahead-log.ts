import { crc32 } from 'node:zlib';
import type { Disk } from '../../node-api/disk.js';
import type { AcceptedProposal, PaxosInstance } from './accept-log.js';
import type { PaxosBallot } from './ballot.js';
import type { LogCheckpoint } from './executor.js';

/** What a node writes down, one thing at a time. */
export type WalRecord =
  | { promised: PaxosBallot }
  | { accepted: readonly AcceptedProposal[] }
  /** What it was told is chosen, by instance alone where it has accepted it. */
  | { chosen: readonly PaxosInstance[]; ballot: PaxosBallot }
  | { checkpoint: LogCheckpoint };

/** The write-ahead log on a node's disk. */
export interface WriteAheadLog {
  /** What earlier lives have left, up to the first record that is not whole. */
  readonly recovered: readonly WalRecord[];
  append(record: WalRecord): void;
  /** Calls back when all that was written until now is safe. Those who ask during a sync share the next one. */
  whenDurable(action: () => void): void;
  /** Puts these records in the place of all. */
  replace(records: readonly WalRecord[]): void;
}

/** `whole` tells what the log has to hold, for when it must be written anew. */
export function createWriteAheadLog(disk: Disk, compactedRecords: () => readonly WalRecord[]): WriteAheadLog {
  const { records, length } = decodeRecords(disk.contents());
  // Behind a torn end nobody would find what is appended.
  disk.truncate(length);
  let waiting: (() => void)[] = [];
  let isSyncing = false;
  // What is recovered may never have been synced: a process that is killed leaves its writes to its machine.
  let isSynced = false;

  function sync(): void {
    const callbacks = waiting;
    waiting = [];
    isSyncing = true;
    isSynced = true;
    disk.sync((error) => {
      isSyncing = false;
      if (error === undefined) for (const action of callbacks) action();
      else {
        // Nobody knows now what the disk has of the log, and another sync may succeed without writing what this one lost.
        waiting = [...callbacks, ...waiting];
        disk.replace(encodeRecords(compactedRecords()));
      }
      if (waiting.length > 0 && !isSyncing) sync();
    });
  }

  return {
    recovered: records,
    append(record) {
      isSynced = false;
      disk.append(encodeRecords([record]));
    },
    whenDurable(action) {
      if (isSynced && !isSyncing) return action();
      waiting.push(action);
      if (!isSyncing) sync();
    },
    replace(all) {
      isSynced = false;
      disk.replace(encodeRecords(all));
    },
  };
}

/** Length and checksum before each record. */
const HEADER_SIZE = 8;

function encodeRecords(records: readonly WalRecord[]): Uint8Array {
  const parts = records.map((record) => {
    const text = Buffer.from(JSON.stringify(record));
    const header = Buffer.alloc(HEADER_SIZE);
    header.writeUInt32LE(text.length, 0);
    header.writeUInt32LE(crc32(text), 4);
    return Buffer.concat([header, text]);
  });
  return Buffer.concat(parts);
}

/** The records of a log up to the first that is not whole, and where that one begins. */
function decodeRecords(contents: Uint8Array): { records: WalRecord[]; length: number } {
  const bytes = Buffer.from(contents.buffer, contents.byteOffset, contents.length);
  const records: WalRecord[] = [];
  let offset = 0;
  while (offset + HEADER_SIZE <= bytes.length) {
    const end = offset + HEADER_SIZE + bytes.readUInt32LE(offset);
    // A file that has grown without being written holds zeros, whose checksum is right.
    if (
      end === offset + HEADER_SIZE ||
      end > bytes.length ||
      crc32(bytes.subarray(offset + HEADER_SIZE, end)) !== bytes.readUInt32LE(offset + 4)
    )
      break;
    records.push(JSON.parse(bytes.toString('utf8', offset + HEADER_SIZE, end)));
    offset = end;
  }
  return { records, length: offset };
}
