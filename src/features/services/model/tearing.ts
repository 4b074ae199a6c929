import { isStoreProtocol } from '../../clusters/traffic/protocols.js';
import { isAdapterRequest } from './conflicts.js';
import { mayWrite, type WireStep } from './wire-steps.js';

/**
 * A crash *tears* a request if it leaves a part of its work done. That takes two effects. `UPDATE prices` alone has happened or has not,
 * whenever its member crashes, and so has a transaction with many statements. But two commits can be torn, and so can a write and a job.
 */

/** Counts the commits, the writes outside a transaction, and the calls among the steps of one request. */
export function countLastingEffects(steps: readonly WireStep[]): number {
  return steps.filter(({ effect, exchange }) => effect === 'lasting' && !isAdapterRequest(exchange)).length;
}

/** Returns false only if the steps of one request show that it talks to nothing but stores, writes once at most, and then replies. */
export function canTear(steps: readonly WireStep[]): boolean {
  const [call, ...others] = steps;
  if (call === undefined || !isAdapterRequest(call.exchange) || isStoreProtocol(call.exchange.protocol)) return true;
  const isPlainAccess = ({ exchange, accesses, outlastsReply, wasWoken }: WireStep) => {
    // In MySQL, a table may ignore transactions.
    const hasUnsureRollback = exchange.protocol === 'mysql' && accesses.filter(mayWrite).length > 1;
    const isOwn = exchange.from === call.exchange.to && !outlastsReply && !wasWoken;
    return isOwn && isStoreProtocol(exchange.protocol) && exchange.message !== undefined && !hasUnsureRollback;
  };
  return !others.every(isPlainAccess) || countLastingEffects(others) > 1;
}
