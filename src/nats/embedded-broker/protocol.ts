/**
 * Constants of the NATS client protocol. Error texts are exactly those of nats-server, because clients match on them.
 */

/** The message sent before closing a connection, by reason. For some reasons the broker closes without a message. */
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

/** Why the broker closed a connection. */
export type CloseReason = keyof typeof CLOSE_MESSAGES;

export const NATS_OK = '+OK\r\n';
export const NATS_PING = 'PING\r\n';
export const NATS_PONG = 'PONG\r\n';

/** The headers-only status message that is sent to a requester when its subject has no subscribers. */
export const NO_RESPONDERS = Buffer.from('NATS/1.0 503\r\n\r\n\r\n', 'latin1');

/** The errors below leave the connection open. */
export const formatPublishViolation = (subject: string) =>
  `-ERR 'Permissions Violation for Publish to ${quoteLikeGo(subject)}'\r\n`;
export const formatReplyViolation = (reply: string) =>
  `-ERR 'Permissions Violation for Publish with Reply of ${quoteLikeGo(reply)}'\r\n`;
export const formatSubscribeViolation = (subject: string, queue: string) =>
  queue === ''
    ? `-ERR 'Permissions Violation for Subscription to ${quoteLikeGo(subject)}'\r\n`
    : `-ERR 'Permissions Violation for Subscription to ${quoteLikeGo(subject)} using queue ${quoteLikeGo(queue)}'\r\n`;

/** Quotes a string of bytes as Go does: control characters and invalid UTF-8 become hexadecimal escapes. */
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

/** A client's CONNECT options. nats-server's defaults apply before CONNECT and to omitted fields. */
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
  /** The client's protocol version: 0 or 1. */
  protocol: number;
  /** The name of a NATS account. This broker has no accounts. */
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
 * Parses the argument of CONNECT. Returns undefined if it is not a JSON object or a field has the wrong type. Field
 * names are case-insensitive, and omitted fields keep their values from `before`.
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
