import type { DeliverySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { createFieldScanner, skipJsonValue, sliceText } from '../../src/history/json/field-scanner.js';
import { consumptionOf } from '../analysis/consumption.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import type { FindingsBuilder } from '../core/findings.js';

/** Messages as they reached the application, first deliveries only, in the order of the history. */
export type ApplicationDeliveries = NonNullable<ReturnType<typeof readApplicationDeliveries>>;

/** Reads the deliveries that the spec speaks of; undefined where it names an event and not by what messages are known. */
export function readApplicationDeliveries(history: History, spec: DeliverySpec, findings: FindingsBuilder) {
  const { deliver, id } = spec;
  if (deliver !== undefined && id === undefined) return undefined;
  const sends = readMessages(history, spec);
  const last = new Int32Array(history.length).fill(-1);
  const [at, sent, before] = Array.from({ length: 3 }, () => new Int32Array(history.length));
  let count = 0;
  /** Further deliveries to the application: rows of the second one, the first one, and the message's send. */
  const duplicates: { row: number; before: number; sent: number }[] = [];

  /** Of several deliveries of one message to one process the first one counts. */
  function add(message: number, row: number): void {
    let same = last[message];
    while (same >= 0 && history.process[at[same]] !== history.process[row]) same = before[same];
    if (same >= 0) return void duplicates.push({ row, before: at[same], sent: message });
    at[count] = row;
    sent[count] = message;
    before[count] = last[message];
    last[message] = count++;
  }

  if (deliver !== undefined) addReported(rowsOfKind(history, 'node', deliver), sends, add, findings);
  else addConsumed(spec, sends.messageOf, add, findings);
  return {
    count,
    at: at.subarray(0, count),
    sent: sent.subarray(0, count),
    /** By delivery: the one before it of the same message; by row of a message: its last one; -1: none. */
    before: before.subarray(0, count),
    last,
    /** Whether local events tell of them; else they are delivered when they are consumed. */
    byEvents: deliver !== undefined,
    /** By row of a send: the send that began the message, which is itself unless it repeats one; -1: no message. */
    messageOf: sends.messageOf,
    messages: sends.messages,
    duplicates,
  };
}

type Add = (message: number, row: number) => void;

function addReported(
  rows: Int32Array,
  { byId, identify }: ReturnType<typeof readMessages>,
  add: Add,
  findings: FindingsBuilder,
): void {
  const { history } = findings;
  let unknown = 0;
  for (const row of rows) {
    const message = byId.get(identify(row));
    if (message !== undefined && message < row) add(message, row);
    // A node that takes in what it is about to send has been delivered nothing.
    else if (message === undefined || history.process[message] !== history.process[row]) unknown++;
  }
  if (unknown > 0) findings.warn(`${unknown} deliveries are of messages that nobody had sent`);
}

/** Messages that are delivered when they are consumed, as far as somebody knows in which order a node took them. */
function addConsumed({ order }: DeliverySpec, messageOf: Int32Array, add: Add, findings: FindingsBuilder): void {
  const { history } = findings;
  const { count, at, delivery, exact } = consumptionOf(history);
  const isNode = history.processes.map(({ role }) => role === 'node');
  for (let k = 0; k < count; k++) {
    const message = messageOf[history.ref[delivery[k]]];
    const process = history.process[at[k]];
    if (message >= 0 && isNode[process] && exact[process] === 1) add(message, at[k]);
  }
  if (!exact.includes(0)) return;
  const received = new Int32Array(history.processes.length);
  for (const row of rowsOfKind(history, 'relay', 'deliver'))
    if (messageOf[history.ref[row]] === history.ref[row]) received[history.process[row]]++;
  for (const [process, messages] of received.entries()) {
    if (!isNode[process] || exact[process] === 1 || messages < 2) continue;
    const why = `${formatIncarnation(history, process)} does not tell in which order it takes what is delivered to it`;
    findings.unjudged(order === 'causal' ? ['fifo', 'causal'] : [order], 'ambiguous', why);
  }
}

/** All sends by nodes of the types that the spec names. With an id the first of equal ones is the message. */
function readMessages(history: History, { messages: types, id }: DeliverySpec) {
  const send = history.kindOf('relay', 'send');
  const isTracked = history.types.map((type) => types.includes(type));
  const isNode = history.processes.map(({ role }) => role === 'node');
  const identify = createIdentity(history, id ?? []);
  const byId = new Map<string, number>();
  const messageOf = new Int32Array(history.length).fill(-1);
  let messages = 0;
  for (let row = 0; row < history.length; row++) {
    if (history.kind[row] !== send || !isTracked[history.type[row]] || !isNode[history.process[row]]) continue;
    const name = id === undefined ? undefined : identify(row);
    const message = (name === undefined ? undefined : byId.get(name)) ?? row;
    messageOf[row] = message;
    if (message !== row) continue;
    if (name !== undefined) byId.set(name, row);
    messages++;
  }
  return { messages, messageOf, byId, identify };
}

function createIdentity(history: History, id: readonly string[]): (row: number) => string {
  const fields = createFieldScanner(history, id);
  return (row) => {
    if (!fields.scan(row)) return '';
    const bytes = fields.bytes();
    return fields.offsets.reduce(
      (name, p) => `${name} ${p < 0 ? '' : sliceText(bytes, p, skipJsonValue(bytes, p))}`,
      '',
    );
  };
}
