import type { EventLine } from '../../../src/history/event.js';
import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { createRecorder } from '../../../src/history/io/recorder/jsonl-recorder.js';
import { memorySink } from '../../../src/history/io/recorder/sinks.js';

/** A small history: c1 sends a transfer to n1, n1 sends a request to n2, and a partition delays n2's reply. */
export const SAMPLE_EVENTS: readonly EventLine[] = [
  { v: 'run', k: 'start', node: 'n1', life: 1 },
  { v: 'run', k: 'start', node: 'n2', life: 1 },
  {
    v: 'client',
    k: 'invoke',
    node: 'c1',
    life: 1,
    op: 1,
    tx: 'c1-1',
    body: '{"do":"transfer","at":"n1","to":"n2","amount":4}',
  },
  {
    v: 'relay',
    k: 'send',
    node: 'c1',
    life: 1,
    seq: 1,
    to: 'n1',
    type: 'transfer',
    msgId: 1,
    tx: 'c1-1',
    body: '{"type":"transfer","msg_id":1,"to":"n2","amount":4,"tx":"c1-1"}',
  },
  { v: 'relay', k: 'deliver', node: 'n1', life: 1, delivery: 1, from: 'c1', fromLife: 1, fromSeq: 1 },
  {
    v: 'relay',
    k: 'send',
    node: 'n1',
    life: 1,
    seq: 1,
    to: 'n2',
    type: 'REQUEST',
    msgId: 7,
    clock: 2,
    seen: 1,
    body: '{"type":"REQUEST","msg_id":7,"clock":2}',
  },
  { v: 'relay', k: 'deliver', node: 'n2', life: 1, delivery: 1, from: 'n1', fromLife: 1, fromSeq: 1 },
  {
    v: 'relay',
    k: 'send',
    node: 'n2',
    life: 1,
    seq: 1,
    to: 'n1',
    type: 'REPLY',
    msgId: 1,
    inReplyTo: 7,
    clock: 4,
    seen: 1,
    body: '{"type":"REPLY","msg_id":1,"in_reply_to":7,"clock":4}',
  },
  { v: 'fault', k: 'begin', fault: 1 },
  { v: 'relay', k: 'hold', node: 'n1', life: 1, from: 'n2', fromLife: 1, fromSeq: 1, why: 'partition' },
  { v: 'fault', k: 'end', fault: 1 },
  { v: 'relay', k: 'deliver', node: 'n1', life: 1, delivery: 2, from: 'n2', fromLife: 1, fromSeq: 1 },
  { v: 'node', k: 'enter', node: 'n1', life: 1, seq: 2, seen: 2, clock: 6, body: '{"kind":"enter","request":1}' },
  {
    v: 'relay',
    k: 'send',
    node: 'n1',
    life: 1,
    seq: 3,
    to: 'c1',
    type: 'transfer_ok',
    msgId: 8,
    inReplyTo: 1,
    seen: 2,
    body: '{"type":"transfer_ok","msg_id":8,"in_reply_to":1,"result":"applied"}',
  },
  { v: 'relay', k: 'deliver', node: 'c1', life: 1, delivery: 1, from: 'n1', fromLife: 1, fromSeq: 3 },
  { v: 'client', k: 'ok', node: 'c1', life: 1, op: 1, tx: 'c1-1', body: '{"result":"applied"}' },
  { v: 'run', k: 'settled' },
];

/** The events are 1 ms apart, unless `times` has their times in ns. */
export function sampleHistory(
  events: readonly EventLine[] = SAMPLE_EVENTS,
  header = SAMPLE_HEADER,
  times?: readonly number[],
): History {
  const sink = memorySink();
  let clock = 0;
  const recorder = createRecorder(header, sink, () => (times ? (times[clock++] ?? times.at(-1)!) : clock++ * 1e6));
  for (const event of events) recorder.record(event);
  recorder.seal({ settled: true });
  return parseHistory(sink.bytes(), 'sample');
}

const NO_FAULTS = { loss: false, duplication: false, reordering: false, crashes: false };

export const SAMPLE_HEADER: Header = {
  touchstone: 'history',
  format: 1,
  tool: '0.1.0',
  run: 'sample',
  sealed: true,
  host: 'sim',
  system: 'sample',
  spec: {
    name: 'sample',
    observation: 'chain',
    messages: {},
    events: {},
    background: [],
    tolerates: NO_FAULTS,
    checks: [],
  },
  config: {},
  accounts: {},
  nodes: ['n1', 'n2'],
  clients: ['c1'],
  seed: 7,
  checks: [],
  conditions: NO_FAULTS,
  scenario: null,
  identities: 'enforced',
};
