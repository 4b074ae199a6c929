import { describeExitCause } from '../../../checkers/more/protocol/exit-summary.js';
import { ASKED_MEMBER, HTTP_STATUS, THROWN, TIMED_OUT, UNMATCHED, WHOLE_RESULT } from '../../history/event.js';
import { describeLostReply, readLostReply } from '../../history/lost-replies.js';
import { isExactNumber, isJsonContainer } from '../../support/exact-numbers.js';
import { truncateText } from '../../support/text/format-text.js';
import type { DescribableHistory } from '../describe-event.js';
import { describeStallEvent } from '../describe-event.js';
import { escapeTerminal } from '../escape.js';
import { shownBodyOf } from '../shown-body.js';
import { labelFault, labelOperatorStep } from './fault-label.js';

const MAX_LABEL_LENGTH = 72;
const MAX_VALUE_LENGTH = 44;
/** In an explanation, any field may be the one that shows the mistake. */
const MAX_FOCUSED_LENGTH = 160;
/** A longer list of values is shortened to its ends and the values in focus. */
const MAX_LIST_LENGTH = 8;
/** How many elements of a list are named. */
const MAX_ELEMENTS = 3;
const MAX_DEPTH = 3;

/** Fields that the label or the arrow already shows, or that only route a message. */
const ENVELOPE_FIELDS = new Set([
  'type',
  'kind',
  'do',
  'msg_id',
  'in_reply_to',
  'handed',
  'answers',
  ASKED_MEMBER,
  TIMED_OUT,
  UNMATCHED,
  THROWN,
  HTTP_STATUS,
]);
/** Fields that are shown only if they are in focus. */
const DETAIL_FIELDS = new Set([
  'clock',
  'vclock',
  'hash',
  'version',
  'previous',
  'legs',
  'ballot',
  'on',
  'progress',
  'round',
  'clusters',
  'more',
  'confirm_within_ms',
]);
/** Fields that hold the actual message. */
const WRAPPER_FIELDS = new Set(['payload', 'body', 'args', 'params', 'msg']);
/** Fields whose values explain themselves. */
const UNNAMED_FIELDS = new Set(['tx', 'result', 'outcome', 'phase', 'text']);
/** Fields that identify what an event is about. They come first. */
const LEADING_FIELDS = ['type', 'slot', 'number', 'phase', 'tx', 'result', 'snapshot', 'term', 'ballot', 'key'];

/** Operations for which `null` is a result. For the others, it means that they return nothing. */
const READING_OPERATION = /read|get|dequeue|poll|peek|pop|take|find|lookup/i;

const RUN_LABELS = new Map([
  ['crash', 'crashes'],
  ['exit', 'exits'],
  ['start', 'starts'],
  ['stop', 'stops'],
  ['settled', 'the system settles'],
  ['unsettled', 'the system does not settle'],
  ['pending', 'the members have unfinished work'],
  ['given', 'the requests of "given" end'],
  ['reference', 'a request uses an earlier result,'],
  ['trials', 'the trials end,'],
  ['unresolved', 'a request lacks an earlier result,'],
  ['retry', 'a step is tried again,'],
  ['episode', 'an episode of faults begins,'],
  ['calm', 'the calm phase begins'],
  ['healed', 'all faults end'],
  ['catch-up', 'the wait for the replicas ends,'],
  ['member-output', "the members' output has gaps or errors,"],
  ['member-reply', 'a member replies on NATS,'],
  ['member-disk-error', 'a disk reports an error,'],
  ['done', 'the run ends'],
]);

/** What a violation is about, which decides what its diagram shows in detail. */
export interface Focus {
  /** Names of body fields, such as `clock`. */
  fields: readonly string[];
  accounts: readonly string[];
  /** The numbers and strings in its events. */
  values: ReadonlySet<unknown>;
  /** The types of its messages, as indexes into `History.types`. */
  types: ReadonlySet<number>;
  /** Fields that are left out of the messages between nodes. */
  noise?: ReadonlySet<string> | undefined;
  /** Names an account as the violation does. */
  nameAccount?(account: unknown): string;
}

export const NO_FOCUS: Focus = { fields: [], accounts: [], values: new Set(), types: new Set() };

