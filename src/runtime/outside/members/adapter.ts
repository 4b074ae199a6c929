import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { ERROR_CODES } from '../../../history/error-codes.js';
import { redactSecrets } from '../../../support/redact.js';
import type { Cluster, Member } from '../../node-api/members.js';

type Awaitable<Value> = Value | Promise<Value>;
type Fields = Record<string, unknown>;

/** A client's request, such as `{type: 'write', key: 1, value: 4}`. */
// biome-ignore lint/suspicious/noExplicitAny: the fields depend on the workload.
export type AdapterRequest = { type: string } & Record<string, any>;

/** The module that connects Touchstone's clients to a cluster. See docs/clusters.md. */
export interface Adapter<Connection = unknown> {
  /** Connects one client to its member. */
  open(member: Member, cluster: Cluster): Awaitable<Connection>;
  /**
   * Performs one request and returns the fields of the reply, or `{error: CODE}` if the outcome is known to be an error. An
   * exception leaves the outcome unknown, and closes the connection.
   */
  invoke(connection: Connection, request: AdapterRequest, cluster: Cluster): Awaitable<unknown>;
  close?(connection: Connection): Awaitable<unknown>;
  /** Creates the schema. It is repeated until it does not throw. */
  prepare?(cluster: Cluster): Awaitable<unknown>;
  /** Throws unless the whole cluster serves requests. The default opens a connection to each member. */
  recovered?(cluster: Cluster): Awaitable<unknown>;
  /** Returns the member that leads now, or its name. */
  leader?(cluster: Cluster): Awaitable<Member | string | undefined>;
}

export type AdapterHook = 'prepare' | 'recovered' | 'leader';

/** Without this pause, the clients of a member that is down would fill the history with refused connections. */
const PAUSE_AFTER_ERROR_MS = 100;

/** `invoke` has returned something that is not a reply. */
class InvalidReplyError extends Error {}

/**
 * Returns whether an error proves a mistake in the adapter. A TypeError does not: `fetch` reports a broken connection with
 * one, and so does code that reads a field which a server's error response lacks.
 */
export function isAdapterMistake(error: unknown): boolean {
  return error instanceof InvalidReplyError || error instanceof ReferenceError;
}

export interface RequestHandlerOptions {
  member: Member;
  cluster: Cluster;
  timeoutMs: number;
  /** The fields that a reply must have, by its type. */
  replyFields: Record<string, string[]>;
  /** What no error text may contain. */
  secrets: readonly string[];
  /** Called with a message for the user if the adapter is at fault, which says nothing about the servers. */
  onMistake(problem: string): void;
}

/**
 * Returns the function that turns a client's request into the body of its reply. It never rejects. After a mistake there is
 * no reply, because the checkers would hold an error against the servers.
 */
export function createRequestHandler(
  adapter: Adapter,
  { member, cluster, timeoutMs, replyFields, secrets, onMistake }: RequestHandlerOptions,
) {
  const connections = new Map<string, Promise<unknown>>();
  const close = (opening: Promise<unknown>) =>
    void opening.then(
      (connection) =>
        attempt(() => adapter.close?.(connection)).catch(
          (error) => isAdapterMistake(error) && onMistake(describeAdapterError(error, secrets)),
        ),
      () => {},
    );

  return async (client: string, request: { type: string } & Fields): Promise<Fields | undefined> => {
    const deadline = performance.now() + timeoutMs;
    const isRead = isReadOnly(request);
    // A connection is taken while it is in use, because a client that has given up may already send its next request.
    const opening = connections.get(client) ?? attempt(() => adapter.open(member, cluster));
    connections.delete(client);
    let isSent = false;
    try {
      const connection = await withDeadline(opening, deadline, 'open');
      isSent = true;
      const result = attempt(() => adapter.invoke(connection, request, cluster));
      const reply = toReply(request.type, await withDeadline(result, deadline, 'invoke'), replyFields);
      if (typeof reply.text === 'string') reply.text = redactSecrets(reply.text, secrets);
      if (connections.has(client)) close(opening);
      else connections.set(client, opening);
      return reply;
    } catch (error) {
      close(opening);
      const text = describeAdapterError(error, secrets);
      if (isAdapterMistake(error)) return void onMistake(text);
      if (performance.now() + PAUSE_AFTER_ERROR_MS < deadline) await sleep(PAUSE_AFTER_ERROR_MS);
      const { code } = isSent && !isRead ? ERROR_CODES.crash : ERROR_CODES.temporarilyUnavailable;
      return { type: 'error', code, text };
    }
  };
}

