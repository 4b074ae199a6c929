import type { BrokerClientError } from './client-error.js';
import { RUN_ACCOUNT } from './server-config.js';

/** Detects client errors on a nats-server that was started for the run, from its log and its system events. */

/** The subjects of the system events for opened and closed connections. */
export const CONNECT_EVENTS_SUBJECT = `$SYS.ACCOUNT.${RUN_ACCOUNT}.CONNECT`;
export const DISCONNECT_EVENTS_SUBJECT = `$SYS.ACCOUNT.${RUN_ACCOUNT}.DISCONNECT`;

const REFUSED_LOGIN = /^[^"]* - cid:\d+ - (?:.* - )?authentication error\b/;

/** Attributes permission violations to users. The log gives the connection id, and a connect event gives its user. */
export interface PermissionMonitor {
  /** Handles a line of the server's log. */
  onLogLine(line: string): void;
  /** Handles the payload of a connect event. */
  onConnectEvent(payload: Uint8Array): void;
}

export function createPermissionMonitor(report: (clientError: BrokerClientError) => void): PermissionMonitor {
  const users = new Map<number, string>();
  /** Violations by connections whose connect event has not arrived yet. */
  const early = new Map<number, PermissionViolation[]>();
  return {
    onLogLine(line) {
      if (REFUSED_LOGIN.test(line)) report({ kind: 'login-refused', user: '', detail: 'a client failed to log in' });
      const violation = parseViolation(line);
      if (violation === undefined) return;
      const { connection, clientError } = violation;
      const user = users.get(connection);
      if (user !== undefined) report({ ...clientError, user });
      else early.set(connection, [...(early.get(connection) ?? []), violation]);
    },
    onConnectEvent(payload) {
      const { client } = parseEvent(payload);
      if (client?.id === undefined) return;
      const user = client.user ?? '';
      users.set(client.id, user);
      for (const { clientError } of early.get(client.id) ?? []) report({ ...clientError, user });
      early.delete(client.id);
    },
  };
}

interface PermissionViolation {
  connection: number;
  clientError: Omit<BrokerClientError, 'user'>;
}

/**
 * Parses a log line that reports a permission violation. The format changed in nats-server 2.12:
 *
 *     [7] 2026/01/31 12:00:00.000000 [ERR] 127.0.0.1:5 - cid:6 - "v1:py:n1" - Publish Violation - User "n1.1", Subject "a"
 *     ... - cid:6 - "v1:py:n1" - "RUN/user:n1.1" - Publish Violation - Subject "a"
 *
 * A percent sign in the connection's name corrupts the text after the name, but not the connection id before it.
 */
function parseViolation(line: string): PermissionViolation | undefined {
  const match = /^[^"]* - cid:(\d+) - .* - (Publish|Subscription) Violation\b(.*)$/.exec(line);
  if (match === null) return undefined;
  const [, connection, operation, rest] = match as unknown as [string, string, string, string];
  const subject = /\bSubject "([^"]*)"/.exec(rest)?.[1];
  const reply = /\bReply "([^"]*)"/.exec(rest)?.[1];
  const otherTarget = reply === undefined ? 'to a forbidden subject' : `with the reserved reply subject "${reply}"`;
  const target = subject === undefined ? otherTarget : `to "${subject}"`;
  const clientError: PermissionViolation['clientError'] =
    operation === 'Publish'
      ? { kind: 'publish-refused', detail: `tried to publish ${target}` }
      : { kind: 'subscribe-refused', detail: `tried to subscribe ${target}` };
  return { connection: Number(connection), clientError: { ...clientError, ...(subject !== undefined && { subject }) } };
}

/** Returns the client error that a disconnect event reveals, or undefined if the connection closed normally. */
export function parseDisconnectError(payload: Uint8Array): BrokerClientError | undefined {
  const event = parseEvent(payload);
  const user = event.client?.user ?? '';
  const reason = event.reason ?? '';
  if (/^Slow Consumer/.test(reason))
    return { kind: 'slow-consumer', user, detail: 'was disconnected as a slow consumer' };
  if (/Payload/.test(reason)) return { kind: 'oversize', user, detail: 'announced a payload above the limit' };
  if (/Protocol Violation|Parse|Control Line/.test(reason))
    return { kind: 'protocol-error', user, detail: `sent bytes that are not the NATS protocol (${reason})` };
  return undefined;
}

function parseEvent(payload: Uint8Array): { client?: { id?: number; user?: string }; reason?: string } {
  return JSON.parse(Buffer.from(payload).toString('utf8'));
}
