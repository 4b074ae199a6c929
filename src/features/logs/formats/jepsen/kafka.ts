import { isDeepStrictEqual } from 'node:util';
import type { History } from '../../../../history/history.js';
import { parseExactJson } from '../../../../history/json/exact-json.js';
import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { isExactInteger } from '../../../../support/exact-numbers.js';
import { type PlainOperation, readTranslatedLog } from './translated.js';
import { namedWorkloadError } from './unsupported.js';

type Fields = Record<string, unknown>;

/** What the log shows of a client's state. It does not record which offsets a poll requested. */
interface Consumer {
  /** The next offset to request, for the keys for which it is known. */
  positions: Map<string, bigint>;
  /** Whether the client was told to read all keys from the beginning, which starts the final polls. */
  isRewound: boolean;
  /** The `:time` at which it was last assigned keys or received a message. */
  lastProgress: unknown;
  /** The request of its last poll, if that is marked as final. */
  finalPoll?: Fields | undefined;
}

/** The final polls have stalled if they return nothing for this many ns. Maelstrom polls for 10 seconds. */
const IDLE_TIME = 5e9;

/**
 * Reads Maelstrom's `kafka`: `:send` with `[[:send key msg]]`, which completes as `[[:send key [offset msg]]]`, `:poll`
 * with `[[:poll]]`, which completes as `[[:poll {key [[offset msg]]}]]`, and `:assign` with a list of keys. Throws
 * LogFormatError.
 */
export function readJepsenKafka(source: LogSource, isJson: boolean): History {
  const consumers = new Map<number, Consumer>();

  function translate(operation: PlainOperation): { request: Fields; result?: Fields } {
    const { session, at, invoke, ok } = operation;
    if (invoke.f === 'subscribe' || invoke.f === 'txn') throw namedWorkloadError(at, `kafka with :${invoke.f}`);
    if (invoke.f === 'send') {
      const [, key, msg] = onlyStepOf(invoke, 'send', at);
      const [, placedKey, placed] = ok === undefined ? [] : onlyStepOf(ok, 'send', at);
      const sent = Array.isArray(placed) && placed.length > 1 ? placed[1] : msg;
      if (ok !== undefined && !isDeepStrictEqual([placedKey, sent], [key, msg]))
        throw new LogFormatError(
          at,
          'the completion of this :send has another key or message',
          'a completion must repeat both, as in [[:send "3" [0 7]]] after [[:send "3" 7]]',
        );
      return {
        request: { do: 'send', key, msg },
        result: { offset: Array.isArray(placed) ? exactInteger(placed[0]) : null },
      };
    }
    if (invoke.f === 'assign') {
      const keys = Array.isArray(invoke.value) ? invoke.value.map(String) : [];
      const isRewound = ok !== undefined && invoke['seek-to-beginning?'] === true;
      // Maelstrom's client keeps its position in a key that stays assigned. In a new key it starts at the committed
      // offset, which the log does not record.
      const kept = [...(consumers.get(session)?.positions ?? [])].filter(([key]) => keys.includes(key));
      const mayHaveRewound = invoke['seek-to-beginning?'] === true;
      const positions = new Map(isRewound ? keys.map((key) => [key, 0n]) : mayHaveRewound ? [] : kept);
      consumers.set(session, { positions, isRewound, lastProgress: invoke.time });
      return { request: { do: 'assign', keys } };
    }
    if (!consumers.has(session)) consumers.set(session, { positions: new Map(), isRewound: false, lastProgress: 0 });
    return translatePoll(consumers.get(session)!, operation);
  }

  return readTranslatedLog(source, isJson, {
    name: 'kafka',
    checker: 'message-log',
    functions: ['send', 'poll', 'assign', 'subscribe', 'txn'],
    ignored: ['crash', 'debug-topic-partitions'],
    translate,
  });
}

function translatePoll(consumer: Consumer, { at, invoke, ok }: PlainOperation): { request: Fields; result?: Fields } {
  const request: Fields = { do: 'poll' };
  const { positions, lastProgress } = consumer;
  if (ok === undefined) {
    // The client may have received messages and moved on before its commit failed.
    positions.clear();
    return { request };
  }
  const [, result] = onlyStepOf(ok, 'poll', at);
  if (result === undefined) {
    // The completion only repeats the request, so the log does not show what the client received.
    positions.clear();
    return { request: { ...request, ...(consumer.isRewound && { final: true }) }, result: { unlogged: true } };
  }
  const offsets = Object.fromEntries([...positions].map(([key, offset]) => [key, parseExactJson(String(offset))]));
  const msgs = withExactOffsets(result);
  for (const [key, pairs] of Object.entries(typeof result === 'object' ? (result ?? {}) : {})) {
    for (const pair of Array.isArray(pairs) ? pairs : []) {
      const offset = exactInteger(pair?.[0]);
      if (!isExactInteger(offset)) continue;
      if (offset >= (positions.get(key) ?? 0)) positions.set(key, BigInt(offset) + 1n);
      consumer.lastProgress = ok.time;
    }
  }
  // Only the client's last poll can be final, because the node may still catch up.
  if (consumer.finalPoll !== undefined) delete consumer.finalPoll.final;
  const hasClock = typeof invoke.time === 'number' && typeof lastProgress === 'number';
  const isFinal = consumer.isRewound && (!hasClock || Number(invoke.time) - lastProgress >= IDLE_TIME);
  if (isFinal) request.final = true;
  consumer.finalPoll = isFinal ? request : undefined;
  return { request, result: { offsets, msgs } };
}

/** EDN values keep an integer beyond 2^53 as text. Returns it in the form that a recorded run has. */
function exactInteger(value: unknown): unknown {
  const digits = typeof value === 'string' ? /^(-?[1-9]\d{15,})N?$/.exec(value)?.[1] : undefined;
  return digits === undefined ? value : parseExactJson(digits);
}

/** Anything that is not a map of [offset message] pairs is left as it is, for the checker to report. */
function withExactOffsets(msgs: unknown): unknown {
  if (typeof msgs !== 'object' || msgs === null || Array.isArray(msgs)) return msgs;
  const convert = (pair: unknown) => (Array.isArray(pair) ? [exactInteger(pair[0]), ...pair.slice(1)] : pair);
  return Object.fromEntries(
    Object.entries(msgs).map(([key, pairs]) => [key, Array.isArray(pairs) ? pairs.map(convert) : pairs]),
  );
}

/** Returns the one micro-operation in the value of an operation map. Throws LogFormatError. */
function onlyStepOf({ value }: Fields, name: string, at: number): unknown[] {
  if (Array.isArray(value) && value.length === 1 && value[0]?.[0] === name) return value[0];
  const hint = 'expected one step, such as [[:send "3" 7]], [[:send "3" [0 7]]] or [[:poll {"3" [[0 7]]}]]';
  throw new LogFormatError(at, `the :value of this :${name} or of its completion is not a single :${name} step`, hint);
}
