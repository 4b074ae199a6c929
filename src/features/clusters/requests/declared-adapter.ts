import { once } from 'node:events';
import { connect } from 'node:net';
import { isRefusedResult } from '../../../../checkers/evidence/calls/classify-reply.js';
import { findReportedError, listErrorsIn } from '../../../history/error-table.js';
import { GIVEN_CLIENT, userOfArguments } from '../../../history/event.js';
import { unwrapResult } from '../../../history/references.js';
import type {
  Adapter,
  AdapterCluster,
  AdapterMember,
  AdapterRequest,
  AdapterRoute,
  BrokerRoute,
} from '../adapter/adapter.js';
import type { AdapterNotice } from '../adapter/api/adapter-protocol.js';
import type { DeclaredRequest, RequestConventions } from '../adapter/api/requests.js';
import { sendWithRetries } from './attempts.js';
import { buildDeclaredRequest } from './build-request.js';
import { explainWithheldCookie } from './cookies.js';
import { pickReplyHeaders, sendHttpRequest } from './http.js';
import { type BrokerConnections, sendNatsRequest } from './nats.js';
import { toNatsResult, toStatusResult } from './replies.js';
import type { RequestSessions } from './sessions.js';

/**
 * An adapter is the code that sends a client's operations to the system under test. This one needs no code from the
 * user: it sends the operations that the system file declares, such as `book: {http: POST /bookings}`. It fills in the
 * template, sends the request with retries, remembers cookies and the results of `given`, and turns the reply into a
 * result.
 */

interface Connection {
  member: AdapterMember;
  brokers: BrokerConnections;
  /** What the user's adapter has opened. */
  userConnection: unknown;
  /**
   * Whether the latest request went to a broker or to a member of another group, so that the route has announced that
   * instead of this member.
   */
  isDiverted?: boolean;
}

export interface DeclaredAdapterOptions {
  requests: Record<string, DeclaredRequest>;
  sessions: RequestSessions;
  timeoutMs: number;
  conventions: RequestConventions;
  notify(notice: AdapterNotice): void;
}

const DENYING_STATUSES = [401, 403];

