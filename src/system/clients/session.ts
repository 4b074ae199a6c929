import { isDefiniteError } from '../../history/error-codes.js';
import type { NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import { withCheckNames } from '../../history/meaning-results.js';
import { RAW_BODY_FIELD } from '../../history/raw-requests.js';
import { WHY_NO_REPLY, WHY_RAW_REPLY, WHY_TIMEOUT } from '../../history/recorded-why.js';
import type { ReferenceEvent } from '../../history/references.js';
import { readFieldPath } from '../../history/rename.js';
import type { Envelope } from '../../hosts/node-api/envelope.js';
import type { Body, Message } from '../../hosts/node-api/message.js';
import type { Timer } from '../../hosts/node-api/program.js';
import type {
  ClientContext,
  ClientOperation,
  ClientRequest,
  CoroutineStep,
  DefiniteFailure,
  OperationCoroutine,
  OperationSuccess,
  SessionMemory,
  SingleRequestOperation,
} from './operation.js';
import { createOperationRecorder, formatErrorReplyWhy } from './operation-events.js';

export interface SessionPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: NewEvent): number;
  send(from: string, incarnation: number, to: string, envelope: Envelope): void;
  /** Called when the client continues as a new incarnation. */
  started(client: string, incarnation: number): void;
  /** Called when the client crashes. Messages to it are dropped until it restarts. */
  stopped(client: string): void;
  /** Called when a reply ends an operation that has timed out, or belongs to no running one. */
  onLateReply?(): void;
  placement: ClientContext['placement'];
  /** Whether a node other than the contacted one may reply, for example the leader to which it forwarded the request. */
  acceptsAnyReplier?: boolean | undefined;
  /** Numbers the client's requests. The default counts from 1. */
  nextMsgId?: (() => number) | undefined;
}

export function createMsgIdCounter(first: number): () => number {
  let next = first;
  return () => next++;
}

export interface OperationRequest {
  /** The value of the generator `tx`. By default each request has its own. */
  tx?: string;
  /** The node to contact. */
  at: string;
  /** The operation's name in its system. */
  name: string;
  operation: ClientOperation;
  arguments: Record<string, unknown>;
  /** Overrides the session's timeout, in ns. */
  timeout?: number;
  /** In a paced workload: when the operation was due, in ns. It is recorded in the invoke event. */
  intended?: number;
  /** Set if some arguments come from earlier results. */
  filled?: Omit<ReferenceEvent, 'client'>;
  /** Present with `route: sticky`. */
  contacts?: ClientContext['contacts'];
  /** Makes a `begin`, `commit` or `abort` stand for a whole transaction with these reads and writes. */
  steps?: readonly TransactionStep[];
}

/** `pause` is the time from its completion to the next request, in ns. */
export type TransactionStep = Pick<OperationRequest, 'name' | 'operation' | 'arguments'> & { pause: number };

/** The result of an operation. `fail` means that it provably had no effect, and `info` that its outcome is unknown. */
export interface OperationCompletion {
  kind: 'ok' | 'fail' | 'info';
  /** If the operation has a meaning, this has the checks' names too. */
  result: Record<string, unknown>;
  /** The result as the history has it, if that differs. */
  ownResult?: Record<string, unknown>;
  /** The indices of the invoke event and the completion event. */
  invoke: number;
  row: number;
  tx: string | undefined;
  /** Whether the client's own timeout expired. It is not set for an error reply whose text is "timeout". */
  timedOut?: boolean | undefined;
  /** The code of the last reply, if that was an error. */
  errorCode?: unknown;
  why?: string | undefined;
  /** The last reply. */
  reply?: Body | undefined;
  /** The senders of the replies that were not errors, in order of arrival. */
  repliers?: readonly string[];
}

/**
 * One client, which performs one operation at a time. The invocation is recorded before the first request is sent, and the
 * completion after the last reply has arrived.
 */
export interface ClientSession {
  /** Starts the operation once the client is up. If it is permanently down, calls `done` without a completion. */
  perform(request: OperationRequest, done: (completion?: OperationCompletion) => void): void;
  receive(message: Message): void;
  /** Returns the earlier incarnation that sent the request, if the program that sent it is still running. */
  requestingIncarnation(inReplyTo: number): number | undefined;
  /** Returns whether a program of an earlier incarnation has a pending timer. */
  isBusy(): boolean;
  /** Crashes the client and stops all its programs. */
  crash(permanent: boolean): void;
  /** Ends one crash. The client continues as a new incarnation when no crash fault is left. */
  restart(): void;
}

