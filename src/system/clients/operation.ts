import type { OperationMeaning } from '../../history/meaning-spec.js';
import type { Body } from '../../hosts/node-api/message.js';
import type { PlacementMap } from './placement.js';
import type { StickyContacts } from './sticky-contacts.js';

/** An operation that a system offers to clients: a single request and reply, or a small client-side program. */
export type ClientOperation = SingleRequestOperation | ClientProgram;

interface OperationBase {
  /** A one-line description. */
  says: string;
  /**
   * JSON Schema of the arguments in a scenario step. `format: account` marks accounts and lists of accounts. They determine
   * which node a workload contacts, and which nodes are queried at the end if the outcome is unknown.
   */
  arguments: object;
  /** The values of the arguments that a step may omit. */
  constants?: Readonly<Record<string, unknown>>;
  /** The references that `draw` may return in place of values, such as `book.body.id`. */
  references?: readonly string[];
  /** The users who send it. A workload draws one for each request, and a step that names none gets the first. */
  users?: readonly string[];
  /** Maps each argument that names a node to the argument that names an account which that node must hold. */
  contacts?: Readonly<Record<string, string>>;
  /** The argument that names the cluster to contact. Without it, that is the owner of the first account. */
  clusterArgument?: string;
  /** The optional feature that all nodes must list in `init_ok`. Such an operation is not in the default mix. */
  feature?: string;
  /** Whether the operation changes nothing that a check reads. By default, its name decides. */
  readOnly?: boolean;
  /** The arguments besides `tx` that hold the transaction ID, unless a step gives them. */
  txArguments?: readonly string[];
  /** The type of the request, if that is fixed and differs from the operation's name. */
  requestType?: string;
  /** How its fields map to the checks'. Its arguments have the checks' names, and the history has the user's. */
  meaning?: OperationMeaning;
  /** Whether it carries the `txn` of an interactive transaction. A request without one gets a transaction of its own. */
  joinsTransaction?: boolean;
  /** Whether an error means that its request had no effect. By default, its code decides. */
  isDefinite?(error: Body): boolean;
  /** Generates random arguments for a workload. */
  draw(context: GenerationContext): Record<string, unknown>;
  /** In an `adaptive` workload, notes in the generators' `state` what a completed operation has shown. Built-in systems only. */
  learn?(operation: ObservedOperation, context: Pick<GenerationContext, 'state'>): void;
}

export interface ObservedOperation {
  arguments: Record<string, unknown>;
  /** Absent unless the operation succeeded. */
  result?: Record<string, unknown> | undefined;
  /** Whether the node was unavailable, and the operation neither changed nor saw anything. */
  wasUnavailable: boolean;
}

export interface SingleRequestOperation extends OperationBase {
  /** Builds the request body, without msg_id. `tx` is the operation's transaction ID. */
  request(args: Record<string, unknown>, tx: string, memory: SessionMemory): Body;
  /** Parses a reply that is not an error. Returns undefined if it is not a valid reply to this operation. */
  outcome(reply: Body, memory: SessionMemory): OperationSuccess | undefined;
}

/**
 * An operation that may contact several nodes, wait and retry. If the program returns undefined, the operation is a `fail`
 * if every request got a definite error, and an `info` otherwise.
 *
 * If the operation times out, the client continues as a new incarnation, but the program keeps running and still receives
 * its replies. It must terminate on its own: the run does not settle while a program has a pending timer.
 */
export interface ClientProgram extends OperationBase {
  /** The operation's transaction ID is the `tx` of the first requests that the program yields, if they have one. */
  program(args: Record<string, unknown>, client: ClientContext): OperationCoroutine;
}

/** A running ClientProgram. Subroutines may use a different `Result`. */
export type OperationCoroutine<Result = OperationSuccess | DefiniteFailure | undefined> = Generator<
  CoroutineStep,
  Result,
  ProgramReply | undefined
>;

/** What a program yields. The requests are sent, and it resumes on the next reply to any of its requests. */
export interface CoroutineStep {
  /** The requests to send. */
  ask?: readonly ClientRequest[];
  /** If no reply arrives within this many ns, the program resumes with undefined. */
  wait?: number;
}

/** A request to a node. The session adds the msg_id. */
export interface ClientRequest {
  to: string;
  body: Body;
}

/** The first reply to a request. It may be an error. */
export interface ProgramReply {
  /** The same object that the program yielded, so it can be compared by identity. */
  request: ClientRequest;
  body: Body;
}

export interface ClientContext {
  /** The node to contact. */
  at: string;
  /** A fresh transaction ID for the operation. */
  tx: string;
  memory: SessionMemory;
  /** The client's own map. A program updates it when it is redirected. */
  placement: PlacementMap;
  /** Present with `route: sticky`. A program may use it to choose the node for a retry. */
  contacts?: StickyContacts | undefined;
}

