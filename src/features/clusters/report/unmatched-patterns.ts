import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { formatUnmatchedRequest } from '../../../../checkers/evidence/faults/futile-faults.js';
import { trafficOfRun } from '../../../app/reports/node-logs.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { RunResult } from '../../../run/result.js';
import { editDistance } from '../../../support/text/did-you-mean.js';
import type { MessagePattern } from '../../../system/faults/fault.js';
import { listWirePatterns } from '../capture/run-tap.js';
import { ALL_CLIENTS } from '../faults/lose-reply.js';
import { matchesExchange } from '../traffic/protocols.js';

const MAX_NEAREST = 3;

/** Returns a run's remarks, with one for each `message:` that matched no request if the traffic has been kept. */
export function addUnmatchedPatterns(remarks: string[], result: RunResult): string[] {
  const { scenario, log } = result;
  const patterns = listWirePatterns(scenario);
  if (patterns.length === 0 || log === undefined) return remarks;
  const traffic = trafficOfRun(result, log);
  if (traffic === undefined || traffic.omitted > 0) return remarks;
  const start = workloadStartTime(log);
  const requests = traffic.exchanges.filter((one) => one.message !== undefined && (one.replied ?? one.start) >= start);
  return mergePatternRemarks(remarks, patterns, requests);
}

/** The nearest requests replace the general advice of the checkers, which see no traffic. */
export function mergePatternRemarks(
  remarks: readonly string[],
  patterns: readonly MessagePattern[],
  requests: readonly TrafficExchange[],
): string[] {
  const merged = new Set(remarks);
  for (const pattern of patterns) {
    const remark = describeUnmatchedPattern(pattern, requests);
    if (remark === undefined) continue;
    if (requests.length > 0) merged.delete(formatUnmatchedRequest({ ...pattern }));
    merged.add(remark);
  }
  return [...merged];
}

export function describeUnmatchedPattern(
  { message = '', from, to, wire }: MessagePattern,
  requests: readonly TrafficExchange[],
): string | undefined {
  const hasEnds = (one: TrafficExchange) =>
    wire?.from?.includes(one.from) !== false && wire?.to?.includes(one.to) !== false;
  if (requests.some((one) => hasEnds(one) && matchesExchange(message, one))) return undefined;
  const nameOf = (machine: string) => (machine === ADAPTER_NAME ? ALL_CLIENTS : machine);
  const kinds = Map.groupBy(requests, (one) => `"${one.message}" from ${nameOf(one.from)} to ${nameOf(one.to)}`);
  // A pattern is only the start of a request.
  const distanceTo = (text = '') => editDistance(message.toUpperCase(), text.slice(0, message.length).toUpperCase());
  const rate = (one: TrafficExchange) =>
    (matchesExchange(message, one) ? 0 : Math.min(distanceTo(one.message), distanceTo(one.label))) +
    (hasEnds(one) ? 0 : 0.5);
  const nearest = [...kinds]
    .map(([text, [one]]) => ({ text, distance: rate(one) }))
    .sort((a, b) => a.distance - b.distance)
    .slice(0, MAX_NEAREST)
    .map(({ text }) => text);
  const subject = `no request${from ? ` from ${from}` : ''}${to ? ` to ${to}` : ''} matched "${message}"`;
  return nearest.length === 0 ? `${subject}, because none was decoded` : `${subject}. Nearest: ${nearest.join(', ')}`;
}
