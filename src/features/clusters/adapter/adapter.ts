import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { ERROR_CODES } from '../../../history/error-codes.js';
import {
  ASKED_MEMBER,
  type AskedMember,
  PAUSE_AFTER_EXCEPTION_MS,
  THROWN,
  TIMED_OUT,
  UNMATCHED,
  WHOLE_RESULT,
} from '../../../history/event.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { isUpdate } from '../../../history/updates.js';
import { addIfAbsent } from '../../../support/collections.js';
import { stringifyExactJson } from '../../../support/exact-numbers.js';
import { truncateText } from '../../../support/text/format-text.js';
import { isUsersFile, listStackFrames } from '../../../support/user-code/assertion-errors.js';
import type { AdapterNotice } from './api/adapter-protocol.js';
import type { Cluster, Member } from './api/members.js';
import { collectFetches, type FetchOutcomes, listErrorFacts, listResultFacts } from './reply-facts.js';

type Awaitable<Value> = Value | Promise<Value>;
type Fields = Record<string, unknown>;

/** A client's request, such as `{type: 'write', key: 1, value: 4}`. */
// biome-ignore lint/suspicious/noExplicitAny: the fields depend on the workload.
export type AdapterRequest = { type: string } & Record<string, any>;

/** One server of a running cluster. */
export interface AdapterMember extends Member {
  console: MemberConsole;
}

/** A running cluster, as an adapter sees it. */
export type AdapterCluster = Cluster<AdapterMember>;

/**
 * A member's terminal. Each request has it to itself, from its first `send` to its end. See docs/programs.md.
 *
 * @example
 * member.console.send('balance');
 * const [, balance] = await member.console.waitFor(/Balance: (\d+)/);
 */
export interface MemberConsole {
  /** Types a line. */
  send(text: string): void;
  /** Waits for a line or a prompt that follows the `send` and the previous match. Rejects if the request times out first. */
  waitFor(regexp: RegExp): Promise<RegExpExecArray>;
}

/** The module that connects Touchstone's clients to a cluster. See docs/clusters.md. */
export interface Adapter<Connection = unknown> {
  /** Connects one client to its member. */
  open(member: AdapterMember, cluster: AdapterCluster, route: AdapterRoute): Awaitable<Connection>;
  /**
   * Performs one request and returns the fields of the reply, `{error: 'failed'}` if it has had no effect and never will,
   * `{error: 'unknown'}`, or a code of the workload. An exception leaves the outcome unknown, and closes the connection.
   * An assertion error also fails the run. For a system with rules, the result may be any JSON value.
   */
  invoke(
    connection: Connection,
    request: AdapterRequest,
    cluster: AdapterCluster,
    route: AdapterRoute,
  ): Awaitable<unknown>;
  close?(connection: Connection): Awaitable<unknown>;
  /** Creates the schema. It is repeated until it does not throw. */
  prepare?(cluster: AdapterCluster): Awaitable<unknown>;
  /** Throws unless the whole cluster serves requests. The default opens a connection to each member. */
  recovered?(cluster: AdapterCluster): Awaitable<unknown>;
  /** Returns the member that leads now, or its name. Without `shards`, the second argument has all members. */
  leader?(
    cluster: AdapterCluster,
    shard: { name: string | undefined; members: AdapterMember[] },
  ): Awaitable<AdapterMember | string | undefined>;
  /** What an operator may do at any time without harming the data, by name. Each throws if it has not succeeded. */
  actions?: Record<string, (cluster: AdapterCluster, member: AdapterMember) => Awaitable<unknown>>;
  /** Removes a member from the cluster. It is repeated until it does not throw, so it must accept a member that has left. */
  leave?(cluster: AdapterCluster, member: AdapterMember): Awaitable<unknown>;
  /** Adds a member that is starting with an empty folder. It is repeated too, and must accept a member that has joined. */
  join?(cluster: AdapterCluster, member: AdapterMember): Awaitable<unknown>;
}

