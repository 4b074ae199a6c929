import { bytesPerEvent } from '../src/history/io/builder/columns.js';
import { minimalHeader } from '../src/history/io/hand-written.js';
import { parseHistory } from '../src/history/io/read.js';
import type { Recorder } from '../src/history/recorder.js';
import { recordHistoryBytes } from '../test/generators/record-history.js';
import { measureSeconds, parseJsonLines } from './parse-lines.js';

/** The seconds that our parser and JSON.parse took in one round. */
interface Round {
  reading: number;
  parsing: number;
}

/**
 * Times parsing a generated history, with JSON.parse of each line as the baseline. Prints both rates, their ratio, and
 * the memory used by the columns. Reports the best of three interleaved rounds in one process.
 */
export async function benchReading(events: number): Promise<void> {
  const bytes = generate(events);
  const rounds: Round[] = [];
  for (let n = 0; n < 3; n++)
    rounds.push({
      reading: measureSeconds(() => read(bytes, events)),
      parsing: measureSeconds(() => parseJsonLines(bytes)),
    });
  const reading = Math.min(...rounds.map((round) => round.reading));
  const parsing = Math.min(...rounds.map((round) => round.parsing));
  const rate = (seconds: number) => `${(events / seconds / 1e6).toFixed(2)}M events/s`;
  console.log(`  a sealed history of ${events} events, ${(bytes.length / events).toFixed(0)} bytes each`);
  console.log(`  JSON.parse of each line     ${rate(parsing)}`);
  console.log(
    `  parse and verify            ${rate(reading)}  (${(parsing / reading).toFixed(1)} times as fast; target: 3)`,
  );
  console.log(`  column memory               ${bytesPerEvent()} bytes per event (target: about 80)`);
}

/**
 * Generates rounds in which a client sends a transfer and two nodes run mutual exclusion, at no more than 130 bytes per
 * event. Do not change the output, or results will no longer be comparable.
 */
function generate(events: number): Uint8Array {
  const header = { ...minimalHeader(), nodes: ['n1', 'n2', 'n3'], clients: ['c1'] };
  const counters = { seqs: [0, 0, 0, 0], deliveries: [0, 0, 0, 0], msgIds: [0, 0, 0, 0] };
  return recordHistoryBytes(events, header, (recorder) => {
    for (let round = 1; recorder.count + 24 <= events; round++) recordRound(recorder, round, counters);
  });
}

const NAMES = ['n1', 'n2', 'n3', 'c1'];
const CLIENT = 3;

function recordRound(
  recorder: Recorder,
  round: number,
  counters: Record<'seqs' | 'deliveries' | 'msgIds', number[]>,
): void {
  const { seqs, deliveries, msgIds } = counters;
  const requester = round % 3;
  const peer = (round + 1) % 3;
  const tx = `c1-${round}`;

  function send(from: number, to: number, type: string, inReplyTo?: number, clock?: number): number {
    const seq = ++seqs[from]!;
    const msgId = ++msgIds[from]!;
    const body = JSON.stringify({ type, clock, msg_id: msgId, in_reply_to: inReplyTo });
    const seen = from === CLIENT ? undefined : deliveries[from]!;
    const node = NAMES[from]!;
    const receiver = NAMES[to]!;
    recorder.record({
      v: 'relay',
      k: 'send',
      node,
      life: 1,
      seq,
      to: receiver,
      type,
      msgId,
      inReplyTo,
      clock,
      seen,
      body,
    });
    const delivery = ++deliveries[to]!;
    recorder.record({
      v: 'relay',
      k: 'deliver',
      node: receiver,
      life: 1,
      delivery,
      from: node,
      fromLife: 1,
      fromSeq: seq,
    });
    return msgId;
  }

  function local(participant: number, k: string, body?: string): void {
    const seq = ++seqs[participant]!;
    recorder.record({ v: 'node', k, node: NAMES[participant]!, life: 1, seq, seen: deliveries[participant]!, body });
  }

  const body = '{"transfer":{"to":"n2","amount":4}}';
  recorder.record({ v: 'client', k: 'invoke', node: 'c1', life: 1, tx, op: round, body });
  const requestId = send(CLIENT, requester, 'transfer');
  local(requester, 'request', `{"request":${round}}`);
  const lockRequestId = send(requester, peer, 'REQUEST', undefined, round * 4);
  local(peer, 'timer');
  local(peer, 'timer');
  send(peer, requester, 'REPLY', lockRequestId, round * 4 + 2);
  local(requester, 'enter', `{"request":${round}}`);
  local(requester, 'append', `{"request":${round}}`);
  local(requester, 'leave');
  send(requester, CLIENT, 'applied', requestId);
  recorder.record({ v: 'client', k: 'ok', node: 'c1', life: 1, tx, op: round, body: '{"result":"applied"}' });
  for (let n = 0; n < 6; n++) local((round + n) % 3, 'timer');
}

function read(bytes: Uint8Array, events: number): void {
  const { length, ending } = parseHistory(bytes, 'bench');
  if (length !== events || ending !== 'sealed') throw new Error(`read ${length} of ${events} events, ${ending}`);
}