/**
 * Returns a short label for an event, such as `ACCEPT slot 1, c1-1`, without its actor. It needs no knowledge of the
 * protocol. Details such as clocks and hashes are included only if they are in `focus`. The label
 * is plain text that must still be escaped for HTML.
 */
export function labelEvent(history: DescribableHistory, row: number, focus = NO_FOCUS): string {
  const maxLength = focus === NO_FOCUS ? MAX_LABEL_LENGTH : MAX_FOCUSED_LENGTH;
  return truncateText(escapeTerminal(buildLabel(history, row, focus)), maxLength);
}

function buildLabel(history: DescribableHistory, row: number, focus: Focus): string {
  const { v, k } = history.kinds[history.kind[row]!]!;
  const cause = history.ref[row]!;
  const why =
    history.why(row) === '' ? '' : ` (${v === 'run' ? describeExitCause(history.why(row)) : history.why(row)})`;
  const withFields = (name: string) => joinFields(name, shownBodyOf(history, row), { ...focus, noise: undefined });
  if (v === 'fault') return labelFault(history, row);
  if (v === 'run' && k === 'start' && (history.processes[history.process[row]!]?.life ?? 1) > 1) return 'restarts';
  if (v === 'run' && k === 'stall') return describeStallEvent(shownBodyOf(history, row));
  if (v === 'run' && k === 'lost-reply') return describeLostReply(readLostReply(history, row));
  if (v === 'run' && k === 'operator') return labelOperatorStep(history, row);
  if (v === 'run' && k === 'trial') return 'the state is read';
  if (v === 'run' && k === 'output') return 'the program ends its output';
  if (v === 'run' && k === 'member-event') {
    const { member, event, captured } = shownBodyOf(history, row);
    const { kind, ...fields } = Object(event);
    if (captured === true)
      return joinFields(
        `${member} ${kind === 'send' ? 'publishes' : 'receives'} ${fields.type}`,
        Object(fields.id),
        focus,
      );
    if (typeof member === 'string' && typeof kind === 'string')
      return joinFields(`${member} reports ${kind}`, fields, focus);
  }
  if (
    v === 'run' &&
    (k === 'member-exit' || k === 'member-restart') &&
    typeof shownBodyOf(history, row).member === 'string'
  )
    return `${shownBodyOf(history, row).member} exits${why}`;
  if (v === 'run') return `${withFields(RUN_LABELS.get(k) ?? k)}${k === 'crash' ? '' : why}`;
  if (v === 'disk' && k === 'lost') return withFields('loses unsynced data:');
  // A member may not know that it has been replaced.
  if (v === 'node' && k === 'resign' && history.kinds.some((kind) => kind.k === 'member-ready'))
    return 'is no longer taken for the leader';
  if (v === 'node' && k === 'lead') return withFields('becomes leader,').replace(/,$/, '');
  if (v === 'disk' && k === 'truncate') return labelTruncation(shownBodyOf(history, row));
  if (v === 'disk') return withFields(`disk ${k}`);
  if (v === 'relay' && k === 'send') {
    const type = history.types[history.type[row]!] ?? 'message';
    // A reply without content is identified by its request.
    const isBare = cause >= 0 && listFields(shownBodyOf(history, row), NO_FOCUS).length === 0;
    const request = isBare
      ? joinFields(history.types[history.type[cause]!] ?? 'message', shownBodyOf(history, cause), NO_FOCUS)
      : '';
    const sender = history.processes[history.process[row]!];
    const receiver = history.processes.find(
      ({ participant }) => participant === history.participants[history.to[row]!],
    );
    const isInternal = sender?.role === 'node' && receiver?.role === 'node';
    return `${joinFields(type, shownBodyOf(history, row), isInternal ? focus : { ...focus, noise: undefined })}${isBare ? ` (answers ${request})` : ''}`;
  }
  if (v === 'relay' && k === 'garbled') return `malformed message${why}`;
  if (v === 'relay' && cause >= 0) return buildLabel(history, cause, focus);
  if (v === 'node' && k === 'recv' && cause >= 0) return `consumes ${buildLabel(history, cause, focus)}`;
  if (v !== 'client') return `${withFields(k)}${why}`;
  const call = shownBodyOf(history, k === 'invoke' || cause < 0 ? row : cause);
  return `${labelOperation(k, call, shownBodyOf(history, row), { ...focus, noise: undefined })}${why}`;
}

