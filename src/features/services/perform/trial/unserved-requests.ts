import type { StoreChange } from '../../../../history/trial-events.js';
import type { StateCall } from '../../../clusters/adapter/api/adapter-protocol.js';
import { memberTimeoutOf } from '../../../clusters/adapter/api/members.js';
import { hasSavedStore, membersOf } from '../../../clusters/members/section.js';
import { pauseBeforeRepeat } from '../../../clusters/supervision/first-answer.js';
import { trialsOf } from '../../definition/trials.js';
import type { MemberRunPorts } from './member-run-ports.js';
import { sleep, type TrialTask } from './task.js';

/**
 * How trials wait for a service that listens before it can serve, as a gateway does until its back end has connected. Its first
 * requests are then unserved: they get no reply, or a 502, 503 or 504. The trials send no probe, because any request may change the
 * members' memory. Instead they repeat the work that began with the unserved request.
 *
 * That work is a serial run, or the preparation: the requests that set up a scenario's state. An unserved request may still have written
 * something. A serial run restores the stores anyway. For a preparation, the caller does this:
 * 1. `markBeforePreparation` copies the stores before any request. That copy is mark 0.
 * 2. The preparation is sent.
 * 3. If its first request was unserved, `repeatUntilServed` runs attempts that each call `undoPreparation` and then send it again.
 */

/** In real time, the user gets a note on the delay once this attempt has failed too. The first attempt has the number 0. */
const NOTED_ATTEMPT = 4;
const WAITING_NOTE =
  'Note: the first request still gets no reply, or 502, 503 or 504. It is repeated until members.timeout has passed.';

/**
 * Returns the result of the first attempt that began with a served request, or of the last one within `members.timeout`. Once the
 * service has answered anything, nothing is repeated, and a 503 is a result like any other.
 */
export function* repeatUntilServed<Result>(
  ports: MemberRunPorts,
  attempt: (isRepeated: boolean) => TrialTask<Result>,
): TrialTask<Result> {
  const { run, context, members } = ports;
  let deadline: number | undefined;
  for (let count = 0; ; count++) {
    // `firstAnswer` counts the unserved requests until the service first answers. If the count stays the same, the attempt stands.
    const before = members.firstAnswer.countUnserved();
    const result = yield* attempt(count > 0);
    if (members.firstAnswer.countUnserved() === before) return result;
    deadline ??= context.now() + memberTimeoutOf(membersOf(run.scenario)!.members);
    if (context.now() >= deadline || members.hasExit()) {
      members.firstAnswer.giveUp();
      return result;
    }
    if (count === NOTED_ATTEMPT && context.isRealTime) run.notify(WAITING_NOTE);
    yield* sleep(ports, pauseBeforeRepeat(count));
  }
}

/** Sets mark 0, if trials follow a preparation, or if `isForLaterScenarios`. A store that cannot be saved is reported when the trials begin. */
export function markBeforePreparation(ports: MemberRunPorts, then: () => void, isForLaterScenarios = false): void {
  const { given, steps = [] } = ports.run.scenario;
  if (!canRestore(ports) || (given === undefined && steps.length === 0 && !isForLaterScenarios)) then();
  else callStores(ports, { hook: 'mark-state' }, () => then());
}

/** Goes back to mark 0, once the members' work has ended. `then` learns whether anything was undone. */
export function undoPreparation(ports: MemberRunPorts, then: (wasChanged: boolean) => void): void {
  if (!canRestore(ports)) return then(false);
  ports.members.settling.waitBetweenRequests(() =>
    callStores(ports, { hook: 'read-state' }, (changes = []) => {
      if ((changes as StoreChange[]).length === 0) then(false);
      else callStores(ports, { hook: 'rewind-state', mark: 0 }, () => then(true));
    }),
  );
}

/** Whether this run uses mark 0: it has trials, and a store that can be saved. */
function canRestore({ run: { scenario } }: MemberRunPorts): boolean {
  return trialsOf(scenario) !== undefined && hasSavedStore(scenario);
}

/** Asks the adapter to mark, read or rewind the stores. `then` is not called if the run has begun to stop meanwhile. */
function callStores({ run, members }: MemberRunPorts, call: StateCall, then: (value: unknown) => void): void {
  members.callAdapter(call, memberTimeoutOf(membersOf(run.scenario)!.members), ({ value }) => {
    if (run.phase() === 'working') then(value);
  });
}
