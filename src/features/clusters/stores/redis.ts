/**
 * Saves, compares and restores the keys of a Redis server. A saved state is a copy of every key in this process. A restore deletes the
 * new keys, and puts back those that differ with the command RESTORE, which includes a stream's consumer groups. If a trial
 * decrements `seats:42` and creates `booking:7`, the restore rewrites the first key and deletes the second.
 *
 * A small server is read in full each time. On a large one, a second connection uses CLIENT TRACKING to get a *report* of each key
 * that is written, and only those are read. If that connection is lost, all keys are read again.
 *
 * Keys and values are held as latin1 strings, which preserve any bytes.
 */
import type { Redis } from 'ioredis';
import type { StoreChange, StoredRow } from '../../../history/trial-events.js';
import {
  createMissingRowError,
  diffStoredRows,
  formatStoredBytes,
  isSameRow,
  MAX_SAVED_BYTES,
  pickChangedColumns,
  type RowWrite,
  requireWithinLimit,
  type Store,
  StoreError,
} from './store.js';

const MAX_KEYS = 200_000;
/** Up to this size of all keys, reading them is cheap. Tracking is then off, so that its reports do not add to a trial's traffic. */
const SMALL_BYTES = 10_000;
const FETCH_BATCH = 5000;
/** A restore renews the TTL of an untouched key once this share of it has passed. */
const TTL_TOLERANCE = 0.1;
/** A restore is repeated if a member wrote meanwhile, but some members write all the time. */
const RESTORE_ATTEMPTS = 3;

interface KeyCopy {
  database: number;
  key: string;
  type: string;
  /** -1 if the key does not expire. */
  ttlMs: number;
  /** When it had that TTL, as a value of `performance.now()`. */
  time: number;
  dump: string;
  /** The names and values of each row's fields. */
  rows: string[][];
  /** A stream's consumer groups. */
  groups: string[];
}

/** What a write must know about a key, beyond its row. */
type KeyShape = Pick<KeyCopy, 'database' | 'key' | 'type' | 'ttlMs'>;

interface ServerCopy {
  copies: Map<string, KeyCopy>;
  databases: number[];
  /** The keys that can change without a report: those that expire, and streams with their groups. */
  unreported: KeyCopy[];
  isLarge: boolean;
}

/** At least one of the two exists. */
interface KeyVersions {
  saved?: KeyCopy | undefined;
  current?: KeyCopy | undefined;
}

/** Takes a database and a list of keys, and returns their copies. One JSON string is much cheaper than nested replies. */
const FETCH_SCRIPT = `
redis.call('SELECT', ARGV[1])
local copies = {}
for _, key in ipairs(cjson.decode(ARGV[2])) do
  local type, dump, rows, groups = redis.call('TYPE', key).ok, redis.call('DUMP', key), {}, {}
  local function addEach(values) for i, value in ipairs(values) do rows[i] = {'value', value} end end
  if type == 'string' then addEach({redis.call('GET', key)})
  elseif type == 'list' then addEach(redis.call('LRANGE', key, 0, -1))
  elseif type == 'set' then addEach(redis.call('SMEMBERS', key))
  elseif type == 'hash' then rows[1] = redis.call('HGETALL', key)
  elseif type == 'zset' then
    local flat = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
    for i = 2, #flat, 2 do rows[i / 2] = {'value', flat[i - 1], 'score', flat[i]} end
  elseif type == 'stream' then
    for i, entry in ipairs(redis.call('XRANGE', key, '-', '+')) do rows[i] = entry[2] end
    for i, group in ipairs(redis.call('XINFO', 'GROUPS', key)) do groups[i] = group[2] end
  else addEach({dump}) end
  if dump then table.insert(copies, {key, type, redis.call('PTTL', key), dump, rows, groups}) end
end
return cjson.encode(copies)`;

const KEYS_SCRIPT = `redis.call('SELECT', ARGV[1]) return cjson.encode(redis.call('KEYS', '*'))`;

