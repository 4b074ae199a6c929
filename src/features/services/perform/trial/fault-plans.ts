import { faultModelOf } from '../../../../scenario/conditions.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { listSparedMembers } from '../../../clusters/members/section.js';
import { type ScenarioTrials, trialsOf } from '../../definition/trials.js';
import { isAdapterRequest } from '../../model/conflicts.js';
import { createStepMatcher } from '../../model/step-address.js';
import type { StepFault } from '../../model/step-faults.js';
import { mayWrite, type WireStep } from '../../model/wire-steps.js';
import { findTransactionEnd, listRedundantReads } from '../../plan/holds.js';
import type { AimedFault } from './trial-faults.js';
import { labelOf, limitSteps, type PlannedTest, type StudiedRequest, withFlags } from './trial-plans.js';

/**
 * Returns a test for each crash and each loss that the service claims to tolerate. Crashes come first, because a member that exits
 * at a lost reply ends the run. For a step that n1 sends to a server, the tests are:
 *
 *   crash after COMMIT             The step arrives and takes effect, and n1 crashes before it hears of that (moment `request`).
 *   crash at the reply to ...      The reply has just left, and the member that the entry names crashes (moment `reply`).
 *   crash at ...                   The step is a message, and the worker that gets it crashes as it arrives (moment `delivery`).
 *   lost reply to COMMIT           The step takes effect, and its reply never reaches n1.
 *   lost request COMMIT            The step never arrives.
 *   crash before ...               n1 has answered its client, and crashes before a write that it did not await has arrived.
 */
export function planFaults(
  studied: StudiedRequest,
  scenario: Scenario,
  omit: (text: string) => void,
  crashLimit?: ScenarioTrials['crashes'],
): PlannedTest[] {
  // These say whether the service claims to tolerate crashes, and lost messages.
  const { crashes, loss } = faultModelOf(scenario);
  const steps = limitSteps(studied.steps, scenario, omit);
  if (studied.irregular.length > 0)
    omit(`faults at ${studied.irregular.join(', ')}, which not every serial run of ${studied.request.operation} had`);
  // The request has changed the state. If no step looks like a write, one of its reads must have called a function that writes.
  // Any step may then be the write, so the reads get crashes and lost requests too.
  const hasUnseenWrite = !steps.some(({ accesses }) => accesses.some(mayWrite));
  const planAt = (kind: StepTestKind, step: WireStep) => planTestsAt(kind, step, studied, scenario);
  // A read or an uncommitted write leaves nothing behind, so losing its reply is enough.
  const isLastingCall = ({ accesses, effect }: WireStep) =>
    accesses.length > 0 && (hasUnseenWrite || effect === 'lasting');
  const unawaited = findUnawaitedWrite(steps);
  const unsure = listUnsureRollbacks(steps);
  const tests: PlannedTest[] = [];
  if (crashes) {
    const crashPoints = steps.filter((step) =>
      crashLimit === undefined
        ? hasUnseenWrite || isCrashPoint(step) || unsure.includes(step)
        : crashLimit === 'one' && isAdapterRequest(step.exchange),
    );
    const planCrashes = (isOfClient: boolean) =>
      crashPoints.flatMap((step) => (isAdapterRequest(step.exchange) === isOfClient ? planAt('crash', step) : []));
    // To crash a member between its reply and a write, the write is lost and the member crashes once it has replied.
    const planCrashBefore = (step: WireStep) =>
      withFlags(planAt('lose-request', step), { crashesSender: true, isMinor: true }).map((test) => ({
        ...test,
        name: `crash before ${labelOf(step)}`,
      }));
    const afterReply = [...planCrashes(true), ...(unawaited ? planCrashBefore(unawaited) : [])];
    // Each crash costs a start, and a finding saves the later ones. After the reply, there is little to lose without background work.
    const hasLateWork = steps.some(({ outlastsReply }) => outlastsReply);
    tests.push(...(hasLateWork ? [...afterReply, ...planCrashes(false)] : [...planCrashes(false), ...afterReply]));
  }
  const mayOmit = trialsOf(scenario)!.maxSteps === undefined && !hasUnseenWrite;
  const redundant = mayOmit ? [...listRedundantReads(studied, steps), ...listRedundantLosses(studied)] : [];
  const planLostReply = (step: WireStep) =>
    withFlags(planAt('lose-reply', step), { isRedundant: redundant.includes(step) });
  if (loss) tests.push(...steps.flatMap(planLostReply));
  if (loss) tests.push(...steps.filter(isLastingCall).flatMap((step) => planAt('lose-request', step)));
  return tests;
}