/**
 * State that a client keeps between the operations of one session, such as a clock or the versions it has read.
 * Operations may modify it. Each new session starts empty.
 */
export type SessionMemory = Record<string, unknown>;

export interface GenerationContext {
  /** The node to contact. If the generated arguments name accounts, a holder of the first one is contacted instead. */
  at: string;
  client: string;
  /** Numbers the generated operations of all clients from 0, so it can serve as a unique value. */
  ordinal: number;
  /** The client's position among the workload's clients, from 0. */
  clientIndex?: number;
  /** How many of the client's operations have ended with an unknown outcome. */
  indefinite?: number;
  /** The system's configuration, with defaults filled in. */
  config?: Readonly<Record<string, unknown>> | undefined;
  /** State that the generators of all clients share during one run. It starts empty. */
  state?: Record<string, unknown>;
  nodes: readonly string[];
  /** All accounts that exist at the start of the run. */
  accounts: readonly string[];
  /** Chooses accounts if the workload has `keys` or `crossShard`. Otherwise all accounts are equally likely. */
  sampler?: AccountSampler | undefined;
  /** The harness's best knowledge of where the accounts are now. */
  placement: PlacementMap;
  amount: readonly [number, number];
  /** Returns a random number in [0, 1), keyed by purpose and operation. */
  draw(purpose: string): number;
  /** Like `draw`, for a value that may be meant as an ID. Operations that contend never share it. */
  drawDistinct?(purpose: string): number;
}

export interface AccountSampler {
  one(draw: GenerationContext['draw']): string;
  /** Returns two different accounts. */
  pair(draw: GenerationContext['draw']): [from: string, to: string];
}

/** Completes an operation as `ok`. `result.result` is `applied`, `refused` or `read`; a refusal is an `ok` read. */
export interface OperationSuccess {
  result: Record<string, unknown>;
}

/** Completes an operation as `fail`: every node involved has confirmed that it had no effect and never will. */
export interface DefiniteFailure {
  /** The reason. */
  never: string;
}

/**
 * Returns the accounts that an operation's arguments name.
 *
 * @example
 * accountsInArguments(paxosBank.operations.transfer, { from: '1', to: '2', amount: 5 }); // ['1', '2']
 */
export function accountsInArguments(operation: ClientOperation, args: Record<string, unknown>): string[] {
  const accounts = accountArgumentNames(operation).flatMap((name) => args[name] ?? []);
  return accounts.filter((account) => typeof account === 'string');
}

/** Returns the nodes that can serve an operation, or undefined if its arguments name no cluster and no account. */
export function nodesServing(
  operation: ClientOperation,
  args: Record<string, unknown>,
  placement: PlacementMap,
): readonly string[] | undefined {
  if (operation.clusterArgument !== undefined) return placement.nodesOf(String(args[operation.clusterArgument]));
  const [account] = accountsInArguments(operation, args);
  return account === undefined ? undefined : placement.holders(account);
}

/** Returns the share of a mix that goes to operations on two accounts. */
export function transferShareOf(
  mix: Readonly<Record<string, number>>,
  operations: Readonly<Record<string, ClientOperation>>,
): number {
  const weightOf = (names: string[]) => names.reduce((sum, name) => sum + mix[name]!, 0);
  const names = Object.keys(mix);
  return weightOf(names.filter((name) => accountArgumentNames(operations[name]!).length > 1)) / weightOf(names);
}

export interface AccountEntry {
  account: string;
  version: number | undefined;
  balance: unknown;
}

/** Returns the entries of a list that name an account. A user's node may return a list of any shape, or none. */
export function accountEntriesOf(list: unknown): AccountEntry[] {
  return (Array.isArray(list) ? list : [])
    .filter((entry) => typeof entry?.account === 'string')
    .map(({ account, balance, version }) => ({
      account,
      balance,
      version: typeof version === 'number' ? version : undefined,
    }));
}

/** Converts the account arguments to strings, because a scenario may write an account as a number. */
export function stringifyAccounts(operation: ClientOperation, args: Record<string, unknown>): Record<string, unknown> {
  const given = accountArgumentNames(operation).filter((name) => args[name] !== undefined);
  const entries = given.map((name) => {
    const value = args[name];
    return [name, Array.isArray(value) ? value.map(String) : String(value)];
  });
  return { ...args, ...Object.fromEntries(entries) };
}

/** Returns the names of the arguments that are accounts or lists of accounts. */
function accountArgumentNames({ arguments: schema }: ClientOperation): string[] {
  const { properties = {} } = schema as {
    properties?: Record<string, { format?: string; items?: { format?: string } }>;
  };
  return Object.keys(properties).filter((name) => (properties[name]!.items ?? properties[name]!).format === 'account');
}
