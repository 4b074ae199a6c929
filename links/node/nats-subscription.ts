import { refuse } from './incarnation.js';
import type { Delivery } from './nats-message.js';
import { isCount } from './nats-options.js';
import type { Untyped } from './real.js';
import { defineStandIn } from './stand-in.js';

export interface SimulatedSubscription {
  /** The object that the program sees. */
  api: Untyped;
  /** The queue group, if any. */
  group: string | undefined;
  receive(delivery: Delivery): void;
  close(): void;
}

interface SubscriptionSettings {
  callback?: (error: Error | null, message: unknown) => unknown;
  queue?: string;
  /** Unsubscribe after this many messages. */
  max?: number;
  /** Fail if the first message takes more milliseconds than this. */
  timeout?: number;
}

/** What a subscription needs from its connection. */
interface SubscriptionOwner {
  errors: Record<'closed' | 'subscriptionClosed' | 'badIteration' | 'timeout', (detail?: string) => Error>;
  isClosed(): boolean;
  roundTrip(): Promise<void>;
  createMessage(sid: number, delivery: Delivery): unknown;
  runCallback(call: () => unknown): void;
  onUnsubscribe(): void;
}

const createStandIn = defineStandIn('a NATS subscription');

/** Creates a subscription that passes messages to a callback or, without one, to an async iterator. */
export function createSubscription(
  sid: number,
  subject: string,
  { callback, queue: group, max, timeout }: SubscriptionSettings,
  owner: SubscriptionOwner,
): SimulatedSubscription {
  // The versions of the client disagree on whether a message cancels that timeout, and on whether it ends the subscription.
  if (timeout && callback) refuse('subscribes with both a callback and a timeout');
  const queue: unknown[] = [];
  let received = 0;
  let processed = 0;
  let isSubscribed = true;
  /** Without a callback, this is set only when an iterator has yielded the queued messages. */
  let isDone = false;
  let hasIterator = false;
  let failure: Error | undefined;
  let drained: Promise<void> | undefined;
  let wakeIterator = () => {};
  const closed = Promise.withResolvers<void>();
  const timer = timeout ? setTimeout(timeOut, timeout) : undefined;

  function timeOut(): void {
    failure = owner.errors.timeout();
    close(true);
  }

  function close(isAtEnd = callback !== undefined): void {
    isSubscribed = false;
    clearTimeout(timer);
    owner.onUnsubscribe();
    wakeIterator();
    isDone ||= isAtEnd;
    if (isDone) closed.resolve();
  }

  function receive(delivery: Delivery): void {
    const message = owner.createMessage(sid, delivery);
    if (++received === 1) clearTimeout(timer);
    if (callback === undefined) {
      queue.push(message);
      wakeIterator();
    } else {
      owner.runCallback(() => callback.call(api, null, message));
    }
    if (max !== undefined && received >= max) close();
  }

  async function* iterate() {
    if (callback !== undefined)
      throw owner.errors.badIteration('iterator cannot be used when a callback is registered');
    if (hasIterator) throw owner.errors.badIteration('iterator is already yielding');
    hasIterator = true;
    try {
      while (queue.length > 0 || isSubscribed) {
        if (queue.length === 0) {
          await new Promise<void>((resolve) => (wakeIterator = resolve));
        } else {
          processed++;
          yield queue.shift();
        }
      }
      if (failure !== undefined) throw failure;
    } finally {
      close(true);
    }
  }

  async function drain(): Promise<void> {
    if (owner.isClosed()) throw owner.errors.closed();
    if (isDone) throw owner.errors.subscriptionClosed();
    drained ??= owner.roundTrip().then(() => close());
    return drained;
  }

  const api = createStandIn({
    closed: closed.promise,
    drain,
    unsubscribe(limit?: number) {
      if (limit !== undefined && !isCount(limit)) refuse('passes unsubscribe() a limit that is not a count');
      max = limit;
      if (!max || received >= max) close();
    },
    // The real clients would call what is assigned here.
    set callback(_callback: unknown) {
      refuse('replaces the callback of a NATS subscription');
    },
    isClosed: () => isDone,
    isDraining: () => drained !== undefined,
    getID: () => sid,
    getSubject: () => subject,
    getMax: () => max,
    getReceived: () => received,
    getProcessed: () => (callback === undefined ? processed : received),
    getPending: () => queue.length,
    [Symbol.asyncIterator]: iterate,
    [Symbol.asyncDispose]: async () => (isDone || owner.isClosed() ? undefined : drain()),
  });
  return { api, group, receive, close: () => close() };
}
