import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, type NatsError } from 'nats';
import { QueueError } from './queue-error.js';

/** The `err_code` values of the JetStream API that need special handling. */
export const JETSTREAM_ERROR = {
  accountResourcesExceeded: 10002,
  noSuitablePeers: 10005,
  consumerNotFound: 10014,
  insufficientResources: 10023,
  tooManyConsumers: 10026,
  tooManyStreams: 10027,
  noMessage: 10037,
  notEnabledForAccount: 10039,
  insufficientStorage: 10047,
  streamExists: 10058,
  streamNotFound: 10059,
  notClustered: 10074,
  storeFailed: 10077,
  maxBytesRequired: 10113,
  maxBytesTooLarge: 10122,
} as const;

export function isJetStreamError(error: unknown, ...names: (keyof typeof JETSTREAM_ERROR)[]): boolean {
  return names.some((name) => (error as NatsError).api_error?.err_code === JETSTREAM_ERROR[name]);
}

export interface RetryLimits {
  signal: AbortSignal;
  /** How long to keep trying. */
  timeoutMs: number;
}

/**
 * Repeats a request until it succeeds. During a reconnection or a leader election, requests time out, find no responders
 * or get stale errors, so only errors that need a change of the setup are final. The request must be safe to repeat.
 * Throws QueueError, or the signal's reason. `what` is a verb phrase, such as "create the job".
 */
export async function retryRequest<T>(what: string, request: () => Promise<T>, limits: RetryLimits): Promise<T> {
  const { signal, timeoutMs } = limits;
  const deadline = performance.now() + timeoutMs;
  for (let delayMs = 50; ; delayMs = Math.min(2 * delayMs, 500)) {
    signal.throwIfAborted();
    try {
      return await untilAborted(request(), signal);
    } catch (error) {
      if (signal.aborted || error instanceof QueueError) throw error;
      const failure = `${what} on the NATS server: ${describeRequestError(error as NatsError)}`;
      if (isStoreFull(error as NatsError))
        throw new QueueError('full', `cannot ${failure}. ${FULL_STORE_HINT}`, `${failure}. ${FULL_STORE_HINT}`);
      if (isFinal(error as NatsError)) throw new QueueError('setup', `cannot ${failure}`, failure);
      if (performance.now() > deadline)
        throw new QueueError(
          isJetStreamError(error, 'streamNotFound') ? 'lost' : 'unavailable',
          `cannot ${failure}`,
          failure,
        );
    }
    await pauseFor(delayMs, signal);
  }
}

const FULL_STORE_HINT =
  'A JetStream storage limit is reached: raise max_file_store of the server or max_file of the account, or free space with "touchstone worker URL --remove-abandoned"';

/** The server has one code for all failures of a store, so only its description shows that `max_bytes` was the cause. */
function isStoreFull(error: NatsError): boolean {
  return (
    isJetStreamError(error, 'accountResourcesExceeded', 'insufficientResources') ||
    (isJetStreamError(error, 'storeFailed') && /maximum bytes|no space/.test(error.api_error!.description))
  );
}

function isFinal(error: NatsError): boolean {
  const codes: string[] = [ErrorCode.PermissionsViolation, ErrorCode.MaxPayloadExceeded, ErrorCode.ConnectionClosed];
  return (
    codes.includes(error.code) ||
    isJetStreamError(error, 'tooManyConsumers', 'tooManyStreams', 'insufficientStorage', 'maxBytesTooLarge')
  );
}

function describeRequestError({ code, message, api_error }: NatsError): string {
  // The package replaces the description of a status 503 with the number.
  if (api_error?.description) return api_error.description;
  if (code === ErrorCode.Timeout) return 'the server does not respond';
  if (message === ErrorCode.NoResponders)
    return 'JetStream does not respond (a server turns it off when its store is full, and in a cluster, a majority of the servers must run)';
  if (code === ErrorCode.PermissionsViolation)
    return `${message}. The user needs the subjects touchstone.>, $JS.>, $O.> and _INBOX.>`;
  return code === ErrorCode.ConnectionClosed ? 'the server closed the connection' : message;
}

/** Settles like `promise`, or rejects as soon as the signal is aborted. */
export function untilAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

/** Waits for the given time, or until the signal is aborted. Never rejects. */
export async function pauseFor(ms: number, signal: AbortSignal): Promise<void> {
  await sleep(ms, undefined, { signal }).catch(() => {});
}
