import type { CatchUpReader, EndedOperation } from '../../system-api/system.js';

export type Offsets = Readonly<Record<string, number>>;

/** A run can have thousands of keys, and a node may need a round trip to a service for each message. */
const KEYS_PER_POLL = 16;

/** Returns the highest offset of each key in the `msgs` of a reply, which may have any shape. */
export function highestOffsetsOf(msgs: unknown): Map<string, number> {
  const highest = new Map<string, number>();
  for (const [key, pairs] of Object.entries(typeof msgs === 'object' ? (msgs ?? {}) : {}))
    for (const pair of Array.isArray(pairs) ? pairs : []) raiseOffset(highest, key, pair?.[0]);
  return highest;
}

/** Polls one node from offset 0 until it has returned the last message that any client knows of, for every key. */
export function createFinalPoller(ended: readonly EndedOperation[]): CatchUpReader {
  const targets = new Map<string, number>();
  const positions = new Map<string, number>();
  for (const { name, arguments: args, kind, result } of ended) {
    if (kind !== 'ok') continue;
    if (name === 'send') raiseOffset(targets, String(args.key), result.offset);
    if (name === 'poll') for (const [key, offset] of highestOffsetsOf(result.msgs)) raiseOffset(targets, key, offset);
  }
  for (const [key, target] of targets) if (target >= 0) positions.set(key, 0);

  return {
    requests(isLast) {
      const unread = [...positions];
      return Array.from({ length: Math.ceil(unread.length / KEYS_PER_POLL) }, (_, batch) => {
        const offsets = Object.fromEntries(unread.slice(batch * KEYS_PER_POLL, (batch + 1) * KEYS_PER_POLL));
        return { operation: 'poll', arguments: { offsets, ...(isLast && { final: true }) } };
      });
    },
    advance({ msgs }) {
      let hasAdvanced = false;
      for (const [key, offset] of highestOffsetsOf(msgs)) {
        if (offset < (positions.get(key) ?? Infinity)) continue;
        hasAdvanced = true;
        if (offset >= targets.get(key)!) positions.delete(key);
        else positions.set(key, offset + 1);
      }
      return hasAdvanced;
    },
  };
}

function raiseOffset(offsets: Map<string, number>, key: string, offset: unknown): void {
  if (Number.isSafeInteger(offset)) offsets.set(key, Math.max(offset as number, offsets.get(key) ?? -Infinity));
}
