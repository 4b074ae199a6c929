import { operationClassesOf } from '../../../../checkers/analysis/operation-classes.js';
import { operationEffectsOf, TOOK_EFFECT } from '../../../../checkers/analysis/operation-effects.js';
import { clientOperationsOf, ENDED_OK } from '../../../../checkers/analysis/operations.js';
import { statusOfReply } from '../../../history/error-table.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { serverKindOf } from '../../../history/traffic/protocols.js';
import type { RequestEnding } from '../model/operation-row.js';

/**
 * What a request has done, from least to most. `unwritten` needs evidence: its member asked a store, and changed nothing there.
 * Without any traffic, or with some that is not decoded, it counts as `done`.
 */
export const REQUEST_EFFECTS = ['refused', 'unwritten', 'done'] as const;

export interface TracedRequest extends RequestEnding {
  effect: (typeof REQUEST_EFFECTS)[number];
  /** How long its client waited. */
  latencyMs: number;
}

/** `caused` are the steps that the operation with this index has caused, in order. */
export function readTracedRequest(log: History, i: number, caused: readonly TrafficExchange[]): TracedRequest {
  const { invoke, ending, end, result: resultOf } = clientOperationsOf(log);
  const result = resultOf(i);
  const reply = ending[i] === ENDED_OK || end[i] < 0 ? canonicalJson(result) : log.why(end[i]);
  const latencyMs = end[i] < 0 ? 0 : (log.time[end[i]] - log.time[invoke[i]]) / 1e6;
  const isAnswered = ending[i] === ENDED_OK;
  const status = statusOfReply(log.header.spec, { ...operationClassesOf(log)[i].reply, ...result });
  const hasTimedOut = operationClassesOf(log)[i].cause === 'timeout';
  const request = { result, reply, isAnswered, hasTimedOut, status, latencyMs };
  if (operationEffectsOf(log)[i] !== TOOK_EFFECT || operationClassesOf(log)[i].class !== 'acknowledged')
    return { ...request, effect: 'refused' };
  return { ...request, ...classifyExchanges(caused) };
}

export function hasWritten({ role, outcome, changedRows }: TrafficExchange): boolean {
  return role === 'write' && outcome !== 'error' && changedRows !== 0;
}

export function classifyExchanges(
  caused: readonly TrafficExchange[],
): Pick<TracedRequest, 'effect'> & { reply?: string } {
  // Redis's EXEC stands for the commands that it has queued.
  const work = caused.filter(({ role, protocol }) => role !== 'transaction' || serverKindOf(protocol) === 'key-value');
  const calls = work.filter(({ from }) => from === ADAPTER_NAME);
  // An adapter may log in first, and may return the body of a refusal without its status.
  const call = calls.findLast(({ role }) => role !== 'read') ?? calls.at(-1);
  if (call?.outcome === 'error') return { effect: 'refused', reply: call.reply ?? '' };
  // A POST only asks for a change.
  const stored = work.filter(({ from, protocol }) => from !== ADAPTER_NAME || serverKindOf(protocol) !== 'service');
  const mayWrite = ({ role, outcome, changedRows }: TrafficExchange) =>
    role !== 'read' && outcome !== 'error' && changedRows !== 0;
  return { effect: stored.length === 0 || stored.some(mayWrite) ? 'done' : 'unwritten' };
}
