import type { MemberDiskCall, MemberLoss } from '../../../history/member-losses.js';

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

export function createDiskTrace(): DiskTrace {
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

  return {
    counts,
    add(kind, fields) {
      const { file, from, bytes } = fields as Required<MemberDiskCall>;
      count(kind, 1);
      if (kind === 'append' || kind === 'overwrite') addWrite(file, bytes);
      else if (kind === 'lost') dropped.push({ file, bytes });
      else if (CALL_KINDS.includes(kind)) calls.push({ call: kind, file, from });
      if (calls.length > MAX_CALLS) calls.shift();
    },
    take: () => ({ calls: calls.splice(0), dropped: dropped.splice(0) }),
  };
}
