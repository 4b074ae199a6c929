/** The parts of RFC 6265 that apply to one site under test. */

export interface SessionCookie {
  name: string;
  path: string;
  /** Set if the server has named no path. */
  hasDefaultPath?: boolean;
  /** Null if the server has deleted it. */
  value: string | null;
}

/**
 * `target` is the path and query of the request. `Secure` and `Domain` describe the production site, so they are
 * ignored. A cookie whose expiry lies in the future is kept for good, and the server must reject it if it has expired.
 */
export function parseSetCookie(header: string, target: string, now: number): SessionCookie {
  const pairs = header.split(';').map((part) => part.split(/=(.*)/).map((text) => text.trim()));
  const [name, value] = pairs[0];
  const attributes = Object.fromEntries(pairs.slice(1).map(([key, text]) => [key.toLowerCase(), text]));
  const { path, expires = '', 'max-age': maxAge } = attributes;
  const isDeleted = maxAge ? Number(maxAge) <= 0 : Date.parse(expires) <= now;
  const scope = path?.startsWith('/') ? { path } : { path: findDefaultPath(target), hasDefaultPath: true };
  return { name, ...scope, value: isDeleted ? null : (value ?? null) };
}

const pathOf = (target: string) => target.split('?', 1)[0];

function findDefaultPath(target: string): string {
  const path = pathOf(target);
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

function appliesTo({ path }: SessionCookie, target: string): boolean {
  return `${pathOf(target)}/`.startsWith(path.replace(/\/?$/, '/'));
}

export function listCookiePairs(cookies: readonly SessionCookie[], target: string): string[] {
  return cookies
    .filter((cookie) => appliesTo(cookie, target))
    .sort((a, b) => b.path.length - a.path.length)
    .map(({ name, value }) => `${name}=${value}`);
}

/** Returns advice for a denied request, if a cookie was not sent with it only because the server had set no path. */
export function explainWithheldCookie(cookies: readonly SessionCookie[], target: string): string | undefined {
  const withheld = cookies.find((cookie) => cookie.hasDefaultPath && !appliesTo(cookie, target));
  if (withheld === undefined) return undefined;
  const { name, path } = withheld;
  return `The cookie ${name} was set without a Path, so it is sent only to ${path} and below, as in a browser. If it is needed elsewhere, set it with Path=/, or add: requests: {headers: {Cookie: "${name}={cookie.${name}}"}}`;
}