/** Returns the adapter for the operations with `http` or `nats`. The user's adapter, if there is one, supplies everything else. */
export function createDeclaredAdapter(
  { requests, sessions, timeoutMs, conventions, notify }: DeclaredAdapterOptions,
  userAdapter?: Adapter,
): Adapter<Connection> {
  async function send(connection: Connection, request: AdapterRequest, cluster: AdapterCluster, route: BrokerRoute) {
    const { client } = route;
    const declared = requests[request.type];
    const { method, envelope } = declared;
    const server = chooseServer(declared, connection.member, cluster);
    const host = server.host;
    const port = declared.port ? server.ports[declared.port] : 0;
    const user = userOfArguments(request);
    const listCookies = () => sessions.cookiesOf(client, user);
    const scope = {
      client,
      user,
      listUsers: sessions.listUsers,
      config: cluster.config,
      cookies: listCookies(),
      results: sessions.givenResults(user),
    };
    const built = buildDeclaredRequest(declared, request, scope);
    connection.isDiverted = server !== connection.member;
    if (connection.isDiverted && method !== undefined) route.asks(server);

    async function sendOnNats(signal: AbortSignal) {
      const url = port ? `nats://${host}:${port}` : server.url!;
      // Without a group, the member is itself the broker.
      const isBrokered = server !== connection.member;
      if (isBrokered) route.asksBroker?.();
      const reply = await sendNatsRequest(connection.brokers, url, built, signal);
      if (isBrokered) route.asksBroker?.(reply.inbox);
      const result = toNatsResult(reply, envelope);
      remember(route, request, unwrapResult(result));
      return result;
    }

    async function sendOnHttp(signal: AbortSignal) {
      const reply = await sendHttpRequest({
        ...built,
        ...{ method: method!, host, port, signal, listCookies, isGiven: client === GIVEN_CLIENT },
        onCookie: (cookie) => client && sessions.record({ client, user, cookie }),
      });
      const { status, headers, body } = reply;
      // An attempt that has failed may be repeated, and must not supply the placeholders of the next.
      if (status < 400) remember(route, request, { status, headers, body });
      if (DENYING_STATUSES.includes(status) && built.headers.cookie === undefined) {
        const advice = explainWithheldCookie(scope.cookies, reply.target) ?? explainMissingUser(client, user);
        if (advice)
          notify({ adapter: 'note', text: `"${request.type}" was denied with the status ${status}. ${advice}` });
      }
      const recorded = pickReplyHeaders(reply, conventions.recordedHeaders[request.type]);
      return { ...toStatusResult(status, body), ...(recorded && { headers: recorded }) };
    }

    // A probe is repeated anyway, and long pauses would delay the start.
    const spread = client !== undefined;
    const settings = { totalMs: timeoutMs, spread, isRefusal: createRefusalTest(request.type, conventions) };
    return sendWithRetries(declared, settings, method === undefined ? sendOnNats : sendOnHttp);
  }

  function explainMissingUser(client: string | undefined, user: string | undefined): string | undefined {
    const [example] = client === undefined || user !== undefined ? [] : sessions.listUsers();
    return example && `It has no user, and so none of their sessions. If it needs one, add: user: ${example}`;
  }

  function remember({ client }: AdapterRoute, request: AdapterRequest, result: unknown): void {
    if (client === GIVEN_CLIENT) sessions.record({ operation: request.type, user: userOfArguments(request), result });
  }

  return {
    ...(userAdapter && copyExports(userAdapter)),
    async prepare(cluster) {
      for (const declared of Object.values(requests).filter(isFirstAtItsPort))
        for (const member of cluster.members) await requireListener(chooseServer(declared, member, cluster), declared);
      await userAdapter?.prepare?.(cluster);
    },
    open: async (member, ...rest) => ({
      member,
      brokers: new Map(),
      userConnection: await userAdapter?.open(member, ...rest),
    }),
    async invoke(connection, request, cluster, route) {
      if (connection.isDiverted) route.asks(connection.member);
      connection.isDiverted = false;
      if (Object.hasOwn(requests, request.type)) return send(connection, request, cluster, route);
      const result = await userAdapter!.invoke(connection.userConnection, request, cluster, route);
      remember(route, request, result);
      return result;
    },
    close: (connection) =>
      Promise.all([
        ...[...connection.brokers.values()].map((one) => one.close()),
        userAdapter?.close?.(connection.userConnection),
      ]),
  };
}

/** An error in the body of a reply, as in GraphQL, is no success either. */
function createRefusalTest(operation: string, { errorFields }: RequestConventions) {
  return (result: Record<string, unknown>) =>
    isRefusedResult(result) ||
    findReportedError(result) !== undefined ||
    listErrorsIn(result, errorFields?.[operation] ?? []).length > 0;
}

/**
 * Copies the hooks of the user's adapter. They may be the methods of a class, which `Object.keys` does not list and
 * which need their `this`.
 */
function copyExports(userAdapter: Adapter): object {
  const entries = [...Object.keys(userAdapter), 'recovered', 'leader', 'actions', 'leave', 'join'].map((name) => {
    const value = Reflect.get(userAdapter, name);
    return [name, typeof value === 'function' ? value.bind(userAdapter) : value];
  });
  return Object.fromEntries(entries);
}

function chooseServer({ group }: DeclaredRequest, member: AdapterMember, { groups }: AdapterCluster): AdapterMember {
  return group === undefined ? member : groups[group][member.index % groups[group].length];
}

function isFirstAtItsPort({ group, port }: DeclaredRequest, index: number, all: readonly DeclaredRequest[]): boolean {
  return port !== undefined && index === all.findIndex((other) => other.group === group && other.port === port);
}

/**
 * Throws unless the port accepts connections. A probe would not suffice: a system may have no read to probe with, and a
 * probe reaches only one of its services.
 */
async function requireListener({ name, host, ports }: AdapterMember, { port }: DeclaredRequest): Promise<void> {
  const socket = connect(ports[port!], host);
  try {
    await once(socket, 'connect');
  } catch (cause) {
    throw new Error(`${name} must listen on {port.${port}}, at {host} or at all addresses`, { cause });
  } finally {
    socket.destroy();
  }
}