export function createRedisStore(url: string): Store {
  let client: Redis | undefined;
  let tracker: Redis | undefined;
  const stack: ServerCopy[] = [];
  /** The keys that may differ from the top saved state, in any database. Undefined means all. */
  let written: Set<string> | undefined;

  /** The new keys that reads have found, by their names. A write may have to create one of them again. */
  const shapes = new Map<string, KeyShape>();

  /** Begins a new set of written keys. */
  async function track(): Promise<void> {
    written = new Set();
    tracker ??= await trackWrites(url, (keys) => {
      if (keys === null) written = undefined;
      else for (const key of keys) written?.add(key.toString('latin1'));
    });
  }

  /** Returns undefined if any key may have changed. */
  async function listPossiblyChangedKeys(): Promise<string[] | undefined> {
    // Once the reply has arrived, so have all earlier reports.
    await tracker?.ping();
    const now = performance.now();
    const { unreported } = stack.at(-1)!;
    const others = unreported.filter((copy) => copy.type === 'stream' || hasAged(copy, TTL_TOLERANCE, now));
    return written && [...new Set([...written, ...others.map(({ key }) => key)])];
  }

  /** Returns the saved and the current version of these keys, or of all keys. */
  async function fetchVersions(keys: string[] | undefined): Promise<KeyVersions[]> {
    client ??= await connect(url);
    const current = await fetchKeys(client, keys);
    const { copies: saved, databases } = stack.at(-1)!;
    const savedIds = keys?.flatMap((key) => databases.map((database) => identifyKey({ database, key })));
    const wantedSavedIds = savedIds?.filter((id) => saved.has(id)) ?? saved.keys();
    const ids = [...new Set([...wantedSavedIds, ...current.keys()])].sort();
    return ids.map((id) => ({ saved: saved.get(id), current: current.get(id) }));
  }

  /** Returns false if a member wrote meanwhile, as when a worker finishes a job and stores its result in a new key. */
  async function tryRestore(): Promise<boolean> {
    client ??= await connect(url);
    const writesBefore = countWrites(await client.info('persistence'));
    const keys = await listPossiblyChangedKeys();
    if (stack.at(-1)!.isLarge) await track();
    else stopTracking();
    const versions = (await fetchVersions(keys)).filter(needsRestore);
    return versions.length === 0 || (await restoreKeys(client, versions)) === writesBefore;
  }

  return {
    async save({ level }) {
      client ??= await connect(url);
      // Tracking must begin before the copy, whose size then shows whether it is needed.
      await track();
      const saved = await fetchKeys(client, undefined);
      const copies = [...saved.values()];
      const databases = [...new Set(copies.map(({ database }) => database))];
      const unreported = copies.filter(({ type, ttlMs }) => type === 'stream' || ttlMs >= 0);
      const isLarge = copies.reduce((sum, { key, dump }) => sum + key.length + dump.length, 0) > SMALL_BYTES;
      stack[level] = { copies: saved, databases, unreported, isLarge };
      if (!isLarge) stopTracking();
      return [];
    },
    async read() {
      const versions = await fetchVersions(await listPossiblyChangedKeys());
      for (const { saved, current } of versions) {
        if (saved !== undefined || current === undefined) continue;
        const { database, key, type, ttlMs } = current;
        shapes.set(toText(key), { database, key, type, ttlMs });
      }
      return versions.flatMap(diffKey);
    },
    async write(write) {
      client ??= await connect(url);
      const { name, before, after } = write;
      const key = Buffer.from(name).toString('latin1');
      const copies = [...(await fetchKeys(client, [key])).values()];
      // Several databases may have a key of this name.
      const existing = copies.find(
        (copy) => before === undefined || toRows(copy).some((row) => isSameRow(row, before)),
      );
      if (existing === undefined && before !== undefined) throw createMissingRowError(name);
      const type = Object.keys(pickFields(after)).join() === 'value' ? 'string' : 'hash';
      const guessed = { database: client.options.db ?? 0, key, type, ttlMs: -1 };
      await writeKey(client, existing ?? shapes.get(name) ?? guessed, write);
    },
    async restore({ level }) {
      // The reports cover only the writes since the top saved state, so a return to a lower one must read all keys.
      if (stack.splice(level + 1).length > 0) written = undefined;
      for (let attempt = 0; attempt < RESTORE_ATTEMPTS; attempt++) if (await tryRestore()) return;
    },
    disconnect() {
      client?.disconnect();
      client = undefined;
      stopTracking();
    },
  };

  function stopTracking(): void {
    tracker?.disconnect();
    tracker = undefined;
    written = undefined;
  }
}

