import { isUnconditional } from '../../checkers/evidence/availability/recovery.js';
import { isFinalAnswerCode } from '../history/error-codes.js';
import type { Scenario } from '../scenario/scenario.js';
import { testbedOf } from './testbed.js';

/** How the harness waits for a system once its faults have ended. Durations are in ns. */
export interface Patience {
  /** `limits.patience`. */
  total: number;
  /** A request may have been dropped, so it is repeated. These two double with each attempt. */
  firstTimeout: number;
  firstPause: number;
  /** False if a node may ignore requests, as long as another one serves them. */
  needsEveryNode: boolean;
  /** Whether each key must work again. That is required only of a user's system. */
  coversKeys: boolean;
  /** Whether an error shows that the system serves an operation, so that waiting would not change it. */
  acceptsError(operation: string, code: unknown): boolean;
}

/** Leaves room for about five attempts. */
const FIRST_ATTEMPT_SHARE = 1 / 30;

/** Returns undefined if the scenario has no `limits.patience`. */
export function patienceOf(scenario: Scenario): Patience | undefined {
  const { limits, checks, definition } = scenario;
  const { patience: total, timeout, quiet } = limits;
  if (total === undefined) return undefined;
  const firstAttempt = Math.ceil(total * FIRST_ATTEMPT_SHARE);
  const isSlow = testbedOf(scenario).queuesRequests(scenario);
  return {
    total,
    firstTimeout: isSlow ? timeout : Math.min(timeout, firstAttempt),
    firstPause: Math.min(quiet, firstAttempt),
    needsEveryNode: checks.find(({ name }) => name === 'progress')?.options.everyNode !== false,
    coversKeys: definition.spec.definedAt !== undefined,
    acceptsError: (operation, code) => isFinalAnswerCode(code) && !isUnconditional(definition.spec, operation),
  };
}