/** Creates a built-in client. An operation that has not completed after `timeout` ns completes as `info`. */
export function createSession(client: string, timeout: number, ports: SessionPorts): ClientSession {
  const recorder = createOperationRecorder(client, ports);
  let incarnation = 1;
  let operations = 0;
  const { nextMsgId = createMsgIdCounter(1) } = ports;
  let memory: SessionMemory = {};
  let open: OpenOperation | undefined;
  /** Programs that are still running after their operation timed out, with the incarnation of each. */
  const orphaned = new Map<RunningProgram, number>();
  /** The number of active crash faults. */
  let crashes = 0;
  let isPermanentlyDown = false;
  /** An operation that waits for the client to restart. */
  let deferred: (() => void) | undefined;

  function perform(request: OperationRequest, done: (completion?: OperationCompletion) => void): void {
    if (open !== undefined) throw new Error(`${client} cannot start an operation while another is in progress`);
    if (isPermanentlyDown) return done();
    if (crashes > 0) {
      deferred = () => perform(request, done);
      return;
    }
    const { at, name, operation, arguments: args, contacts } = request;
    const op = ++operations;
    const context: ClientContext = {
      at,
      tx: request.tx ?? `${client}-${op}`,
      memory,
      placement: ports.placement,
      contacts,
    };
    const coroutine = startCoroutine(operation, args, context);
    const first = coroutine.next();
    const tx = first.done ? undefined : firstTransactionId(first.value, operation);
    const invocation = {
      do: name,
      at,
      ...fillTxArguments(operation, args, context.tx),
      ...(tx === undefined ? {} : { tx }),
    };
    const invoke = recorder.invoke(incarnation, op, tx, invocation, request);
    const timer = ports.schedule(ports.now() + (request.timeout ?? timeout), () => {
      // A single request has no further steps, so a late reply simply goes to the current incarnation.
      if ('program' in operation) orphaned.set(running, incarnation);
      end({ kind: 'info', result: {}, why: WHY_TIMEOUT, timedOut: true })();
    });
    const running = createRunningProgram(coroutine, {
      isDefinite: operation.isDefinite ?? (({ code }) => isDefiniteError(code)),
      isRaw: RAW_BODY_FIELD in args,
      acceptsAnyReplier: ports.acceptsAnyReplier,
      send: (message) => send(orphaned.get(running) ?? incarnation, message),
      after: (ns, action) => ports.schedule(ports.now() + ns, action),
      done(ending) {
        if (running === open?.running) end(ending)();
        else if (orphaned.delete(running)) ports.onLateReply?.();
      },
    });
    const { meaning } = operation;
    const finish: typeof done = (completion) =>
      done(
        completion?.kind === 'ok'
          ? { ...completion, ownResult: completion.result, result: withCheckNames(completion.result, meaning) }
          : completion,
      );
    open = { op, tx, invoke, timer, running, done: meaning === undefined ? done : finish };
    running.advance(first);
  }

  function send(from: number, { to, body }: ClientRequest): number {
    const number = nextMsgId();
    ports.send(client, from, to, {
      src: client,
      dest: to,
      body: createLazyJson(Object.assign({}, body, { msg_id: number })),
    });
    return number;
  }

  /** Records the completion of the open operation. Returns a function that notifies its caller. */
  function end({ kind, result, why, timedOut, errorCode, reply }: Ending): () => void {
    const { op, tx, invoke, timer, running, done } = open!;
    timer.cancel();
    open = undefined;
    const row = recorder.complete(incarnation, op, { kind, result, why });
    if (kind === 'info' && crashes === 0) startNextIncarnation();
    return () => done({ kind, result, invoke, row, tx, timedOut, errorCode, why, reply, repliers: running.repliers });
  }

  function startNextIncarnation(): void {
    memory = {};
    ports.started(client, ++incarnation);
  }

  function crashNow(): void {
    const incarnations = [...orphaned.values(), incarnation];
    for (const running of orphaned.keys()) running.stop();
    orphaned.clear();
    open?.running.stop();
    const notify = open && end({ kind: 'info', result: {}, why: 'crash' });
    for (const each of incarnations) ports.record({ v: 'run', k: 'crash', node: client, life: each });
    ports.stopped(client);
    notify?.();
  }

  function runDeferred(): void {
    const then = deferred;
    deferred = undefined;
    then?.();
  }

  return {
    perform,
    receive(message) {
      // A reply that no running program expects is recorded as delivered but otherwise ignored.
      if (open?.running.receive(message)) return;
      for (const running of orphaned.keys()) if (running.receive(message)) return;
      ports.onLateReply?.();
    },
    requestingIncarnation: (inReplyTo) => [...orphaned].find(([running]) => running.hasSent(inReplyTo))?.[1],
    isBusy: () => [...orphaned.keys()].some((running) => running.isBusy()),
    crash(permanent) {
      isPermanentlyDown ||= permanent;
      if (crashes++ === 0) crashNow();
      if (isPermanentlyDown) runDeferred();
    },
    restart() {
      if (--crashes > 0) return;
      isPermanentlyDown = false;
      startNextIncarnation();
      runDeferred();
    },
  };
}

/** The operation in progress. */
interface OpenOperation {
  op: number;
  tx: string | undefined;
  invoke: number;
  timer: Timer;
  running: RunningProgram;
  done: (completion?: OperationCompletion) => void;
}

type Ending = Pick<OperationCompletion, 'kind' | 'result' | 'timedOut' | 'errorCode' | 'why' | 'reply'>;

