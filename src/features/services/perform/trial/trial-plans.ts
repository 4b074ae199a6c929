import type { TrafficExchange } from '../../../../history/exchange.js';
import type { OperationStep, Scenario } from '../../../../scenario/scenario.js';
import { trialsOf } from '../../definition/trials.js';
import { estimateLagMs } from '../../model/lag.js';
import { createStepMatcher, type GroupLookup, type StepMatcher } from '../../model/step-address.js';
import { canTear } from '../../model/tearing.js';
import { listTestedRequests } from '../../model/trials.js';
import {
  createGroupLookup,
  findWireSteps,
  formatStepLabel,
  mayWrite,
  type WireStep,
  type WireTrace,
} from '../../model/wire-steps.js';
import { chooseSteps } from '../../plan/choose-steps.js';
import {
  findHeldReply,
  findTransactionEnd,
  findWriteUnderLock,
  type LoneRequest,
  listRedundantReads,
  meetsLateWork,
  type PlannedHold,
  planHolds,
} from '../../plan/holds.js';
import { serviceWaitsOf } from '../../waits.js';
import type { AimedFault } from './trial-faults.js';

/**
 * Plans the tests of a race, or of a request under faults. The steps of a request are read from the traces of its serial runs, and are
 * not stored in the scenario, so that a scenario outlasts a change of the service's code.
 *
 * If `book` sends `SELECT seats` and then `UPDATE seats`, its race with itself gets tests such as "at once" and "book held at UPDATE
 * seats". Under faults it gets "crash after UPDATE seats", "lost reply to UPDATE seats" and so on. `omit` receives what is not tested.
 *
 * The caller runs `studyRequest` for each request, and passes two of the results to `planRace`, or one to `planFaults` in fault-plans.ts.
 * A step is a `WireStep`. For a commit that member n1 sends to db1, the fields that matter here are:
 *
 *   label: 'COMMIT', ordinal: 1      It is the request's first step with this label. `name` identifies it across traces.
 *   exchange: {from: 'n1', to: 'db1', message: 'COMMIT', replied, end}
 *                                    `message` is a pattern that matches it. Its reply left at `replied`, and arrived at `end`.
 *   accesses: [UPDATE seats]         The exchanges that read or write a store: the step itself, or the writes that it commits.
 *   effect: 'lasting'                The others are `pending` (as for an uncommitted write), `none`, and `repeated` (inside a loop).
 *   lagMs: 4, afterReplyMs: -2       It began 4 ms after the client's request, and 2 ms before the reply to the client.
 *   faults: [{kind: 'crash', member: 'n1', moment: 'request'}, {kind: 'lose-reply', member: 'db1', moment: 'request'}, ...]
 *                                    What can go wrong here. fault-plans.ts turns each entry into a test.
 */

/** One way to run a test, which gives one trial. It has two requests for a race, and otherwise one. A hold counts as a fault. */
export interface TrialPlan {
  /** A second request is sent when the fault hits, or else at once. `offset` delays it by that many ns. */
  requests: OperationStep[];
  offset?: number;
  /** Keeps the first request from reaching the service before the adapter has sent the second. */
  awaitsSecond?: boolean;
  fault?: AimedFault;
  /** The `name` of the step at which the fault begins. */
  stepName?: string;
  /** Stops the background work of the first request, if the second is sent after its reply. */
  workHold?: WorkHold | undefined;
  /** Set if the two requests do not race. The second gets the `fault`, before the background work of the first. */
  isEarlyFault?: true;
  /** Whether the fault hits work that goes on after the reply. */
  isInBackground?: boolean;
  /** Whether the step belongs to a job that is redelivered only when its lease has expired. */
  isLeased?: boolean;
  /** Also crashes the sender of a lost request, once it has answered its client. */
  crashesSender?: boolean;
  /** Whether the hold is so long that the clients may give up. */
  outlastsClients?: boolean;
  /** Set if a `brief` scenario skips it after a finding, because it is costly or unlikely to show a second bug. */
  isMinor?: boolean;
  /** Set if it runs only to confirm a finding, because other plans give nearly the same interleaving. */
  isRedundant?: boolean;
  /** For a hold within a transaction: the step that ends it. */
  transactionEnd?: WireStep | undefined;
}