function labelTruncation({ file, at, bytes }: Record<string, unknown>): string {
  const sizes =
    typeof at === 'number' && typeof bytes === 'number'
      ? `${bytes > 0 ? ` from ${at + bytes}` : ''} to ${at} bytes`
      : '';
  return `truncates ${file === undefined ? 'its log' : `the file ${formatValue(file)}`}${sizes}`;
}

function joinFields(name: string, body: Record<string, unknown>, focus: Focus): string {
  const fields = listFields(body, focus).join(', ');
  return fields.startsWith(`${name} `) ? fields : `${name} ${fields}`.trim();
}

/** Returns a label such as `invokes write 3`, `write 3 succeeds` or `read returns 1`. */
function labelOperation(
  kind: string,
  call: Record<string, unknown>,
  body: Record<string, unknown>,
  focus: Focus,
): string {
  const action = call.do ?? call.f;
  const name = typeof action === 'string' ? action : 'operation';
  const describe = ({ f: _f, intended: _intended, value, ...fields }: Record<string, unknown>, showsNull: boolean) => {
    const hasValue = value !== undefined && (value !== null || showsNull);
    const values = !hasValue
      ? []
      : isRecord(value) && 'amount' in value
        ? listFields(value, focus)
        : [formatValue(value, focus)];
    return [...values, ...listFields(fields, focus)].join(', ');
  };
  const request = `${name} ${describe(call, false)}`.trim();
  const result = describe(body, READING_OPERATION.test(name));
  if (kind === 'invoke') return `invokes ${request}`;
  const isEcho = result === '' || request === `${name} ${result}`;
  if (kind === 'ok' && !isEcho) return `${name} returns ${result}`;
  const details = body.f === undefined && !isEcho ? `: ${result}` : '';
  return `${request} ${kind === 'ok' ? 'succeeds' : kind === 'fail' ? 'fails' : 'has no known outcome'}${details}`;
}

/** Lists the fields of a body, most telling first. Nested records, such as the entries of a batch, are flattened. */
function listFields(body: Record<string, unknown>, focus: Focus, depth = 0): string[] {
  const isTransfer = isScalar(body.from) && isScalar(body.to) && isScalar(body.amount);
  const { nameAccount = String } = focus;
  const rank = (name: string) => {
    if (LEADING_FIELDS.includes(name)) return LEADING_FIELDS.indexOf(name);
    return LEADING_FIELDS.length + (isDetail(name, body[name]) ? 0 : 1);
  };
  const isCited = (value: unknown) => typeof value === 'string' && focus.values.has(value);
  const isNoise = (name: string) =>
    focus.noise?.has(name) && !isTransfer && !focus.fields.includes(name) && !isCited(body[name]);
  const parts = Object.keys(body)
    .filter((name) => !ENVELOPE_FIELDS.has(name) || (depth > 0 && name === 'type'))
    .filter((name) => !isNoise(name))
    .filter((name) => !isDetail(name, body[name]) || focus.fields.includes(name) || isOnlyField(body, name))
    .sort((a, b) => rank(a) - rank(b))
    .flatMap((name) => {
      if (!isTransfer || !['from', 'to', 'amount'].includes(name)) return formatField(name, body, focus, depth);
      // In a batch or a wrapper the ID is enough: the client's request shows the rest.
      const isNamed = depth > 0 && body.tx !== undefined;
      return name === 'amount' && !isNamed
        ? [`amount ${body.amount} (${nameAccount(body.from)} → ${nameAccount(body.to)})`]
        : [];
    });
  return [...new Set(parts)];
}

/** `prev` is a hash in a chain of blocks, but a position in a log. */
function isDetail(name: string, value: unknown): boolean {
  return DETAIL_FIELDS.has(name) || (name === 'prev' && typeof value === 'string');
}

