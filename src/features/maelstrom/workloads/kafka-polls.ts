import type { CatchUpReader, EndedOperation } from '../../../system/system.js';

export type Offsets = Readonly<Record<string, number>>;

/** A run can have thousands of keys, and a node may need a round trip to a service for each message. */
const KEYS_PER_REQUEST = 16;

/** Returns the highest offset of each key in the `msgs` of a reply, which may have any shape. */
export function highestOffsetsOf(msgs: unknown): Map<string, number> {
  const highest = new Map<string, number>();
  for (const [key, pairs] of Object.entries(typeof msgs === 'object' ? (msgs ?? {}) : {}))
    for (const pair of Array.isArray(pairs) ? pairs : []) raiseOffset(highest, key, pair?.[0]);
  return highest;
}

/**
 * Polls one node from offset 0 until it has returned the last message that any client knows of, for every key. The first
 * round also lists the committed offsets, which the clients of a short run may never do after a commit.
 */
export function createFinalPoller(ended: readonly EndedOperation[]): CatchUpReader {
  const unlisted = new Set<string>();
  const targets = new Map<string, number>();
  const positions = new Map<string, number>();
  for (const { name, arguments: args, kind, result } of ended) {
    if (kind !== 'ok') continue;
    const committed = name === 'commit_offsets' ? args.offsets : result.committed;
    for (const key of Object.keys(committed ?? {})) unlisted.add(key);
    if (name === 'send') raiseOffset(targets, String(args.key), result.offset);
    if (name === 'poll') for (const [key, offset] of highestOffsetsOf(result.msgs)) raiseOffset(targets, key, offset);
  }
  for (const [key, target] of targets) if (target >= 0) positions.set(key, 0);

  return {
    requests(isLast) {
      const polls = inBatches([...positions]).map((batch) => ({
        operation: 'poll',
        arguments: { offsets: Object.fromEntries(batch), ...(isLast && { final: true }) },
      }));
      const listings = inBatches([...unlisted]).map((keys) => ({
        operation: 'list_committed_offsets',
        arguments: { keys },
      }));
      unlisted.clear();
      return [...polls, ...listings];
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

function inBatches<Item>(items: readonly Item[]): Item[][] {
  return Array.from({ length: Math.ceil(items.length / KEYS_PER_REQUEST) }, (_, batch) =>
    items.slice(batch * KEYS_PER_REQUEST, (batch + 1) * KEYS_PER_REQUEST),
  );
}

function raiseOffset(offsets: Map<string, number>, key: string, offset: unknown): void {
  if (Number.isSafeInteger(offset)) offsets.set(key, Math.max(offset as number, offsets.get(key) ?? -Infinity));
}
