/** Redis's commands and replies. Each command is one exchange, also in a transaction. */

import type { TrafficExchange } from '../../../../history/exchange.js';
import { type Parsing, UndecodableError } from '../byte-stream.js';
import {
  enqueueRequest,
  joinPresent,
  type OpenExchange,
  type ProtocolDecoder,
  type RequestFields,
  type TextClipper,
} from '../decoder.js';
import { rememberIfSecret, WIRE_MASK } from '../masking.js';
import { generalizeIds } from '../message-pattern.js';
import type { RespValue } from './call.js';
import { findFirstKey, listRedisKeys } from './keys.js';
import { isRespError, readRespValue } from './resp.js';

/** A command that is not listed has no role. */
const COMMANDS_BY_ROLE = {
  transaction: 'MULTI EXEC DISCARD WATCH UNWATCH',
  housekeeping: `PING ECHO AUTH HELLO SELECT CLIENT INFO COMMAND QUIT RESET READONLY READWRITE ASKING ROLE TIME CONFIG ACL CLUSTER
    SENTINEL SCRIPT FUNCTION REPLCONF PSYNC SYNC MONITOR SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE`,
  read: `GET MGET GETRANGE GETBIT BITCOUNT STRLEN EXISTS TYPE TTL PTTL KEYS SCAN DBSIZE HGET HMGET HGETALL HEXISTS HKEYS HVALS HLEN
    HSCAN LRANGE LINDEX LLEN LPOS SMEMBERS SISMEMBER SMISMEMBER SCARD SSCAN SINTER SUNION SDIFF SRANDMEMBER ZRANGE ZREVRANGE
    ZRANGEBYSCORE ZREVRANGEBYSCORE ZSCORE ZMSCORE ZRANK ZREVRANK ZCARD ZCOUNT ZSCAN XRANGE XREVRANGE XREAD XLEN XPENDING XINFO
    PFCOUNT EVAL_RO EVALSHA_RO FCALL_RO JSON.GET JSON.MGET BITPOS BITFIELD_RO DUMP EXPIRETIME PEXPIRETIME HSTRLEN HRANDFIELD HTTL HPTTL
    ZRANGEBYLEX ZREVRANGEBYLEX ZLEXCOUNT ZRANDMEMBER ZUNION ZINTER ZDIFF ZINTERCARD SINTERCARD GEOPOS GEODIST GEOHASH GEOSEARCH SORT_RO`,
  write: `SET SETNX SETEX PSETEX MSET MSETNX GETSET GETDEL GETEX SETRANGE SETBIT APPEND INCR INCRBY INCRBYFLOAT DECR DECRBY DEL UNLINK
    EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST RENAME RENAMENX COPY FLUSHDB FLUSHALL HSET HMSET HSETNX HDEL HINCRBY HINCRBYFLOAT
    LPUSH RPUSH LPOP RPOP BLPOP BRPOP LMOVE BLMOVE LMPOP BLMPOP RPOPLPUSH BRPOPLPUSH LSET LREM LTRIM LINSERT SADD SREM SPOP SMOVE
    ZADD ZREM ZINCRBY ZPOPMIN ZPOPMAX BZPOPMIN BZPOPMAX ZREMRANGEBYSCORE ZREMRANGEBYRANK XADD XDEL XTRIM XACK XREADGROUP XCLAIM
    XAUTOCLAIM XGROUP PFADD PUBLISH SPUBLISH EVAL EVALSHA FCALL JSON.SET JSON.DEL JSON.MSET JSON.MERGE JSON.NUMINCRBY JSON.ARRAPPEND
    ZMPOP BZMPOP LPUSHX RPUSHX HSETEX HGETEX HGETDEL HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HPERSIST DELEX MSETEX XACKDEL XDELEX XSETID
    SUNIONSTORE SINTERSTORE SDIFFSTORE ZRANGESTORE ZUNIONSTORE ZINTERSTORE ZDIFFSTORE ZREMRANGEBYLEX GEOADD GEOSEARCHSTORE PFMERGE
    BITOP BITFIELD MOVE RESTORE SORT`,
};
export const REDIS_ROLES = new Map(
  Object.entries(COMMANDS_BY_ROLE).flatMap(([role, names]) =>
    names.split(/\s+/).map((name) => [name, role as TrafficExchange['role']]),
  ),
);

