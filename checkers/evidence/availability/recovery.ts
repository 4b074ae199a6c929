/**
 * Finds what had not recovered by the end of a run. Each operation gets an outcome, from NO_REPLY up to SERVED, and operations are
 * grouped into kinds by their name and by whether they update. An outage is a tail of one kind that stays below some outcome:
 *
 *     a silence   one node gives no reply at all to that kind
 *     a refusal   no node serves that kind, although it worked before, or should have once the faults ended
 *
 * Only attempts that began after the last fault count. The caller decides from `outlastsPatience` and `mayBeDeclined` what that
 * proves.
 */

import { isFinalAnswerCode, isOwnErrorCode, isUnavailableCode } from '../../../src/history/error-codes.js';
import type { SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { meaningOf } from '../../../src/history/meaning.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import type { ReplyClass } from '../calls/classify-reply.js';
import { operationClassesOf } from '../calls/operation-classes.js';
import { clientOperationsOf, ENDED_OK } from '../calls/operations.js';
import { clientRepliesOf } from '../calls/replies.js';
import { faultImpactOf } from '../faults/fault-impact.js';
import { MIN_RECOVERY_ATTEMPTS } from './thresholds.js';

/** A kind of operation that failed every time from some point to the end of the run, although no fault was active. */
export interface LastingOutage {
  name: string;
  /** Set if this node did not reply at all. Otherwise no node served the operation. */
  silentNode?: string;
  /** The event from which the outage counts: the end of the last fault, or a later success. */
  since: number;
  /** The last operation that worked, if any, and the failed ones after `since`, as indexes into `clientOperationsOf`. */
  lastSuccess: number | undefined;
  attempts: number[];
  /** True if every node that might serve the operation still failed when `limits.patience` had passed. */
  outlastsPatience: boolean;
  /** True if the errors may be the system's way to decline, because it defines them or other updates still work. */
  mayBeDeclined: boolean;
}

/**
 * Whether no request and no state gives a healthy system a reason to decline an operation. An error such as "precondition
 * failed" then only passes on a failure of the node's own store.
 */
export function isUnconditional(spec: SystemSpec, name: string): boolean {
  return traitsOf(spec).unconditionalUpdates.includes(meaningOf(spec, name));
}

/** What became of an operation, in ascending order of how much of the system must have worked. */
const NO_REPLY = 0;
const WAS_UNAVAILABLE = 1;
const OTHER_ERROR = 2;
const OWN_ERROR = 3;
const SERVED = 4;

/** Returns the outages that lasted to the end of a run, however short. Silent nodes come first. */
export const lastingOutagesOf = oncePerHistory((history: History): LastingOutage[] => {
  const { invoke, end, ending, at, args, isHarness } = clientOperationsOf(history);
  const { spec, patience = Infinity } = history.header;
  if (ending.every((one) => one === ENDED_OK)) return [];
  const outcomes = classifyOutcomes(history);
  const { lastEnd } = faultImpactOf(history);

  /** Returns the outage at the end of `operations`, if their last ones all have a lower outcome than `needed`. */
  function findOutage(operations: readonly number[], needed: number): LastingOutage[] {
    const lastSuccess = operations.findLast((i) => outcomes[i] >= needed);
    const since = Math.max(0, lastEnd, lastSuccess === undefined ? 0 : end[lastSuccess]);
    const attempts = operations.filter((i) => invoke[i] > since);
    if (attempts.length === 0) return [];
    const nodes = needed === SERVED ? history.header.nodes : [history.participants[at[attempts[0]]]];
    const lastTries = nodes.map((node) => attempts.findLast((i) => history.participants[at[i]] === node));
    const provenUntil = Math.min(...lastTries.map((i) => history.time[i === undefined ? since : invoke[i]]));
    const name = String(args(attempts[0]).do);
    const outlastsPatience = provenUntil - history.time[since] >= patience && attempts.length >= MIN_RECOVERY_ATTEMPTS;
    return [{ name, since, lastSuccess, attempts, outlastsPatience, mayBeDeclined: false }];
  }

  // A snapshot may stay incomplete for good, and snapshot-consistency checks whether it should have.
  const own = [...invoke.keys()].filter((i) => !isHarness(i) && end[i] >= 0 && args(i).do !== spec.snapshots?.collect);
  const kinds = [...Map.groupBy(own, (i) => `${args(i).do} ${isUpdateIn(spec, args(i))}`).values()];
  const silences = kinds.flatMap((operations) =>
    [...Map.groupBy(operations, (i) => history.participants[at[i]])].flatMap(([silentNode, sent]) =>
      findOutage(sent, WAS_UNAVAILABLE).map((outage) => ({ ...outage, silentNode })),
    ),
  );
  const lastUpdate = own.findLast((i) => ending[i] === ENDED_OK && isUpdateIn(spec, args(i))) ?? -1;
  // An early fault may leave an operation no time to succeed even once. A calm phase still shows that it is unavailable.
  const mustRecover = lastEnd >= 0 && patience < Infinity;
  const isExpectedToWork = (operations: readonly number[]) =>
    operations.some((i) => ending[i] === ENDED_OK) ||
    (mustRecover && operations.every((i) => outcomes[i] <= WAS_UNAVAILABLE));
  const refusals = kinds
    .filter(isExpectedToWork)
    .flatMap((operations) => findOutage(operations, SERVED))
    .map((outage) => {
      if (isUnconditional(spec, outage.name)) return outage;
      // Errors may change during recovery, so only the later half counts. If no update of any kind works any more, only an error
      // of the system's own can mean that it declines them.
      const later = outage.attempts.slice(outage.attempts.length >> 1);
      const haveAllUpdatesStopped = isUpdateIn(spec, args(later[0])) && lastUpdate < later[0];
      return {
        ...outage,
        mayBeDeclined: later.some((i) => outcomes[i] >= (haveAllUpdatesStopped ? OWN_ERROR : OTHER_ERROR)),
      };
    });
  return [...silences, ...refusals];
});

/** A reply counts even if the client had given up, because the timeout is ours and not the system's. */
function classifyOutcomes(history: History): Uint8Array {
  const { ending, args } = clientOperationsOf(history);
  const outcomes = ending.map((one) => (one === ENDED_OK ? SERVED : NO_REPLY));
  for (const { operation, row, isExtra } of clientRepliesOf(history)) {
    if (outcomes[operation] === SERVED) continue;
    const isError = history.types[history.type[row]] === 'error';
    const mayDecline = !isUnconditional(history.header.spec, String(args(operation).do));
    const outcome = isError
      ? classifyError(history.body(row).code, operationClassesOf(history)[operation], mayDecline)
      : isExtra
        ? SERVED
        : OTHER_ERROR;
    outcomes[operation] = Math.max(outcomes[operation], outcome);
  }
  return outcomes;
}

function classifyError(code: unknown, found: ReplyClass, mayDecline: boolean): number {
  if (mayDecline && (isFinalAnswerCode(code) || (found.isDeclared && found.class === 'refused'))) return SERVED;
  if (isOwnErrorCode(code) || found.cause === 'own') return OWN_ERROR;
  return isUnavailableCode(code) ? WAS_UNAVAILABLE : OTHER_ERROR;
}
