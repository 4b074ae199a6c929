import { crc32 } from 'node:zlib';
import type { Disk } from '../../../hosts/node-api/disk.js';
import type { AcceptedProposal, PaxosInstanceId } from './accept-log.js';
import type { PaxosBallot } from './ballot.js';
import type { LogCheckpoint } from './checkpoint.js';

/** One record of the write-ahead log. */
export type WalRecord =
  | { promised: PaxosBallot }
  | { accepted: readonly AcceptedProposal[] }
  /** Instances known to be chosen. Their values are in earlier `accepted` records. */
  | { chosen: readonly PaxosInstanceId[]; ballot: PaxosBallot }
  /** The last request that this node has seen from a client. */
  | { request: readonly [client: string, msgId: number] }
  | { checkpoint: LogCheckpoint };

/** The write-ahead log on a node's disk. A record can be any JSON value. */
export interface WriteAheadLog<Entry = WalRecord> {
  /** The records found on disk at startup, up to the first incomplete or corrupt one. */
  readonly recovered: readonly Entry[];
  append(record: Entry): void;
  /** Runs `action` once all writes so far are durable. Calls that arrive during a sync share the next one. */
  whenDurable(action: () => void): void;
  /** Replaces the whole log with these records. */
  replace(records: readonly Entry[]): void;
}

/**
 * `compactedRecords` returns the records for the node's whole state. It is used to rewrite the log after a failed sync.
 */
export function createWriteAheadLog<Entry = WalRecord>(
  disk: Disk,
  compactedRecords: () => readonly NoInfer<Entry>[],
): WriteAheadLog<Entry> {
  const { records, length } = decodeRecords<Entry>(disk.contents());
  // Truncate a torn tail, because recovery would never reach records appended after it.
  disk.truncate(length);
  let waiting: (() => void)[] = [];
  let isSyncing = false;
  // The recovered records may not be durable: a killed process leaves its unsynced writes in the page cache.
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
        // The file's contents on disk are now unknown, and a plain retry may succeed without writing the lost data.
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

/** Each record starts with its length and its CRC-32, four bytes each. */
const HEADER_SIZE = 8;

function encodeRecords(records: readonly unknown[]): Uint8Array {
  const texts = records.map((record) => JSON.stringify(record));
  const bytes = Buffer.allocUnsafe(texts.reduce((size, text) => size + HEADER_SIZE + Buffer.byteLength(text), 0));
  let offset = 0;
  for (const text of texts) {
    const start = offset + HEADER_SIZE;
    const length = bytes.write(text, start);
    bytes.writeUInt32LE(length, offset);
    bytes.writeUInt32LE(crc32(bytes.subarray(start, start + length)), offset + 4);
    offset = start + length;
  }
  return bytes;
}

/** Decodes records up to the first incomplete or corrupt one. `length` is the offset at which that one starts. */
function decodeRecords<Entry>(contents: Uint8Array): { records: Entry[]; length: number } {
  const bytes = Buffer.from(contents.buffer, contents.byteOffset, contents.length);
  const records: Entry[] = [];
  let offset = 0;
  while (offset + HEADER_SIZE <= bytes.length) {
    const end = offset + HEADER_SIZE + bytes.readUInt32LE(offset);
    // Reject an empty record too: a file that was extended but never written holds zeros, which have a valid checksum.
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