/** Lets reports name the member that a request really went to. */
export interface AdapterRoute {
  /** The client's name. It is absent while Touchstone checks whether a member is ready. */
  readonly client?: string;
  /** States that the connection uses this member from now on. */
  asks(member: AdapterMember | string): void;
}

/** The route as the built-in adapter of declared requests sees it. */
export interface BrokerRoute extends AdapterRoute {
  /** States that a broker chooses the member. `inbox` is the subject on which the reply has arrived. */
  asksBroker?(inbox?: string): void;
}

const NAMED_ERRORS = new Map<unknown, number>([
  ['failed', ERROR_CODES.temporarilyUnavailable.code],
  ['unknown', ERROR_CODES.crash.code],
]);

/** For nodes these mean "no effect", but they are also gRPC's CANCELLED and UNAVAILABLE, which leave the outcome open. */
const AMBIGUOUS_CODES: readonly unknown[] = [ERROR_CODES.nodeNotFound.code, ERROR_CODES.abort.code];

export class DeadlineError extends Error {}

/** A member's console did not do what the adapter expected. */
export class ConsoleError extends Error {}

/** The request never reached its member, so it has had no effect. */
export class UnsentRequestError extends Error {}

/** Touchstone cannot read the reply. As an error it would count against the server, and a part of it could mislead a rule. */
export class ReplyLimitError extends Error {}

/** An error in this last share of a request's time is a timeout, because a wait at a console ends a little early. */
const LAST_SHARE = 0.1;

/** The adapter has broken its contract, as with a result of `invoke` that is not a reply. */
export class AdapterMistakeError extends Error {}

/**
 * Returns whether an error proves a mistake in the adapter. Most TypeErrors do not: `fetch` reports a broken connection with
 * one, and so does code that reads a field which a server's error response lacks.
 */
export function isAdapterMistake(error: unknown): boolean {
  if (error instanceof AdapterMistakeError || error instanceof ReferenceError) return true;
  if (!isSuspectError(error)) return false;
  const [, method] = /([\w$]+) is not a (?:function|constructor)$/.exec(error.message) ?? [];
  // A response may be a string where the adapter expects a list, or the other way round.
  return method !== undefined && !(method in Array.prototype || method in String.prototype);
}

/** Returns whether an error may be a programming error. One with a cause comes from a library. */
export function isSuspectError(error: unknown): error is TypeError {
  return error instanceof TypeError && error.cause === undefined && locate(error) !== '';
}

export interface RequestHandlerOptions {
  member: AdapterMember;
  cluster: AdapterCluster;
  timeoutMs: number;
  /** The fields that a reply must have, by its type. With WHOLE_RESULT among them, `invoke` may return any JSON value. */
  replyFields: Record<string, string[]>;
  /** Whether requests change nothing, by their type. For those not listed, the type decides. */
  readOnly: Record<string, boolean>;
  /** The error codes to which the system file gives a meaning. */
  ownCodes: readonly number[];
  notify(notice: AdapterNotice): void;
  /** Gets each error that `invoke` throws, even after its deadline. */
  onError?(error: unknown, client: string): void;
}

/**
 * Returns the function that turns a client's request into the body of its reply. It never rejects. After a mistake there is
 * no reply, because the checkers would hold an error against the servers.
 */
