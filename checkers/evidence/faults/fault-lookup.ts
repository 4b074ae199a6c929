/**
 * Answers whether a fault can excuse what happened between two events. The system counts as disturbed at each event of a fault, at
 * a crash or an exit, and throughout these periods:
 *
 *     - while a fault is active;
 *     - after a delay or a reordering, until the last message that was sent during it has arrived;
 *     - after a restart, until the node has replied to `init`.
 *
 * A fault that certainly affected nothing is harmless, and is ignored. Otherwise adding such a fault to a scenario would hide a
 * bug.
 */

import { findFaultKind, isFaultGenerator } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { type FaultExercise, faultImpactOf, faultInstancesOf, scenarioFaultsOf } from './fault-impact.js';
import type { FaultInstance } from './fault-touch.js';

/** Returns a function that tests whether a fault may have disturbed the system between two events. */
export const faultLookupOf = oncePerHistory((history) => createLookup(history, listHarmlessFaults(history)));

/**
 * Like `faultLookupOf`, without what seldom explains a failed request: a nemesis between its faults, a wrong clock, or a fault of a
 * client. That is enough to withhold a pass, but not to accuse.
 */
export const directFaultLookupOf = oncePerHistory((history) => {
  const isClient = (name: unknown) => history.header.clients.includes(String(name));
  const isIndirect = ({ kind, options }: FaultInstance) =>
    isFaultGenerator(kind) || kind === 'skew' || [options.nodes].flat().every(isClient);
  const indirect = [...Map.groupBy(faultInstancesOf(history), ({ fault }) => fault)].flatMap(([fault, instances]) =>
    instances.every(isIndirect) ? fault : [],
  );
  return createLookup(history, new Set([...listHarmlessFaults(history), ...indirect]));
});

/** Whether a direct fault or a lost message lies between two events. */
export function hasFaultOrLoss(history: History, from: number, to: number): boolean {
  const drops = rowsOfKind(history, 'relay', 'drop');
  return directFaultLookupOf(history)(from, to) || firstAbove(drops, from) !== firstAbove(drops, to);
}

function createLookup(history: History, harmless: ReadonlySet<number>): (from: number, to: number) => boolean {
  const { kinds, kind, seq, length } = history;
  /** For each event: the latest event up to it at which a fault fired, or the event itself while a fault is active. */
  const last = new Int32Array(length);
  const active = new Set<number>();
  const lateArrivals = findLateArrivals(history, harmless);
  const readyAt = findRestarts(history);
  let latest = -1;
  let lastArrival = -1;
  for (let row = 0; row < length; row++) {
    const { v, k } = kinds[kind[row]];
    const isFault = v === 'fault' && !harmless.has(seq[row]);
    if (isFault || (v === 'run' && (k === 'crash' || k === 'exit'))) latest = row;
    if (isFault && k === 'begin') active.add(seq[row]);
    else if (isFault && k === 'end') active.delete(seq[row]);
    if (isFault) lastArrival = Math.max(lastArrival, lateArrivals.get(row) ?? -1);
    if (v === 'run') lastArrival = Math.max(lastArrival, readyAt.get(row) ?? -1);
    if (row <= lastArrival) latest = row;
    last[row] = active.size > 0 ? row : latest;
  }
  return (from, to) => last[to] > from;
}

/** A restart lasts until the node is ready. Maps each to the node's reply to `init`. */
function findRestarts(history: History): Map<number, number> {
  const { process, processes, type } = history;
  const restarts = rowsOfKind(history, 'run', 'start').filter((row) => processes[process[row]].life > 1);
  const ready = history.typeOf('init_ok');
  const replies =
    restarts.length === 0 ? [] : rowsOfKind(history, 'relay', 'send').filter((row) => type[row] === ready);
  return new Map(
    Array.from(restarts, (start) => [start, replies.find((row) => process[row] === process[start]) ?? -1]),
  );
}

/** A delay outlasts its fault. Maps the last event of each to the last delivery of a message that was sent during it. */
function findLateArrivals(history: History, harmless: ReadonlySet<number>): Map<number, number> {
  const delays = faultInstancesOf(history).filter(
    ({ kind, fault }) => (kind === 'delay' || kind === 'reorder') && !harmless.has(fault),
  );
  if (delays.length === 0) return new Map();
  const arrivals = new Int32Array(history.length);
  for (const row of rowsOfKind(history, 'relay', 'deliver')) arrivals[history.ref[row]] = row;
  /** The events before `row` whose message arrived after those of all later ones. Delays may overlap, so none scans its own events. */
  const peaks: number[] = [];
  const lateArrivals = new Map<number, number>();
  let row = 0;
  for (const { begin, end } of delays.sort((a, b) => a.end - b.end)) {
    for (; row < end; row++) {
      while (peaks.length > 0 && arrivals[peaks.at(-1)!] <= arrivals[row]) peaks.pop();
      peaks.push(row);
    }
    // The message that triggers a fault is recorded just before it.
    lateArrivals.set(end, arrivals[peaks[firstAbove(peaks, begin - 2)]] ?? -1);
  }
  return lateArrivals;
}

/** Returns the numbers of the scenario's faults that never fired, or certainly affected nothing. */
function listHarmlessFaults(history: History): Set<number> {
  const { spec, services = [] } = history.header;
  const planned = scenarioFaultsOf(history);
  const results = Map.groupBy(faultImpactOf(history).faults, ({ fault }) => fault);
  const isHarmless = ({ fault, kind, fired, touched }: FaultExercise) => {
    if (fired === 0 || Number.parseFloat(String(planned[fault - 1].entry.delay)) === 0) return true;
    if (touched > 0) return (kind === 'delay' || kind === 'reorder') && wereAllMessagesPrompt(history);
    const { target, cutsOffPeers } = findFaultKind(kind) ?? {};
    // A history does not show all that is slow: a sync that has not ended, or a delayed packet or message to a service.
    if (target === 'disk')
      return (
        kind !== 'slow-sync' || (history.kinds.every(({ v }) => v !== 'disk') && traitsOf(spec).recordsPeerMessages)
      );
    const { message } = Object(planned[fault - 1].entry.only);
    const isVisible = cutsOffPeers || services.length === 0 || (message !== undefined && history.typeOf(message) < 0);
    return target === 'message' && isVisible && (kind === 'partition' || traitsOf(spec).recordsPeerMessages);
  };
  return new Set(planned.map((_, i) => i + 1).filter((fault) => results.get(fault)!.every(isHarmless)));
}

/** In ns. A simulated node may take as long to handle a message. */
const MAX_PROMPT_LATENCY = 2e6;

/** Such short delays do not explain a timeout of the default length. */
const wereAllMessagesPrompt = oncePerHistory((history): boolean => {
  const { header, time, ref } = history;
  const hasOwnTimeout = Object(Object(header.scenario).limits).timeout !== undefined;
  if (header.host !== 'sim' || hasOwnTimeout || !traitsOf(header.spec).recordsPeerMessages) return false;
  const deliveries = rowsOfKind(history, 'relay', 'deliver');
  return (
    deliveries.length === rowsOfKind(history, 'relay', 'send').length &&
    deliveries.every((row) => time[row] - time[ref[row]] <= MAX_PROMPT_LATENCY)
  );
});
