/**
 * Sends one HTTP request for a client, with its cookies. A redirect is followed if it asks for the same request at
 * another path. A redirect to the login page is reported as 401, because the request would otherwise count as
 * acknowledged.
 *
 * This uses node:http, because `fetch` resolves `%2E%2E`, refuses some ports and cannot set `Host`. Each request has
 * its own connection, so none fails because the server has just closed an idle one.
 */
import { type IncomingHttpHeaders, request } from 'node:http';
import { UnsentRequestError } from '../adapter/adapter.js';
import { ANY_ORIGIN, type BuiltRequest } from './build-request.js';
import { listCookiePairs, parseSetCookie, type SessionCookie } from './cookies.js';
import { createBodyLimitError, decodeHttpBody, MAX_HTTP_BODY_BYTES } from './http-body.js';
import { createReplyError, parseReplyBody, readErrorPage } from './replies.js';

export interface HttpCall extends BuiltRequest {
  method: string;
  host: string;
  port: number;
  /** Whether the request is part of `given`, which prepares the state. */
  isGiven: boolean;
  signal: AbortSignal;
  listCookies(): SessionCookie[];
  onCookie(cookie: SessionCookie): void;
}

export interface HttpReply {
  /** That of the last request, after any redirects. */
  target: string;
  status: number;
  headers: IncomingHttpHeaders;
  body: unknown;
}

const MAX_REDIRECTS = 5;

/** Follows the redirects that ask for the same request at another path. Others, such as a 302 after a form, are returned. */
export async function sendHttpRequest(call: HttpCall, redirects = 0): Promise<HttpReply> {
  // Frameworks that check the host accept this name in development.
  const { host = `localhost:${call.port}` } = call.headers;
  const cookie = [call.headers.cookie ?? [], listCookiePairs(call.listCookies(), call.target)].flat().join('; ');
  const reply = await fetchReply({ ...call, headers: { ...call.headers, host, ...(cookie && { cookie }) } });
  const { status } = reply;
  const { location, date = '', 'set-cookie': cookies = [] } = reply.headers;
  for (const header of cookies) call.onCookie(parseSetCookie(header, call.target, Date.parse(date) || Date.now()));
  if (status < 300 || status >= 400 || location === undefined) return reply;
  const base = new URL(`http://${host}${call.target}`);
  const next = URL.canParse(location, base.href) ? new URL(location, base) : undefined;
  if (next !== undefined && demandsLogin(call, base, next))
    return { ...reply, status: 401, body: `${status} to the login page ${next.pathname}` };
  const isMoved = status === 307 || status === 308 || (status === 301 && call.method === 'GET');
  // Each member has its own address, so a page of the same server is named by its path.
  const ownPage = next?.origin === base.origin && next.href.slice(next.origin.length);
  if (!isMoved) return ownPage ? { ...reply, headers: { ...reply.headers, location: ownPage } } : reply;
  if (next?.origin !== base.origin) {
    if (call.method === 'GET') return reply;
    // The server has left the update to another, so this is no acknowledgment.
    throw createReplyError(status, `to ${location}, which is not followed`);
  }
  if (redirects === MAX_REDIRECTS) throw createReplyError(undefined, `${status} in a loop at ${next.pathname}`);
  return sendHttpRequest({ ...call, target: next.pathname + next.search }, redirects + 1);
}

const LOGIN_PAGE = /\/(?:(?:log|sign)[-_]?in|sessions?\/new)(?:\.\w+)?\/?$/i;
/** These may lead to the login page when they succeed. */
const ACCOUNT_PAGE = /\b(?:(?:log|sign)[-_]?(?:in|out)|sessions?\/new|confirm|verify|activate)/i;

/**
 * Returns whether a redirect means that the client must log in first. A form, as for signing up, may also end at the
 * login page when it succeeds. But only a denied request is named there as the page to return to, as in
 * `/login?next=/bookings`.
 */
function demandsLogin({ method, isGiven }: HttpCall, from: URL, to: URL): boolean {
  if (!LOGIN_PAGE.test(to.pathname) || LOGIN_PAGE.test(from.pathname)) return false;
  // A GET of `given` may be sent only to obtain a cookie, so its redirect is no failure.
  if (method === 'GET' && isGiven) return false;
  const leadsBack = [...to.searchParams.values()].some(
    (value) => value.replace(from.origin, '').split('?')[0] === from.pathname,
  );
  return leadsBack || (method === 'GET' && !ACCOUNT_PAGE.test(from.pathname));
}

/**
 * Returns the headers of a reply that references name, in any case, or undefined if none is needed. A redirect always needs its Location,
 * because only that tells a page of success from an error page. A relative Location would be useless without its request.
 */
export function pickReplyHeaders(
  { target, status, headers }: HttpReply,
  referenced: readonly string[],
): Record<string, unknown> | undefined {
  const all = { ...headers };
  const { location } = headers;
  const isRedirect = status >= 300 && status < 400 && location !== undefined;
  const isReferenced = referenced.some((name) => name.toLowerCase() === 'location');
  const names = isRedirect && !isReferenced ? [...referenced, 'location'] : referenced;
  if (names.length === 0) return undefined;
  const base = ANY_ORIGIN + target;
  if (location !== undefined && !location.startsWith('/') && !URL.canParse(location) && URL.canParse(location, base))
    all.location = new URL(location, base).href.replace(ANY_ORIGIN, '');
  const present = names.filter((name) => Object.hasOwn(all, name.toLowerCase()));
  return Object.fromEntries(present.map((name) => [name, all[name.toLowerCase()]]));
}

async function fetchReply(call: HttpCall): Promise<HttpReply> {
  const { status, headers, bytes } = await transfer(call);
  const text = decodeHttpBody(bytes, headers);
  const isErrorPage = status >= 400 && /^\s*<(!doctype )?html/i.test(text);
  const body = parseReplyBody(isErrorPage ? readErrorPage(text) : text, headers['content-type']);
  return { target: call.target, status, headers, body };
}

function transfer({ method, host, port, target: path, headers, payload, signal }: HttpCall) {
  return new Promise<Pick<HttpReply, 'status' | 'headers'> & { bytes: Buffer }>((resolve, reject) => {
    const outgoing = request({ method, host, port, path, headers, signal, agent: false }, (incoming) => {
      const chunks: Buffer[] = [];
      let size = 0;
      incoming.on('error', reject);
      incoming.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        size += chunk.length;
        if (size <= MAX_HTTP_BODY_BYTES) return;
        reject(createBodyLimitError());
        incoming.destroy();
      });
      incoming.on('end', () =>
        resolve({ status: incoming.statusCode!, headers: incoming.headers, bytes: Buffer.concat(chunks) }),
      );
    });
    outgoing.on('error', (error: NodeJS.ErrnoException) =>
      reject(error.code === 'ECONNREFUSED' ? new UnsentRequestError(error.message) : error),
    );
    // Node.js would omit it for a DELETE.
    if (payload !== undefined) outgoing.setHeader('content-length', Buffer.byteLength(payload));
    outgoing.end(payload);
  });
}
