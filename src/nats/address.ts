import type { NatsCredentials } from './client.js';

/** Interchangeable servers of one NATS cluster, and the credentials for them. */
export interface BrokerAddress {
  /** URLs without credentials, such as `nats://127.0.0.1:4222`. */
  servers: readonly string[];
  credentials: NatsCredentials | undefined;
}

const EXPECTED = 'expected "embedded", "server" or a URL such as nats://user:password@127.0.0.1:4222';

/**
 * Parses `nats://user:password@host:port,nats://host:port`. As in NATS clients, the first server's credentials apply to
 * all, a user without a password is a token, and `tls://` requires TLS. Throws an error that gives the expected format.
 */
export function parseBrokerAddress(text: string): BrokerAddress {
  const parts = text.split(',').map((part) => /^(?:(nats|tls):\/\/)?(?:([^@]*)@)?([^@/?#\s]+)\/?$/.exec(part.trim()));
  const [first] = parts;
  if (first?.[1] === undefined || parts.includes(null)) throw new Error(`invalid broker "${text}": ${EXPECTED}`);
  const [, scheme, login] = first;
  const servers = parts.map((part) => `${part![1] ?? scheme}://${part![3]}`);
  if (!servers.every((server) => URL.canParse(server))) throw new Error(`invalid broker "${text}": ${EXPECTED}`);
  return { servers, credentials: login === undefined ? undefined : parseCredentials(login) };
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