function toReply(type: string, result: unknown, replyFields: Record<string, string[]>): Fields {
  const invalid = (expected: string) => {
    // A shortened string could end in a part of a secret, which would not be masked.
    const shown = inspect(result, { breakLength: Infinity, maxArrayLength: 5, maxStringLength: null, depth: 1 });
    return new InvalidReplyError(`for a ${type}, "invoke" must return ${expected}, but it returned ${shown}`);
  };
  if (typeof (result ?? {}) !== 'object' || Array.isArray(result))
    throw invalid('nothing, or an object with the fields of the reply, such as {value: 1}');
  const { error, text, ...fields } = (result ?? {}) as Fields;
  if (error !== undefined) {
    if (!Number.isInteger(error)) throw invalid('an error as a code, such as {error: 30}');
    return { type: 'error', code: error, ...(text !== undefined && { text: String(text) }) };
  }
  const missing = replyFields[`${type}_ok`]?.find((name) => (name === 'text' ? text : fields[name]) === undefined);
  if (missing !== undefined) throw invalid(`an object with the field "${missing}"`);
  try {
    return JSON.parse(JSON.stringify({ ...fields, text, type: `${type}_ok` }));
  } catch {
    throw invalid('only JSON values (convert a BigInt with Number)');
  }
}

/** A request without effects cannot have an unknown outcome. */
function isReadOnly({ type, txn }: { type: string } & Fields): boolean {
  if (type === 'txn') return Array.isArray(txn) && txn.every((step) => step?.[0] === 'r');
  return type === 'read' || type === 'balance';
}

/** Calls a hook, or its default. For `leader`, the result is a member's name. */
export async function callAdapterHook(adapter: Adapter, hook: AdapterHook, cluster: Cluster): Promise<unknown> {
  if (hook === 'leader') {
    const leader = await adapter.leader?.(cluster);
    return typeof leader === 'string' ? leader : leader?.name;
  }
  if (hook === 'prepare' || adapter.recovered !== undefined) return void (await adapter[hook]?.(cluster));
  for (const member of cluster.members) {
    const connection = await adapter.open(member, cluster);
    attempt(() => adapter.close?.(connection)).catch(() => {});
  }
  return undefined;
}

/** Returns one line without the secrets. `fetch` and `Promise.any` keep the useful part in a nested error. */
export function describeAdapterError(error: unknown, secrets: readonly string[] = []): string {
  const { message = String(error), cause, errors } = Object(error);
  const inner = cause ?? errors?.find?.((one: unknown) => one !== undefined);
  const text = [message, inner && (inner.message ?? inner)].filter(Boolean).join(': ');
  // An error with a cause comes from a library, such as the TypeError of a failed `fetch`.
  return redactSecrets(text, secrets).replace(/\s+/g, ' ').slice(0, 500) + (cause === undefined ? locate(error) : '');
}

/** Returns the file and line of what may be a programming error, such as " (etcd.mjs:12)", or else nothing. */
function locate(error: unknown): string {
  if (![TypeError, ReferenceError, RangeError, SyntaxError].some((type) => error instanceof type)) return '';
  const frames = [...String((error as Error).stack).matchAll(/^ +at (?:.*? \()?(?:async )?(.+):(\d+):\d+\)?$/gm)];
  const frame = frames.find(([, file]) => /^(file:|\/)/.test(file!) && !file!.includes('/node_modules/'));
  return frame === undefined ? '' : ` (${basename(frame[1]!)}:${frame[2]})`;
}

async function attempt<Value>(work: () => Awaitable<Value>): Promise<Value> {
  return work();
}

/** Rejects at `deadline`, which is a value of `performance.now()`. */
export function withDeadline<Value>(work: Promise<Value>, deadline: number, what: string): Promise<Value> {
  let timer: NodeJS.Timeout;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${what} timed out`)), deadline - performance.now());
  });
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}
