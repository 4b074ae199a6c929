import type { NatsConnection } from 'nats';
import { UnsentRequestError } from '../adapter/adapter.js';
import type { BuiltRequest } from './build-request.js';
import type { ReceivedNatsReply } from './replies.js';

/** The library must not reconnect, because it would then send requests that their client has already given up. */
export async function connectToNatsMember(url: string): Promise<NatsConnection> {
  const { connect } = await import('nats');
  const { host, username, password } = new URL(url);
  const user = decodeURIComponent(username);
  const pass = decodeURIComponent(password);
  const login = pass ? { user, pass } : user ? { token: user } : {};
  return connect({ servers: host, reconnect: false, ...login });
}

/** One client's connections, by their URLs. */
export type BrokerConnections = Map<string, NatsConnection>;

/** The caller's signal ends a request, so the library's own timer must not. */
const LIBRARY_TIMEOUT_MS = 2 ** 30;

/**
 * Sends one request on the client's connection to `url`, which is opened if needed. Throws UnsentRequestError if no
 * service can have received it.
 */
export async function sendNatsRequest(
  connections: BrokerConnections,
  url: string,
  { target, headers: fields, payload }: BuiltRequest,
  signal: AbortSignal,
): Promise<ReceivedNatsReply & { inbox: string }> {
  const { headers: createHeaders, ErrorCode } = await import('nats');
  let connection = connections.get(url);
  if (connection === undefined || connection.isClosed())
    connection = await connectToNatsMember(url).catch((error) => {
      throw new UnsentRequestError(`cannot connect to NATS: ${error.message}`);
    });
  if (signal.aborted) await connection.close();
  signal.throwIfAborted();
  // A connection that has stayed silent may be dead.
  signal.addEventListener('abort', () => void connection.close());
  connections.set(url, connection);
  const headers = createHeaders();
  for (const [name, value] of Object.entries(fields)) headers.set(name, value);
  const options = { timeout: LIBRARY_TIMEOUT_MS, ...(headers.keys().length > 0 && { headers }) };
  const reply = await connection.request(target, payload, options).catch((error) => {
    if (error.code === ErrorCode.NoResponders) throw new UnsentRequestError(`no responders on ${target}`);
    throw error.code === ErrorCode.Timeout ? new Error('the connection to NATS was closed') : error;
  });
  const read = (name: string) => reply.headers?.get(name) ?? '';
  return {
    inbox: reply.subject,
    text: reply.string(),
    errorCode: read('Nats-Service-Error-Code'),
    errorText: read('Nats-Service-Error'),
  };
}