export function createRequestHandler(
  adapter: Adapter,
  { member, cluster, timeoutMs, replyFields, readOnly, ownCodes, notify, onError }: RequestHandlerOptions,
) {
  let connections = new Map<string, Promise<unknown>>();
  /** The member that each client last said it uses. */
  const asked = new Map<string, AskedMember>();
  const served = new Set<string>();
  const onMistake = (text: string) => notify({ adapter: 'mistake', text });
  const close = (opening: Promise<unknown>) =>
    opening.then(
      (connection) =>
        attempt(() => adapter.close?.(connection)).catch(
          (error) => isAdapterMistake(error) && onMistake(describeAdapterError(error)),
        ),
      () => {},
    );

  /** A connection that is in use is closed when its request ends. */
  async function closeConnections(): Promise<void> {
    const closing = Promise.all([...connections.values()].map(close));
    connections = new Map();
    await withDeadline(closing, performance.now() + timeoutMs, 'close').catch(() => {});
  }

  async function handle(client: string, request: { type: string } & Fields): Promise<Fields | undefined> {
    const connectionsAtStart = connections;
    const deadline = performance.now() + timeoutMs;
    const { type } = request;
    // A request without effects cannot have an unknown outcome.
    const isRead = !isUpdate(
      { do: type, ops: request.txn },
      Object.hasOwn(readOnly, type) ? readOnly[type] : undefined,
    );
    const route: BrokerRoute = {
      client,
      asks: (other) => void asked.set(client, nameMember(other, cluster)),
      asksBroker: (inbox) => void asked.set(client, { inbox }),
    };
    if (!connections.has(client)) asked.set(client, member.name);
    const withRoute = (reply: Fields) =>
      asked.get(client) === member.name ? reply : { ...reply, [ASKED_MEMBER]: asked.get(client) };
    // A connection is taken while it is in use, because a client that has given up may already send its next request.
    const opening = connections.get(client) ?? attempt(() => adapter.open(member, cluster, route));
    connections.delete(client);
    const fetches: FetchOutcomes = [];
    let isSent = false;
    try {
      const connection = await withDeadline(opening, deadline, 'open');
      isSent = true;
      const invoke = () => adapter.invoke(connection, request, cluster, route);
      const result = attempt(() => collectFetches(fetches, invoke));
      result.catch((error) => onError?.(error, client));
      const reply = toReply(type, await withDeadline(result, deadline, 'invoke'), replyFields, ownCodes);
      const isUnknown = reply.type === 'error' && reply.code === ERROR_CODES.crash.code;
      if (isRead && isUnknown) reply.code = ERROR_CODES.temporarilyUnavailable.code;
      if (reply.type !== 'error' && addIfAbsent(served, type)) notify({ adapter: 'served', type });
      if (isUnknown || connections.has(client) || connections !== connectionsAtStart) close(opening);
      else connections.set(client, opening);
      // The code of a read no longer shows that its outcome was unknown.
      const facts =
        reply.type === 'error'
          ? { ...(isRead && isUnknown && { [THROWN]: 'error' }), ...listErrorFacts(fetches) }
          : listResultFacts(fetches);
      return withRoute({ ...reply, ...facts });
    } catch (error) {
      close(opening);
      const text = describeAdapterError(error);
      if (isAdapterMistake(error)) return void onMistake(text);
      if (error instanceof ReplyLimitError) return void notify({ adapter: 'limit', type, text });
      if (isSuspectError(error) && !served.has(type)) notify({ adapter: 'suspect', type, text });
      const leftMs = deadline - performance.now();
      if (leftMs > PAUSE_AFTER_EXCEPTION_MS) await sleep(PAUSE_AFTER_EXCEPTION_MS);
      const mayHaveEffect = isSent && !isRead && !(error instanceof UnsentRequestError);
      const { code } = mayHaveEffect ? ERROR_CODES.crash : ERROR_CODES.temporarilyUnavailable;
      return withRoute({
        type: 'error',
        code,
        text,
        ...(leftMs < timeoutMs * LAST_SHARE && {
          [TIMED_OUT]: true,
          ...(error instanceof ConsoleError && { [UNMATCHED]: true }),
        }),
        ...listErrorFacts(fetches, error ?? text),
      });
    }
  }

  return Object.assign(handle, { closeConnections });
}

function nameMember(given: AdapterMember | string, { members, groups }: AdapterCluster): string {
  const name = typeof given === 'string' ? given : given?.name;
  if ([members, ...Object.values(groups)].flat().some((member) => member.name === name)) return name;
  throw new AdapterMistakeError(`"asks" needs a member or its name, but got ${inspect(given, { depth: 0 })}`);
}

