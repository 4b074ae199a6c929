import { setTimeout as sleep } from 'node:timers/promises';
import { DIFFERENT_ERRORS } from '../../../history/error-table.js';
import { DeadlineError, ReplyLimitError, UnsentRequestError, withDeadline } from '../adapter/adapter.js';
import { type DeclaredRequest, REQUEST_RETRY_PAUSE_MS } from '../api/requests.js';

type Fields = Record<string, unknown>;

/**
 * Repeats `send` while it throws. Once an attempt may have taken effect, only a success settles the outcome: a later refusal,
 * such as the 404 of a repeated DELETE, may be due to that effect. Unless they are `spread`, the attempts follow each other closely.
 */
export async function sendWithRetries(
  { retries, timeoutMs }: DeclaredRequest,
  { totalMs, spread }: { totalMs: number; spread: boolean },
  send: (signal: AbortSignal) => Promise<Fields>,
): Promise<Fields> {
  const start = performance.now();
  const deadline = start + totalMs;
  // The last attempt needs its share of the time too.
  const spanMs = Math.min(timeoutMs ?? totalMs, (totalMs * retries) / (retries + 1));
  let doubt: AttemptError | undefined;
  for (let left = retries; ; left--) {
    const leftMs = deadline - performance.now();
    try {
      const result = await sendOnce(Math.min(timeoutMs ?? leftMs / (left + 1), leftMs), send);
      const isRefusal = Number(result.status) >= 400 || result.ok === false || result.result === 'refused';
      if (doubt === undefined || !isRefusal) return result;
      throw doubt;
    } catch (error) {
      if (error === doubt || error instanceof ReplyLimitError) throw error;
      if (!(error instanceof UnsentRequestError)) doubt = mergeErrors(doubt, error as AttemptError);
      if (left === 0 || performance.now() + REQUEST_RETRY_PAUSE_MS >= deadline) throw doubt ?? error;
    }
    const due = start + (spread ? planRetry(retries - left, retries, spanMs) : 0);
    await sleep(Math.max(REQUEST_RETRY_PAUSE_MS, Math.ceil(due - performance.now())));
  }
}

/**
 * Returns the earliest time of a retry, in ms since the first attempt. The times grow by a constant factor, so that the first retry
 * may meet what is left of the first attempt, and the last one comes at the end of the span, when a service may be back.
 */
export function planRetry(index: number, count: number, spanMs: number): number {
  if (index === count - 1) return spanMs;
  return REQUEST_RETRY_PAUSE_MS * (spanMs / REQUEST_RETRY_PAUSE_MS) ** (index / (count - 1));
}

/** Only the error of a reply has this key. */
type AttemptError = Error & { status?: number | undefined };

/** A row of `errors` may declare that a reply had no effect, so a reply must not stand for an attempt that ended otherwise. */
function mergeErrors(earlier: AttemptError | undefined, later: AttemptError): AttemptError {
  if (earlier === undefined) return later;
  const unanswered = [earlier, later].find((one) => !('status' in one));
  if (unanswered !== undefined || earlier.message === later.message) return unanswered ?? later;
  const isMerged = earlier.message.startsWith(DIFFERENT_ERRORS);
  const error = new Error(isMerged ? earlier.message : `${DIFFERENT_ERRORS}${earlier.message}, then ${later.message}`);
  return earlier.status === later.status ? Object.assign(error, { status: later.status }) : error;
}

async function sendOnce(timeoutMs: number, send: (signal: AbortSignal) => Promise<Fields>): Promise<Fields> {
  const controller = new AbortController();
  try {
    return await withDeadline(send(controller.signal), performance.now() + timeoutMs, 'the request');
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
    controller.abort();
    // reply-facts.ts knows a timeout by this name.
    throw Object.assign(error, { name: 'TimeoutError' });
  }
}
