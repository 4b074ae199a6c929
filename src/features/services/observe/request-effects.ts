import { operationClassesOf } from '../../../../checkers/evidence/calls/operation-classes.js';
import { operationEffectsOf, TOOK_EFFECT } from '../../../../checkers/evidence/calls/operation-effects.js';
import { clientOperationsOf, ENDED_OK } from '../../../../checkers/evidence/calls/operations.js';
import { statusOfReply } from '../../../history/error-table.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { serverKindOf } from '../../clusters/traffic/protocols.js';
import type { RequestEnding } from '../model/operation-row.js';

/**
 * Decides whether a traced request has done its work, from its reply and its traffic. The search for a state in which an operation
 * works depends on that: `cancel` may answer 200 and delete no row, and is then tried again after `book`.
 */

/**
 * What a request has achieved, from least to most. `refused` includes errors and timeouts. It is `unwritten` only if there is
 * evidence: its member contacted a store, and changed nothing there. If there is no such traffic, or some that is not decoded, it counts
 * as `done`.
 */
export const REQUEST_EFFECTS = ['refused', 'unwritten', 'done'] as const;

export interface TracedRequest extends RequestEnding {
  effect: (typeof REQUEST_EFFECTS)[number];
  /** How long its client waited. */
  latencyMs: number;
}

/** Reads how request number `i` of a history has ended. `caused` are the exchanges that it has caused, in order. */
export function readTracedRequest(log: History, i: number, caused: readonly TrafficExchange[]): TracedRequest {
  // These are columns with an entry for each request. `invoke` and `end` are indexes of events, and `end` is -1 if there is none.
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

/**
 * Decides from its traffic what an acknowledged request has achieved. The adapter is the client that sends the
 * requests. A user's adapter may return the body of a 409 as if it were a result. The traffic then shows the refusal, whose reply is
 * returned too.
 */
export function classifyExchanges(
  caused: readonly TrafficExchange[],
): Pick<TracedRequest, 'effect'> & { reply?: string } {
  // BEGIN and COMMIT do no work themselves. Redis's EXEC does, because it stands for the commands that were queued.
  const work = caused.filter(({ role, protocol }) => role !== 'transaction' || serverKindOf(protocol) === 'key-value');
  const calls = work.filter(({ from }) => from === ADAPTER_NAME);
  // The adapter may log in before the call that matters, and read after it. So its last call that is not a read counts.
  const call = calls.findLast(({ role }) => role !== 'read') ?? calls.at(-1);
  if (call?.outcome === 'error') return { effect: 'refused', reply: call.reply ?? '' };
  // The adapter's call to the service, such as a POST, only asks for a change. It is no evidence of one.
  const storeAccesses = work.filter(
    ({ from, protocol }) => from !== ADAPTER_NAME || serverKindOf(protocol) !== 'service',
  );
  const mayHaveWritten = ({ role, outcome, changedRows }: TrafficExchange) =>
    role !== 'read' && outcome !== 'error' && changedRows !== 0;
  return { effect: storeAccesses.length === 0 || storeAccesses.some(mayHaveWritten) ? 'done' : 'unwritten' };
}
