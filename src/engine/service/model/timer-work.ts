import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { outlineExchange, type TracedTraffic } from './caused-exchanges.js';
import type { WireTrace } from './wire-steps.js';

/**
 * Shared members get old, so a timer that is slower than the idle run may fire in the middle of a trace. Its work would look like
 * that of the last request, and every trial of that request would wait for it. A longer watch of the idle members shows such timers.
 */

/** What follows a request this closely, in ns, is left to the usual rules of caused-exchanges.ts. */
export const PROMPT_WORK = 1e9;

/** Returns a trace without the late exchanges that the members also had in the watch. */
export function omitTimerWork<Trace extends WireTrace>(trace: Trace, watch: TracedTraffic): Trace {
  const signatureOf = (one: TrafficExchange) => `${one.from} ${one.to} ${outlineExchange(one)}`;
  const routine = new Set(watch.exchanges.map(signatureOf));
  const requests = trace.exchanges.filter(({ from }) => from === ADAPTER_NAME);
  const isPrompt = ({ start: time }: TrafficExchange) =>
    requests.some(({ start, end = start }) => start <= time && time <= end + PROMPT_WORK);
  const isKept = (one: TrafficExchange) => one.start < trace.start || isPrompt(one) || !routine.has(signatureOf(one));
  return { ...trace, exchanges: trace.exchanges.filter(isKept) };
}