/** The arguments or replies of these commands have names, each followed by its value. */
const HAS_PAIRS =
  /^(?:H?M?SET(?:NX)?|GETSET|CONFIG|SENTINEL|XADD|HGETALL|HSCAN|X(?:REV)?RANGE|XREAD(?:GROUP)?|X(?:AUTO)?CLAIM)$/;
const READS_BY_NAME = /^(?:H?M?GET|GET(?:EX|DEL|SET))$/;
const COUNTER = /^[HZ]?(?:INCR|DECR)/;
const SUBSCRIPTION = /^[ps]?(?:un)?subscribe$/;
const NAMEABLE_KEY = /^\S{1,100}$/;
const MAX_VALUE_LENGTH = 120;
const MAX_SCRIPT_LENGTH = 60;

interface RedisCommand {
  name: string;
  /** The name and the arguments. */
  words: string[];
  size: number;
  exchange: OpenExchange;
}

export const decodeRedis: ProtocolDecoder = (client, server, clip) => {
  const pending: RedisCommand[] = [];
  /** The commands whose results EXEC will return. */
  let queued: RedisCommand[] = [];
  let isSubscribed = false;
  /** A subscription is confirmed once for each channel. */
  let furtherConfirmations = 0;

  function* parseCommand(): Parsing {
    const { items = [], size = 0 } =
      (yield* client.peek()) === 0x2a ? asAggregate(yield* readRespValue(client)) : splitInline(yield* client.line());
    const words = items.map(({ text = '' }) => text);
    if (words.length === 0) return;
    const name = words[0]!.toUpperCase();
    const format = (scriptLength: number) =>
      joinPresent([
        ...items.map((item, i) => {
          if (i === 0) return name;
          if (isSecretArgument(name, words, i)) return WIRE_MASK;
          return formatValue(item, clip, false, name === 'EVAL' && i === 1 ? scriptLength : MAX_VALUE_LENGTH);
        }),
        size > items.length && '…',
      ]);
    const details = name === 'EVAL' ? format(10 * MAX_VALUE_LENGTH) : undefined;
    const exchange = client.request({
      text: format(MAX_SCRIPT_LENGTH),
      details,
      role: REDIS_ROLES.get(name),
      fields: describeRedisCommand(name, words),
    });
    enqueueRequest(pending, { name, words, size, exchange });
    // From here on, replies no longer match commands.
    if (/^(?:P?SYNC|MONITOR)$/.test(name) || /^CLIENT REPLY/i.test(words.slice(0, 2).join(' '))) client.handOver('tcp');
  }

  function answer(command: RedisCommand, value: RespValue): void {
    const isExec = command.name === 'EXEC';
    const results = isExec ? (value.items ?? []) : [];
    const isAborted = isExec && value.type === '_';
    let text = isAborted ? 'nil (a watched key has changed)' : formatReply(command, value, clip);
    if (isExec && value.items) text = formatItems(value, (item, i) => formatReply(queued[i], item, clip));
    const redis = { name: command.name, words: command.words, size: command.size, reply: value };
    command.exchange.answer({ text, redis }, isAborted || [value, ...results].some(isRespError) ? 'error' : 'ok');
    if (value.type === '+' && value.text === 'QUEUED') enqueueRequest(queued, command);
    else if (isExec || command.name === 'DISCARD') queued = [];
  }

  function* parseReply(): Parsing {
    const value = yield* readRespValue(server);
    const kind = value.items?.[0]?.text ?? '';
    const isAwaited = pending[0]?.name === kind.toUpperCase();
    // In RESP2, what the server pushes looks like a reply.
    const mayBePush = value.type === '>' || isSubscribed;
    if (SUBSCRIPTION.test(kind) && (mayBePush || isAwaited)) {
      isSubscribed = value.type !== '>' && value.items![2]?.text !== '0';
      if (furtherConfirmations > 0) furtherConfirmations--;
      else if (isAwaited) {
        furtherConfirmations = pending[0]!.size - 2;
        answer(pending.shift()!, value);
      }
    } else if (value.type === '>' || (mayBePush && /^[ps]?message$/.test(kind)))
      server.announce({ text: formatValue(value, clip, false).slice(1, -1), role: 'read', fields: namePush(value) });
    else if (pending.length > 0) answer(pending.shift()!, value);
    else if (isRespError(value)) server.announce({ text: value.text! });
    else throw new UndecodableError();
  }

  return { client: parseCommand, server: parseReply };
};

