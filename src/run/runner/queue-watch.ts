import { SLOW_REPLY_SHARE } from '../../../checkers/evidence/availability/thresholds.js';
import type { OperationCompletion } from '../../system/clients/session.js';

/**
 * A queue may serve its requests in any order, and may be silent for longer than `limits.quiet` between two of them. So a request that
 * timed out behind one is lost only once the queue has been idle for a whole timeout (checkers/more/progress/backlog.ts). This tells
 * the run how long to wait for that. Times are in ns.
 */
export interface QueueWatch {
  onCompletion(completion: OperationCompletion, startedAt: number): void;
  /** Call when an operation that timed out gets its reply. */
  onLateReply(): void;
  /** Returns until when a queue may still hold a request that timed out, or 0 if all have been answered. */
  idleAt(): number;
}

export function createQueueWatch(now: () => number, timeout: number): QueueWatch {
  let overdue = 0;
  let idleAt = 0;
  return {
    onCompletion({ kind, timedOut }, startedAt) {
      if (timedOut) overdue++;
      else if (kind === 'ok' && now() - startedAt >= SLOW_REPLY_SHARE * timeout) idleAt = now() + timeout;
    },
    onLateReply() {
      if (overdue === 0) return;
      overdue--;
      idleAt = now() + timeout;
    },
    idleAt: () => (overdue === 0 ? 0 : idleAt),
  };
}
