import type { History } from '../../../src/history/history.js';
import { isHarnessRead, RAW_BODY_FIELD, RAW_OPERATION } from '../../../src/history/raw-requests.js';
import { WHY_RAW_REPLY } from '../../../src/history/recorded-why.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf, ENDED_INFO, PENDING } from './operations.js';
import { clientRepliesOf, isDefiniteErrorReply, lastRepliesOf } from './replies.js';

/** Describes the first request of a `raw` step that may have had any effect: no operation has it, and no node rejected it. */
export const findUnexplainedRequest = oncePerHistory((history: History): string | undefined => {
  if (history.header.host === 'import') return undefined;
  const { ending, args, invoke } = clientOperationsOf(history);
  for (const [operation, how] of ending.entries()) {
    if (how !== ENDED_INFO && how !== PENDING) continue;
    const { do: name, at, [RAW_BODY_FIELD]: body } = args(operation);
    if (name === RAW_OPERATION && body !== undefined && !isHarnessRead(Object(body)))
      return `${at} did not reject a raw request (event ${invoke[operation]}), so its effect is unknown`;
  }
  return undefined;
});

/** Returns the requests that no operation has, which were waiting for a reply at this event and never got one. The earliest comes first. */
export function listUnansweredRawRequests(history: History, row: number): { at: unknown; body: unknown }[] {
  const { args, invoke, end, ending } = clientOperationsOf(history);
  const isUnanswered = (i: number) =>
    ending[i] === PENDING || (ending[i] === ENDED_INFO && end[i] > row && !lastRepliesOf(history).has(end[i]));
  return [...invoke.keys()]
    .filter((i) => invoke[i] < row && isUnanswered(i))
    .flatMap((i) => {
      const { do: name, at, [RAW_BODY_FIELD]: body } = args(i);
      return name === RAW_OPERATION && body !== undefined && !isHarnessRead(Object(body)) ? { at, body } : [];
    });
}

/** Returns the events that send a request which no operation has, and which got a definite error. Such a request has no effect. */
export function findRejectedRawRequests(history: History): Set<number> {
  const { args } = clientOperationsOf(history);
  const rejections = clientRepliesOf(history).filter(
    (reply) =>
      isDefiniteErrorReply(history, reply) && reply.operation >= 0 && args(reply.operation).do === RAW_OPERATION,
  );
  return new Set(rejections.map(({ request }) => request));
}

/** Returns the reply to the operation of a `raw` step, unless it is an error. The operation's outcome is unknown all the same. */
export function findRawReply(history: History, operation: number): Record<string, unknown> | undefined {
  const { ending, end } = clientOperationsOf(history);
  if (ending[operation] !== ENDED_INFO || history.why(end[operation]) !== WHY_RAW_REPLY) return undefined;
  const reply = lastRepliesOf(history).get(end[operation]);
  return reply && history.body(reply.row);
}
