import type { NatsCredentials } from './client.js';

/** Servers of one cluster, any of which will do, and how to log in there. */
export interface BrokerAddress {
  /** Such as `nats://127.0.0.1:4222`: without credentials. */
  servers: readonly string[];
  credentials: NatsCredentials | undefined;
}

const EXPECTED = 'expected "embedded", "server" or a URL such as nats://user:password@127.0.0.1:4222';

/**
 * Reads `nats://user:password@host:port,nats://host:port`. As in clients of NATS, the first server's credentials count, a user
 * without a password is a token, and `tls://` takes no connection in clear. Throws with a sentence that says what was expected.
 */
export function parseBrokerAddress(text: string): BrokerAddress {
  const parts = text.split(',').map((part) => /^(?:(nats|tls):\/\/)?(?:([^@]*)@)?([^@/?#\s]+)\/?$/.exec(part.trim()));
  const [first] = parts;
  if (first?.[1] === undefined || parts.includes(null)) throw new Error(`"${text}" names no broker: ${EXPECTED}`);
  const [, scheme, login] = first;
  const servers = parts.map((part) => `${part![1] ?? scheme}://${part![3]}`);
  if (!servers.every((server) => URL.canParse(server))) throw new Error(`"${text}" names no broker: ${EXPECTED}`);
  return { servers, credentials: login === undefined ? undefined : parseCredentials(login) };
}

function parseCredentials(login: string): NatsCredentials {
  const colon = login.indexOf(':');
  if (colon < 0) return { user: percentDecode(login) };
  return { user: percentDecode(login.slice(0, colon)), password: percentDecode(login.slice(colon + 1)) };
}

/** People paste passwords as they are: a percent sign that escapes nothing stands for itself. */
function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
