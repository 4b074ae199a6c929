import { truncateText } from '../../../support/text/format-text.js';
import { describeEvent, eventActor } from '../../describe-event.js';
import { escapeTerminal } from '../../escape.js';
import { labelEvent } from '../../explanation/event-label.js';
import { findFaultBegin } from '../../explanation/fault-label.js';
import { formatTimestamp } from '../../format.js';
import { createElement } from './dom.js';
import type { TimelineState } from './state.js';
import type { UnpackedHistory } from './unpack.js';

/** A browser takes seconds to lay out the megabytes that a final read can have. */
const MAX_DETAILS_LENGTH = 50_000;
const MAX_EFFECT_LINKS = 8;
/** How an event that refers to the selected one is related to it, by its kind. */
const EFFECT_WORDS: Record<string, string> = {
  'client ok': 'completed at',
  'client fail': 'failed at',
  'client info': 'given up at',
  'relay send': 'answered at',
  'relay deliver': 'delivered at',
  'relay drop': 'lost at',
  'relay hold': 'held at',
};

/** Labels are made from the bodies of the events and of their causes. */
export async function loadWithCause(history: UnpackedHistory, position: number): Promise<void> {
  await history.load(position);
  const isFault = history.kinds[history.kind[position]!]!.v === 'fault';
  const cause = isFault ? findFaultBegin(history, position) : history.ref[position]!;
  if (cause >= 0) await history.load(cause);
}

/** Renders a line of the event list. */
export function renderEventItem({ history, witness, selected }: TimelineState, position: number): HTMLLIElement {
  const line = link(history, position, `${locate(history, position)}  ${describeListedEvent(history, position)}`);
  if (position === selected) line.setAttribute('aria-current', 'true');
  const item = createElement('li', line);
  if (witness.has(position)) item.className = 'witness';
  return item;
}

/** Renders the content of the details pane. `line` is the event's line in the diagram, if it has one. */
export function renderEventDetails(history: UnpackedHistory, position: number, line: Element | undefined): Node[] {
  const origin = createElement('p', locate(history, position));
  origin.className = 'rule';
  const cause = history.ref[position]!;
  if (cause >= 0)
    origin.append(`, ${describeCause(history, position)} `, link(history, cause, `#${history.row[cause]}`));
  origin.append(...renderReceipt(history, position), ...renderEffects(history, position));
  const json = truncateText(JSON.stringify(history.body(position), null, 2), MAX_DETAILS_LENGTH);
  const body = escapeTerminal(json).replaceAll('\\n', '\n');
  const actor = history.process[position]! < 0 ? '' : `${eventActor(history, position)} `;
  const recorded = [...(line?.querySelectorAll('pre') ?? [])].map((entry) => entry.cloneNode(true));
  return [
    createElement('h3', `${actor}${labelEvent(history, position)}`),
    origin,
    ...(body === '{}' ? [] : [createElement('pre', body)]),
    ...(recorded.length === 0 ? [] : [createElement('h4', 'Events of this line in the diagram'), ...recorded]),
  ];
}

export function describeListedEvent(history: UnpackedHistory, position: number): string {
  const isFault = history.kinds[history.kind[position]!]!.v === 'fault';
  return `${eventActor(history, position)} ${(isFault ? labelEvent : describeEvent)(history, position)}${describeReceipt(history, position).join('')}`;
}

/** Says when the program received a delivered message, unless it did so at once. The event is the second element. */
function describeReceipt(history: UnpackedHistory, position: number): [words?: string, event?: string] {
  const receipt = history.receiptOf(position);
  if (receipt === history.row[position]) return [];
  if (receipt === Infinity) return [', never read'];
  return [`, received ${Number.isInteger(receipt) ? 'at' : 'after'} `, `#${Math.floor(receipt)}`];
}

function renderReceipt(history: UnpackedHistory, position: number): (Node | string)[] {
  const [words = '', event] = describeReceipt(history, position);
  if (event === undefined) return [words];
  const target = history.row.indexOf(Number(event.slice(1)), position);
  return [words, target < 0 ? event : link(history, target, event)];
}

/** Links an invocation to its completion, and a message to its deliveries and its reply. */
function renderEffects(history: UnpackedHistory, position: number): (Node | string)[] {
  const { ref, kinds, kind, row } = history;
  const effects: (Node | string)[][] = [];
  for (
    let at = ref.indexOf(position);
    at >= 0 && effects.length < MAX_EFFECT_LINKS;
    at = ref.indexOf(position, at + 1)
  ) {
    const { v, k } = kinds[kind[at]!]!;
    const words = EFFECT_WORDS[`${v} ${k}`];
    if (words !== undefined)
      effects.push([`, ${words} `, link(history, at, `#${row[at]}`), ...renderReceipt(history, at)]);
  }
  return effects.flat();
}

function locate({ row, time, hasTimes }: UnpackedHistory, position: number): string {
  return `#${row[position]}${hasTimes ? ` ${formatTimestamp(time[position]!)}` : ''}`;
}

/** Says how an event is related to the one that it refers to. */
function describeCause({ kinds, kind }: UnpackedHistory, position: number): string {
  const { v, k } = kinds[kind[position]!]!;
  if (v === 'client') return 'invoked at';
  if (v === 'relay') return k === 'send' ? 'replies to' : 'sent at';
  return k === 'recv' ? 'delivered at' : 'after';
}

function link({ row }: UnpackedHistory, position: number, text: string): HTMLAnchorElement {
  const anchor = createElement('a', text);
  anchor.href = `#e${row[position]}`;
  return anchor;
}
