import type { MemberDiskCall, MemberDiskError, MemberLoss } from '../../../history/member-losses.js';

/** Sums up the disk events of a member. A history would grow too large with the events themselves. */
export interface DiskTrace {
  add(kind: string, fields: Record<string, unknown>): void;
  /** How often each kind of event has occurred, and the bytes that were `written`. */
  counts: Map<string, number>;
  /** Returns what has happened since the previous call. */
  take(): Pick<MemberLoss, 'calls' | 'dropped'>;
}

/** Enough for the replacement of a file: create, write, sync, rename, and a sync of its folder. */
const MAX_CALLS = 5;
const CALL_KINDS = ['create', 'truncate', 'rename', 'link', 'remove', 'sync', 'failed', 'nospace'];

/** An error is not reported again for this many ns. */
const ERROR_INTERVAL = 1e9;

interface DiskTracePorts {
  now(): number;
  onError(error: Omit<MemberDiskError, 'member'>): void;
}

export function createDiskTrace({ now, onError }: DiskTracePorts): DiskTrace {
  const reportedAt = new Map<string, number>();
  const counts = new Map<string, number>();
  const calls: MemberDiskCall[] = [];
  const dropped: MemberLoss['dropped'] = [];
  const count = (key: string, amount: number) => counts.set(key, (counts.get(key) ?? 0) + amount);

  function addWrite(file: string, bytes: number): void {
    count('written', bytes);
    const last = calls.at(-1);
    if (last?.call === 'write' && last.file === file) last.bytes! += bytes;
    else calls.push({ call: 'write', file, bytes });
  }

  function addError(error: Omit<MemberDiskError, 'member'>): void {
    const key = `${error.fault} ${Boolean(error.bytes)}`;
    if (now() < (reportedAt.get(key) ?? -Infinity) + ERROR_INTERVAL) return;
    reportedAt.set(key, now());
    onError(error);
  }

  return {
    counts,
    add(kind, fields) {
      const { file, from, bytes, lost, zeros } = fields as Required<MemberDiskCall> & Record<'lost' | 'zeros', number>;
      count(kind, 1);
      if (kind === 'failed') addError({ fault: 'failed-sync', file, bytes: lost });
      if (kind === 'nospace') addError({ fault: 'disk-full' });
      if (kind === 'append' || kind === 'overwrite') addWrite(file, bytes);
      else if (kind === 'lost') dropped.push({ file, bytes });
      else if (kind === 'torn') Object.assign(dropped.at(-1)!, { kept: bytes, zeros });
      else if (CALL_KINDS.includes(kind)) calls.push({ call: kind, file, from });
      if (calls.length > MAX_CALLS) calls.shift();
    },
    take() {
      reportedAt.clear();
      return { calls: calls.splice(0), dropped: dropped.splice(0) };
    },
  };
}