/** Returns the requests that race, or the one that gets the fault. */
export function listTestedSteps(plan: TrialPlan): OperationStep[] {
  return listTestedRequests({ requests: plan.requests, test: plan });
}

export const isRacePlan = (plan: TrialPlan) => listTestedSteps(plan).length > 1;

/** Stops the background work of a request at a step, for `limit` ns. */
export interface WorkHold {
  matches: StepMatcher;
  limit: number;
  /** Recognizes the steps of other jobs of the same request, which wait as long. */
  isOtherJob(exchange: TrafficExchange): boolean;
}

/** How a request gets ahead of the background work of the request before it. See early-runs.ts. */
export interface Overtaking {
  /** The request as the scenario has it. */
  request: OperationStep;
  /** The step of the work before which the request must end. */
  step: WireStep;
  /** Absent if the request is quick enough without one. */
  hold?: WorkHold | undefined;
  /** Set if the run is serial only if the work then writes nothing more to the step's data. */
  mustGiveUp?: boolean;
  /** Set if the step is in the middle of a job. Otherwise the work also gives up by omitting some of its usual writes. */
  isWithinJob?: boolean | undefined;
  /** The usual steps of the first request. */
  usualSteps: readonly WireStep[];
}

/** A request of a serial run. */
export type SerialRequest = OperationStep & { overtakes?: Overtaking };

export interface PlannedTest {
  name: string;
  plans: TrialPlan[];
}

/** A request with what it does when it runs alone. It inherits `steps`, and `latencyMs`, the time until its reply. */
export interface StudiedRequest extends LoneRequest {
  request: OperationStep;
  /** The trace of a run without requests, which shows the traffic that no request causes. */
  idle: WireTrace;
  /** Returns the group of a member, such as `db`. */
  groupOf: GroupLookup;
  /** The labels of the writes that only some of its serial runs had. */
  irregular: string[];
  /** The decoded steps of all its serial runs, including the irregular ones. */
  allSteps: WireStep[];
  /** Whether a crash may leave it half done, in any of its serial runs. */
  canTear: boolean;
  /** How long its work may go on after its reply. */
  backgroundMs: number;
}

/** The trace of a serial run: its `exchanges`, each a request on the network with its reply, and how long its last request took. */
export interface LoneTrace extends WireTrace {
  latencyMs: number;
}

/**
 * Finds the steps of a request in the traces of its serial runs. A step is kept only if each trace has it. Any other is taken for an
 * unrelated poll or the filling of a cache, which a trial could not rely on reaching.
 */
export function studyRequest(
  request: OperationStep,
  traces: readonly LoneTrace[],
  idle: WireTrace,
  scenario: Scenario,
): StudiedRequest {
  const groupOf = createGroupLookup(scenario);
  const stepsByTrace = traces.map((trace) => findWireSteps(trace, idle, groupOf));
  const names = stepsByTrace.map((steps) => new Set(steps.map(({ name }) => name)));
  const isRegular = ({ name }: WireStep) => names.every((all) => all.has(name));
  const shortestTrace = stepsByTrace.reduce((best, one) => (one.length <= best.length ? one : best));
  const irregularWrites = stepsByTrace.flat().filter((step) => step.effect === 'lasting' && !isRegular(step));
  return {
    request,
    // `estimateLagMs` includes a margin, so the least estimate is used. The result must still cover the last step of every trace.
    backgroundMs: Math.max(
      Math.min(...stepsByTrace.map((steps) => estimateLagMs(steps, idle))),
      ...stepsByTrace.map((steps) => steps.at(-1)?.afterReplyMs ?? 0),
    ),
    allSteps: stepsByTrace.flat().filter(({ exchange }) => exchange.message),
    canTear: stepsByTrace.some(canTear),
    irregular: [...new Set(irregularWrites.map(labelOf))],
    steps: shortestTrace.filter((step) => step.exchange.message && isRegular(step)),
    latencyMs: traces.at(-1)!.latencyMs,
    idle,
    groupOf,
  };
}

