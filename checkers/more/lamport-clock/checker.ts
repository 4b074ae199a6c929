import type { LamportClockSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import { createFindings, step, uncheckedFindings, unsupportedFindings } from '../../base/findings.js';
import { createBroadcastTracker, createClockFilter, formatNodeEvent } from '../../evidence/events/clocks.js';
import { createConsumptionCursor } from '../../evidence/events/consumption.js';
import { localEventMask } from '../../evidence/events/event-index.js';
import { formatIncarnation } from '../../evidence/events/incarnations.js';
import { countWipes } from '../../evidence/members/member-events.js';
import { requireCertainOrder } from '../../evidence/members/member-order.js';
import {
  checkEarlyReceipts,
  createMemberExemptions,
  findMessageClocksInReceipts,
  findReportingMistake,
} from './members.js';
import { checkPrintedClocks, hasPrintedClocks } from './printed/check.js';

/**
 * Checks the clock condition of Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978): if e
 * happens before f, then C(e) < C(f). It is enough to check the edges that generate happens-before: consecutive events of
 * one process, and a send followed by what the receiver does after consuming the message. A violation needs a proven
 * order, so only messages that were certainly consumed count. One pass, O(events).
 *
 * A "claim" below is a message or local event that carries a clock. Claimed clocks are compared, never trusted.
 */
export const lamportClock: Checker = {
  name: 'lamport-clock',
  says: 'Lamport clocks increase along each process and across each message',
  rules: safetyRules({
    'program-order':
      "a process's clock increases from one event to the next; the messages of one broadcast may share a tick if the spec allows it",
    receive: "after a process consumes a message, its clock is higher than the message's",
    restart: "after a restart, a node's clock is higher than any clock it reported before",
    'missing-clock':
      'a node that reports clocks includes one in every message and event for which the spec requires it',
  }),
  needs: {
    steps: 'a node that reports at least two clocks',
    receives: 'a clock reported after consuming a message that carries one',
  },
  evidence: 'every node includes its clock in all its messages and events',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.lamportClock === undefined) {
    return unsupportedFindings(lamportClock, `the spec of ${spec.name} does not use Lamport clocks`);
  }
  const isPrinted = hasPrintedClocks(history);
  const mistake = findReportingMistake(history) ?? (isPrinted ? undefined : findMessageClocksInReceipts(history));
  if (mistake !== undefined) return uncheckedFindings(lamportClock, 'bad-evidence', mistake);
  if (isPrinted) return checkPrintedClocks(history);
  const state = createState(history, spec.lamportClock);
  const { findings, incarnations, counts, jumps } = state;
  counts.receives += checkEarlyReceipts(findings);
  const isStamped = createClockFilter(history, 'clock', spec.lamportClock.ticks);
  const inbox = createConsumptionCursor(history, (process, delivery, certain) =>
    onMessage(state, incarnations[process], delivery, certain),
  );
  const isExempt = createMemberExemptions(history, state.mayShareTick);
  for (let row = 0; row < history.length; row++) {
    inbox.step(row);
    if (history.position[row] < 0 || isExempt(row)) continue;
    const process = history.process[row];
    const incarnation = incarnations[process];
    const clock = history.clock[row];
    if (!Number.isNaN(clock)) onClaim(state, incarnation, row);
    else if (history.processes[process].role === 'node' && isStamped(row)) {
      // Clocks are optional. A missing clock is a violation only if the node reports clocks elsewhere.
      if (incarnation.last >= 0) reportMissing(state, row);
      else if (incarnation.unstamped < 0) incarnation.unstamped = row;
    }
  }
  const uncertainNodes = [...incarnations.keys()]
    .filter((process) => incarnations[process].uncertain)
    .map((p) => formatIncarnation(history, p));
  if (uncertainNodes.length > 0) {
    findings.qualify(
      `order evidence from ${uncertainNodes.join(', ')} is incomplete, so only messages that were certainly consumed are compared`,
    );
  }
  for (const [process, { last, unstamped }] of incarnations.entries()) {
    if (last >= 0 || unstamped < 0) continue;
    findings.unjudged(
      Object.keys(lamportClock.rules),
      'unsupported',
      `${formatIncarnation(history, process)} reports no clocks`,
    );
  }
  if (jumps.length > 0) {
    const where = jumps.length === 1 ? 'one receive' : `${jumps.length} receives`;
    findings.warn(`the clock advances beyond max(local, received) + 1 at ${where}, first at event ${jumps[0]}`);
  }
  return findings.done(counts);
}

