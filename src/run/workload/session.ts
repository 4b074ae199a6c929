import { isDefiniteError } from '../../history/error-codes.js';
import type { NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import type { Envelope } from '../../node-api/envelope.js';
import type { Body, Message } from '../../node-api/message.js';
import type { Timer } from '../../node-api/program.js';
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

export interface SessionPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: NewEvent): number;
  send(from: string, incarnation: number, to: string, envelope: Envelope): void;
  /** The client goes on as a new process. */
  started(client: string, incarnation: number): void;
  /** It is down: nothing reaches it. */
  stopped(client: string): void;
  /** The nodes that hold an account. */
  holders(account: string): readonly string[];
}

export interface OperationRequest {
  at: string;
  /** The operation's name in its system. */
  name: string;
  operation: ClientOperation;
  arguments: Record<string, unknown>;
  /** ns to wait for its end, where that is not the session's own timeout. */
  timeout?: number;
}

/** How an operation ended. `fail` means: provably without effect. `info`: nobody knows. */
export interface OperationCompletion {
  kind: 'ok' | 'fail' | 'info';
  result: Record<string, unknown>;
  /** Rows of its invoke and its completion. */
  invoke: number;
  row: number;
  tx: string | undefined;
  /** Whether it has waited for its whole time. An error may say "timeout", too, and is an answer. */
  timedOut?: boolean | undefined;
}

/** One client: one operation at a time, each recorded before its requests leave and after its answer has come. */
export interface ClientSession {
  /** Begins when the client is up. `done` is told nothing where it is down for good, and has not been asked. */
  perform(request: OperationRequest, done: (completion?: OperationCompletion) => void): void;
  receive(message: Message): void;
  /** The earlier life whose program has asked what this answers, if that is still going on. */
  requestingIncarnation(inReplyTo: number): number | undefined;
  /** Whether the program of an earlier life is going to do something by itself. */
  isBusy(): boolean;
  /** It dies, and all its programs with it. */
  crash(permanent: boolean): void;
  /** It goes on, as a new process, when nothing keeps it down any more. */
  restart(): void;
}