export const labelOf = ({ label, ordinal }: WireStep) => formatStepLabel(label, ordinal);

export const AT_ONCE = 'at once';

/** Returns the tests of a pair: "at once", which sends both requests without a hold, and then the holds of each request. */
export function planRace(a: StudiedRequest, b: StudiedRequest, scenario: Scenario, omit: (text: string) => void) {
  const slow = a.latencyMs >= b.latencyMs ? a : b;
  const fast = slow === a ? b : a;
  const requests = [slow.request, fast.request];
  const holdsOfA = planHoldsOf(a, b, scenario, omit);
  const holdsOfB = a.request.operation === b.request.operation ? [] : planHoldsOf(b, a, scenario, omit);
  const holds = [...holdsOfA, ...holdsOfB];
  const leadNs = (slow.latencyMs - fast.latencyMs) * 1e6;
  // These delay the fast request, so that the middles or the ends of both requests coincide.
  const delayed = [leadNs / 2, leadNs].map((offset) => ({ requests, offset: Math.round(offset) }));
  // Without holds, only chance varies the interleaving, so a plan is repeated. Each trial gets other delays from the network.
  const further = holds.length === 0 ? [{ requests }, ...delayed] : slow.latencyMs > 2 * fast.latencyMs ? delayed : [];
  const minor = [{ requests: requests.toReversed() }, ...further].map((plan) => ({ ...plan, isMinor: true }));
  // A scenario with `readsAfter` (reads that follow each trial) needs fresh members for each trial. That is slow, so it gets one plan.
  const plans: TrialPlan[] = [{ requests }, ...(trialsOf(scenario)!.readsAfter ? [] : minor)];
  return [{ name: AT_ONCE, plans }, ...holds];
}

/**
 * A request that is held for this fraction of `limits.timeout` still has enough time to be acknowledged. To test whether a lock expires
 * too early, its holder is held for that long before the other request is sent, because a lock must last for as long as its holder's
 * client waits. A longer lock is a lease, and only a process that has given up could outlast it.
 */
const PATIENT_HOLD = 0.6;