async function connect(url: string): Promise<Redis> {
  const { Redis } = await import('ioredis');
  const client = new Redis(url, { protocol: 2, lazyConnect: true, retryStrategy: null, disconnectTimeout: 0 });
  let cause: unknown;
  client.on('error', (error) => (cause = error));
  // The rejection says only that the connection is closed.
  await client.connect().catch((error) => Promise.reject(cause ?? error));
  return client;
}

/** `onWritten` gets null after FLUSHDB and FLUSHALL. */
async function trackWrites(url: string, onWritten: (keys: Buffer[] | null) => void): Promise<Redis> {
  const tracker = await connect(url);
  tracker.on('messageBuffer', (_channel, keys: unknown) => onWritten(keys as Buffer[] | null));
  await tracker.call('CLIENT', 'TRACKING', 'ON', 'BCAST', 'REDIRECT', await tracker.client('ID'));
  await tracker.subscribe('__redis__:invalidate');
  return tracker;
}

const identifyKey = ({ database, key }: Pick<KeyCopy, 'database' | 'key'>) => `${database} ${key}`;
const toBytes = (text: string) => Buffer.from(text, 'latin1');
const toText = (bytes: string) => formatStoredBytes(toBytes(bytes));

/** Returns the given keys, or else all, from every database. */
async function fetchKeys(client: Redis, keys: string[] | undefined): Promise<Map<string, KeyCopy>> {
  const info = (await Promise.all([client.info('keyspace'), client.info('memory')])).join();
  const databases = [...info.matchAll(/^db(\d+):keys=(\d+)/gm)];
  const keyCount = databases.reduce((sum, [, , count]) => sum + Number(count), 0);
  requireWithinLimit(keyCount, MAX_KEYS, 'keys');
  requireWithinLimit(Number(/^used_memory:(\d+)/m.exec(info)?.[1]), MAX_SAVED_BYTES, 'bytes');
  const copies = new Map<string, KeyCopy>();
  for (const database of databases.map(([, number]) => Number(number))) {
    const wanted = keys ?? (await evaluate<string>(client, KEYS_SCRIPT, database));
    for (let i = 0; i < wanted.length; i += FETCH_BATCH)
      for (const copy of await fetchBatch(client, database, wanted.slice(i, i + FETCH_BATCH)))
        copies.set(identifyKey(copy), copy);
  }
  return copies;
}

async function fetchBatch(client: Redis, database: number, keys: string[]): Promise<KeyCopy[]> {
  type Reply = [key: string, type: string, ttlMs: number, dump: string, rows: string[][], groups: string[]];
  const time = performance.now();
  const replies = await evaluate<Reply>(client, FETCH_SCRIPT, database, toBytes(JSON.stringify(keys)));
  return replies.map(([key, type, ttlMs, dump, rows, groups]) => ({
    database,
    key,
    type,
    ttlMs,
    time,
    dump,
    rows: toList(rows),
    groups: toList(groups),
  }));
}

async function evaluate<Item>(client: Redis, script: string, ...args: (number | Buffer)[]): Promise<Item[]> {
  const reply = (await client.callBuffer('EVAL', script, 0, ...args)) as Buffer;
  return toList(JSON.parse(reply.toString('latin1')));
}

/** Lua encodes an empty list as {}. */
const toList = <Item>(list: Item[]): Item[] => (Array.isArray(list) ? list : []);

