import type { Untyped } from './real.js';

export interface SimulatedSubscription {
  /** The object that the program sees. */
  api: Untyped;
  receive(delivery: string, data: Buffer): void;
  close(): void;
}

interface SubscriptionSettings {
  callback?: (error: Error | null, message: unknown) => void;
  /** Unsubscribe after this many messages. */
  max?: number;
  /** Fail if the first message takes more milliseconds than this. */
  timeout?: number;
}

/** What a subscription needs from its connection. */
interface SubscriptionOwner {
  errors: Record<'subscriptionClosed' | 'badIteration' | 'timeout', (detail?: string) => Error>;
  roundTrip(): Promise<void>;
  createMessage(sid: number, delivery: string, data: Buffer): unknown;
  onUnsubscribe(): void;
}

/** Creates a subscription that passes messages to a callback or, without one, to an async iterator. */
export function createSubscription(
  sid: number,
  subject: string,
  { callback, max, timeout }: SubscriptionSettings,
  owner: SubscriptionOwner,
): SimulatedSubscription {
  const queue: unknown[] = [];
  let received = 0;
  let processed = 0;
  let isClosed = false;
  let isIterating = false;
  let failure: Error | undefined;
  let drained: Promise<void> | undefined;
  let wakeIterator = () => {};
  let resolveClosed = () => {};
  const closed = new Promise<void>((resolve) => (resolveClosed = resolve));
  const timer = timeout ? setTimeout(timeOut, timeout) : undefined;

  function timeOut(): void {
    failure = owner.errors.timeout();
    close();
    callback?.(failure, {});
  }

  /** An iterator still yields the messages that it has queued. */
  function close(): void {
    isClosed = true;
    clearTimeout(timer);
    owner.onUnsubscribe();
    wakeIterator();
    if (!isIterating) resolveClosed();
  }

  function receive(delivery: string, data: Buffer): void {
    const message = owner.createMessage(sid, delivery, data);
    if (++received === 1) clearTimeout(timer);
    if (callback === undefined) {
      queue.push(message);
      wakeIterator();
    } else {
      callback(null, message);
    }
    if (max && received >= max) close();
  }

  async function* iterate() {
    if (callback !== undefined)
      throw owner.errors.badIteration('iterator cannot be used when a callback is registered');
    if (isIterating) throw owner.errors.badIteration('iterator is already yielding');
    isIterating = true;
    try {
      while (queue.length > 0 || !isClosed) {
        if (queue.length === 0) {
          await new Promise<void>((resolve) => (wakeIterator = resolve));
        } else {
          processed++;
          yield queue.shift();
        }
      }
      if (failure !== undefined) throw failure;
    } finally {
      isIterating = false;
      close();
    }
  }

  async function drain(): Promise<void> {
    if (isClosed) throw owner.errors.subscriptionClosed();
    drained ??= owner.roundTrip().then(close);
    return drained;
  }

  const api = {
    closed,
    drain,
    unsubscribe(limit?: number) {
      max = limit;
      if (!max || received >= max) close();
    },
    isClosed: () => isClosed,
    isDraining: () => drained !== undefined,
    getID: () => sid,
    getSubject: () => subject,
    getMax: () => max,
    getReceived: () => received,
    getProcessed: () => (callback === undefined ? processed : received),
    getPending: () => queue.length,
    [Symbol.asyncIterator]: iterate,
    [Symbol.asyncDispose]: async () => (isClosed ? undefined : drain()),
  };
  return { api, receive, close };
}
