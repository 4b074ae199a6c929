import type { Body } from '../../node-api/message.js';

/** What a client can ask of a system: one question with one answer, or a small program. */
export type ClientOperation = SingleRequestOperation | ClientProgram;

interface OperationBase {
  says: string;
  /**
   * JSON Schema of its arguments as a scenario's step gives them. `format: account` marks those that name accounts, or
   * lists of them: they decide which node a workload asks, and who is asked at the end what became of the operation.
   */
  arguments: object;
  /** Arguments that name a node to be asked, each with the one that names an account which it has to hold. */
  contacts?: Readonly<Record<string, string>>;
  /** Draws arguments for a workload. */
  draw(context: GenerationContext): Record<string, unknown>;
}

export interface SingleRequestOperation extends OperationBase {
  /** The request, without msg_id. `tx` is the operation's transaction id. */
  request(args: Record<string, unknown>, tx: string, memory: SessionMemory): Body;
  /** Reads a reply that is not an error; undefined: it is no legal answer to this operation. */
  outcome(reply: Body, memory: SessionMemory): OperationSuccess | undefined;
}

/**
 * Asks several nodes, waits, asks again, and ends with what was learnt. Where it ends with nothing, the operation is a
 * `fail` if every request was refused for good, and else `info`.
 *
 * At the operation's timeout the client goes on without it, as a new process; the program itself goes on with its own
 * answers. It has to end by itself: a run has not settled while one is going to do something more.
 */
export interface ClientProgram extends OperationBase {
  /** The operation's transaction id is the one that the first requests carry, if they do. */
  program(args: Record<string, unknown>, client: ClientContext): OperationCoroutine;
}

/** A part of one may end with something else. */
export type OperationCoroutine<Result = OperationSuccess | DefiniteFailure | undefined> = Generator<
  CoroutineStep,
  Result,
  ClientReply | undefined
>;

/** What a program does next: it sends these requests, and goes on at the next answer to any of its requests. */
export interface CoroutineStep {
  ask?: readonly ClientRequest[];
  /** It goes on after so many ns at the latest, with no answer in hand. */
  wait?: number;
}

/** The body is without msg_id. */
export interface ClientRequest {
  to: string;
  body: Body;
}

/** The first answer to a request, which may be an error. */
export interface ClientReply {
  /** The very record that the program has yielded. */
  request: ClientRequest;
  body: Body;
}

export interface ClientContext {
  /** The node that the operation was given to. */
  at: string;
  /** A transaction id for it. */
  tx: string;
  memory: SessionMemory;
  /** The nodes that hold an account. */
  holders(account: string): readonly string[];
}

/**
 * What a client keeps in mind from one operation of its session to the next, such as a clock or what it has read.
 * Operations read and change it; a new session begins with an empty one.
 */
export type SessionMemory = Record<string, unknown>;

export interface GenerationContext {
  /** The node asked, unless the arguments name accounts: then it is one that holds the first of them. */
  at: string;
  nodes: readonly string[];
  /** All that there are at the start. */
  accounts: readonly string[];
  amount: readonly [number, number];
  /** A number in [0, 1), keyed by purpose and operation. */
  draw(purpose: string): number;
}

/** `ok` with what was learnt. A refusal is ok: it is a read. `result.result` says `applied`, `refused` or `read`. */
export interface OperationSuccess {
  result: Record<string, unknown>;
}

/** What all who were concerned have told: the operation has had no effect, and never will have one. It is a `fail`. */
export interface DefiniteFailure {
  never: string;
}

/** The accounts that the arguments of an operation name. */
export function accountsInArguments(operation: ClientOperation, args: Record<string, unknown>): string[] {
  const accounts = accountArgumentNames(operation).flatMap((name) => args[name] ?? []);
  return accounts.filter((account) => typeof account === 'string');
}

/** The arguments of an operation, with accounts as texts: a scenario may have written `1` for one. */
export function stringifyAccounts(operation: ClientOperation, args: Record<string, unknown>): Record<string, unknown> {
  const given = accountArgumentNames(operation).filter((name) => args[name] !== undefined);
  const entries = given.map((name) => {
    const value = args[name];
    return [name, Array.isArray(value) ? value.map(String) : String(value)];
  });
  return { ...args, ...Object.fromEntries(entries) };
}

/** The names of the arguments that are accounts, or lists of them. */
function accountArgumentNames({ arguments: schema }: ClientOperation): string[] {
  const { properties = {} } = schema as {
    properties?: Record<string, { format?: string; items?: { format?: string } }>;
  };
  return Object.keys(properties).filter((name) => (properties[name]!.items ?? properties[name]!).format === 'account');
}
