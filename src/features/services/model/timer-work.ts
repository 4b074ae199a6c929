import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { outlineExchange, type TracedTraffic } from './caused-exchanges.js';
import type { WireTrace } from './wire-steps.js';

/**
 * Removes the work of slow timers from a trace. What members do without requests is learned from a short idle run. But
 * shared members, which serve many scripts, live much longer than that. A cleanup that runs every minute may then fire
 * in the middle of a trace. It would look like work of the latest request, and every trial of that request would wait
 * for it. A longer recording of the idle members, the watch, shows such timers.
 */

/**
 * An exchange is prompt if it begins during a request, or within this many ns after the reply. Any other is late. A prompt
 * exchange is always kept here, and caused-exchanges.ts decides whether the request has caused it.
 */
export const PROMPT_WORK_NS = 1e9;

/** Returns a trace without the late exchanges that the members also had in the watch. Those from before the workload stay. */
export function omitTimerWork<Trace extends WireTrace>(trace: Trace, watch: TracedTraffic): Trace {
  // Two exchanges count as the same if they agree in sender, receiver, kind of message and roughly in their reply.
  const contentOf = (one: TrafficExchange) => `${one.from} ${one.to} ${outlineExchange(one)}`;
  const watched = new Set(watch.exchanges.map(contentOf));
  const requests = trace.exchanges.filter(({ from }) => from === ADAPTER_NAME);
  const isPrompt = ({ start: time }: TrafficExchange) =>
    requests.some(({ start, end = start }) => start <= time && time <= end + PROMPT_WORK_NS);
  const isKept = (one: TrafficExchange) => one.start < trace.start || isPrompt(one) || !watched.has(contentOf(one));
  return { ...trace, exchanges: trace.exchanges.filter(isKept) };
}