/** Drives an operation's coroutine: sends its requests, and resumes it on replies and timers. */
interface RunningProgram {
  /** See OperationCompletion.repliers. */
  readonly repliers: readonly string[];
  advance(step: ReturnType<OperationCoroutine['next']>): void;
  /** Handles a reply. Returns false if it does not belong to one of this program's requests. */
  receive(message: Message): boolean;
  hasSent(msgId: number): boolean;
  /** Returns whether the program has a pending timer. */
  isBusy(): boolean;
  stop(): void;
}

interface ProgramPorts extends Pick<SessionPorts, 'acceptsAnyReplier'> {
  /** Sends a request and returns its msg_id. */
  send(request: ClientRequest): number;
  after(ns: number, action: () => void): Timer;
  done(ending: Ending): void;
  isDefinite(error: Body): boolean;
  /** Whether the operation is that of a `raw` step. */
  isRaw: boolean;
}

function createRunningProgram(coroutine: OperationCoroutine, ports: ProgramPorts): RunningProgram {
  const { send, after, done, acceptsAnyReplier } = ports;
  /** Keyed by msg_id. */
  const requests = new Map<number, { request: ClientRequest; isOpen: boolean }>();
  const repliers: string[] = [];
  let refused = 0;
  let lastReply: Body | undefined;
  let timer: Timer | undefined;
  let isStopped = false;

  function advance(step: ReturnType<OperationCoroutine['next']>): void {
    if (step.done) return done(endingOf(step.value));
    const { ask = [], wait } = step.value;
    for (const request of ask) {
      requests.set(send(request), { request, isOpen: true });
      // Sending a request may trigger a fault that crashes the client.
      if (isStopped) return;
    }
    if (wait === undefined) return;
    timer = after(wait, () => {
      timer = undefined;
      advance(coroutine.next(undefined));
    });
  }

  /** An error applies only to its own request, so the operation fails only if every request got a definite error. */
  function endingOf(outcome: OperationSuccess | DefiniteFailure | undefined): Ending {
    if (outcome !== undefined && 'never' in outcome) return { kind: 'fail', result: {}, why: outcome.never };
    if (outcome !== undefined) return { kind: 'ok', result: outcome.result, reply: lastReply };
    const isFail = requests.size > 0 && refused === requests.size;
    return {
      kind: isFail ? 'fail' : 'info',
      result: {},
      why: failureReason(lastReply, ports.isRaw),
      errorCode: lastReply?.code,
      reply: lastReply,
    };
  }

  return {
    repliers,
    advance,
    receive({ src, body }) {
      const pending = requests.get(body.in_reply_to!);
      if (pending === undefined || (pending.request.to !== src && !acceptsAnyReplier)) return false;
      // Duplicate replies are ignored.
      if (!pending.isOpen) return true;
      pending.isOpen = false;
      lastReply = body;
      if (body.type !== 'error') repliers.push(src);
      else if (ports.isDefinite(body)) refused++;
      timer?.cancel();
      timer = undefined;
      advance(coroutine.next({ request: pending.request, body }));
      return true;
    },
    hasSent: (msgId) => requests.has(msgId),
    isBusy: () => timer !== undefined,
    stop() {
      isStopped = true;
      timer?.cancel();
    },
  };
}

/** A user's rules read these arguments under their own names. */
function fillTxArguments(
  { txArguments }: ClientOperation,
  args: Record<string, unknown>,
  tx: string,
): Record<string, unknown> {
  return txArguments === undefined ? args : { ...Object.fromEntries(txArguments.map((name) => [name, tx])), ...args };
}

/** Creates the coroutine for either kind of operation. */
export function startCoroutine(
  operation: ClientOperation,
  args: Record<string, unknown>,
  context: ClientContext,
): OperationCoroutine {
  return 'program' in operation ? operation.program(args, context) : singleRequestCoroutine(operation, args, context);
}

function* singleRequestCoroutine(
  { request, outcome }: SingleRequestOperation,
  args: Record<string, unknown>,
  { at, tx, memory }: ClientContext,
): OperationCoroutine {
  const reply = yield { ask: [{ to: at, body: request(args, tx, memory) }] };
  return reply!.body.type === 'error' ? undefined : outcome(reply!.body, memory);
}

/** Returns the first transaction ID in a step's requests. */
export function firstTransactionId(
  { ask = [] }: CoroutineStep,
  { meaning }: Pick<ClientOperation, 'meaning'> = {},
): string | undefined {
  const path = meaning?.rename?.tx;
  const ids = ask.map(({ body }) => (path && readFieldPath(body, path)) ?? body.tx);
  return ids.find((tx) => typeof tx === 'string');
}

/** Explains from the last reply why an operation has no result. */
function failureReason(lastReply: Body | undefined, isRaw: boolean): string {
  if (lastReply === undefined) return WHY_NO_REPLY;
  if (lastReply.type !== 'error') return isRaw ? WHY_RAW_REPLY : `unexpected reply of type ${lastReply.type}`;
  return formatErrorReplyWhy(lastReply);
}