type State = ReturnType<typeof createState>;

function createState(history: History, { ticks, receives = [], restart, broadcast }: LamportClockSpec) {
  return {
    history,
    findings: createFindings(history, requireCertainOrder(history, ['program-order', 'receive'])),
    counts: { steps: 0, receives: 0, clocks: 0 },
    incarnations: history.processes.map(createIncarnation),
    continuesBroadcast: createBroadcastTracker(history),
    /** For each participant, and each folder of a member: its latest incarnation that has claimed a clock. */
    latest: new Map<string, Incarnation>(),
    wipes: countWipes(history),
    send: history.kindOf('relay', 'send'),
    /** For each event kind: whether it is a local event that must tick the clock, or one that reports a receive. */
    isTick: localEventMask(history, ticks),
    isReceive: localEventMask(history, receives),
    mayRestart: restart === 'fresh',
    mayShareTick: broadcast !== 'own-ticks',
    /** Receives that advance the clock more than necessary. Lamport allows this, so it is only a warning. */
    jumps: [] as number[],
  };
}

type Incarnation = ReturnType<typeof createIncarnation>;

/** The clock state of one incarnation. Event indexes start at -1 and clocks at -Infinity. */
function createIncarnation() {
  return {
    /** The last claim, and the last claim by an event that must tick. */
    last: -1,
    tick: -1,
    /** The claim with the highest clock, in this or any earlier incarnation. */
    highest: -1,
    clock: Number.NEGATIVE_INFINITY,
    /** The first event before any claim that should have carried a clock. */
    unstamped: -1,
    /** The delivery and the clock of the highest-clock message that was certainly consumed. */
    delivery: -1,
    highestReceived: Number.NEGATIVE_INFINITY,
    /** True if a message may have been consumed at an unknown time. */
    uncertain: false,
    /** Such messages that arrived after the last certain one, and the one with the highest clock among the earlier ones. */
    possible: [] as number[],
    passedOver: -1,
    lastCertain: -1,
    /** How many messages were consumed since the last claim, and the highest clock among them. */
    received: 0,
    highestSinceClaim: Number.NEGATIVE_INFINITY,
  };
}

/**
 * Notes a message that the node has consumed, or may have. A message is passed over if it may have been consumed, and one that
 * arrived after it certainly was. A later clock that ignores it is then suspect but not provably wrong, so `onClaim` leaves the
 * rule unchecked.
 *
 * The clock of event -1 is undefined, so `!(a <= b)` here and below means that a is higher, or that there is no b yet.
 */
function onMessage({ history }: State, incarnation: Incarnation, delivery: number, certain: boolean): void {
  const clockOf = (one: number) => history.clock[history.ref[one]];
  const clock = clockOf(delivery);
  if (certain) incarnation.lastCertain = Math.max(incarnation.lastCertain, delivery);
  else if (!Number.isNaN(clock)) {
    incarnation.uncertain = true;
    incarnation.possible.push(delivery);
  }
  while (incarnation.possible[0] < incarnation.lastCertain) {
    const earlier = incarnation.possible.shift()!;
    if (!(clockOf(earlier) <= clockOf(incarnation.passedOver))) incarnation.passedOver = earlier;
  }
  if (Number.isNaN(clock) || !certain) return;
  incarnation.received++;
  if (clock > incarnation.highestSinceClaim) incarnation.highestSinceClaim = clock;
  if (clock <= incarnation.highestReceived) return;
  incarnation.highestReceived = clock;
  incarnation.delivery = delivery;
}

