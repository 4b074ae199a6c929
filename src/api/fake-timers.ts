import * as timers from 'node:timers/promises';
import { UsageError } from '../app/usage-error.js';

// Some test frameworks replace the members of this module too, so keep the originals.
const { setTimeout: realDelay } = timers;

/** Fake timers that advance by themselves do so every 20 ms by default, which is well within these 25 polls. */
const POLL_MS = 10;
const MAX_POLLS = 25;

/**
 * Throws UsageError if the global timers do not fire, as under `jest.useFakeTimers()`. Real timers fire in order of
 * expiry, so load on the machine cannot cause a false alarm.
 */
export async function ensureTimersAdvance(): Promise<void> {
  const fired = new Set<string>();
  const timeout = setTimeout(() => fired.add('timeout'), 0);
  const interval = setInterval(() => fired.add('interval'), 1);
  const immediate = setImmediate(() => fired.add('immediate'));
  for (let poll = 0; poll < MAX_POLLS && fired.size < 3; poll++) await realDelay(POLL_MS);
  clearTimeout(timeout);
  clearInterval(interval);
  clearImmediate(immediate);
  if (fired.size < 3)
    throw new UsageError(
      'a run on a broker needs real timers, but fake timers are installed. Call jest.useRealTimers() or vi.useRealTimers() first, or pass sim: true.',
    );
}
