import { describeExitCause } from '../../checkers/more/protocol/exit-summary.js';
import type { History } from '../history/history.js';
import { truncateText } from '../support/text/format-text.js';
import { escapeTerminal } from './escape.js';
import { formatFields } from './format.js';
import { shownBodyOf } from './shown-body.js';
import { formatStallLength } from './terminal/stall-list.js';

/** The part of a history that is needed to describe an event. The timeline script has only this part. */
export interface DescribableHistory
  extends Pick<History, 'kinds' | 'processes' | 'types' | 'participants' | 'why' | 'body'> {
  readonly kind: ArrayLike<number>;
  readonly process: ArrayLike<number>;
  readonly ref: ArrayLike<number>;
  readonly seq: ArrayLike<number>;
  readonly to: ArrayLike<number>;
  readonly type: ArrayLike<number>;
}

/**
 * Returns an event's participant, with the incarnation if it is not the first: `n2` or `n2.3`. Events without a
 * participant belong to `run` or `fault`.
 */
export function eventActor(history: DescribableHistory, row: number): string {
  const process = history.process[row]!;
  if (process < 0) return history.kinds[history.kind[row]!]!.v === 'fault' ? 'fault' : 'run';
  const { participant, life: incarnation } = history.processes[process]!;
  return escapeTerminal(incarnation > 1 ? `${participant}.${incarnation}` : participant);
}

/** Describes an event without its time and actor. */
export function describeEvent(history: DescribableHistory, row: number): string {
  const { v, k } = history.kinds[history.kind[row]!]!;
  const reason = v === 'run' && k === 'exit' ? describeExitCause(history.why(row)) : history.why(row);
  const why = reason === '' ? '' : `: ${truncateText(escapeTerminal(reason), MAX_DETAIL_LENGTH)}`;
  switch (`${v} ${k}`) {
    case 'relay send':
      return `→ ${recipient(history, row)}  ${joinWithSpace(typeName(history, row), messageData(history, row))}${why}`;
    case 'relay deliver':
      return `← ${sender(history, row)}  ${typeName(history, history.ref[row]!)}`;
    case 'relay hold':
    case 'relay drop':
      return `← ${sender(history, row)}  ${typeName(history, history.ref[row]!)}  ${k === 'hold' ? 'HELD' : 'LOST'}${why}`;
    case 'relay garbled':
      return history.to[row]! < 0 ? `MALFORMED local event${why}` : `→ ${recipient(history, row)}  MALFORMED${why}`;
    case 'fault begin':
    case 'fault end':
    case 'fault strike':
      return `fault ${history.seq[row]} ${{ begin: 'begins', end: 'ends', strike: 'fires' }[k]}${why}`;
    case 'fault missed':
      return `fault ${history.seq[row]} has no target${why}`;
    case 'run stall':
      return describeStallEvent(history.body(row));
    default:
      return `${joinWithSpace(escapeTerminal(k), eventData(history, row))}${why}`;
  }
}

export function describeStallEvent({ at, length, thread }: Record<string, unknown>): string {
  const line = truncateText(escapeTerminal(String(at)), MAX_DETAIL_LENGTH);
  return `a ${thread === true ? 'thread' : 'goroutine'} stalls for ${formatStallLength(Number(length))} at ${line}`;
}

function joinWithSpace(name: string, data: string): string {
  return data === '' ? name : `${name} ${data}`;
}

/** The most characters of an event's data that are formatted. This is more than fits on a line. */
const MAX_DETAIL_LENGTH = 300;

function recipient(history: DescribableHistory, row: number): string {
  return escapeTerminal(history.participants[history.to[row]!] ?? '?');
}

function sender(history: DescribableHistory, row: number): string {
  return history.ref[row]! >= 0 ? eventActor(history, history.ref[row]!) : '?';
}

function typeName(history: DescribableHistory, row: number): string {
  return row < 0 ? '' : truncateText(escapeTerminal(history.types[history.type[row]!] ?? ''), 32);
}

function eventData(history: DescribableHistory, row: number): string {
  const { kind: _kind, ...rest } = shownBodyOf(history, row);
  // Only the latency statistics need the intended start of a paced operation.
  if (history.kinds[history.kind[row]!]!.v === 'client') delete rest.intended;
  return formatFields(rest, MAX_DETAIL_LENGTH);
}

function messageData(history: DescribableHistory, row: number): string {
  const { type: _type, msg_id: _id, in_reply_to: _reply, ...rest } = history.body(row);
  return formatFields(rest, MAX_DETAIL_LENGTH);
}