/** `timeout` in ns: an operation that has not ended after this long is `info`. */
export function createSession(client: string, timeout: number, ports: SessionPorts): ClientSession {
  let incarnation = 1;
  let operations = 0;
  let msgId = 0;
  let memory: SessionMemory = {};
  let open: OpenOperation | undefined;
  /** Programs that have outlived their operations, with their lives. */
  const orphaned = new Map<RunningProgram, number>();
  /** Faults that keep it down. */
  let crashes = 0;
  let isPermanentlyDown = false;
  /** What it does when it is up again. */
  let deferred: (() => void) | undefined;

  function perform(request: OperationRequest, done: (completion?: OperationCompletion) => void): void {
    if (open !== undefined) throw new Error(`${client} is asked for a second operation before the first has ended`);
    if (isPermanentlyDown) return done();
    if (crashes > 0) {
      deferred = () => perform(request, done);
      return;
    }
    const { at, name, operation, arguments: args } = request;
    const op = ++operations;
    const context: ClientContext = { at, tx: `${client}-${op}`, memory, holders: ports.holders };
    const coroutine = startCoroutine(operation, args, context);
    const first = coroutine.next();
    const tx = first.done ? undefined : firstTransactionId(first.value);
    const invocation = { do: name, at, ...args, ...(tx === undefined ? {} : { tx }) };
    const body = createLazyJson(invocation);
    const invoke = ports.record({ v: 'client', k: 'invoke', node: client, life: incarnation, op, tx, body });
    const timer = ports.schedule(ports.now() + (request.timeout ?? timeout), () => {
      // A question has nothing left to do: its late answer finds the client as it is then.
      if ('program' in operation) orphaned.set(running, incarnation);
      end({ kind: 'info', result: {}, why: 'timeout', timedOut: true })();
    });
    const running = createRunningProgram(coroutine, {
      send: (message) => send(orphaned.get(running) ?? incarnation, message),
      after: (ns, action) => ports.schedule(ports.now() + ns, action),
      done: (ending) => (running === open?.running ? end(ending)() : orphaned.delete(running)),
    });
    open = { op, tx, invoke, timer, running, done };
    running.advance(first);
  }

  function send(from: number, { to, body }: ClientRequest): number {
    const number = ++msgId;
    ports.send(client, from, to, {
      src: client,
      dest: to,
      body: createLazyJson(Object.assign({}, body, { msg_id: number })),
    });
    return number;
  }

  /** Records how the open operation has ended; gives the call that tells who waits for it. */
  function end({ kind, result, why, timedOut }: Ending): () => void {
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
    if (kind === 'info' && crashes === 0) startNextIncarnation();
    return () => done({ kind, result, invoke, row, tx, timedOut });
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
      // What answers no program that is at work is recorded as delivered and ends nothing.
      if (open?.running.receive(message)) return;
      for (const running of orphaned.keys()) if (running.receive(message)) return;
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

/** The operation that the client is at. */
interface OpenOperation {
  op: number;
  tx: string | undefined;
  invoke: number;
  timer: Timer;
  running: RunningProgram;
  done: (completion?: OperationCompletion) => void;
}

type Ending = Pick<OperationCompletion, 'kind' | 'result' | 'timedOut'> & { why?: string };

/** A program at work. */
interface RunningProgram {
  advance(step: ReturnType<OperationCoroutine['next']>): void;
  /** Takes in an answer; tells whether it is one to a request of its own. */
  receive(message: Message): boolean;
  hasSent(msgId: number): boolean;
  /** Whether it is going to do something by itself. */
  isBusy(): boolean;
  stop(): void;
}

interface ProgramPorts {
  /** Answers with the msg_id. */
  send(request: ClientRequest): number;
  after(ns: number, action: () => void): Timer;
  done(ending: Ending): void;
}

function createRunningProgram(coroutine: OperationCoroutine, { send, after, done }: ProgramPorts): RunningProgram {
  /** By msg_id. */
  const requests = new Map<number, { request: ClientRequest; isOpen: boolean }>();
  let refused = 0;
  let lastReply: Body | undefined;
  let timer: Timer | undefined;
  let isStopped = false;

  function advance(step: ReturnType<OperationCoroutine['next']>): void {
    if (step.done) return done(endingOf(step.value));
    const { ask = [], wait } = step.value;
    for (const request of ask) {
      requests.set(send(request), { request, isOpen: true });
      // A crash may strike between two requests.
      if (isStopped) return;
    }
    if (wait === undefined) return;
    timer = after(wait, () => {
      timer = undefined;
      advance(coroutine.next(undefined));
    });
  }

  /** An error speaks for its request alone: all of them must have been refused for good. */
  function endingOf(outcome: OperationSuccess | DefiniteFailure | undefined): Ending {
    if (outcome !== undefined && 'never' in outcome) return { kind: 'fail', result: {}, why: outcome.never };
    if (outcome !== undefined) return { kind: 'ok', result: outcome.result };
    const isFail = requests.size > 0 && refused === requests.size;
    return { kind: isFail ? 'fail' : 'info', result: {}, why: failureReason(lastReply) };
  }

  return {
    advance,
    receive({ src, body }) {
      const pending = requests.get(body.in_reply_to!);
      if (pending?.request.to !== src) return false;
      // A second answer changes nothing.
      if (!pending.isOpen) return true;
      pending.isOpen = false;
      lastReply = body;
      if (body.type === 'error' && isDefiniteError(body.code)) refused++;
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

/** An operation at its beginning. */
export function startCoroutine(
  operation: ClientOperation,
  args: Record<string, unknown>,
  context: ClientContext,
): OperationCoroutine {
  return 'program' in operation ? operation.program(args, context) : singleRequestCoroutine(operation, args, context);
}

/** One question with one answer, as a program. */
function* singleRequestCoroutine(
  { request, outcome }: SingleRequestOperation,
  args: Record<string, unknown>,
  { at, tx, memory }: ClientContext,
): OperationCoroutine {
  const reply = yield { ask: [{ to: at, body: request(args, tx, memory) }] };
  return reply!.body.type === 'error' ? undefined : outcome(reply!.body, memory);
}

/** The transaction that its first requests name. */
export function firstTransactionId({ ask = [] }: CoroutineStep): string | undefined {
  return ask.map(({ body }) => body.tx).find((tx) => typeof tx === 'string') as string | undefined;
}

/** Why an operation has come to nothing, by the last answer. */
function failureReason(lastReply: Body | undefined): string {
  if (lastReply === undefined) return 'no answer';
  if (lastReply.type !== 'error') return `an answer that makes no sense: ${lastReply.type}`;
  return String(lastReply.text ?? `error ${lastReply.code}`).slice(0, 200);
}
