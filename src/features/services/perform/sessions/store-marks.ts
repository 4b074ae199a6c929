import { describeGivenFailure } from '../../../../run/drivers/given.js';
import { serviceWaitsOf } from '../../waits.js';
import { type CrossTrialState, type GivenLimits, idOffsetOf } from '../trial/cross-trial-state.js';
import type { EventRange } from '../trial/excerpt.js';
import { sleep, type TrialTask } from '../trial/task.js';
import { callStateHook, sendGiven, type TrialPorts } from '../trial/trial-ports.js';

/**
 * Takes shared members back to the state in which a scenario begins. A mark is a copy of the stores to which they can be rewound.
 * There are two: one before the requests of `given`, such as a login, and one after them. A scenario usually begins at the second.
 * If the login's token has expired, the stores go back to the first mark instead, and `given` is sent again. From then on, that happens
 * before that operation gets a token that is as old. It does not happen without a reason, because `given` may be slow, or may fail on
 * members that remember it, and because the serial runs from the old state cannot be reused.
 *
 * A scenario's own steps then prepare its state, for example by filling a cart. The next scenario keeps that state if its steps are
 * the same. The trials keep their own copy of that state, as `crossTrial.saved`.
 */

/** The members can no longer give a scenario the state that new ones would. The message is a clause for the user. */
export class UnusableMembersError extends Error {}

/** The adapter numbers the marks in the order in which they are set. A rewind discards the later ones, so the second is always 1. */
const MARKS = { beforeGiven: 0, afterGiven: 1 };

/** Whether a rewind sends `given` again. Even with 'keep' it must, if there is no second mark. */
export type GivenRenewal = 'renew' | 'keep';

/** Requests that have been sent, and on which later scenarios may build. */
interface Preparation {
  /** The indexes of their events in the history. */
  range: EventRange;
  /** Makes references such as `{from: login.token}` resolve as they did right after these requests. */
  forgetLaterResults(): void;
}

function describeFailedRenewal(failure: string): string {
  return `a token may have expired, and "given" failed when it was repeated: ${failure}. To avoid this, let the tokens last longer, or turn off a cache or a rate limit in the members' memory`;
}

/**
 * Returns at which age in ns `given` is too old for these operations. One operation may have a credential of its own, such as a one-time
 * code. If those of two have expired, all probably share a token.
 */
export function limitAgeOfGiven({ maxAges = new Map() }: GivenLimits, operations: readonly string[]): number {
  const relevant = [...maxAges].filter(([name]) => maxAges.size > 1 || operations.includes(name));
  return Math.min(...relevant.map(([, age]) => age));
}

export type StoreMarks = ReturnType<typeof createStoreMarks>;

/** Call this when the members have started, and before `given`. */
export function createStoreMarks(ports: TrialPorts, crossTrial: CrossTrialState) {
  const { run, context } = ports;
  const waits = serviceWaitsOf(context.isRealTime);
  /** Later requests can refer to the results of earlier ones. `save` returns a function that takes those back to this moment. */
  const forgetAllResults = context.results!.save();
  /** The latest requests of `given`, and when they ended, in ns. Undefined until they have succeeded once. */
  let given: (Preparation & { time: number; preparations: number }) | undefined;
  /** The scenario steps that have prepared the state from which trials start (`crossTrial.saved`). Equal steps have the same `key`. */
  let steps: (Preparation & { key: string }) | undefined;
  const { givenLimits } = crossTrial;

  const ageOfGiven = () => context.now() - given!.time;
  /** A trial may prepare its state from the beginning. That leaves the first mark, but not the second. */
  const isMarkLost = () => given!.preparations !== crossTrial.preparations;

  function endPreparation(firstEvent: number): Preparation {
    return { range: [firstEvent, context.eventCount()], forgetLaterResults: context.results!.save() };
  }

  /** Brings the stores into the state after `given`. Returns false if that has failed on new members, which the history then shows. */
  function* rewind(renewal: GivenRenewal): TrialTask<boolean> {
    steps = undefined;
    crossTrial.saved = undefined;
    const isFirst = given === undefined;
    const sendsGiven = isFirst || isMarkLost() || renewal === 'renew';
    const mark = sendsGiven ? MARKS.beforeGiven : MARKS.afterGiven;
    // New members are still in their initial state, so the first call sets the first mark instead of rewinding.
    yield* callStateHook(
      ports,
      isFirst ? { hook: 'mark-state' } : { hook: 'rewind-state', mark },
      UnusableMembersError,
    );
    if (sendsGiven) forgetAllResults();
    else given!.forgetLaterResults();
    yield* sleep(ports, waits.afterRestore);
    if (!sendsGiven) return true;

    const firstEvent = context.eventCount();
    const failure = yield* sendGiven(ports);
    if (failure !== undefined && !isFirst) {
      givenLimits.isUnrepeatable = true;
      throw new UnusableMembersError(describeFailedRenewal(failure));
    }
    if (run.scenario.given !== undefined)
      run.record({ v: 'run', k: 'given', why: failure && describeGivenFailure(failure) });
    if (failure !== undefined) return false;
    yield* callStateHook(ports, { hook: 'mark-state', idOffset: idOffsetOf(crossTrial) }, UnusableMembersError);
    given = { ...endPreparation(firstEvent), time: context.now(), preparations: crossTrial.preparations };
    return true;
  }

  return {
    rewind,
    ageOfGiven,
    mayHaveExpired: () => ageOfGiven() > waits.shortestCredential,
    /** Whether an earlier scenario has run on these members. */
    areUsed: () => given !== undefined,
    /** Says whether these operations need a new `given`, because their tokens have once expired at about this age. */
    chooseRenewal: (operations: readonly string[]): GivenRenewal =>
      given !== undefined && ageOfGiven() > limitAgeOfGiven(givenLimits, operations) ? 'renew' : 'keep',
    /** Call when the tokens of these operations have turned out to expire within `age` ns. They are then renewed at half that age or sooner. */
    renewGivenSooner(operations: readonly string[], age: number): void {
      const maxAge = Math.min(limitAgeOfGiven(givenLimits, operations), age) / 2;
      givenLimits.maxAges = new Map([
        ...(givenLimits.maxAges ?? []),
        ...operations.map((name) => [name, maxAge] as const),
      ]);
    },
    /** Call when a scenario's steps have prepared its state. Their events begin at `firstEvent`. */
    rememberScript(key: string, firstEvent: number): void {
      steps = { key, ...endPreparation(firstEvent) };
    },
    /**
     * Returns whether the remembered steps have this key, so that they need not be sent again. If so, references resolve as they did
     * right after those steps.
     */
    reuseScript(key: string): boolean {
      if (steps?.key !== key || isMarkLost()) return false;
      steps.forgetLaterResults();
      return true;
    },
    /** Returns the events of the requests on which the current state builds. */
    listEventRanges: (): EventRange[] =>
      [given, steps].flatMap((preparation) => (preparation ? [preparation.range] : [])),
  };
}
