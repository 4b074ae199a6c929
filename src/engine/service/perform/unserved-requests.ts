import { revisionOf } from '../../../history/revisions.js';
import type { StoreChange } from '../../../history/store-changes.js';
import type { StateCall } from '../../../runtime/members/api/adapter-protocol.js';
import { hasSavedStore, memberTimeoutOf } from '../../../runtime/members/api/members.js';
import type { MemberRunPorts } from '../../run/drivers/driver.js';
import { pauseBeforeRepeat } from '../../run/members/first-answer.js';
import { awaitCallback, type TrialTask } from './task.js';

/**
 * How trials wait for a service that listens before it can serve (see first-answer.ts). They send nothing extra to find that out,
 * because a request may leave traces in the members' memory. Instead they repeat the work whose first request was unserved.
 * That request may have written something, so the stores go back to their first mark, which precedes all requests.
 */

const NOTED_ATTEMPT = 4;
const WAITING_NOTE =
  'Note: the first request still gets no reply, or 502, 503 or 504. It is repeated until members.timeout has passed.';

/** Returns the result of the first attempt that began with a served request, or of the last one within `members.timeout`. */
export function* repeatUntilServed<Result>(
  { run, context, members }: MemberRunPorts,
  attempt: (isRepeated: boolean) => TrialTask<Result>,
): TrialTask<Result> {
  let deadline: number | undefined;
  for (let count = 0; ; count++) {
    const before = members.firstAnswer.countUnserved();
    const result = yield* attempt(count > 0);
    if (members.firstAnswer.countUnserved() === before || !revisionOf(run.scenario).awaitedAnswers) return result;
    deadline ??= context.now() + memberTimeoutOf(run.scenario.members!.members);
    if (context.now() >= deadline || members.hasExit()) {
      members.firstAnswer.giveUp();
      return result;
    }
    if (count === NOTED_ATTEMPT && context.isRealTime) run.notify(WAITING_NOTE);
    yield* awaitCallback((then) => run.scheduleTimeout(context.now() + pauseBeforeRepeat(count), then));
  }
}

/** Sets the first mark, if trials follow a preparation. A store that cannot be saved is reported when the trials begin. */
export function markBeforePreparation(ports: MemberRunPorts, then: () => void): void {
  const { given, steps = [] } = ports.run.scenario;
  if (!canRestore(ports) || (given === undefined && steps.length === 0)) then();
  else callStores(ports, { hook: 'mark-state' }, () => then());
}

/** Goes back to the first mark, once the members' work has ended. Says whether that has undone anything. */
export function undoPreparation(ports: MemberRunPorts, then: (wasChanged: boolean) => void): void {
  if (!canRestore(ports)) return then(false);
  ports.members.settling.waitBetweenRequests(() =>
    callStores(ports, { hook: 'read-state' }, (changes = []) => {
      if ((changes as StoreChange[]).length === 0) then(false);
      else callStores(ports, { hook: 'rewind-state', mark: 0 }, () => then(true));
    }),
  );
}

function canRestore({ run: { scenario } }: MemberRunPorts): boolean {
  return scenario.trials !== undefined && hasSavedStore(scenario) && revisionOf(scenario).awaitedAnswers;
}

function callStores({ run, members }: MemberRunPorts, call: StateCall, then: (value: unknown) => void): void {
  members.callAdapter(call, memberTimeoutOf(run.scenario.members!.members), ({ value }) => {
    if (run.phase() === 'working') then(value);
  });
}
