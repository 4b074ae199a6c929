import { isUnavailableCode } from '../../../history/error-codes.js';
import { statusOfReply } from '../../../history/error-table.js';
import { classifyCompletion } from '../../../run/drivers/completion-class.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { OperationCompletion } from '../../../system/clients/session.js';
import { membersOf } from '../members/section.js';

/**
 * A service may listen before it can serve, as a gateway does until its back end has connected. Its first requests after a start
 * are then *unserved*: they get no reply, or a 502, 503 or 504. Such a request says nothing about the service, so `given` and the
 * trials send it again. For trials, these statuses are the service's own behavior once it has given another reply. `given` must
 * succeed anyway, so each of its requests is repeated.
 */
export interface FirstAnswerWatch {
  /** Called when a member starts. */
  expect(): void;
  /** Called when waiting has not helped. */
  giveUp(): void;
  observe(operation: string, completion: OperationCompletion): void;
  /** Returns how many requests were unserved while a first answer was expected. */
  countUnserved(): number;
}

const GATEWAY_STATUSES = [502, 503, 504];
const REPEAT_PAUSE = { min: 100e6, max: 3.2e9 };

/** A reply that a row of `errors` describes is a normal one. */
export function isUnserved(scenario: Scenario, operation: string, ending: OperationCompletion): boolean {
  const { definition } = scenario;
  const members = membersOf(scenario);
  const { cause, isDeclared } = classifyCompletion(definition.spec, operation, ending);
  if (cause === undefined || isDeclared) return false;
  const status = statusOfReply(definition.spec, { ...ending.reply, ...ending.result });
  if (status !== undefined) return GATEWAY_STATUSES.includes(status);
  // With other protocols, an exception may stand for a reply.
  const isHttp = members!.requests?.[operation]?.method !== undefined;
  const wasNotSent = ending.kind === 'fail' && isUnavailableCode(ending.errorCode);
  return ending.timedOut === true || cause === 'timeout' || (cause === 'exception' && (isHttp || wasNotSent));
}

/** Returns the ns to wait after an unserved attempt. The first attempt has the number 0. */
export function pauseBeforeRepeat(attempt: number): number {
  return Math.min(REPEAT_PAUSE.min * 2 ** attempt, REPEAT_PAUSE.max);
}

export function createFirstAnswerWatch(scenario: Scenario): FirstAnswerWatch {
  let isExpected = true;
  let unserved = 0;
  return {
    expect: () => void (isExpected = true),
    giveUp: () => void (isExpected = false),
    observe(operation, completion) {
      isExpected &&= isUnserved(scenario, operation, completion);
      if (isExpected) unserved++;
    },
    countUnserved: () => unserved,
  };
}