/** Returns the tests in which one request is held at a step while the other runs. */
function planHoldsOf(
  held: StudiedRequest,
  other: StudiedRequest,
  scenario: Scenario,
  omit: (text: string) => void,
): PlannedTest[] {
  const waits = serviceWaitsOf(held.idle.isRealTime);
  // A hold never lasts longer than this, however late the other request's background work is. The factor allows for a slower race.
  const longestHoldMs = 2 * other.latencyMs + waits.backgroundHold / 1e6;
  // Plans a hold for each of `steps`, by default for those that conflict with the other request.
  const planHoldsAt = (steps?: WireStep[]) => planHolds(held, other, waits, longestHoldMs, steps);
  // `place` ends the test's name. With `atReply`, the step's reply is held, and not the step. `offset` delays the other request.
  // The `kind` is `hold`, which ends when the other request has, or `delay`, which always lasts `limitMs`.
  function toTest(
    { step, kind, limitMs }: PlannedHold,
    place: string,
    { atReply = false, offset = 0 } = {},
  ): PlannedTest {
    const fault = { kind, limit: Math.round(1e6 * limitMs) + offset, matches: createStepMatcher(step, atReply, held) };
    return {
      name: `${step.operation} held at ${place}`,
      plans: [{ requests: [held.request, other.request], fault, stepName: step.name, offset }],
    };
  }
  // A delay waits for the other request's background work, and the held request keeps its locks meanwhile. If both clients gave up
  // during it, a server that cancels abandoned requests would do nothing at all. So the delay is shortened, and is also tried in full
  // only if that work comes later.
  function toPatientTest(hold: PlannedHold, place: string, { atReply = false } = {}): PlannedTest {
    const full = toTest(hold, place, { atReply });
    const limitMs = (PATIENT_HOLD * scenario.limits.timeout) / 1e6;
    const isTooLong = hold.kind === 'delay' && hold.step.afterReplyMs < 0 && hold.limitMs > limitMs;
    if (!isTooLong) return full;
    const shortened = toTest({ ...hold, limitMs }, place, { atReply });
    const isRedundant = trialsOf(scenario)!.maxSteps === undefined && !meetsLateWork(held, hold.step, other, limitMs);
    if (other.steps.some(({ lagMs }) => lagMs > limitMs))
      shortened.plans.push({ ...full.plans[0], outlastsClients: true, isRedundant });
    return shortened;
  }
  const possibleHolds = planHoldsAt();
  const stepsWithinLimit = limitSteps(
    possibleHolds.map(({ step }) => step),
    scenario,
    omit,
  );
  const holds = possibleHolds.filter(({ step }) => stepsWithinLimit.includes(step));
  if (holds.some(({ endsEarly }) => endsEarly))
    omit(
      `races of ${held.request.operation} with background work of ${other.request.operation} that outlasts a hold in real time`,
    );
  const { maxSteps, readsAfter } = trialsOf(scenario)!;
  // The reads after the last write make up the reply, and the other request may tear it between any two of them.
  const lastWrite = held.steps.findLastIndex(({ accesses }) => accesses.some(mayWrite));
  const interrupting = holds.flatMap(({ step, isFirstConflict }) => (isFirstConflict ? [] : step));
  const redundant = listRedundantReads(held, interrupting).filter((step) => held.steps.indexOf(step) < lastWrite);
  const tests = holds.flatMap((hold) => {
    // A user who sets a limit gets every hold within it.
    const savings = maxSteps === undefined && {
      isMinor: hold.step.isRead,
      ...(redundant.includes(hold.step) && { isRedundant: true }),
      transactionEnd: findTransactionEnd(held, hold.step),
    };
    return withFlags([toPatientTest(hold, labelOf(hold.step))], savings || {});
  });
  if (maxSteps === 0) return tests;

  // Holding a store's reply stops the request just before work that no other hold can stop, such as filling a cache in memory.
  const replied = findHeldReply(held, other, readsAfter !== undefined);
  if (replied)
    tests.push(toPatientTest(planHoldsAt([replied])[0], `the reply to ${labelOf(replied)}`, { atReply: true }));
  // If the request takes and releases a lock, this is its first write in between. The other request is sent `offset` ns into the hold.
  const locked = findWriteUnderLock(held, other);
  if (locked) {
    const offset = Math.round(PATIENT_HOLD * scenario.limits.timeout);
    tests.push(toTest(planHoldsAt([locked])[0], `${labelOf(locked)} until a lock may have expired`, { offset }));
    omit(`the expiry of a lock after more than ${offset / 1e9} s (raise limits.timeout)`);
  }
  return tests;
}

export function withFlags(tests: readonly PlannedTest[], flags: Partial<TrialPlan>): PlannedTest[] {
  return tests.map(({ name, plans }) => ({ name, plans: plans.map((plan) => ({ ...plan, ...flags })) }));
}

/** The name of a test does not identify its step. If a member's first EXEC is gone, that of a worker is no longer "EXEC #2", but "EXEC". */
export function isStillPlanned(name: string, { stepName }: TrialPlan, tests: readonly PlannedTest[]): boolean {
  return tests.some((test) =>
    stepName === undefined ? test.name === name : test.plans.some((plan) => plan.stepName === stepName),
  );
}

/** Chooses the steps to test within the scenario's `maxSteps`, and passes what is left out to `omit`. */
export function limitSteps(steps: readonly WireStep[], scenario: Scenario, omit: (text: string) => void): WireStep[] {
  const trials = trialsOf(scenario);
  const { chosen, omissions } = chooseSteps(steps, trials!.maxSteps);
  // An omission is a phrase, so each sentence loses its full stop.
  for (const sentence of omissions) omit(sentence.slice(0, -1));
  return chosen;
}
