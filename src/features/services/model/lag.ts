import type { TrafficExchange } from '../../../history/exchange.js';
import { serverKindOf } from '../../clusters/traffic/protocols.js';
import type { TracedTraffic } from './caused-exchanges.js';
import { groupByRequest, mayWrite, type WireStep, type WireTrace } from './wire-steps.js';

/** Decides how long a script or a trial waits after a request, from the steps that the request has had in its traces. */

type IdleTraffic = TracedTraffic & Pick<WireTrace, 'startup'>;

/** A step that comes this many ms after its reply may stem from a slow timer. */
const LATE_MS = 2000;
/** A poll comes this early in its period once in ten times. */
const EARLY_SHARE = 0.1;

const isOfKeys = ({ protocol }: TrafficExchange) => serverKindOf(protocol) === 'key-value';
const signatureOf = ({ from, to, label }: TrafficExchange) => `${from} ${to} ${label}`;

/**
 * Drops the late steps that only read, or that write what idle members write too, such as a worker's statistics. A real trace has them
 * whenever a slow timer fires. If they lead to the work of a request, the steps of that work remain.
 */
function omitLateUpkeep(steps: readonly WireStep[], idle: IdleTraffic): WireStep[] {
  // A slow timer may have fired only at the start. In a database, the start's writes are more likely to be the initial data.
  const startup = (idle.startup ?? []).filter(isOfKeys);
  const mayChange = (one: TrafficExchange) => mayWrite(one) && one.changedRows !== 0;
  const upkeep = new Set([...idle.exchanges, ...startup].filter(mayChange).flatMap(({ resources = [] }) => resources));
  // The idle run has other processes, and a worker may name its keys after its process. A label has no IDs.
  const idleCommands = new Set(idle.exchanges.filter(isOfKeys).map(signatureOf));
  const isUpkeep = (access: TrafficExchange) =>
    access.resources?.length &&
    (access.resources.every((name) => upkeep.has(name)) || idleCommands.has(signatureOf(access)));
  const isWork = (access: TrafficExchange) => mayChange(access) && !isUpkeep(access);
  return steps.filter(
    ({ afterReplyMs, accesses, effect }) =>
      afterReplyMs < LATE_MS || (accesses.length > 0 ? accesses.some(isWork) : effect !== 'none'),
  );
}

/**
 * Drops the late steps that use only keys which idle members use too, as when a worker takes a periodic job from its queue. The simulator
 * can afford to wait for all others.
 */
function omitLateQueueWork(steps: readonly WireStep[], idle: IdleTraffic): WireStep[] {
  const idleKeys = new Set(idle.exchanges.filter(isOfKeys).flatMap(({ resources = [] }) => resources));
  const usesIdleKeys = ({ exchange }: WireStep) =>
    isOfKeys(exchange) && exchange.resources?.length && exchange.resources.every((key) => idleKeys.has(key));
  return steps.filter((step) => step.afterReplyMs < LATE_MS || !usesIdleKeys(step));
}

/**
 * Returns how long to wait for these steps after a request: twice the longest lag that was seen. If a step is a poll,
 * it may by chance have found its work at once in every trace. So the poll's period is added instead, if that is
 * longer.
 */
export function estimateLagMs(all: readonly WireStep[], idle: IdleTraffic): number {
  const steps = idle.isRealTime ? omitLateUpkeep(all, idle) : omitLateQueueWork(all, idle);
  const longest = (times: number[]) => times.reduce((most, one) => Math.max(most, one), 0);
  const mayPoll = steps.filter(({ exchange, wasWoken }) => !wasWoken && exchange.role !== 'transaction');
  const stepsBySignature = Map.groupBy(mayPoll, ({ exchange }) => signatureOf(exchange));
  const pollGapsMs = [...Map.groupBy(idle.exchanges, signatureOf)].flatMap(([signature, polls]) => {
    const own = stepsBySignature.get(signature);
    if (own === undefined) return [];
    const periodMs = longest(polls.slice(1).map(({ start }, i) => (start - polls[i].start) / 1e6));
    // A sweep may send the same statement as a request or its job. Real time is too costly to wait for it if the step is always prompt.
    const areAllEarly = own.every(({ afterReplyMs }) => afterReplyMs < EARLY_SHARE * periodMs);
    const isPrompt = periodMs > LATE_MS && areAllEarly && groupByRequest(own).length > 1;
    return idle.isRealTime && isPrompt ? [] : periodMs;
  });
  // In real time, only the lag after the reply counts. A request may be slow by chance, and its client waits for it
  // anyway.
  const lagMs = longest(steps.map((step) => (idle.isRealTime ? step.afterReplyMs : step.lagMs)));
  return lagMs + Math.max(lagMs, longest(pollGapsMs));
}
