import { type EventLine, NODE_KINDS } from '../../../history/event.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { escapeTerminal } from '../../../report/escape.js';
import { formatFields, formatTimestamp } from '../../../report/format.js';
import { truncateText } from '../../../support/text/format-text.js';

/** `on` omits background messages such as heartbeats, and `all` includes them. */
export const TRACE_LEVELS = ['on', 'off', 'all'] as const;
export type TraceLevel = (typeof TRACE_LEVELS)[number];

/** Returns the escaped line for an event at `time` ns, or undefined if `level` omits the event. */
export type TraceFormatter = (event: EventLine, time: number, level: TraceLevel) => string | undefined;

const MAX_DETAIL_LENGTH = 120;
/** A delivery does not repeat its message's type, so the types of this many recent messages are remembered. */
const MAX_REMEMBERED_MESSAGES = 5000;
/** These local events exist for replay and say nothing about the protocol. */
const REPLAY_KINDS: readonly string[] = [NODE_KINDS.timer, NODE_KINDS.now, NODE_KINDS.synced];
const DELIVERY_SUFFIXES: Readonly<Record<string, string>> = { deliver: '', hold: '  HELD', drop: '  LOST' };

/** Creates a formatter, which must see every event. `background` lists the types of background messages. */
export function createTraceFormatter(background: readonly string[]): TraceFormatter {
  let recent = new Map<string, string>();
  let older = new Map<string, string>();

  function remember({ node, life, seq, type = '' }: EventLine): void {
    if (recent.size >= MAX_REMEMBERED_MESSAGES) [older, recent] = [recent, new Map()];
    recent.set(`${node} ${life} ${seq}`, truncateText(type, 32));
  }

  function describeMessage(event: EventLine, level: TraceLevel): string | undefined {
    const { k, node, life, seq, from, fromLife, fromSeq, to } = event;
    if (k === 'garbled') return `MALFORMED: ${formatText(event.why)}`;
    const key = k === 'send' ? `${node} ${life} ${seq}` : `${from} ${fromLife} ${fromSeq}`;
    const type = recent.get(key) ?? older.get(key) ?? '';
    if (level === 'on' && background.includes(type)) return undefined;
    return k === 'send'
      ? `→ ${formatText(to)}  ${formatText(type)} ${formatBody(event)}`
      : `← ${from}  ${formatText(type)}${DELIVERY_SUFFIXES[k]}`;
  }

  function describe(event: EventLine, level: TraceLevel): string | undefined {
    if (event.v === 'relay') return describeMessage(event, level);
    const isShown =
      event.v === 'node' ? !REPLAY_KINDS.includes(event.k) : event.v === 'run' && event.node !== undefined;
    return isShown ? `${formatText(event.k)} ${formatBody(event)}` : undefined;
  }

  return (event, time, level) => {
    if (event.v === 'relay' && event.k === 'send') remember(event);
    const text = level === 'off' ? undefined : describe(event, level);
    return text && `${formatTimestamp(time).padStart(13)}  ${(event.node ?? '').padEnd(3)} ${text}`.trimEnd();
  };
}

function formatText(text = ''): string {
  return truncateText(escapeTerminal(text), MAX_DETAIL_LENGTH);
}

/** The clock comes first, so that a long body cannot push it off the line. */
function formatBody({ body = '{}' }: EventLine): string {
  const text = typeof body === 'string' ? body : Buffer.from(body).toString();
  try {
    const { type: _type, kind: _kind, msg_id: _id, in_reply_to: _reply, clock, ...rest } = parseExactJson(text);
    return formatFields({ ...(clock !== undefined && { clock }), ...rest }, MAX_DETAIL_LENGTH);
  } catch {
    return formatText(text);
  }
}