/** Returns whether this share of the TTL has passed. Redis counts whole milliseconds. */
function hasAged({ ttlMs, time }: KeyCopy, share: number, now = performance.now()): boolean {
  return ttlMs >= 0 && now - time + 1 >= ttlMs * share;
}

function isUnchanged({ saved, current }: KeyVersions): boolean {
  const expires = ({ ttlMs }: KeyCopy) => ttlMs >= 0;
  return saved?.dump === current?.dump && expires(saved!) === expires(current!);
}

function diffKey(versions: KeyVersions): StoreChange[] {
  const { saved, current } = versions;
  const hasMerelyExpired = current === undefined && hasAged(saved!, 1);
  if (isUnchanged(versions) || hasMerelyExpired) return [];
  const { key, type } = (current ?? saved)!;
  return diffStoredRows(
    { name: toText(key), kind: type === 'stream' ? 'stream' : 'key', ...(type === 'list' && { isList: true }) },
    toRows(saved),
    toRows(current),
  );
}

function toRows(copy: KeyCopy | undefined): StoredRow[] {
  return (copy?.rows ?? []).map((flat) => {
    const fields = flat.flatMap((name, i) => (i % 2 === 0 ? [[toText(name), toText(flat[i + 1]!)]] : []));
    return { ...(copy!.ttlMs >= 0 && { expires: true }), ...Object.fromEntries(fields) };
  });
}

/** Leaves out the `expires: true` that `toRows` adds. The value of a real field is never a boolean. */
function pickFields(row: StoredRow): Record<string, string> {
  const fields = Object.entries(row).filter(([, value]) => value !== true);
  return Object.fromEntries(
    fields.map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)]),
  );
}

async function writeKey(client: Redis, { database, key, type, ttlMs }: KeyShape, write: RowWrite): Promise<void> {
  if (type !== 'string' && type !== 'hash')
    throw new StoreError(`${write.name} is a ${type}. Only a string or a hash can be written`);
  const fields = pickFields(pickChangedColumns(write));
  if (Object.keys(fields).length === 0) return;
  const transaction = client.multi().select(database);
  if (type === 'string') transaction.set(toBytes(key), fields.value!);
  else transaction.hset(toBytes(key), fields);
  if (ttlMs >= 0) transaction.pexpire(toBytes(key), ttlMs);
  for (const [error] of (await transaction.exec()) ?? []) if (error) throw error;
}

function needsRestore(versions: KeyVersions): boolean {
  const { saved, current } = versions;
  if (!isUnchanged(versions)) return true;
  const hasOtherTtl = Math.abs(current!.ttlMs - saved!.ttlMs) > Math.abs(saved!.ttlMs) * TTL_TOLERANCE;
  return hasAged(saved!, TTL_TOLERANCE) || hasOtherTtl;
}

function countWrites(info: string): number {
  return Number(/^rdb_changes_since_last_save:(\d+)/m.exec(info)?.[1] ?? 0);
}

/**
 * Restores the keys in one transaction, so that a blocked reader never sees its stream or its group missing. Returns the server's count
 * of writes just before the transaction.
 */
async function restoreKeys(client: Redis, versions: KeyVersions[]): Promise<number> {
  const transaction = client.multi().info('persistence');
  const time = performance.now();
  for (const { saved, current } of versions) {
    const { database, key } = (saved ?? current)!;
    transaction.select(database);
    if (saved === undefined) transaction.del(toBytes(key));
    // RESTORE takes 0 for a key that does not expire, whose `ttlMs` is -1.
    else transaction.restore(toBytes(key), saved.ttlMs + 1, toBytes(saved.dump), 'REPLACE');
    // A worker that has created its group since the save would not do so again.
    for (const group of current?.groups ?? [])
      if (!saved?.groups.includes(group)) transaction.xgroup('CREATE', toBytes(key), toBytes(group), '$', 'MKSTREAM');
  }
  const replies = (await transaction.exec()) ?? [];
  for (const [error] of replies) if (error) throw error;
  for (const { saved } of versions) if (saved !== undefined) saved.time = time;
  return countWrites(String(replies[0]?.[1]));
}
