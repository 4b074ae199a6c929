import type { TrafficExchange } from '../../../../history/exchange.js';
import { truncateText } from '../../../../support/text/format-text.js';
import { serverKindOf } from '../../traffic/protocols.js';

/** Heuristics on the text of requests and replies. They decide what a report shows, and never affect a verdict. */

const WORD = /[\p{L}\p{N}]+(?:[-_.][\p{L}\p{N}]+)*/gu;
/** Numbers that say how much was asked for or returned, and so identify nothing. */
const COUNTS = /\b(?:LIMIT|OFFSET|COUNT|BLOCK|PX|EX) \d+|^\d+ rows?\b|\b\d+ bytes?\b|^[A-Z ]+ \d+$|^[1-5]\d\d(?= |$)/gi;
const TIMESTAMP = /\d{4}-\d\d-\d\d[T ]\d\d:(\d\d:\d\d(?:\.\d{1,3})?)\d*(?:Z|[+-]\d\d(?::?\d\d)?)?/g;

/** Returns the words of a text that may be data: those with a digit, those in quotes, and the later parts of keys and paths. */
export function listWireValues(text: string): string[] {
  const data = text.replace(COUNTS, '').replace(TIMESTAMP, '');
  return [...data.matchAll(WORD)].flatMap(({ 0: word, index }) => {
    const isName = /^(?:"\s*:|=)/.test(data.slice(index + word.length, index + word.length + 3));
    if (isName || !(/\d/.test(word) || /['"=:/]/.test(data[index - 1] ?? ''))) return [];
    // A key such as `order-17` is derived from the ID 17.
    return [word, ...(/^\p{L}+[-_.](.+)$/u.exec(word)?.slice(1) ?? [])];
  });
}

/** A number after a noun, as in `room 4`, mostly names something. After these words, or after none, it is an amount. */
const AMOUNT =
  /(?:^|[.:;(] ?|\b(?:has|have|had|is|are|was|were|by|of|to|than|but|not|only|got|expected|shows|returned) )-?\d{1,3}(?![\w-])/gi;

/** Returns the words of a sentence that may name something, without a place in the source such as `rules.ts:12`. */
export function listNamedValues(sentence: string): string[] {
  return (
    sentence
      .replace(/\S+\.[cm]?[jt]s:\d+/g, '')
      .replace(AMOUNT, ' ')
      .match(WORD) ?? []
  );
}

/** Returns a text without its literals, so that two executions of one statement are equal. */
export function maskLiterals(text: string): string {
  return text.replace(/'[^']*'/g, '?').replace(WORD, (word) => (/\d/.test(word) ? '?' : word));
}

/** Returns the tables or keys of a request, each with its server. */
export function listResources({ to, resources = [], role }: TrafficExchange): string[] {
  return role === 'transaction' ? [] : resources.map((name) => `${to} ${name.toLowerCase()}`);
}

/** The line of a long statement is cut, mostly before its condition. Its details begin with more of it. */
export function readWholeRequest({ protocol, request, details }: TrafficExchange): string {
  const isCut = request.endsWith('…') && serverKindOf(protocol) === 'database' && details !== undefined;
  return isCut ? details.split('\n\n')[0].replace(/\s+/g, ' ') : request;
}

/** The same for a reply with one row. */
export function readWholeReply({ protocol, reply = '', details = '' }: TrafficExchange): string {
  const [title, start] = /^([\w ]+: )(.*)…$/.exec(reply)?.slice(1) ?? [];
  const row = details.split('\n\n').at(-1)!;
  return serverKindOf(protocol) === 'database' && start && row.startsWith(start) ? title + row : reply;
}

/** Whether a reply says that there was nothing to return or to change. */
export function isEmptyReply({ reply = '' }: TrafficExchange): boolean {
  return /^(?:0 rows\b.*|[A-Z ]+ 0|0|not found|\(?(?:nil|null)\)?|\[(?:0(?: 0)+)?\]|204\b.*|200 (?:\[\]|\{\}|null))$/.test(
    reply,
  );
}

/** Whether a server pushes the message to a subscriber. */
export function isDelivery({ outcome, role }: TrafficExchange): boolean {
  return outcome === 'sent' && role === 'read';
}

/** Whether only the sizes of its request and reply are known. */
export function isUndecoded({ protocol, role }: TrafficExchange): boolean {
  return ['tcp', 'tls', 'udp'].includes(protocol) && role !== 'housekeeping';
}

/** Returns the name that a member shares with its replicas. */
export function stripMemberNumber(member: string): string {
  return member.replace(/-?\d+$/, '');
}

/** A few characters distinguish a random ID from the others in a report. */
const RANDOM_ID = /\b(?:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{24,})\b|(?<=_INBOX\.)[\w.]{20,}/gi;
/** Nobody reads a payload in Base64, and it cannot be wrapped. */
const ENCODED = /[A-Za-z0-9+]{64,}/g;

/** Each removes what a reader misses least among what is left. */
const ABBREVIATIONS: readonly ((text: string) => string)[] = [
  foldSelectList,
  (text) => text.replace(/( RETURNING [^,]{1,24},).{4,}$/i, '$1 …'),
  (text) => text.replace(/(['"])([^'"]{24})[^'"]{8,}\1(?=[,)}\]]|$)/g, '$1$2…$1'),
  (text) => text.replace(/^(INSERT INTO \S+ ?\()[^()]{4,}\)/i, '$1…)'),
  (text) => text.replace(/^(\d+ rows: \([^()]*\), )\(.*/, '$1…'),
];

function foldSelectList(text: string): string {
  return text.replace(/^(SELECT [^(),]{1,24},)[^()]{8,}?( FROM )/i, '$1 …$2');
}

/** A page shows a text of this length in a few lines. */
const MAX_UNFOLDED_LENGTH = 240;

/**
 * Shortens a statement or a row for a page, which can wrap it. Only the lists of a long one are folded, to `columns` where those
 * occur. Its tables, joins, condition and lock stay whole.
 */
export function foldColumnLists(text: string, columns: readonly string[]): string {
  const simple = simplifyNames(text);
  return simple.length <= MAX_UNFOLDED_LENGTH ? simple : keepColumns(foldSelectList(simple), columns);
}

/** The date may be just what differs. */
function followsColumn(before: string, columns: readonly string[]): boolean {
  const name = /(\w+)["`]? ?= ?'$/.exec(before)?.[1].toLowerCase();
  return columns.some((column) => column.toLowerCase() === name);
}

/**
 * Shortens a request or reply. Lists of columns and long strings go if it exceeds `goal` characters, and its middle if it
 * still exceeds `limit`. Both ends survive, because a statement's condition and lock come last. Other columns go before `columns` do.
 */
export function abbreviateWireText(text: string, goal: number, limit = goal, columns: readonly string[] = []): string {
  const compact = simplifyNames(text)
    .replace(/ {2,}/g, ' ')
    .replace(TIMESTAMP, (time, end, at, all) => (followsColumn(all.slice(0, at), columns) ? time : `…${end}`))
    .replace(ENCODED, (payload) => `${payload.slice(0, 12)}…`)
    // IDs that begin with the time differ only at the end.
    .replace(RANDOM_ID, (id) => `${id.slice(0, 4)}…${id.slice(-4)}`);
  const abbreviated = ABBREVIATIONS.reduce(
    (rest, abbreviate) => (rest.length > goal ? abbreviate(rest) : rest),
    compact,
  );
  const short = abbreviated.length > limit ? keepColumns(abbreviated, columns) : abbreviated;
  if (short.length <= limit) return short;
  const tail = Math.floor(limit * 0.45);
  return `${truncateText(short, limit - tail)}${short.slice(-tail)}`;
}

/** A column with a plain value, in a row or after SET. The first is mostly the key, and has no comma. A literal is skipped. */
const LATER_COLUMN = /'[^']*'|, (\w+) ?= ?(?:(?:'[^']*')+(?:::\w+)?|[\w.-]+)(?=[,)]| WHERE |$)/g;

function keepColumns(text: string, columns: readonly string[]): string {
  if (!columns.some((column) => text.includes(column))) return text;
  // A mapper may put the table before the name, as in `User_balance`.
  const isKept = (name: string) => columns.some((column) => `_${name}`.endsWith(`_${column}`));
  return text
    .replace(LATER_COLUMN, (all, name?: string) => (name === undefined || isKept(name) ? all : ', …'))
    .replace(/(?:, …)+/g, ', …');
}

/** Object-relational mappers quote, qualify and rename every column. With several tables, the qualifiers matter. */
function simplifyNames(text: string): string {
  if (!/^(?:SELECT|INSERT|UPDATE|DELETE|WITH) /i.test(text)) return text;
  const qualifier = / JOIN |\(SELECT /i.test(text) ? '$1' : '';
  // The first alternative skips a literal.
  return text.replace(/'[^']*'|(?:["`]\w+["`]\.)*["`]\w+["`](?: AS ["`]\w+["`])?/g, (name) =>
    name.startsWith("'")
      ? name
      : name
          .replace(/ AS .*/, '')
          .replace(/(["`]\w+["`]\.)+/, qualifier)
          .replace(/["`]/g, ''),
  );
}
