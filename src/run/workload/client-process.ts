import { isDefiniteError } from '../../history/error-codes.js';
import type { NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import type { Body } from '../../node-api/message.js';
import type { Timer } from '../../node-api/program.js';
import { type ClientContext, stringifyAccounts } from './operation.js';
import {
  type ClientSession,
  firstTransactionId,
  type OperationCompletion,
  type OperationRequest,
  startCoroutine,
} from './session.js';

/**
 * A client that is somebody's own program: a process, which is told by `invoke` what to do, asks nodes by itself, and tells by
 * `ok` or `error` what came of it. specs/clients.md is its contract.
 */
export interface ClientProcess extends ClientSession {
  /** A life of it can be told what to do. */
  up(incarnation: number): void;
  /** Its life is over; `forGood`: it ended by itself, and there is no other. */
  down(permanent: boolean): void;
  /** Whether what this life says still counts. */
  isCurrent(incarnation: number): boolean;
  /** It asks a node something, by its number for that, or is answered. */
  requestSent(message: number | undefined): void;
  replyDelivered(message: number | undefined): void;
}

export interface ClientProcessPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: NewEvent): number;
  holders: ClientContext['holders'];
  /** Hands a message of the harness to its process. */
  send(body: Body): void;
  /** A fault ends its process, or lets the next one begin. */
  kill(): void;
  start(): void;
  /** Ends its process, and begins the next one. */
  replace(): void;
  /** It waits for no answer, and has said nothing since then, of an operation that has taken all its time. */
  onSilent(since: number): void;
}

/** `timeout` in ns: an operation of which nothing was told for this long is `info`. */
export function createClientProcess(client: string, timeout: number, ports: ClientProcessPorts): ClientProcess {
  let operations = 0;
  let messages = 0;
  /** The life that can be told what to do; 0: none can. */
  let incarnation = 0;
  let isPermanentlyDown = false;
  let open: OpenOperation | undefined;
  /** What it told of its last operation, which it may say again and not take back. */
  let lastResult: { message: number; body: string } | undefined;
  /** What it does when it is up again. */
  let deferred: (() => void) | undefined;

  function perform(request: OperationRequest, done: (completion?: OperationCompletion) => void): void {
    if (isPermanentlyDown) return done();
    if (incarnation === 0) {
      deferred = () => perform(request, done);
      return;
    }
    const { at, name, operation, arguments: args } = request;
    const op = ++operations;
    // It has a transaction's name where our own client would give its requests one.
    const first = startCoroutine(operation, args, {
      at,
      tx: `${client}-${op}`,
      memory: {},
      holders: ports.holders,
    }).next();
    const tx = first.done ? undefined : firstTransactionId(first.value);
    const invocation = { do: name, at, ...args, ...(tx === undefined ? {} : { tx }) };
    const invoke = ports.record({
      v: 'client',
      k: 'invoke',
      node: client,
      life: incarnation,
      op,
      tx,
      body: createLazyJson(invocation),
    });
    const operationTimeout = request.timeout ?? timeout;
    const timer = ports.schedule(ports.now() + operationTimeout, () => {
      const { requests, lastActivity } = open!;
      // One that is about to ask again does so before long.
      if (requests.size === 0 && ports.now() - lastActivity > operationTimeout / 2) ports.onSilent(lastActivity);
      end('info', {}, 'timeout', true);
    });
    open = { op, tx, invoke, timer, done, message: ++messages, requests: new Set(), lastActivity: ports.now() };
    ports.send({ type: 'invoke', msg_id: messages, ...stringifyAccounts(operation, invocation) });
  }

  function end(
    kind: OperationCompletion['kind'],
    result: Record<string, unknown>,
    why?: string,
    timedOut?: boolean,
  ): void {
    const { op, tx, invoke, timer, done } = open!;
    timer.cancel();
    open = undefined;
    const row = ports.record({
      v: 'client',
      k: kind,
      node: client,
      life: incarnation,
      op,
      why,
      body: createLazyJson(result),
    });
    // Nobody knows what it is still about: the next one takes its place.
    if (kind === 'info') incarnation = 0;
    if (kind === 'info' && why !== CRASH) ports.replace();
    done({ kind, result, invoke, row, tx, timedOut });
  }

  function markDown(): void {
    if (open !== undefined) end('info', {}, CRASH);
    incarnation = 0;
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
          `told the harness "${type}" in reply to ${inReplyTo ?? 'nothing'}, and the last invoke was ${messages}`,
        );
      } else if (inReplyTo !== open?.message) {
        // It may say again what it has said: a node's answer may have come to it twice.
        if (inReplyTo === lastResult?.message && resultText !== lastResult.body)
          reportMisbehavior(`told ${resultText} of what it was asked to do, after it had told ${lastResult.body}`);
      } else if (type !== 'ok' && type !== 'error') {
        reportMisbehavior(`told "${type}" of what it was asked to do, which takes ok or error`);
      } else {
        lastResult = { message: inReplyTo, body: resultText };
        if (type === 'ok') end('ok', result);
        else end(isDefiniteError(result.code) ? 'fail' : 'info', {}, errorReason(result));
      }
    },
    up(started) {
      incarnation = started;
      isPermanentlyDown = false;
      runDeferred();
    },
    down(permanent) {
      isPermanentlyDown ||= permanent;
      markDown();
      if (isPermanentlyDown) runDeferred();
    },
    isCurrent: (sender) => sender === incarnation,
    requestSent(message) {
      if (open === undefined) return;
      open.lastActivity = ports.now();
      if (message !== undefined) open.requests.add(message);
    },
    replyDelivered(message) {
      if (message !== undefined) open?.requests.delete(message);
    },
    crash(permanent) {
      ports.kill();
      isPermanentlyDown ||= permanent;
      markDown();
      if (isPermanentlyDown) runDeferred();
    },
    restart: ports.start,
    // What its earlier lives were about has ended with them.
    requestingIncarnation: () => undefined,
    isBusy: () => false,
  };
}

const CRASH = 'crash';

/** The operation that it is at. */
interface OpenOperation {
  op: number;
  tx: string | undefined;
  invoke: number;
  timer: Timer;
  done: (completion?: OperationCompletion) => void;
  /** The msg_id of its invoke. */
  message: number;
  /** What it has asked and had no answer to, and when it did so last; at first, when it was told what to do. */
  requests: Set<number>;
  lastActivity: number;
}

function errorReason({ text, code }: Record<string, unknown>): string {
  return String(text ?? `error ${code}`).slice(0, 200);
}
