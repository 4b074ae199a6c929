/**
 * Performs a request as a whole interactive transaction, so that no driver has to know about those. The history has each step as an
 * operation. A read or a write without a `txn` gets a transaction of its own, and a workload's `begin`, `commit` or `abort` brings
 * its `steps`.
 *
 * A client never leaves a transaction open if it can close it, because a store may hold its locks until then.
 */

import { isUnavailableCode } from '../../history/error-codes.js';
import { USER_ARGUMENT } from '../../history/event.js';
import { translateResult, withCheckNames } from '../../history/meaning-results.js';
import { listReferences } from '../../history/references.js';
import type { RecordedOutcome } from '../../history/transaction-steps.js';
import type { ClientOperation, OperationCoroutine } from '../../system/clients/operation.js';
import {
  type ClientSession,
  type OperationCompletion,
  type OperationRequest,
  startCoroutine,
} from '../../system/clients/session.js';
import {
  boundaryOf,
  drawBoundaryArguments,
  findBoundary,
  type TransactionBoundary,
} from '../../system/clients/transactions.js';
import type { EarlierResults } from './earlier-results.js';

export interface TransactionPorts {
  operations: Readonly<Record<string, ClientOperation>>;
  results: EarlierResults;
  after(ns: number, action: () => void): void;
}

type Draft = Pick<OperationRequest, 'name' | 'operation' | 'arguments' | 'filled'>;
type Completion = OperationCompletion | undefined;
/** It yields requests, and pauses in ns. */
type TransactionScript = Generator<OperationRequest | number, Completion, Completion>;

/** The completion of a transaction is that of the step that failed, or else that of the request itself or of the commit. */
export function withTransactions(client: string, session: ClientSession, ports: TransactionPorts): ClientSession {
  if (findBoundary(ports.operations, 'begin') === undefined) return session;
  let boundaries = 0;
  return {
    ...session,
    perform(request, done) {
      const lacksTransaction = request.operation.joinsTransaction && (request.arguments.txn ?? null) === null;
      if (request.steps === undefined && !lacksTransaction) return session.perform(request, done);
      const script = runTransaction(request, ports.results, (boundary) => {
        if (boundaryOf(request.operation) === boundary) return request;
        const name = findBoundary(ports.operations, boundary);
        if (name === undefined) return undefined;
        const operation = ports.operations[name];
        return { name, operation, arguments: drawBoundaryArguments(operation, client, request.at, boundaries++) };
      });
      function advance(completion?: OperationCompletion): void {
        const next = script.next(completion);
        if (next.done) done(next.value);
        else if (typeof next.value === 'number') ports.after(next.value, advance);
        // A client that is down for good has no completions.
        else session.perform(next.value, (one) => (one === undefined ? done() : advance(one)));
      }
      advance();
    },
  };
}

function* runTransaction(
  request: OperationRequest,
  results: EarlierResults,
  draftBoundary: (boundary: TransactionBoundary) => Draft | undefined,
): TransactionScript {
  const { at, timeout, intended } = request;
  const user = request.arguments[USER_ARGUMENT];
  function address({ name, operation, arguments: args, filled }: Draft): OperationRequest {
    const sender = operation.users?.find((one) => one === user) ?? operation.users?.[0];
    const own = { ...args, ...(sender !== undefined && { [USER_ARGUMENT]: sender }) };
    const written = { at, name, operation, arguments: own, ...(timeout && { timeout }), ...(filled && { filled }) };
    const complete = results.fill(
      written,
      listReferences(own).filter((one) => operation.references?.includes(one)),
    );
    return 'why' in complete ? written : complete;
  }

  const begin = draftBoundary('begin')!;
  let hasGivenUp = false;
  const operation = withLateClosing(begin.operation, () =>
    hasGivenUp ? address(draftBoundary('abort') ?? draftBoundary('commit')!) : undefined,
  );
  const begun = (yield { ...address(begin), operation, ...(intended !== undefined && { intended }) })!;
  hasGivenUp = true;
  if (outcomeOf(begin, begun) !== 'ok') return asFailure(begin, begun);
  // The checks explain a reply without an ID.
  if ((begun.result.txn ?? null) === null) return begun;

  /** The reference lets the shrinker repeat the step in a run with other IDs. */
  function join(draft: Draft): OperationRequest {
    const { filled, ...step } = address(draft);
    const from = `${begin.name}.txn`;
    const written = { ...(filled?.arguments ?? step.arguments), txn: { from } };
    const sources = { ...filled?.sources, [from]: begun.invoke };
    return {
      ...step,
      arguments: { ...step.arguments, txn: begun.result.txn },
      filled: { arguments: written, sources },
    };
  }

  let own: Completion;
  for (const step of request.steps ?? [{ ...request, pause: 0 }]) {
    const completion = (yield join(step))!;
    const outcome = outcomeOf(step, completion);
    if (outcome !== 'ok') {
      // An error has aborted the transaction, but a timeout has not. Without `abort`, only a commit can close it then.
      const closing = draftBoundary('abort') ?? (outcome === 'info' ? draftBoundary('commit') : undefined);
      if (closing !== undefined) yield join(closing);
      return asFailure(step, completion);
    }
    if (request.steps === undefined) own = completion;
    if (step.pause > 0) yield step.pause;
  }

  const isAborted = boundaryOf(request.operation) === 'abort';
  const end = draftBoundary(isAborted ? 'abort' : 'commit')!;
  const ended = (yield join(end))!;
  if (outcomeOf(end, ended) === 'ok') return own ?? ended;
  const mayBeOpen = outcomeOf(end, ended) === 'info' || isUnavailableCode(ended.errorCode);
  const abort = mayBeOpen ? draftBoundary('abort') : undefined;
  if (abort !== undefined) yield join(abort);
  return asFailure(end, ended);
}

/**
 * A `begin` may wait for a lock, and get it after its client has timed out. A program outlives that timeout, so it can still close the
 * empty transaction. `draftClosing` returns undefined while the client waits.
 */
function withLateClosing(begin: ClientOperation, draftClosing: () => Draft | undefined): ClientOperation {
  return {
    ...begin,
    *program(args, client): OperationCoroutine {
      const ending = yield* startCoroutine(begin, args, client);
      const { txn = null } = ending && 'result' in ending ? withCheckNames(ending.result, begin.meaning) : {};
      const closing = txn === null ? undefined : draftClosing();
      if (closing !== undefined) yield* startCoroutine(closing.operation, { ...closing.arguments, txn }, client);
      return ending;
    },
  };
}

/** This agrees with the outcome that the checks give a step. */
function outcomeOf(
  { name, operation: { meaning } }: Draft,
  { kind, result, ownResult }: OperationCompletion,
): RecordedOutcome {
  if (kind !== 'ok') return kind;
  const { effect } = translateResult(ownResult ?? result, meaning ?? {});
  if (effect === 'unknown') return 'info';
  const isRefused = (result.ok === false || result.result === 'refused') && (meaning?.means ?? name) !== 'cas';
  return effect === 'none' || isRefused ? 'fail' : 'ok';
}

/** A driver must not take a reply that refuses a step for the result of its request. */
function asFailure(step: Draft, completion: OperationCompletion): OperationCompletion {
  return { ...completion, kind: outcomeOf(step, completion) };
}
