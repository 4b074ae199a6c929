import type { BrokerClientError } from '../client-error.js';
import type { BrokerUser } from './options.js';
import { createNatsParser } from './parser.js';
import {
  isPublicationAllowed,
  isSubjectAllowed,
  needsDenyFilter,
  RESERVED_QUEUE,
  RESERVED_REPLY,
} from './permissions.js';
import {
  type CloseReason,
  formatPublishViolation,
  formatReplyViolation,
  formatSubscribeViolation,
  INVALID_PUBLISH_SUBJECT,
  INVALID_SUBJECT,
  NATS_OK,
  NATS_PONG,
  type NatsConnectOptions,
  parseConnectOptions,
  TOO_MANY_SUBSCRIPTIONS,
} from './protocol.js';
import type { BrokerRouter } from './router.js';
import type { BrokerSession, BrokerSubscription } from './session-interface.js';
import { isLiteralSubject, isValidPattern } from './subject-table.js';

/** The part of a session that the client's commands change. */
export interface BrokerClientState {
  connect: Readonly<NatsConnectOptions>;
  user: BrokerUser | undefined;
  readonly subscriptions: Map<string, BrokerSubscription>;
  pingsOut: number;
  cancelLoginTimeout: (() => void) | undefined;
}

/** Executes what a client sends to `parser`, within its permissions. `respond` writes a line to the client. */
export function serveClientCommands(
  session: BrokerSession,
  client: BrokerClientState,
  router: BrokerRouter,
  respond: (line: string) => void,
) {
  const { options, timers } = router;
  const { subscriptions } = client;

  const parser = createNatsParser(options, {
    connect(json) {
      const given = parseConnectOptions(json, client.connect);
      if (given === undefined)
        return fail('wrong-arguments', 'sent a CONNECT whose argument is not a valid options object');
      if (given.protocol < 0 || given.protocol > 1) return session.end('client-protocol');
      if (given.account !== '') return session.end('authorization');
      if (needsLogin()) {
        const claimed = given.user === '' ? undefined : router.users.get(given.user);
        const known = claimed !== undefined && claimed.password === given.pass;
        const byToken = options.token !== undefined && given.auth_token === options.token;
        if (!known && !byToken) {
          const detail = `a client failed to log in as "${given.user}"`;
          router.report({ kind: 'login-refused', user: '', detail });
          return session.end('authorization');
        }
        client.user = known ? claimed : undefined;
      }
      client.cancelLoginTimeout?.();
      parser.connectOnly = false;
      client.connect = given;
      if (client.connect.no_responders && !client.connect.headers) return session.end('headers-missing');
      acknowledge();
    },
    publish(subject, reply, chunk, start, headerSize, size) {
      if (headerSize > 0 && !client.connect.headers)
        return fail('wrong-arguments', 'sent headers without enabling them in CONNECT');
      if (client.connect.pedantic && !isLiteralSubject(subject)) respond(INVALID_PUBLISH_SUBJECT);
      if (!mayPublish(subject)) {
        respond(formatPublishViolation(subject));
        reportError('publish-refused', `tried to publish to "${toUtf8(subject)}"`, subject);
        return;
      }
      if (reply !== '' && RESERVED_REPLY.test(reply)) {
        respond(formatReplyViolation(reply));
        return reportError('publish-refused', `tried to publish with the reserved reply subject "${toUtf8(reply)}"`);
      }
      acknowledge();
      router.publish(session, { subject, reply, chunk, start, headerSize, size });
    },
    subscribe(subject, queue, sid) {
      if (queue === RESERVED_QUEUE || !isSubjectAllowed(client.user?.subscribe, subject)) {
        respond(formatSubscribeViolation(subject, queue));
        reportError('subscribe-refused', `tried to subscribe to "${toUtf8(subject)}"`, subject);
        return;
      }
      if (!isValidPattern(subject)) return respond(INVALID_SUBJECT);
      if (!subscriptions.has(sid)) {
        if (subscriptions.size >= options.maxSubscriptions) {
          respond(TOO_MANY_SUBSCRIPTIONS);
          reportError('subscribe-refused', `exceeded the limit of ${subscriptions.size} subscriptions`, subject);
          return;
        }
        const filtered = needsDenyFilter(client.user?.subscribe, subject);
        const created = { session, subject, queue, sid, max: 0, delivered: 0, closed: false, filtered };
        subscriptions.set(sid, created);
        router.subscribe(created);
      }
      acknowledge();
    },
    unsubscribe(sid, max) {
      const subscription = subscriptions.get(sid);
      if (subscription !== undefined) {
        if (max > subscription.delivered) subscription.max = max;
        else session.unsubscribe(subscription);
      }
      acknowledge();
    },
    ping: () => respond(NATS_PONG),
    pong() {
      client.pingsOut = 0;
    },
    failed(reason) {
      if (reason === 'oversize')
        reportError('oversize', `announced a payload above the limit of ${options.maxPayload} bytes`);
      else if (reason === 'authorization')
        router.report({ kind: 'login-refused', user: '', detail: 'a client sent a command before logging in' });
      else reportError('protocol-error', `sent bytes that are not the NATS protocol (${reason})`);
      session.end(reason);
    },
  });

  /** Caches the publish permission by subject. A client typically uses only a few subjects. */
  const publishable = new Map<string, boolean>();
  function mayPublish(subject: string): boolean {
    if (client.user?.publish === undefined) return true;
    let isAllowed = publishable.get(subject);
    if (isAllowed === undefined) {
      isAllowed = isPublicationAllowed(client.user.publish, subject);
      if (publishable.size >= 1000) publishable.clear();
      publishable.set(subject, isAllowed);
    }
    return isAllowed;
  }

  function needsLogin(): boolean {
    return router.users.size > 0 || options.token !== undefined;
  }

  function acknowledge(): void {
    if (client.connect.verbose) respond(NATS_OK);
  }

  function fail(reason: CloseReason, detail: string): void {
    reportError('protocol-error', detail);
    session.end(reason);
  }

  function reportError(kind: BrokerClientError['kind'], detail: string, subject?: string): void {
    const clientError = { kind, user: client.user?.user ?? '', detail };
    router.report(subject === undefined ? clientError : { ...clientError, subject: toUtf8(subject) });
  }

  if (needsLogin()) {
    parser.connectOnly = true;
    client.cancelLoginTimeout = timers.timeout(options.authTimeout, () => session.end('authentication-timeout'));
  }
  return { parser, reportError };
}

/** Converts a subject, which is stored as Latin-1, to UTF-8 for display. */
function toUtf8(subject: string): string {
  return Buffer.from(subject, 'latin1').toString('utf8');
}