function onClaim(state: State, incarnation: Incarnation, row: number): void {
  const { history, counts } = state;
  const clock = history.clock[row];
  const isSend = history.kind[row] === state.send;
  const ticks = isSend || state.isTick[history.kind[row]];
  if (incarnation.last < 0 && incarnation.unstamped >= 0) reportMissing(state, incarnation.unstamped);
  counts.clocks++;
  counts.receives += incarnation.received;
  if (
    state.isReceive[history.kind[row]] &&
    incarnation.received === 1 &&
    clock > Math.max(incarnation.clock, incarnation.highestSinceClaim) + 1
  ) {
    state.jumps.push(row);
  }
  incarnation.received = 0;
  incarnation.highestSinceClaim = Number.NEGATIVE_INFINITY;
  if (clock <= incarnation.highestReceived) reportReceive(state, incarnation, row);
  else if (clock <= history.clock[history.ref[incarnation.passedOver]]) {
    const why = `the clock of ${formatIncarnation(history, history.process[row])} (event ${row}) is right only if it had not yet handled an earlier message (event ${incarnation.passedOver})`;
    state.findings.unjudged('receive', 'ambiguous', why);
  }
  const continuesBroadcast = state.continuesBroadcast(row, clock);
  if (incarnation.last >= 0) {
    counts.steps++;
    if (!(continuesBroadcast && state.mayShareTick)) checkStep(state, incarnation, row, ticks);
  } else checkRestart(state, incarnation, row);
  if (!(clock <= history.clock[incarnation.highest])) incarnation.highest = row;
  incarnation.last = row;
  incarnation.clock = clock;
  if (ticks) incarnation.tick = row;
}

function checkStep({ history, findings }: State, incarnation: Incarnation, row: number, ticks: boolean): void {
  const clock = history.clock[row];
  const isStuck = ticks && incarnation.tick >= 0 && clock <= history.clock[incarnation.tick];
  if (!isStuck && clock >= incarnation.clock) return;
  const before = isStuck ? incarnation.tick : incarnation.last;
  const expected = history.clock[before] + (isStuck ? 1 : 0);
  findings.lazyViolation('program-order', () => [
    `${formatIncarnation(history, history.process[row])}'s clock did not increase: ${formatNodeEvent(history, before)} has clock ${history.clock[before]}, and then ${formatNodeEvent(history, row)} has clock ${clock}. Expected at least ${expected}.`,
    step(`${formatNodeEvent(history, before)} has clock ${history.clock[before]}`, before),
    step(`${formatNodeEvent(history, row)} has clock ${clock} instead of at least ${expected}`, row),
  ]);
}

/** Compares an incarnation's first clock with the highest clock of the participant's earlier incarnations. */
function checkRestart(
  { history, latest, wipes, mayRestart, findings }: State,
  incarnation: Incarnation,
  row: number,
): void {
  const { participant, life } = history.processes[history.process[row]];
  const key = `${participant} ${wipes.count(participant, life)}`;
  incarnation.highest = latest.get(key)?.highest ?? -1;
  latest.set(key, incarnation);
  const before = history.clock[incarnation.highest];
  const clock = history.clock[row];
  if (mayRestart || !(clock <= before)) return;
  const earlier = incarnation.highest;
  findings.lazyViolation('restart', () => [
    `${formatIncarnation(history, history.process[row])} started with clock ${clock}, but it had reported clock ${before} before the restart.`,
    step(`${participant} reports clock ${before} before the restart`, earlier),
    step(`${participant} reports clock ${clock} after the restart`, row),
  ]);
}

/** Reports a message whose clock was not merged, then forgets it so that it is reported only once. */
function reportReceive({ history, findings }: State, incarnation: Incarnation, row: number): void {
  const { highestReceived, delivery } = incarnation;
  const clock = history.clock[row];
  const message = history.ref[delivery];
  const receiver = formatIncarnation(history, history.process[row]);
  findings.lazyViolation('receive', () => [
    `${receiver} consumed a message with clock ${highestReceived} and then reported clock ${clock}. Expected more than ${highestReceived}.`,
    step(`${formatNodeEvent(history, message)} has clock ${highestReceived}`, message),
    step(`${receiver} receives the message with clock ${highestReceived}`, delivery === row ? -1 : delivery),
    step(`${formatNodeEvent(history, row)} has clock ${clock} instead of at least ${highestReceived + 1}`, row),
  ]);
  incarnation.highestReceived = Number.NEGATIVE_INFINITY;
}

function reportMissing({ history, findings }: State, row: number): void {
  findings.lazyViolation('missing-clock', () => [
    `${formatNodeEvent(history, row)} has no clock, but the spec requires one.`,
    step(`${formatNodeEvent(history, row)} is published without an integer "clock" field`, row),
  ]);
}