/** Names a command by its first key. The arguments of an unknown command or a login may be secret. */
export function describeRedisCommand(name: string, words: readonly string[]): RequestFields {
  if (/^(?:MULTI|EXEC|DISCARD)$/.test(name))
    return { message: name, label: name, transaction: name === 'MULTI' ? 'begin' : 'end' };
  const role = REDIS_ROLES.get(name);
  const position = role === undefined || role === 'housekeeping' ? 0 : findFirstKey(name, words);
  const key = words[position] ?? '';
  if (position === 0 || !NAMEABLE_KEY.test(key)) return { message: name, label: name };
  const label = `${name} ${generalizeIds(key)}`;
  // The start of its hash distinguishes a script from others on the same key.
  const skipped = name.startsWith('EVALSHA')
    ? `${words[1]!.slice(0, 8)}*`
    : name.startsWith('FCALL')
      ? `${words[1]} *`
      : '*';
  const resources = [...new Set([key, ...listRedisKeys(name, words)])];
  const message = position === 1 ? label : `${name} ${skipped} ${generalizeIds(key)}`;
  return { message, label, resources, ...(COUNTER.test(name) && { isCounter: true }) };
}

/** Names a message of a subscription by its channel, which follows the pattern in a `pmessage`. */
function namePush({ items = [] }: RespValue): RequestFields {
  const [kind = '', ...rest] = items.map(({ text }) => text);
  const channel = rest.at(-2) ?? '';
  if (!/^[ps]?message$/.test(kind) || !NAMEABLE_KEY.test(channel)) return {};
  const name = generalizeIds(channel);
  return { message: joinPresent([kind, kind === 'pmessage' && '*', name]), label: `message ${name}` };
}

type RespAggregate = Extract<RespValue, { size: number }>;

function asAggregate(value: RespValue): Partial<RespAggregate> {
  return value.items === undefined ? {} : value;
}

function splitInline(line: string): RespAggregate {
  const words = line.match(/"(?:\\.|[^"\\])*"?|'[^']*'?|\S+/g) ?? [];
  const items = words.map((word) => ({ type: '$', text: word.replace(/^(["'])(.*)\1$/, '$2') }));
  return { type: '*', items, size: items.length };
}

function isSecretArgument(name: string, words: readonly string[], index: number): boolean {
  const word = words[index]!;
  if (name === 'AUTH') return true;
  if (name === 'ACL') return /^[<>#!]/.test(word);
  if (name === 'HELLO' || name === 'MIGRATE')
    return words.slice(Math.max(0, index - 2), index).some((one) => /^AUTH2?$/i.test(one));
  if (name === 'SETEX' || name === 'PSETEX') return index === 3 && rememberIfSecret(words[1]!, word);
  // The key of a hash or a stream is followed by a name.
  const isValue = /^[HX]/.test(name) ? index > 2 : /^[CS]/.test(name) && name !== 'SET' ? true : index % 2 === 0;
  return isValue && HAS_PAIRS.test(name) && rememberIfSecret(words[index - 1]!, word);
}

function formatReply(command: RedisCommand | undefined, value: RespValue, clip: TextClipper): string {
  const { name = '', words = [] } = command ?? {};
  if (!READS_BY_NAME.test(name)) return formatValue(value, clip, HAS_PAIRS.test(name));
  const names = words.slice(name.startsWith('H') ? 2 : 1);
  const format = (item: RespValue, i: number) => formatNamedValue(names[i], item, clip);
  return value.items === undefined ? format(value, 0) : formatItems(value, format);
}

function formatNamedValue(name: string | undefined, value: RespValue, clip: TextClipper): string {
  const isSecret = name !== undefined && value.type === '$' && rememberIfSecret(name, value.text);
  return isSecret ? WIRE_MASK : formatValue(value, clip, true);
}

function formatValue(value: RespValue, clip: TextClipper, hasPairs: boolean, limit = MAX_VALUE_LENGTH): string {
  if (value.items !== undefined)
    return formatItems(value, (item, i) =>
      i % 2 === 1 && (hasPairs || value.type === '%')
        ? formatNamedValue(value.items[i - 1]!.text, item, clip)
        : formatValue(item, clip, hasPairs),
    );
  if (value.type !== '$' || value.isBinary) return value.text;
  const text = clip(value.text, limit);
  return text === '' || text === 'nil' || /^[^{[].*\s/s.test(text) ? `"${text}"` : text;
}

function formatItems({ items, size }: RespAggregate, format: (item: RespValue, index: number) => string): string {
  return `[${joinPresent([...items.map(format), size > items.length && '…'])}]`;
}
