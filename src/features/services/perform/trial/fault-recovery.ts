import type { TrialRequest } from '../../../../history/trial-events.js';
import { EARLY_REDELIVERY } from '../../model/trials.js';
import type { TrialTask } from './task.js';
import { type AimedFault, isLoss } from './trial-faults.js';
import { isRacePlan, type TrialPlan } from './trial-plans.js';
import type { TrialRunner } from './trial-runner.js';

/**
 * The wait between the end of a trial's fault and the reading of its state. `pace` holds the lengths of the waits in ns, and
 * `runner.mode().wait` is the usual wait after a request, which covers its background work.
 *
 * Suppose that a worker crashes while it handles a message. The broker delivers that message again only after a timeout, such as 30 s.
 * That is cheap in simulated time, but not in real time. There the first search for findings is *hurried*: it asks the broker to
 * redeliver at once, and the report says so. Each finding is later confirmed by a run that is not hurried.
 */

/** Waits for the service to recover. Returns the reason if the state may still change. */
export function* settleAfterFault(
  runner: TrialRunner,
  plan: TrialPlan,
  fault: AimedFault,
  firstRequest: TrialRequest,
): TrialTask<string | undefined> {
  const { pace } = runner;
  // The hold of a race does not make a consumer abandon a message.
  const stopRedelivery = pace.isHurried && !isRacePlan(plan) ? startEarlyRedelivery(runner) : undefined;
  // A member may still repeat a lost step after a back-off, if that was background work or its client got no reply.
  const mayRetry = isLoss(fault) && (plan.isInBackground || firstRequest.outcome === 'timeout');
  let problem = yield* runner.settle(runner.mode().wait + (mayRetry ? pace.retry : 0));
  // A real worker restarts slowly, and may have found its work only now.
  const hasCrash = fault.kind === 'crash' || plan.crashesSender;
  if (problem === undefined && pace.isRealTime && hasCrash) problem = yield* runner.settle();
  stopRedelivery?.();
  return problem;
}

/** Keeps asking the brokers to redeliver the messages that a consumer has abandoned. Returns a function that stops it. */
function startEarlyRedelivery(runner: TrialRunner): () => void {
  const { pace } = runner;
  const { run, context, members } = runner.ports;
  let isStopped = false;
  const checkLater = () => context.schedule(context.now() + pace.redeliveryInterval, check);
  function check(): void {
    if (isStopped || run.phase() !== 'working') return;
    // A delivery is abandoned if it is still unacknowledged some time after its work would usually be done. A receipt identifies it.
    const abandonedAge = runner.mode().wait + pace.abandonedAfter;
    const receipts = members.settling.listAbandoned(abandonedAge);
    if (receipts.length === 0) return void checkLater();
    runner.state.omissions.add(EARLY_REDELIVERY);
    // The adapter, the program that talks to the stores and brokers for us, calls `checkLater` when it is done.
    members.callAdapter({ hook: 'hurry-state', receipts }, pace.patience, checkLater);
  }
  check();
  return () => {
    isStopped = true;
  };
}
