import type { LamportClockSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { createBroadcastTracker, createClockFilter, formatNodeEvent } from '../analysis/clocks.js';
import { createConsumptionCursor } from '../analysis/consumption.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, step, unsupportedFindings } from '../core/findings.js';

/**
 * L. Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978), the clock condition: if e
 * happens before f, then C(e) < C(f). It holds everywhere if it holds along the edges that make happens-before:
 * successive events of one process, and a message's sending and what its receiver does after consuming it. Only a
 * consumption that is certain counts: a rule that fails because an order exists needs the order proved. One pass,
 * O(events). Claimed clocks are never trusted, only compared.
 */
export const lamportClock: Checker = {
  name: 'lamport-clock',
  says: 'Lamport clocks ascend along every step of a process and along every message',
  rules: safetyRules({
    'program-order':
      'from one event of a process to its next, the clock goes up; only a broadcast may share a tick, if the system says so',
    receive: "after consuming a message, a process claims only clocks above the message's",
    restart: "after a restart a node's clock goes on above all that it claimed before",
    'missing-clock': 'a node that claims clocks gives one with every message and event that the system stamps',
  }),
  needs: { steps: 'a node that claims two clocks', receives: 'a clock that a node claims after a message with one' },
  evidence: 'every node gives a clock with all that it says',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.lamportClock === undefined) {
    return unsupportedFindings(
      lamportClock,
      `the spec of ${spec.name} does not say that its messages carry Lamport clocks`,
    );
  }
  const state = createState(history, spec.lamportClock);
  const { findings, incarnations, counts, jumps } = state;
  const isStamped = createClockFilter(history, 'clock', spec.lamportClock.ticks);
  const inbox = createConsumptionCursor(history, (process, delivery, certain) =>
    onMessage(state, incarnations[process], delivery, certain),
  );
  for (let row = 0; row < history.length; row++) {
    inbox.step(row);
    if (history.position[row] < 0) continue;
    const process = history.process[row];
    const incarnation = incarnations[process];
    if (!Number.isNaN(history.clock[row])) onClaim(state, incarnation, row);
    else if (history.processes[process].role === 'node' && isStamped(row)) {
      // Clocks are optional: a node that never claims one has only left evidence out.
      if (incarnation.last >= 0) reportMissing(state, row);
      else if (incarnation.unstamped < 0) incarnation.unstamped = row;
    }
  }
  const uncertainNodes = [...incarnations.keys()]
    .filter((process) => incarnations[process].uncertain)
    .map((p) => formatIncarnation(history, p));
  if (uncertainNodes.length > 0) {
    findings.warn(
      `not always told what was consumed by ${uncertainNodes.join(', ')}: only what certainly was is compared`,
    );
  }
  for (const [process, { last, unstamped }] of incarnations.entries()) {
    if (last >= 0 || unstamped < 0) continue;
    findings.unjudged(
      Object.keys(lamportClock.rules),
      'unsupported',
      `${formatIncarnation(history, process)} gives no clocks`,
    );
  }
  if (jumps.length > 0) {
    const where = jumps.length === 1 ? 'one receive' : `${jumps.length} receives`;
    const how = 'the clock goes up further than to 1 above the higher of both';
    findings.warn(`at ${where} ${how}, first in event ${jumps[0]}`);
  }
  return findings.done(counts);
}

type State = ReturnType<typeof createState>;

function createState(history: History, { ticks, receives = [], restart, broadcast }: LamportClockSpec) {
  const kindMask = (kinds: string[]) => history.kinds.map(({ v, k }) => v === 'node' && kinds.includes(k));
  return {
    history,
    findings: createFindings(history),
    counts: { steps: 0, receives: 0, clocks: 0 },
    incarnations: history.processes.map(createIncarnation),
    continuesBroadcast: createBroadcastTracker(history),
    /** By participant: the latest of its lives that has claimed anything. */
    latest: new Map<string, Incarnation>(),
    send: history.kindOf('relay', 'send'),
    /** By kind: whether it is a local event that ticks, or that tells a receive. */
    isTick: kindMask(ticks),
    isReceive: kindMask(receives),
    mayRestart: restart === 'fresh',
    mayShareTick: broadcast !== 'own-ticks',
    /** Receives at which the clock goes up by more than it must: Lamport asks only for more than both clocks. */
    jumps: [] as number[],
  };
}

type Incarnation = ReturnType<typeof createIncarnation>;

/** What is remembered of one life. Rows are -1 and clocks minus infinity where there was none yet. */
function createIncarnation() {
  return {
    /** The last claim, and the last one of an event that ticks. */
    last: -1,
    tick: -1,
    /** The claim with the highest clock, of this life and those before it. */
    highest: -1,
    clock: Number.NEGATIVE_INFINITY,
    /** The first event that should have had a clock, before any claim was made. */
    unstamped: -1,
    /** The delivery of the message with the highest clock that was surely consumed, and that clock. */
    delivery: -1,
    highestReceived: Number.NEGATIVE_INFINITY,
    /** Something may have been consumed, and nobody knows when. */
    uncertain: false,
    /** How many messages were consumed since the last claim, and the highest clock among them. */
    received: 0,
    highestSinceClaim: Number.NEGATIVE_INFINITY,
  };
}

function onMessage({ history }: State, incarnation: Incarnation, delivery: number, certain: boolean): void {
  const clock = history.clock[history.ref[delivery]];
  if (Number.isNaN(clock)) return;
  if (!certain) {
    incarnation.uncertain = true;
    return;
  }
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
  findings.tell('program-order', () => [
    `the clock of ${formatIncarnation(history, history.process[row])} did not go up: ${history.clock[before]}, then ${clock}`,
    step(`${formatNodeEvent(history, before)} has clock ${history.clock[before]}`, before),
    step(`${formatNodeEvent(history, row)} comes later and has clock ${clock}`, row),
  ]);
}

/** Compares the first clock of a life with the highest of the participant's lives before it. */
function checkRestart({ history, latest, mayRestart, findings }: State, incarnation: Incarnation, row: number): void {
  const { participant } = history.processes[history.process[row]];
  incarnation.highest = latest.get(participant)?.highest ?? -1;
  latest.set(participant, incarnation);
  const [before, clock] = [history.clock[incarnation.highest], history.clock[row]];
  if (mayRestart || !(clock <= before)) return;
  const earlier = incarnation.highest;
  findings.tell('restart', () => [
    `${formatIncarnation(history, history.process[row])} began with clock ${clock}, but before its restart it had claimed ${before}`,
    step(`before the restart: clock ${before}`, earlier),
    step(`after the restart: clock ${clock}`, row),
  ]);
}

/** One message that was taken in too lightly is told once. */
function reportReceive({ history, findings }: State, incarnation: Incarnation, row: number): void {
  const { highestReceived, delivery } = incarnation;
  const clock = history.clock[row];
  const message = history.ref[delivery];
  findings.tell('receive', () => [
    `${formatIncarnation(history, history.process[row])} took in a message of clock ${highestReceived} and then claimed clock ${clock}`,
    step(`${formatNodeEvent(history, message)} was sent with clock ${highestReceived}`, message),
    step('it was delivered, and had been consumed before the next event', delivery),
    step(`${formatNodeEvent(history, row)} has clock ${clock}, expected more than ${highestReceived}`, row),
  ]);
  incarnation.highestReceived = Number.NEGATIVE_INFINITY;
}

function reportMissing({ history, findings }: State, row: number): void {
  findings.tell('missing-clock', () => [
    `${formatNodeEvent(history, row)} carries no clock`,
    step('the system stamps it, and no whole number stands there', row),
  ]);
}
