import type { KeyedFault } from '../../../run/relay/fault-decisions.js';
import type { RequestHolds } from '../../../run/relay/fault-filter.js';

/**
 * Follows the decoded requests and replies that `hold` has stopped. A hold ends with the next operation of a client. The wire does not show
 * which operation a request belongs to, but that one usually cannot end. It can if the request is background work, so an
 * operation that was the only open one when the hold began does not count.
 */
export function createRequestHolds(clients: readonly string[], endSoon: (plan: KeyedFault) => void): RequestHolds {
  const names = new Set(clients);
  const waiting = new Set<string>();
  const holds = new Map<KeyedFault, { release(): void; owner: string | undefined }>();
  return {
    add: (plan, release) => void holds.set(plan, { release, owner: waiting.size === 1 ? [...waiting][0] : undefined }),
    release(plan) {
      holds.get(plan)?.release();
      holds.delete(plan);
    },
    onSend({ from, to }) {
      if (names.has(from)) waiting.add(from);
      if (!waiting.delete(to)) return;
      for (const [plan, hold] of holds)
        if (hold.owner === to) hold.owner = undefined;
        else endSoon(plan);
    },
  };
}
