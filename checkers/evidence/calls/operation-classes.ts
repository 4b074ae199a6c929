import { statusOfReply } from '../../../src/history/error-table.js';
import { PAUSE_AFTER_EXCEPTION_MS, THROWN } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { withCheckFields } from '../../../src/history/meaning-view.js';
import { traitsOf } from '../../../src/history/traits.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { ACKNOWLEDGED, classifyReply, type ReplyClass } from './classify-reply.js';
import { lastErrorsOf } from './last-errors.js';
import { operationEffectsOf, TOOK_EFFECT } from './operation-effects.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from './operations.js';
import { lastRepliesOf } from './replies.js';

export interface ClassifiedOperation extends ReplyClass {
  /** The reply that declined it, if it got one. */
  reply?: Record<string, unknown>;
  /** The HTTP status of that reply, or else the code of its error. */
  code?: unknown;
}

/** Classifies each operation of `clientOperationsOf`. Obligations read this, and never the text of a reply. */
export const operationClassesOf: (history: History) => readonly ClassifiedOperation[] = oncePerHistory(
  (history): readonly ClassifiedOperation[] => {
    // The rows of `errors` belong to the user's operations.
    if (history !== withCheckFields(history)) return operationClassesOf(withCheckFields(history));
    const { ending, args } = clientOperationsOf(history);
    const { spec, nodes } = history.header;
    return Array.from(ending, (ended, i): ClassifiedOperation => {
      const reply = ended === ENDED_OK ? findDoubtfulResult(history, i) : findError(history, i);
      if (reply === undefined) {
        if (ended === ENDED_OK) return ACKNOWLEDGED;
        return ended === ENDED_FAIL
          ? { class: 'refused', cause: 'unavailable' }
          : { class: 'unknown', cause: 'timeout' };
      }
      const found = classifyReply(spec, String(args(i).do), reply);
      if (found === ACKNOWLEDGED)
        return operationEffectsOf(history)[i] === TOOK_EFFECT ? found : { class: 'refused', cause: 'data' };
      const status = statusOfReply(spec, reply);
      const classified = { ...found, reply, code: status ?? reply.code };
      // A single node has nowhere to send a client.
      const isDeadEnd = found.class === 'redirected' && !found.isDeclared && nodes.length === 1;
      const isRefusal =
        ended === ENDED_FAIL || (status === undefined ? ended === ENDED_OK : status >= 400 && status < 500);
      return isDeadEnd ? { ...classified, class: isRefusal ? 'refused' : 'unknown' } : classified;
    });
  },
);

/** Returns a result that is a refusal or may have a status. Parsing all others would slow down a long history. */
function findDoubtfulResult(history: History, operation: number): Record<string, unknown> | undefined {
  const { end, result } = clientOperationsOf(history);
  if (!traitsOf(history.header.spec).hasAdapterErrors)
    return operationEffectsOf(history)[operation] === TOOK_EFFECT ? undefined : result(operation);
  const sent = lastRepliesOf(history).get(end[operation]);
  return { ...(sent && history.body(sent.row)), ...result(operation), type: undefined };
}

function findError(history: History, operation: number): Record<string, unknown> | undefined {
  const error = lastErrorsOf(history).get(operation);
  if (error === undefined || !history.header.hasUnmarkedExceptions) return error;
  // In older histories, only the pause that follows an exception sets it apart from a refusal.
  const { invoke, end } = clientOperationsOf(history);
  const hasPaused = history.time[end[operation]] - history.time[invoke[operation]] >= PAUSE_AFTER_EXCEPTION_MS * 1e6;
  return hasPaused ? { ...error, [THROWN]: 'error' } : error;
}