export const ENVELOPE_FIELDS = ['type', 'msg_id', 'in_reply_to'];

function toReply(
  type: string,
  result: unknown,
  replyFields: Record<string, string[]>,
  ownCodes: readonly unknown[],
): Fields {
  const invalid = (expected: string) => {
    // A shortened string could end in a part of a secret, which would not be masked.
    const shown = inspect(result, { breakLength: Infinity, maxArrayLength: 5, maxStringLength: null, depth: 1 });
    return new AdapterMistakeError(`for a ${type}, "invoke" must return ${expected}, but it returned ${shown}`);
  };
  const required = replyFields[`${type}_ok`] ?? [];
  // Rules would see it as {}. Without rules, an update may need no result.
  if (required.includes(WHOLE_RESULT) && Object(result)[Symbol.toStringTag] === 'Response')
    throw invalid('the body of a response, as from response.json()');
  const isObject = typeof (result ?? {}) === 'object' && !Array.isArray(result);
  if (!isObject && !required.includes(WHOLE_RESULT))
    throw invalid('nothing, or an object with the fields of the reply, such as {value: 1}');
  const { error, text, ...fields } = ((isObject && result) || {}) as Fields;
  if (error !== undefined) {
    if (AMBIGUOUS_CODES.includes(error) && !ownCodes.includes(error))
      return { type: 'error', code: ERROR_CODES.crash.code, text: String(text ?? `the driver's code ${error}`) };
    const code = NAMED_ERRORS.get(error) ?? error;
    if (!Number.isInteger(code)) throw invalid("an error as 'failed', as 'unknown' or as a code, such as {error: 30}");
    return { type: 'error', code, ...(text !== undefined && { text: String(text) }) };
  }
  const isLossy = !isObject || result === null || ENVELOPE_FIELDS.some((name) => name in fields);
  if (isLossy && required.includes(WHOLE_RESULT)) fields[WHOLE_RESULT] = result;
  const missing = required.find(
    (name) => name !== WHOLE_RESULT && (name === 'text' ? text : fields[name]) === undefined,
  );
  if (missing !== undefined) throw invalid(`an object with the field "${missing}"`);
  try {
    return parseExactJson(stringifyExactJson({ ...fields, text, type: `${type}_ok` }));
  } catch {
    throw invalid('only JSON values');
  }
}

/** Returns one line. `fetch` and `Promise.any` keep the useful part in a nested error. */
export function describeAdapterError(error: unknown): string {
  const { message = String(error), cause, errors } = Object(error);
  const inner = cause ?? errors?.find?.((one: unknown) => one !== undefined);
  const text = [message, inner && (inner.message ?? inner)].filter(Boolean).join(': ');
  // An error with a cause comes from a library, such as the TypeError of a failed `fetch`.
  return truncateText(text.replace(/\s+/g, ' '), 500) + (cause === undefined ? locate(error) : '');
}

/** Returns the file and line of what may be a programming error, such as " (etcd.mjs:12)", or else nothing. */
function locate(error: unknown): string {
  if (![TypeError, ReferenceError, RangeError, SyntaxError].some((type) => error instanceof type)) return '';
  const frame = listStackFrames(error).find(({ file }) => isUsersFile(file));
  return frame === undefined ? '' : ` (${basename(frame.file)}:${frame.line})`;
}

async function attempt<Value>(work: () => Awaitable<Value>): Promise<Value> {
  return work();
}

/** Rejects at `deadline`, which is a value of `performance.now()`. */
export function withDeadline<Value>(work: Promise<Value>, deadline: number, what: string): Promise<Value> {
  let timer: NodeJS.Timeout;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new DeadlineError(`${what} timed out`)), Math.max(0, deadline - performance.now()));
  });
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}
