import { canonicalJson } from '../../../history/json/exact-json.js';
import { integerIn } from '../../node-api/random.js';
import { applyToRegister, isRegisterRequest, type StoredValue } from './register.js';
import type { MaelstromService } from './service.js';

const REPLICAS = 5;

interface LwwReplica {
  /** A logical clock. It counts writes, and catches up with the replicas that this one merges from. */
  clock: number;
  entries: Map<string, LwwEntry>;
}

interface LwwEntry {
  stored: StoredValue;
  /** The clock of the write, with the replica's index to break ties. */
  timestamp: number;
}

/**
 * An eventually consistent key-value store. Each request goes to a random replica, which first merges the key from another
 * random one. The write with the higher timestamp wins, so an acknowledged write may be lost.
 */
export function createLwwKvService(random: () => number): MaelstromService {
  const replicas = Array.from({ length: REPLICAS }, (): LwwReplica => ({ clock: 0, entries: new Map() }));
  const pick = () => integerIn(random(), 0, REPLICAS - 1);

  return (request) => {
    if (!isRegisterRequest(request)) return undefined;
    const key = canonicalJson(request.key);
    const index = pick();
    const replica = replicas[index]!;
    mergeKey(replica, replicas[pick()]!, key);
    const { reply, written } = applyToRegister(request, replica.entries.get(key)?.stored);
    if (written !== undefined)
      replica.entries.set(key, { stored: written, timestamp: ++replica.clock * REPLICAS + index });
    return reply;
  };
}

function mergeKey(target: LwwReplica, source: LwwReplica, key: string): void {
  target.clock = Math.max(target.clock, source.clock);
  const entry = source.entries.get(key);
  if (entry !== undefined && entry.timestamp > (target.entries.get(key)?.timestamp ?? 0))
    target.entries.set(key, entry);
}
