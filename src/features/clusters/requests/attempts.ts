import { setTimeout as sleep } from 'node:timers/promises';
import { DIFFERENT_ERRORS } from '../../../history/error-table.js';
import { DeadlineError, ReplyLimitError, UnsentRequestError, withDeadline } from '../adapter/adapter.js';
import { type DeclaredRequest, REQUEST_RETRY_PAUSE_MS } from '../adapter/api/requests.js';

type Fields = Record<string, unknown>;

/**
 * Sends a request, and repeats it while `send` throws. All attempts together count as one request, whose outcome must
 * be true for all of them. Suppose that a DELETE times out and its retry gets a 404. The first attempt may have deleted
 * the row, so the outcome is unknown, and the timeout is thrown. After such an attempt, only a success is returned.
 *
 * If `spread` is set, the retries are spread over the request's timeout. Otherwise they follow each other closely.
 */
export async function sendWithRetries(
  { retries, timeoutMs }: DeclaredRequest,
  { totalMs, spread, isRefusal }: { totalMs: number; spread: boolean; isRefusal(result: Fields): boolean },
  send: (signal: AbortSignal) => Promise<Fields>,
): Promise<Fields> {
  const start = performance.now();
  const deadline = start + totalMs;
  // The last attempt needs its share of the time too.
  const spanMs = Math.min(timeoutMs ?? totalMs, (totalMs * retries) / (retries + 1));
  /** The error of the attempts so far that may have taken effect. */
  let uncertainError: AttemptError | undefined;
  for (let retriesLeft = retries; ; retriesLeft--) {
    const leftMs = deadline - performance.now();
    try {
      const result = await sendOnce(Math.min(timeoutMs ?? leftMs / (retriesLeft + 1), leftMs), send);
      if (uncertainError === undefined || !isRefusal(result)) return result;
      throw uncertainError;
    } catch (error) {
      if (error === uncertainError || error instanceof ReplyLimitError) throw error;
      if (!(error instanceof UnsentRequestError)) uncertainError = mergeErrors(uncertainError, error as AttemptError);
      if (retriesLeft === 0 || performance.now() + REQUEST_RETRY_PAUSE_MS >= deadline) throw uncertainError ?? error;
    }
    const due = start + (spread ? planRetry(retries - retriesLeft, retries, spanMs) : 0);
    await sleep(Math.max(REQUEST_RETRY_PAUSE_MS, Math.ceil(due - performance.now())));
  }
}

/**
 * Returns the earliest time of a retry, in ms since the first attempt. The times grow by a constant factor. So the
 * first retry may overlap with the work of the first attempt, and the last one comes at the end of the span, when a
 * crashed service may be back.
 */
export function planRetry(index: number, count: number, spanMs: number): number {
  if (index === count - 1) return spanMs;
  return REQUEST_RETRY_PAUSE_MS * (spanMs / REQUEST_RETRY_PAUSE_MS) ** (index / (count - 1));
}

/** An error has the key `status` only if the server has replied. */
type AttemptError = Error & { status?: number | undefined };

/**
 * Returns one error that stands for two attempts. The system file's `errors` may declare that a certain reply has no
 * effect. Such a reply must not hide another attempt that timed out or failed differently, and so may have had one.
 */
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
    // reply-facts.ts recognizes a timeout by this name.
    throw Object.assign(error, { name: 'TimeoutError' });
  }
}
