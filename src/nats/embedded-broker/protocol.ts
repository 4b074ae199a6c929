/** The NATS client protocol as text, in the words of nats-server, which clients match on. */

/** What is answered before the connection is closed. Some endings are answered with the closing alone. */
export const CLOSE_MESSAGES = {
  'unknown-operation': `-ERR 'Unknown Protocol Operation'\r\n`,
  'control-line': `-ERR 'maximum control line exceeded'\r\n`,
  oversize: `-ERR 'Maximum Payload Violation'\r\n`,
  'wrong-arguments': '',
  authorization: `-ERR 'Authorization Violation'\r\n`,
  'authentication-timeout': `-ERR 'Authentication Timeout'\r\n`,
  stale: `-ERR 'Stale Connection'\r\n`,
  'client-protocol': `-ERR 'invalid client protocol'\r\n`,
  'headers-missing': `-ERR 'no responders requires headers support'\r\n`,
  'slow-consumer': '',
  'user-removed': `-ERR 'Authorization Violation'\r\n`,
  shutdown: '',
} as const;

/** Why a connection was ended by the broker. */
export type CloseReason = keyof typeof CLOSE_MESSAGES;

export const NATS_OK = '+OK\r\n';
export const NATS_PING = 'PING\r\n';
export const NATS_PONG = 'PONG\r\n';

/** The status that tells a requester at once that nobody listens: a message of headers only. */
export const NO_RESPONDERS = Buffer.from('NATS/1.0 503\r\n\r\n\r\n', 'latin1');

/** Complaints after which the connection goes on. */
export const formatPublishViolation = (subject: string) =>
  `-ERR 'Permissions Violation for Publish to ${quoteLikeGo(subject)}'\r\n`;
export const formatSubscribeViolation = (subject: string, queue: string) =>
  queue === ''
    ? `-ERR 'Permissions Violation for Subscription to ${quoteLikeGo(subject)}'\r\n`
    : `-ERR 'Permissions Violation for Subscription to ${quoteLikeGo(subject)} using queue ${quoteLikeGo(queue)}'\r\n`;

/** As Go quotes a string of these bytes: what nobody can see, and what is no UTF-8, in hexadecimal. */
function quoteLikeGo(bytes: string): string {
  const isText = !Buffer.from(bytes, 'latin1').toString('utf8').includes('\uFFFD');
  const escapeChar = (char: string): string => {
    const code = char.charCodeAt(0);
    if (char === '"' || char === '\\') return `\\${char}`;
    return code < 32 || code === 127 || (code > 127 && !isText) ? `\\x${code.toString(16).padStart(2, '0')}` : char;
  };
  return `"${Array.from(bytes, escapeChar).join('')}"`;
}
export const TOO_MANY_SUBSCRIPTIONS = `-ERR 'maximum subscriptions exceeded'\r\n`;
export const INVALID_SUBJECT = `-ERR 'Invalid Subject'\r\n`;
export const INVALID_PUBLISH_SUBJECT = `-ERR 'Invalid Publish Subject'\r\n`;

/** What a client says of itself in CONNECT. Before it, and for fields it leaves out, nats-server's defaults. */
export interface NatsConnectOptions {
  verbose: boolean;
  pedantic: boolean;
  echo: boolean;
  headers: boolean;
  no_responders: boolean;
  user: string;
  pass: string;
  auth_token: string;
  name: string;
  /** Version of the client's side of the protocol: 0 or 1. */
  protocol: number;
  /** A name of one of the server's accounts, of which there are none here. */
  account: string;
}

export const DEFAULT_CONNECT: Readonly<NatsConnectOptions> = {
  verbose: true,
  pedantic: true,
  echo: true,
  headers: false,
  no_responders: false,
  user: '',
  pass: '',
  auth_token: '',
  name: '',
  protocol: 0,
  account: '',
};

const FIELDS = new Map(Object.keys(DEFAULT_CONNECT).map((name) => [name.toLowerCase(), name]));

/**
 * Reads the argument of CONNECT; undefined when it is no JSON object or a field has the wrong type. Names count in any case, and
 * what is left out stays as it was `before`.
 */
export function parseConnectOptions(
  text: string,
  before: Readonly<NatsConnectOptions>,
): NatsConnectOptions | undefined {
  let given: unknown;
  try {
    given = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof given !== 'object' || Array.isArray(given)) return undefined;
  const options: Record<string, unknown> = { ...before };
  for (const [name, value] of Object.entries(given ?? {})) {
    const key = FIELDS.get(name.toLowerCase());
    if (key === undefined || value === null) continue;
    if (typeof value !== typeof options[key]) return undefined;
    options[key] = value;
  }
  return options as unknown as NatsConnectOptions;
}
