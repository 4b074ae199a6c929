import { classifyReply, type ReplyClass } from '../../../../../checkers/evidence/calls/classify-reply.js';
import { isRejectionStatus } from '../../../../history/conflict-statuses.js';
import { ERROR_CODES } from '../../../../history/error-codes.js';
import { readHttpStatus } from '../../../../history/error-table.js';
import { unwrapResult } from '../../../../history/references.js';
import type { TrialRequest } from '../../../../history/trial-events.js';
import { runGiven } from '../../../../run/drivers/given.js';
import type { RunContext } from '../../../../run/runner/run-context.js';
import type { OperationCompletion } from '../../../../system/clients/session.js';
import type { GroupChange, StateCall } from '../../../clusters/adapter/api/adapter-protocol.js';
import { memberTimeoutOf } from '../../../clusters/adapter/api/members.js';
import { membersOf } from '../../../clusters/members/section.js';
import { createGivenWaits } from '../../../clusters/supervision/given-waits.js';
import type { MemberRunPorts } from './member-run-ports.js';
import { awaitCallback, type TrialTask } from './task.js';
import { undoPreparation } from './unserved-requests.js';

/**
 * What trials need of a run, whether it is simulated or real: `run` has the scenario and the history, `context` the clients and the
 * faults, and `members` the running service with its adapter, the program that sends the requests and saves the stores.
 *
 * The functions below are the basic calls of trials. Most return a TrialTask, a generator in which `yield*` stands for `await`.
 */
export interface TrialPorts extends MemberRunPorts {
  /** Present if the members have served other scenarios. It prepares the scenario's state again, beginning with `given`. */
  prepareAnew?: (() => TrialTask) | undefined;
}

/** The trials cannot go on. The message is for the user. */
export class TrialError extends Error {}

/** A store cannot undo a trial, so only fresh members can give the same state again. */
export class RestoreError extends Error {}

/** `given` has failed on members that have served it before, because they remember it. */
export class RepeatedGivenError extends Error {}

/** Asks the adapter to save, read or restore the stores. Throws a `Failure` with the adapter's message if it cannot. */
export function* callStateHook(
  { run, members }: TrialPorts,
  call: StateCall,
  Failure = TrialError,
): TrialTask<unknown> {
  const timeout = memberTimeoutOf(membersOf(run.scenario)!.members);
  const { value, error } = yield* awaitCallback<{ value?: unknown; error?: string }>((then) =>
    members.callAdapter(call, timeout, then),
  );
  if (error !== undefined) throw new Failure(error);
  return value;
}

/** Returns how the stores differ from the last copy that was saved, marked or rewound to, such as the row that `book` has added. */
export function* readStoreChanges(ports: TrialPorts, Failure = TrialError): TrialTask<GroupChange[]> {
  return (yield* callStateHook(ports, { hook: 'read-state' }, Failure)) as GroupChange[];
}

/** Sends the requests of `given`, which set up the service, such as a login. Returns the reason if one has failed. */
export function* sendGiven(ports: TrialPorts): TrialTask<string | undefined> {
  const { run, context, members, givenSession: session } = ports;
  if (session === undefined) return undefined;
  // If the service was still starting, `runGiven` repeats requests. It calls this to undo what the earlier attempt has written.
  const undo = (then: (wasChanged: boolean) => void) => undoPreparation(ports, then);
  const waits = createGivenWaits(run, members.settling, context.awaitSettled);
  return yield* awaitCallback<string | undefined>((then) =>
    runGiven(run.scenario, { session, context, waits, undo }, then),
  );
}

/**
 * Converts the way in which a client's request has ended into the outcome and the reply that a trial records. A `book` that finds no seat
 * is `refused`, with the text of the error as its reply. If it may or may not have taken effect, it is a `timeout` or an `error`.
 * Equal requests have the same `id`. `invoke` and `row` are the indexes of the request's start and end in the history.
 */
export function toTrialRequest(
  id: number,
  operation: string,
  { kind, result, reply: lastReply, why = 'no reply', timedOut, invoke, row }: OperationCompletion,
  { system }: Pick<RunContext, 'system'>,
): TrialRequest {
  const fields = { ...lastReply, ...result, type: kind === 'ok' ? undefined : 'error' };
  const classified = classifyReply(system.spec, operation, fields);
  const outcomes = {
    acknowledged: 'acknowledged',
    redirected: 'refused',
    refused: classified.cause === 'data' ? 'not-found' : 'refused',
    unknown: timedOut || classified.cause === 'timeout' ? 'timeout' : 'error',
  } as const;
  const value = unwrapResult(result);
  // A string as the reply means the text of an error, so a result that is a string is wrapped.
  const reply = kind !== 'ok' ? why : typeof value === 'string' ? { value } : value;
  const isRejected = isRejection(classified, fields) && !isRejectionStatus(Object(reply).status);
  return {
    id,
    operation,
    outcome: outcomes[classified.class],
    reply,
    events: [invoke, row],
    ...(isRejected && { isRejected }),
  };
}

/** A client retries a refusal only if it says that the node was unavailable, or that another request was in the way. */
function isRejection({ class: replyClass, cause }: ReplyClass, fields: Record<string, unknown>): boolean {
  if (replyClass !== 'refused') return false;
  const status = readHttpStatus(fields) ?? 0;
  if (status >= 300) return isRejectionStatus(status);
  return cause !== 'unavailable' && fields.code !== ERROR_CODES.txnConflict.code;
}
