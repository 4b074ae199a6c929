import { ADAPTER_NAME } from '../../../../history/event.js';
import type { DecodedWireMessage } from '../../traffic/conversation.js';
import type { RespValue } from '../../traffic/redis/call.js';
import { isRespError } from '../../traffic/redis/resp.js';
import type { OpenWork, WorkContext } from './work.js';

/**
 * Follows Redis's consumer groups in the traffic, to find the stream entries that are not yet delivered or
 * acknowledged. For example, an API adds a job with XADD. The job is unfinished until a worker has read it with
 * XREADGROUP and sent XACK.
 *
 * Redis never delivers an entry again by itself: another worker must claim it. So an unacknowledged entry has a due
 * time only if some member has shown, as with XAUTOCLAIM, after how long it claims entries.
 */

interface ConsumerGroup {
  /** After how many ns a member claims an unacknowledged entry. */
  minIdleTime?: number;
  /** When an entry was added that the group has not read since. */
  behindSince?: number | undefined;
  /** The ID of the last new entry that the group has read. */
  lastRead?: string | undefined;
  unacknowledged: Map<string, OpenWork>;
}

export function createRedisStreamBacklog({ now, isCaused, isDraining }: WorkContext) {
  const streams = new Map<string, Map<string, ConsumerGroup>>();
  const groupsOf = (key = '') => [...(streams.get(key)?.values() ?? [])];
  const groupOf = (key: string, name: string) =>
    streams
      .getOrInsertComputed(key, () => new Map<string, ConsumerGroup>())
      .getOrInsertComputed(name, (): ConsumerGroup => ({ unacknowledged: new Map() }));

  function deliver(key: string, name: string, member: string, entries: RespValue | undefined): void {
    const { unacknowledged } = groupOf(key, name);
    const signature = `${key} ${name}`;
    for (const id of listIds(entries)) {
      const earlier = unacknowledged.get(id);
      if (earlier === undefined && !isCaused(signature)) continue;
      unacknowledged.set(id, {
        what: `entry ${id} of ${key} for ${name} was delivered to ${member} and not acknowledged`,
        changedAt: now(),
        isMessage: true,
        signature,
        attempts: (earlier?.attempts ?? 0) + Number(isDraining()),
      });
    }
  }

  /** Reads `XREADGROUP GROUP name consumer ... STREAMS key... id...` and its reply. The ID `>` asks for new entries. */
  function readGroup(words: readonly string[], { type, items = [] }: RespValue, member: string): void {
    const options = words.map((word) => word.toUpperCase());
    const name = words[options.indexOf('GROUP') + 1]!;
    // RESP3 has a map where RESP2 has a list of pairs.
    const pairs = type === '%' ? items : items.flatMap((pair) => pair.items ?? []);
    const keysAndIds = words.slice(options.indexOf('STREAMS', 4) + 1);
    const keyCount = keysAndIds.length / 2;
    for (const [i, key] of keysAndIds.slice(0, keyCount).entries()) {
      const entries = pairs.find((_, at) => pairs[at - 1]?.text === key);
      const group = groupOf(key, name);
      if (keysAndIds[keyCount + i] === '>') {
        group.behindSince = undefined;
        group.lastRead = listIds(entries).at(-1);
      }
      if (!options.includes('NOACK')) deliver(key, name, member, entries);
    }
  }

  function noteMinIdleTime(key: string, name: string, ms: string | undefined): void {
    // A member that has chosen its entries from XPENDING may claim them with 0.
    if (Number(ms) > 0) groupOf(key, name).minIdleTime = Number(ms) * 1e6;
  }

  return {
    observe({ redis, to }: DecodedWireMessage, hasArrived: boolean): void {
      if (redis === undefined || hasArrived || isRespError(redis.reply)) return;
      const { name, words, reply } = redis;
      const [, key = '', group = ''] = words;
      if (name === 'XADD' && streams.has(key) && isCaused(`stored ${key}`)) {
        // A blocked reader may get the entry before its writer gets the reply.
        for (const one of groupsOf(key)) if (one.lastRead !== reply.text) one.behindSince ??= now();
      } else if (name === 'XACK' || name === 'XACKDEL')
        removeEntries([streams.get(key)?.get(group) ?? []].flat(), redis);
      // A script that is given the ID probably acknowledges the entry.
      else if (/^(?:XDEL|EVAL|FCALL)/.test(name))
        removeEntries(
          words.flatMap((word) => groupsOf(word)),
          redis,
        );
      else if (name === 'DEL' || name === 'UNLINK') for (const word of words.slice(1)) streams.delete(word);
      else if (name === 'XGROUP' && /^DESTROY$/i.test(key)) streams.get(words[2]!)?.delete(words[3]!);
      else if (to === ADAPTER_NAME) return;
      else if (name === 'XREADGROUP') readGroup(words, reply, to);
      else if (name === 'XPENDING' && /^IDLE$/i.test(words[3] ?? '')) noteMinIdleTime(key, group, words[4]);
      else if (name === 'XCLAIM' || name === 'XAUTOCLAIM') {
        noteMinIdleTime(key, group, words[4]);
        deliver(key, group, to, name === 'XCLAIM' ? reply : reply.items?.[1]);
      }
    },
    list: (): OpenWork[] =>
      [...streams].flatMap(([key, groups]) => [...groups].flatMap((entry) => listWorkOf(key, ...entry))),
  };
}

/** Removes the entries whose IDs a command names. If the decoder has kept only its first words, it may have named any of them. */
function removeEntries(
  groups: readonly ConsumerGroup[],
  { words, size }: NonNullable<DecodedWireMessage['redis']>,
): void {
  const isTruncated = size > words.length;
  for (const { unacknowledged } of groups)
    if (isTruncated) unacknowledged.clear();
    else for (const word of words) unacknowledged.delete(word);
}

function listWorkOf(
  key: string,
  name: string,
  { unacknowledged, minIdleTime, behindSince }: ConsumerGroup,
): OpenWork[] {
  const what = `${key} has an entry that was not delivered to its group ${name}`;
  return [
    ...Array.from(unacknowledged.values(), (work) => ({ ...work, due: minIdleTime && work.changedAt + minIdleTime })),
    ...(behindSince === undefined ? [] : [{ what, changedAt: behindSince, isMessage: true }]),
  ];
}

/** An entry is its ID followed by its fields, or with JUSTID only the ID. */
function listIds(entries: RespValue | undefined): string[] {
  return (entries?.items ?? []).flatMap((entry) =>
    entry.type === '_' ? [] : ((entry.items?.[0] ?? entry).text ?? []),
  );
}
