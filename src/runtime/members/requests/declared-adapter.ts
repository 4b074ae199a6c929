import { once } from 'node:events';
import { connect } from 'node:net';
import { GIVEN_CLIENT } from '../../../history/event.js';
import { unwrapResult } from '../../../history/references.js';
import type { Adapter, AdapterCluster, AdapterMember, AdapterRequest, AdapterRoute } from '../adapter/adapter.js';
import type { AdapterNotice } from '../api/adapter-protocol.js';
import type { DeclaredRequest, RequestConventions } from '../api/requests.js';
import { sendWithRetries } from './attempts.js';
import { buildDeclaredRequest } from './build-request.js';
import { explainWithheldCookie } from './cookies.js';
import { pickReplyHeaders, sendHttpRequest } from './http.js';
import { type BrokerConnections, sendNatsRequest } from './nats.js';
import { toNatsResult, toStatusResult } from './replies.js';
import type { RequestSessions } from './sessions.js';

interface Connection {
  member: AdapterMember;
  brokers: BrokerConnections;
  /** What the user's adapter has opened. */
  own: unknown;
  /** Whether the latest request went to a group. */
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
  own?: Adapter,
): Adapter<Connection> {
  async function send(connection: Connection, request: AdapterRequest, cluster: AdapterCluster, route: AdapterRoute) {
    const { client } = route;
    const declared = requests[request.type];
    const { method, envelope } = declared;
    const server = chooseServer(declared, connection.member, cluster);
    const host = server.host;
    const port = declared.port ? server.ports[declared.port] : 0;
    const listCookies = () => sessions.cookiesOf(client);
    const { filledKeys, spreadRetries, recordedHeaders } = conventions;
    const scope = {
      client,
      config: cluster.config,
      cookies: listCookies(),
      results: sessions.givenResults(),
      filledKeys,
    };
    const built = buildDeclaredRequest(declared, request, scope);
    connection.isDiverted = method !== undefined && server !== connection.member;
    if (connection.isDiverted) route.asks(server);

    async function sendOnNats(signal: AbortSignal) {
      const url = port ? `nats://${host}:${port}` : server.url!;
      const result = toNatsResult(await sendNatsRequest(connection.brokers, url, built, signal), envelope);
      remember(route, request, unwrapResult(result));
      return result;
    }

    async function sendOnHttp(signal: AbortSignal) {
      const reply = await sendHttpRequest({
        ...built,
        ...{ method: method!, host, port, signal, conventions, listCookies, isGiven: client === GIVEN_CLIENT },
        onCookie: (cookie) => client && sessions.record({ client, cookie }),
      });
      const { status, headers, body } = reply;
      // An attempt that has failed may be repeated, and must not supply the placeholders of the next.
      if (status < 400) remember(route, request, { status, headers, body });
      if (DENYING_STATUSES.includes(status) && built.headers.cookie === undefined) {
        const advice = explainWithheldCookie(scope.cookies, reply.target);
        if (advice)
          notify({ adapter: 'note', text: `"${request.type}" was denied with the status ${status}. ${advice}` });
      }
      const names = recordedHeaders[request.type];
      return { ...toStatusResult(status, body), ...(names.length > 0 && { headers: pickReplyHeaders(reply, names) }) };
    }

    // A probe is repeated anyway, and long pauses would delay the start.
    const schedule = { totalMs: timeoutMs, spread: spreadRetries && client !== undefined };
    return sendWithRetries(declared, schedule, method === undefined ? sendOnNats : sendOnHttp);
  }

  function remember({ client }: AdapterRoute, { type: operation }: AdapterRequest, result: unknown): void {
    if (client === GIVEN_CLIENT) sessions.record({ operation, result });
  }

  return {
    ...(own && copyExports(own)),
    async prepare(cluster) {
      for (const declared of Object.values(requests).filter(isFirstAtItsPort))
        for (const member of cluster.members) await requireListener(chooseServer(declared, member, cluster), declared);
      await own?.prepare?.(cluster);
    },
    open: async (member, ...rest) => ({ member, brokers: new Map(), own: await own?.open(member, ...rest) }),
    async invoke(connection, request, cluster, route) {
      if (connection.isDiverted) route.asks(connection.member);
      connection.isDiverted = false;
      if (Object.hasOwn(requests, request.type)) return send(connection, request, cluster, route);
      const result = await own!.invoke(connection.own, request, cluster, route);
      remember(route, request, result);
      return result;
    },
    close: (connection) =>
      Promise.all([...[...connection.brokers.values()].map((one) => one.close()), own?.close?.(connection.own)]),
  };
}

/** The functions may be the methods of a class. */
function copyExports(own: Adapter): object {
  const entries = [...Object.keys(own), 'recovered', 'leader', 'actions', 'leave', 'join'].map((name) => {
    const value = Reflect.get(own, name);
    return [name, typeof value === 'function' ? value.bind(own) : value];
  });
  return Object.fromEntries(entries);
}

function chooseServer({ group }: DeclaredRequest, member: AdapterMember, { groups }: AdapterCluster): AdapterMember {
  return group === undefined ? member : groups[group][member.index % groups[group].length];
}

function isFirstAtItsPort({ group, port }: DeclaredRequest, index: number, all: readonly DeclaredRequest[]): boolean {
  return port !== undefined && index === all.findIndex((other) => other.group === group && other.port === port);
}

/** A system may have no read to probe with, and a probe reaches only one of its services. */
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