/**
 * Returns the steps at which a lost reply adds little. Each statement may have its own handler, which swallows the error and carries on
 * with a new connection. But a read that a transaction repeats probably comes from the same code, and so does every BEGIN, and the end of
 * every transaction that has written nothing.
 */
function listRedundantLosses(studied: StudiedRequest): WireStep[] {
  const { steps } = studied;
  const boundaries = steps.filter(({ exchange, accesses }) => exchange.role === 'transaction' && accesses.length === 0);
  const endOf = (step: WireStep) => findTransactionEnd(studied, step);
  const readsByTransaction = Map.groupBy(
    steps.filter((step) => step.isRead && endOf(step) !== undefined),
    endOf,
  );
  return [boundaries, ...readsByTransaction.values()].flatMap((some) =>
    [...Map.groupBy(some, ({ route, exchange }) => `${route} ${exchange.message}`).values()].flatMap((same) =>
      same.slice(1),
    ),
  );
}

type StepTestKind = 'crash' | 'lose-reply' | 'lose-request';

/** Returns the tests of one kind at one step. `step.faults` lists what is possible there, and the scenario may exempt some members. */
function planTestsAt(kind: StepTestKind, step: WireStep, studied: StudiedRequest, scenario: Scenario): PlannedTest[] {
  // `step.faults` lists no lost requests. A request can be lost wherever its reply can, so those entries are used.
  const listedKind = kind === 'crash' ? 'crash' : 'lose-reply';
  const spared = listSparedMembers(scenario.definition, listedKind);
  const possible = step.faults.filter((one) => one.kind === listedKind && !spared.includes(one.member));
  const { name: stepName, isLeased } = step;
  const isInBackground = step.lagMs > studied.latencyMs;
  return possible.map(({ member, moment }) => {
    // `victim` says which end of the exchange crashes. A loss stops no member, and just gets the default.
    const crashesReceiver = kind === 'crash' && member !== step.exchange.from;
    const matches = createStepMatcher(step, moment === 'reply', studied);
    const fault: AimedFault = { kind, victim: crashesReceiver ? 'to' : 'from', matches };
    return {
      name: `${kind === 'crash' ? CRASH_NAMES[moment] : LOSS_NAMES[kind]} ${labelOf(step)}`,
      plans: [{ requests: [studied.request], fault, stepName, isInBackground, isLeased, isMinor: kind === 'crash' }],
    };
  });
}

const LOSS_NAMES = { 'lose-reply': 'lost reply to', 'lose-request': 'lost request' };

const CRASH_NAMES: Record<StepFault['moment'], string> = {
  request: 'crash after',
  delivery: 'crash at',
  reply: 'crash at the reply to',
};

/**
 * A crash after a read or within a transaction is not tried, because it leaves the same state as a crash after the previous
 * lasting write. The exception is a crash at a delivery or at a reply, because the member may then have work to lose.
 */
function isCrashPoint({ effect, faults }: WireStep): boolean {
  return effect === 'lasting' || effect === 'repeated' || faults.some(({ moment }) => moment !== 'request');
}

/** A member that answers before its write has ended can crash in between. Returns the first such write. */
function findUnawaitedWrite(steps: readonly WireStep[]): WireStep | undefined {
  const { to: member, replied = Infinity } =
    steps.findLast(({ exchange }) => isAdapterRequest(exchange))?.exchange ?? {};
  return steps.find(
    ({ effect, accesses, exchange: { from, end = 0 } }) =>
      effect === 'lasting' && accesses.length > 0 && from === member && end > replied,
  );
}

/**
 * In MySQL, a table may ignore transactions, as those of MyISAM do, so a crash before the commit may leave writes behind. Returns the
 * first and the last write of each MySQL transaction, as further places for a crash.
 */
function listUnsureRollbacks(steps: readonly WireStep[]): WireStep[] {
  const writes = steps.flatMap(({ exchange, accesses }) =>
    exchange.protocol === 'mysql' && exchange.transaction === 'end' ? [accesses[0], accesses.at(-1)] : [],
  );
  return steps.filter(({ exchange }) => writes.includes(exchange));
}
