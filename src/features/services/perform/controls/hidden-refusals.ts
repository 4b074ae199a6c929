/**
 * Some services refuse a request with a status that means success. Such a request must count as refused, or the checker would miss its
 * effect and report a lost update. A refusal is recognized by comparing the reply with those of the serial runs:
 *
 *   in serial runs             in this trial                  outcome
 *   200 {data: ...}            200 {errors: [...]}            refused
 *   200 {errors: [...]}        200 {errors: [...]}            acknowledged, because the error may be a mere warning
 *   302 to /bookings           302 to /sold-out               refused, unless the stores agree with an acknowledgment
 */

import { findReportedError } from '../../../../history/error-table.js';
import type { TrialEvent, TrialRequest } from '../../../../history/trial-events.js';
import { findAnomaly, isFailingAnomaly } from '../../compare/compare-trial.js';
import { isAcknowledged, type studySerialRuns } from '../../compare/serial-runs.js';

/** What a round knows of its serial runs. */
interface KnownRuns {
  references: readonly TrialEvent[];
  serial: ReturnType<typeof studySerialRuns>;
}

/** GraphQL and JSON-RPC refuse with status 200 and an error in the body. */
export function markRefusalsInBody(known: KnownRuns, requests: readonly TrialRequest[]): TrialRequest[] {
  return requests.map((request) => (isRefusalInBody(known, request) ? { ...request, outcome: 'refused' } : request));
}

function isRefusalInBody({ serial }: KnownRuns, request: TrialRequest): boolean {
  if (!isAcknowledged(request) || !hasErrorInBody(request)) return false;
  // A request that follows another never runs alone, so there is nothing to compare it with.
  if (request.follows) return true;
  const [alone] = serial.find([request]);
  return alone !== undefined && !hasErrorInBody(alone.requests[0]);
}

function hasErrorInBody({ reply }: TrialRequest): boolean {
  return findReportedError(reply) !== undefined;
}

/** A form reports both success and failure by a redirect. */
export function markRedirectRefusals(known: KnownRuns, observation: TrialEvent): TrialRequest[] {
  function isRefusal(request: TrialRequest): boolean {
    if (!isAcknowledgedByRedirect(request) || isUsualReply(known, request, observation)) return false;
    const anomalyIfAcknowledged = findAnomaly([{ ...observation, stage: 'settled' }], known.serial);
    return isFailingAnomaly(anomalyIfAcknowledged);
  }
  return observation.requests.map((request) => (isRefusal(request) ? { ...request, outcome: 'refused' } : request));
}

function isAcknowledgedByRedirect(request: TrialRequest): boolean {
  const { status } = Object(request.reply);
  return isAcknowledged(request) && status >= 300 && status < 400;
}

/** Whether the request has got the same reply in a reference. A reply includes its `Location`. */
function isUsualReply({ serial, references }: KnownRuns, request: TrialRequest, trial: TrialEvent): boolean {
  const isSameRequest = (other: TrialRequest) => (other.overtakes ?? other).id === request.id;
  return references.some((run) =>
    run.requests.some((other) => isSameRequest(other) && serial.replies.areEqual(request, trial, other, run)),
  );
}
