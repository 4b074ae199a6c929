import { isDefiniteError } from '../../history/error-codes.js';
import type { NewEvent } from '../../history/event.js';
import { WHY_TIMEOUT } from '../../history/recorded-why.js';
import type { Body } from '../../hosts/node-api/message.js';
import type { Timer } from '../../hosts/node-api/program.js';
import { type ClientContext, stringifyAccounts } from '../../system/clients/operation.js';
import { createOperationRecorder, formatErrorReplyWhy } from '../../system/clients/operation-events.js';
import {
  type ClientSession,
  firstTransactionId,
  type OperationCompletion,
  type OperationRequest,
  startCoroutine,
} from '../../system/clients/session.js';

/**
 * The harness's side of a client that runs as the user's own program. The harness sends it `invoke`; the process contacts
 * the nodes itself and reports the result with `ok` or `error`. specs/clients.md defines the protocol.
 */
export interface ClientProcess extends ClientSession {
  /** Call when an incarnation is ready for operations. */
  up(incarnation: number): void;
  /** Call when an incarnation has ended. `permanent` means that it exited on its own and will not be restarted. */
  down(permanent: boolean): void;
  /** Returns whether this is the current incarnation. Publications of earlier ones are ignored. */
  isCurrent(incarnation: number): boolean;
  /** Call when the process sends a request to a node. */
  requestSent(msgId: number | undefined, to: string): void;
  /** Call when a node's reply is delivered to the process. */
  replyDelivered(inReplyTo: number | undefined, type?: string): void;
}

export interface ClientProcessPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: NewEvent): number;
  placement: ClientContext['placement'];
  /** Sends a message from the harness to the process. */
  send(body: Body): void;
  /** Kill and restart the process for a crash fault. */
  kill(): void;
  start(): void;
  /** Replaces the process with a new incarnation. */
  replace(): void;
  /** Called if an operation times out while the process has no outstanding request and has been idle since `since`. */
  onSilent(since: number): void;
}

/** An operation that has no result after `timeout` ns completes as `info`. */
export function createClientProcess(client: string, timeout: number, ports: ClientProcessPorts): ClientProcess {
  const recorder = createOperationRecorder(client, ports);
  let operations = 0;
  let messages = 0;
  /** The incarnation that is ready for operations, or 0 if there is none. */
  let incarnation = 0;
  let isPermanentlyDown = false;
  let open: OpenOperation | undefined;
  /** The result of the last operation. The process may repeat it but must not change it. */
  let lastResult: { message: number; body: string } | undefined;
  /** An operation that waits for the next incarnation. */
  let deferred: (() => void) | undefined;

  function perform(request: OperationRequest, done: (completion?: OperationCompletion) => void): void {
    if (isPermanentlyDown) return done();
    if (incarnation === 0) {
      deferred = () => perform(request, done);
      return;
    }
    const { at, name, operation, arguments: args } = request;
    const op = ++operations;
    // The operation gets a transaction ID exactly if the built-in client would put one in its requests.
    const first = startCoroutine(operation, args, {
      at,
      tx: `${client}-${op}`,
      memory: {},
      placement: ports.placement,
    }).next();
    const tx = first.done ? undefined : firstTransactionId(first.value, operation);
    const invocation = { do: name, at, ...args, ...(tx === undefined ? {} : { tx }) };
    const invoke = recorder.invoke(incarnation, op, tx, invocation, request);
    const operationTimeout = request.timeout ?? timeout;
    const timer = ports.schedule(ports.now() + operationTimeout, () => {
      const { requests, lastActivity } = open!;
      // A process that was active recently may just be about to retry.
      if (requests.size === 0 && ports.now() - lastActivity > operationTimeout / 2) ports.onSilent(lastActivity);
      end('info', {}, WHY_TIMEOUT, true);
    });
    open = {
      op,
      tx,
      invoke,
      timer,
      done,
      message: ++messages,
      requests: new Map(),
      repliers: [],
      lastActivity: ports.now(),
    };
    ports.send({ type: 'invoke', msg_id: messages, ...stringifyAccounts(operation, invocation) });
  }

  function end(
    kind: OperationCompletion['kind'],
    result: Record<string, unknown>,
    why?: string,
    timedOut?: boolean,
  ): void {
    const { op, tx, invoke, timer, done, repliers } = open!;
    timer.cancel();
    open = undefined;
    const row = recorder.complete(incarnation, op, { kind, result, why });
    // The process may still be working on the operation, so a new incarnation takes over.
    if (kind === 'info') incarnation = 0;
    if (kind === 'info' && why !== CRASH) ports.replace();
    done({ kind, result, invoke, row, tx, timedOut, repliers });
  }

  function down(permanent: boolean): void {
    isPermanentlyDown ||= permanent;
    if (open !== undefined) end('info', {}, CRASH);
    incarnation = 0;
    if (isPermanentlyDown) runDeferred();
  }

  function runDeferred(): void {
    const then = deferred;
    deferred = undefined;
    then?.();
  }

  function reportMisbehavior(why: string): void {
    ports.record({ v: 'run', k: 'misbehaved', node: client, life: incarnation, why });
  }

  return {
    perform,
    receive({ body }) {
      const { type, msg_id: _, in_reply_to: inReplyTo, ...result } = body;
      const resultText = JSON.stringify({ type, ...result, text: undefined });
      if (inReplyTo === undefined || inReplyTo < 1 || inReplyTo > messages) {
        reportMisbehavior(
          `sent the harness "${type}" with in_reply_to ${inReplyTo ?? 'missing'}, but the last invoke had msg_id ${messages}`,
        );
      } else if (inReplyTo !== open?.message) {
        // Repeating a result is allowed, because the process may have received a node's reply twice.
        if (inReplyTo === lastResult?.message && resultText !== lastResult.body)
          reportMisbehavior(`changed the result of an operation from ${lastResult.body} to ${resultText}`);
      } else if (type !== 'ok' && type !== 'error') {
        reportMisbehavior(`replied to invoke with "${type}"; expected "ok" or "error"`);
      } else {
        lastResult = { message: inReplyTo, body: resultText };
        if (type === 'ok') end('ok', result);
        else end(isDefiniteError(result.code) ? 'fail' : 'info', {}, formatErrorReplyWhy(result));
      }
    },
    up(started) {
      incarnation = started;
      isPermanentlyDown = false;
      runDeferred();
    },
    down,
    isCurrent: (sender) => sender === incarnation,
    requestSent(msgId, to) {
      if (open === undefined) return;
      open.lastActivity = ports.now();
      if (msgId !== undefined) open.requests.set(msgId, to);
    },
    replyDelivered(inReplyTo, type) {
      if (inReplyTo === undefined || !open?.requests.has(inReplyTo)) return;
      if (type !== 'error') open.repliers.push(open.requests.get(inReplyTo)!);
      open.requests.delete(inReplyTo);
    },
    crash(permanent) {
      ports.kill();
      down(permanent);
    },
    restart: ports.start,
    // Earlier incarnations were killed, so none of their operations is still running.
    requestingIncarnation: () => undefined,
    isBusy: () => false,
  };
}

const CRASH = 'crash';

/** The operation in progress. */
interface OpenOperation {
  op: number;
  tx: string | undefined;
  invoke: number;
  timer: Timer;
  done: (completion?: OperationCompletion) => void;
  /** The msg_id of the `invoke` message. */
  message: number;
  /** The destinations of the process's outstanding requests, by msg_id. */
  requests: Map<number, string>;
  repliers: string[];
  /** The time of its last request, or of the `invoke` if it has sent none. */
  lastActivity: number;
}
