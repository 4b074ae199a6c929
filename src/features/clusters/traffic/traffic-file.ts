/** The traffic of a run as JSON Lines: a line with the version and `omitted`, and then one for each exchange. */

import type { CapturedTraffic, TrafficExchange } from '../../../history/exchange.js';
import type { RequestFields } from './decoder.js';
import { protocolNamed } from './protocols.js';

export const TRAFFIC_FILE = 'traffic.jsonl';
const VERSION = 2;
/** No text that a decoder writes is longer. */
const MAX_TEXT_LENGTH = 5000;

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const isTime = (value: unknown) => Number.isFinite(value) && (value as number) >= 0;
const isText = (value: unknown) => typeof value === 'string' && value.length <= MAX_TEXT_LENGTH;
const oneOf = (words: string) => (value: unknown) => words.split(' ').includes(value as string);
const optional = (isValid: (value: unknown) => boolean) => (value: unknown) => value === undefined || isValid(value);

const FIELDS: Readonly<Record<keyof TrafficExchange, (value: unknown) => boolean>> = {
  protocol: (value) => oneOf('tls tcp udp')(value) || protocolNamed(value as string).decode !== undefined,
  connection: isCount,
  from: isText,
  to: isText,
  start: isTime,
  arrival: optional(isTime),
  replied: optional(isTime),
  end: optional(isTime),
  request: isText,
  message: optional(isText),
  label: optional(isText),
  topic: optional(isText),
  resources: optional((value) => Array.isArray(value) && value.every(isText)),
  transaction: optional(oneOf('begin end')),
  content: optional(isText),
  deliveries: optional(isCount),
  reply: optional(isText),
  changedRows: optional(isCount),
  isCounter: optional((value) => value === true),
  outcome: oneOf('ok error reply-lost unanswered sent'),
  role: optional(oneOf('read write transaction housekeeping')),
  details: optional(isText),
};

export function serializeTraffic({ exchanges, omitted }: CapturedTraffic): string {
  const head = { traffic: VERSION, exchanges: exchanges.length, omitted };
  return [head, ...exchanges].map((line) => `${JSON.stringify(line)}\n`).join('');
}

/** The text may come from anyone. An exchange that is damaged or missing counts as omitted. Returns undefined for another format. */
export function parseTraffic(text: string): CapturedTraffic | undefined {
  const [head, ...lines] = text.match(/(?<![^\n])\{[^\n]*/g)?.map(parseLine) ?? [];
  if ((head?.traffic !== VERSION && head?.traffic !== 1) || !isCount(head.exchanges) || !isCount(head.omitted))
    return undefined;
  const exchanges = lines
    .flatMap((line) => {
      if (!Object.entries(FIELDS).every(([name, isValid]) => isValid(line[name]))) return [];
      return Object.fromEntries(Object.entries(line).filter(([name]) => Object.hasOwn(FIELDS, name))) as never;
    })
    .sort((a: TrafficExchange, b: TrafficExchange) => a.start - b.start);
  if (head.traffic === 1) for (const exchange of exchanges) Object.assign(exchange, recoverRequestFields(exchange));
  return { exchanges, omitted: head.omitted + Math.max(0, head.exchanges - exchanges.length) };
}

/** Version 1 has only the text of a request. */
export function recoverRequestFields({
  protocol,
  request,
}: Pick<TrafficExchange, 'protocol' | 'request'>): RequestFields {
  return protocolNamed(protocol).recoverFields?.(request) ?? {};
}

function parseLine(line: string): Record<string, unknown> {
  try {
    return JSON.parse(line);
  } catch {
    return {};
  }
}