/** Whether a message would have no content without this field, like a Paxos PREPARE without its ballot. */
function isOnlyField(body: Record<string, unknown>, name: string): boolean {
  return name === 'ballot' && !Object.values(body).some((value) => Array.isArray(value) && isRecord(value[0]));
}

function formatField(name: string, body: Record<string, unknown>, focus: Focus, depth: number): string[] {
  const value = body[name];
  if (name === WHOLE_RESULT) return formatField('value', { value }, focus, depth);
  if (name === 'phase' && (value === 'entry' || body.number !== undefined)) return [];
  if (name === 'result' && value === 'read') return [];
  if (name === 'account' && isScalar(value) && focus.nameAccount !== undefined)
    return [`account ${truncateText(focus.nameAccount(value), MAX_VALUE_LENGTH)}`];
  if (name === 'number' && body.phase !== undefined)
    return [`${body.phase === 'entry' ? '' : `${formatValue(body.phase)} `}slot ${formatValue(value)}`];
  if ((UNNAMED_FIELDS.has(name) || name === 'type') && typeof value === 'string') return [value];
  // A forwarded message may still be in its envelope.
  if (depth < MAX_DEPTH && isRecord(value) && isRecord(value.body) && isNestedMessage(value.body))
    return listFields(value.body, focus, depth + 1);
  if (depth < MAX_DEPTH && isRecord(value) && (isNestedMessage(value) || WRAPPER_FIELDS.has(name)))
    return listFields(value, focus, depth + 1);
  if (depth < MAX_DEPTH && Array.isArray(value) && value.length > 0 && value.every(isRecord)) {
    const mentioned = value.filter(({ account }) => focus.accounts.includes(String(account)));
    // One more element is hardly longer than the note that it is left out.
    const limit = value.length === MAX_ELEMENTS + 1 ? value.length : MAX_ELEMENTS;
    const shown = (mentioned.length > 0 ? mentioned : value).slice(0, limit);
    const more = value.length > shown.length ? `; ${value.length - shown.length} more` : '';
    const elements = `${shown.map((element) => listFields(element, focus, depth + 1).join(', ')).join('; ')}${more}`;
    // Slots identify themselves. The fields of other records would be mistaken for the message's own.
    return [value.every((element) => 'number' in element || 'slot' in element) ? elements : `${name} [${elements}]`];
  }
  return [`${name} ${truncateText(formatValue(value, focus), MAX_VALUE_LENGTH)}`];
}

function isNestedMessage(value: Record<string, unknown>): boolean {
  return ['tx', 'type', 'account'].some((name) => name in value);
}

/** Formats a value like JSON without the quotes, and stops early in long or deep ones. */
function formatValue(value: unknown, focus = NO_FOCUS, depth = 0): string {
  if (typeof value === 'string')
    return /^[0-9a-f]{32,}$/.test(value) ? value.slice(0, 6) : truncateText(value, 80) || '""';
  if (!isJsonContainer(value)) return String(value);
  if (depth > MAX_DEPTH) return '…';
  const format = (element: unknown) => formatValue(element, focus, depth + 1);
  if (Array.isArray(value)) return `[${shortenList(value, focus).map(format).join(' ')}]`;
  const entries = Object.entries(value);
  const shown = entries.slice(0, MAX_VALUE_LENGTH / 2).map(([key, element]) => `${key}:${format(element)}`);
  return `{${shown.join(' ')}${entries.length > shown.length ? ' …' : ''}}`;
}

function shortenList(list: readonly unknown[], focus: Focus): readonly unknown[] {
  if (list.length <= MAX_LIST_LENGTH) return list;
  const mentioned = list.flatMap((element, i) => (focus.values.has(element) ? [i] : []));
  const kept = [...new Set([0, ...mentioned.slice(-MAX_ELEMENTS), list.length - 2, list.length - 1])].sort(
    (a, b) => a - b,
  );
  return kept.flatMap((index, i) => (i > 0 && index > kept[i - 1]! + 1 ? ['…', list[index]] : [list[index]]));
}

function isScalar(value: unknown): value is string | number {
  return typeof value === 'string' || isExactNumber(value);
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return isJsonContainer(value) && !Array.isArray(value);
}
