import type { GivenWaits } from '../../../run/runner/participants.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { memberTimeoutOf } from '../adapter/api/members.js';
import { membersOf } from '../members/section.js';
import { isUnserved, pauseBeforeRepeat } from './first-answer.js';
import type { Settling } from './settling/settling.js';

/** Nothing shows what a member has left to a timer. Derived scenarios wait as long between two requests. */
const BACKGROUND_WAIT = 2e9;

/**
 * Lets `given` repeat a request that was unserved. The trials' `repeatUntilServed` uses the same pauses, but other rules: it waits only
 * for the service's first answer, and accepts the last result at the deadline. `given` must succeed, so any of its requests is repeated,
 * and the deadline is a failure.
 */
export function createGivenWaits(
  { scenario, host }: RunContext,
  settling: Settling,
  awaitSettled: (then: () => void) => void,
): GivenWaits {
  /** The attempts that were unserved, and until when another may follow. */
  let unserved: { count: number; deadline: number } | undefined;
  return {
    planRepeat(operation, completion) {
      if (host.now() >= (unserved?.deadline ?? Infinity) || !isUnserved(scenario, operation, completion))
        return undefined;
      unserved ??= { count: 0, deadline: host.now() + memberTimeoutOf(membersOf(scenario)!.members) };
      return pauseBeforeRepeat(unserved.count++);
    },
    advise: () =>
      unserved &&
      `Before that, ${pluralize(unserved.count, 'attempt')} got no reply, or 502, 503 or 504. If the service starts slowly, set "ready: {http: /health}" under "members", or raise members.timeout`,
    awaitEffects: (then) =>
      void host.schedule(host.now() + (host.kind === 'sim' ? BACKGROUND_WAIT : 0), () =>
        awaitSettled(() => settling.waitBetweenRequests(then)),
      ),
  };
}
