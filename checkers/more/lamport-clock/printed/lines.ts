/**
 * Prepares the lines that members print for the check of their Lamport clocks. A line may be printed well after its action:
 *
 *     stamp the message with 5, sleep 3 s, send it and print "send 5"
 *
 * Other threads may advance the clock during the sleep, so that the line seems to go back. This file therefore notes how late each
 * send may have been printed, and what else its member did nearby. It also pairs receipts with sends, and groups the sends of a
 * broadcast, which share one tick.
 */

import type { History } from '../../../../src/history/history.js';
import { firstAbove, sum } from '../../../../src/support/numbers.js';
import { requestsByServerOf } from '../../../evidence/availability/node-answers.js';
import { clientOperationsOf } from '../../../evidence/calls/operations.js';
import { faultInstancesOf } from '../../../evidence/faults/fault-impact.js';
import type { MemberEvent } from '../../../evidence/members/member-events.js';
import { memberEvidenceOf } from '../../../evidence/members/member-order.js';

/** A member's event that has a clock, or receives one. Times are in ns. */
export interface ClockLine extends MemberEvent {
  kind: string;
  /** Identifies the incarnation of the member. */
  owner: string;
  /** NaN in a receipt that shows none. */
  clock: number;
  time: number;
  /** The incarnation's previous line with a clock. */
  previous?: ClockLine | undefined;
  /** The incarnation's lines with this clock, including this one. */
  sameClock: ClockLine[];
  /** How many requests its member had received. */
  requests: number;
  /** For a receipt: its send, if that has a clock. */
  send?: ClockLine | undefined;
  /** This and the fields below are for sends. One that is printed after its receipt may have merged the clock of the reply. */
  followsReceipt?: boolean;
  /** The lines of its broadcast, which share a tick. */
  broadcast: ClockLine[];
  /** How long after it was stamped it may have been printed. This is 0 unless the program sleeps before such lines. */
  lateness: number;
  /** The member's other lines and requests within that time, or within a stall, on either side. */
  listNearby(): { row: number; time: number; line: ClockLine | undefined }[];
}

/** A shorter silence may be a stall, and a longer one is a sleep. */
export const MAX_STALL = 50e6;

export function readClockLines(history: History): ClockLine[] {
  const { events, unpaired } = memberEvidenceOf(history)!;
  const lines = new Map<number, ClockLine>();
  for (const event of events.values()) {
    const { row, member, life, body } = event;
    const kind = String(body!.kind);
    const clock = Number.isSafeInteger(body!.clock) ? Number(body!.clock) : Number.NaN;
    if (Number.isNaN(clock) && kind !== 'recv') continue;
    lines.set(row, {
      ...event,
      kind,
      clock,
      owner: `${member} ${life}`,
      time: history.time[row],
      requests: 0,
      sameClock: [],
      broadcast: [],
      lateness: 0,
      listNearby: () => [],
    });
  }
  const all = [...lines.values()];
  const laterSends = new Map(unpaired.map(({ receipt, send }) => [receipt.row, send?.row]));
  for (const line of all)
    if (line.kind === 'recv') line.send = lines.get(laterSends.get(line.row) ?? history.ref[line.row]);
  pairByClock(all);
  for (const own of Map.groupBy(all.filter(hasClock), ({ owner }) => owner).values()) relateLines(history, own);
  measureLateness(history, all);
  return all;
}

/** Whether the line may have a tick of its own. Of a broadcast, only the first line does. */
export const isTick = (line: ClockLine): boolean => line.kind !== 'send' || line === line.broadcast[0];
export const hasClock = ({ clock }: ClockLine): boolean => !Number.isNaN(clock);

/** Threads may print the messages of one link in any order. If any pairing of them is right, the one by clock is. */
function pairByClock(lines: readonly ClockLine[]): void {
  const byClock = (a: ClockLine, b: ClockLine) => a.clock - b.clock || a.row - b.row;
  const unnamed = lines.filter(({ send, body }) => send !== undefined && body!.id === undefined);
  const links = Map.groupBy(unnamed, ({ owner, send }) => `${owner} ${send!.owner} ${send!.body!.type}`);
  for (const receipts of links.values()) {
    const sends = receipts.map(({ send }) => send!).sort(byClock);
    for (const [i, receipt] of receipts.sort(byClock).entries()) receipt.send = sends[i];
  }
  for (const { send, time } of lines) if (send !== undefined) send.followsReceipt ||= time < send.time;
}

/** Sets `previous`, `sameClock` and `broadcast`. Sends of one type and clock are a broadcast while each can have another receiver. */
function relateLines({ header: { spec, nodes } }: History, own: readonly ClockLine[]): void {
  const byClock = Map.groupBy(own, ({ clock }) => clock);
  const broadcasts = new Map<string, ClockLine[]>();
  for (const [i, line] of own.entries()) {
    line.previous = own[i - 1];
    line.sameClock = byClock.get(line.clock)!;
    if (line.kind !== 'send') continue;
    const { type, to } = line.body!;
    const open = broadcasts.getOrInsertComputed(`${type} ${line.clock}`, () => []);
    const hasRoom = to === undefined ? open.length < nodes.length - 1 : open.every(({ body }) => body!.to !== to);
    if (hasRoom && spec.lamportClock!.broadcast !== 'own-ticks') line.broadcast = open;
    line.broadcast.push(line);
  }
}

/** The program sleeps before a type of message if its line ever follows a silence. Other work shortens those, so the longest counts. */
function measureLateness(history: History, lines: readonly ClockLine[]): void {
  const { invoke } = clientOperationsOf(history);
  const sends = [...Map.groupBy(lines, ({ member }) => member)].flatMap(([member, own]) => {
    const rows = (requestsByServerOf(history).get(member) ?? []).map((i) => invoke[i]);
    const requests = rows.map((row) => ({ row, time: history.time[row], line: undefined }));
    const work = [...requests, ...own.map((line) => ({ row: line.row, time: line.time, line }))];
    work.sort((a, b) => a.row - b.row);
    for (const line of own) line.requests = firstAbove(rows, line.row);
    const times = work.map(({ time }) => time);
    return work.flatMap(({ line, time }, i) =>
      line?.kind === 'send' ? { send: line, silence: time - times[i - 1], work, times } : [],
    );
  });
  const sleeps = sends.filter(({ silence }) => silence > MAX_STALL);
  const delayedTypes = new Set(sleeps.map(({ send }) => send.body!.type));
  const longest = sleeps.reduce((max, { silence }) => Math.max(max, silence), 0);
  const pauses = faultInstancesOf(history).filter(({ kind }) => kind === 'pause');
  const paused = sum(pauses.map(({ begin, end }) => (history.time[end] ?? Infinity) - history.time[begin]));
  for (const { send, work, times } of sends) {
    // A broadcast may sleep before each of its messages, and a pause lengthens any sleep.
    if (send.isPrinted && delayedTypes.has(send.body!.type))
      send.lateness = longest * history.header.nodes.length + paused;
    // The simulator allows for a line that follows the replies to its message. One that precedes the receipt does not.
    if (history.header.host === 'sim' && !send.followsReceipt)
      send.notBefore = Math.max(send.notBefore, send.time - MAX_STALL - paused);
    const [from, to] = [-1, 1].map((side) => firstAbove(times, send.time + side * (send.lateness + MAX_STALL)));
    send.listNearby = () => work.slice(from, to).filter(({ line }) => line?.broadcast !== send.broadcast);
  }
}
