import type { NatsCredentials } from './client.js';

/** Interchangeable servers of one NATS cluster, and the credentials for them. */
export interface BrokerAddress {
  /** URLs without credentials, such as `nats://127.0.0.1:4222`. */
  servers: readonly string[];
  credentials: NatsCredentials | undefined;
}

const HOST = /^([\p{L}\p{N}_.-]+|\[[\da-f:.]+\])(:\d*)?\/?$/iu;

/**
 * Parses `nats://user:password@host:port,nats://host:port`. As in NATS clients, the first credentials apply to all
 * servers, a user without a password is a token, and `tls://` requires TLS. A login ends at the last `@`, so a password
 * need not be escaped. Throws an error that gives the expected format, and does not quote the text.
 */
export function parseBrokerAddress(text: string): BrokerAddress {
  const servers: string[] = [];
  let login: string | undefined;
  for (const url of text.trim().split(/\s*,\s*(?=(?:nats|tls):\/\/)/)) {
    const [, scheme, ownLogin, hosts] = /^(nats|tls):\/\/(?:(.*)@)?(.*)$/s.exec(withoutRepeatedLogin(url)) ?? [];
    login ??= ownLogin;
    for (const host of (hosts ?? '').split(',').map((part) => part.trim())) {
      const server = `${scheme}://${host.replace(/\/$/, '')}`;
      if (!HOST.test(host) || !URL.canParse(server))
        throw new Error('invalid broker: expected "embedded", "server" or a URL such as nats://127.0.0.1:4222');
      servers.push(server);
    }
  }
  return { servers, credentials: login === undefined ? undefined : parseCredentials(login) };
}

/** A list may repeat the login without the scheme: `nats://token@a,token@b`. */
function withoutRepeatedLogin(url: string): string {
  const [, login] = /\/\/([^@]*@)/.exec(url) ?? [];
  return login === undefined ? url : url.replaceAll(`,${login}`, ',');
}

function parseCredentials(login: string): NatsCredentials {
  const colon = login.indexOf(':');
  if (colon < 0) return { user: percentDecode(login) };
  return { user: percentDecode(login.slice(0, colon)), password: percentDecode(login.slice(colon + 1)) };
}

/** Users often paste a password without escaping it, so text with an invalid percent escape is taken literally. */
function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
