/**
 * A listener for SIGTERM runs only when the event loop does, so it would make a process in an endless loop ignore the signal.
 * While a user's function runs, the signal therefore has its default action, and the watchdog process cleans up.
 *
 * Removing the listener for that time would discard a signal that has arrived but is not handled yet. Stopping its handle
 * does not. Node.js exposes that handle only to async hooks.
 */

import { createHook } from 'node:async_hooks';
import { constants } from 'node:os';

/** Undefined while the handle is stopped, or if the first listener is not ours. */
let handle: { start(signal: number): void; stop(): void } | undefined;

/** Returns the function that removes the listener. */
export function listenForSigterm(listener: () => void): () => void {
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      // The first process of a container has no default action.
      if (type === 'SIGNALWRAP' && 'stop' in resource && process.pid !== 1) handle = resource as typeof handle;
    },
  }).enable();
  process.on('SIGTERM', listener);
  hook.disable();
  return () => {
    if (process.off('SIGTERM', listener).listenerCount('SIGTERM') === 0) handle = undefined;
  };
}

/** `work` must be synchronous. */
export function withFatalSigterm<Result>(work: () => Result): Result {
  const stopped = handle;
  handle = undefined;
  stopped?.stop();
  try {
    return work();
  } finally {
    if (process.listenerCount('SIGTERM') > 0) handle = stopped;
    handle?.start(constants.signals.SIGTERM);
  }
}
