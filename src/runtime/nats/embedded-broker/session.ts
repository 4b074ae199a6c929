import type { BrokerClientError } from '../client-error.js';
import type { BrokerUser } from './options.js';
import { createNatsParser } from './parser.js';
import { isSubjectAllowed, needsDenyFilter } from './permissions.js';
import {
  CLOSE_MESSAGES,
  type CloseReason,
  DEFAULT_CONNECT,
  formatPublishViolation,
  formatSubscribeViolation,
  INVALID_PUBLISH_SUBJECT,
  INVALID_SUBJECT,
  NATS_OK,
  NATS_PING,
  NATS_PONG,
  type NatsConnectOptions,
  parseConnectOptions,
  TOO_MANY_SUBSCRIPTIONS,
} from './protocol.js';
import type { BrokerRouter } from './router.js';
import type { BrokerSession, BrokerSocket, BrokerSubscription } from './session-interface.js';
import { isLiteralSubject, isValidPattern } from './subject-table.js';
import { createSocketWriteBuffer } from './write-buffer.js';

/** For a user with `backpressure`: publishers are paused above HIGH_WATER queued bytes and resumed below LOW_WATER. */
const HIGH_WATER = 8 * 1024 * 1024;
const LOW_WATER = 1024 * 1024;

export function openBrokerSession(socket: BrokerSocket, router: BrokerRouter, info: string): BrokerSession {
  const { options, timers } = router;
  const subscriptions = new Map<string, BrokerSubscription>();
  const pausedPublishers = new Set<BrokerSession>();
  let connect: Readonly<NatsConnectOptions> = DEFAULT_CONNECT;
  let user: BrokerUser | undefined;
  let ended = false;
  let pingsOut = 0;
  let hasReceivedData = false;
  let pauseCount = 0;

  const writeBuffer = createSocketWriteBuffer(
    socket,
    () => router.flushSoon(session),
    () => {
      if (pausedPublishers.size > 0 && writeBuffer.pending() < LOW_WATER) resumePublishers();
    },
  );

  const session: BrokerSession = {
    get user() {
      return user;
    },
    get echoes() {
      return connect.echo;
    },
    get wantsNoResponders() {
      return connect.no_responders;
    },
    send(from, to, { subject, reply, chunk, start, headerSize, size }) {
      if (ended) return;
      const replyWord = reply === '' ? '' : `${reply} `;
      if (headerSize > 0 && connect.headers) {
        const line = `HMSG ${subject} ${to.sid} ${replyWord}${headerSize} ${size}\r\n`;
        writeBuffer.writeMessage(line, chunk, start, start + size + 2);
      } else {
        const line = `MSG ${subject} ${to.sid} ${replyWord}${size - headerSize}\r\n`;
        writeBuffer.writeMessage(line, chunk, start + headerSize, start + size + 2);
      }
      const pending = writeBuffer.pending();
      if (user?.backpressure === true) {
        if (pending > HIGH_WATER && from !== session && !pausedPublishers.has(from)) {
          pausedPublishers.add(from);
          from.pauseReading();
        }
      } else disconnectIfSlow();
    },
    unsubscribe(subscription) {
      router.unsubscribe(subscription);
      subscriptions.delete(subscription.sid);
    },
    flush: writeBuffer.flush,
    ping() {
      if (ended) return;
      // A client that has sent any data is alive, even if it does not reply to pings.
      if (hasReceivedData) {
        hasReceivedData = false;
        return;
      }
      if (pingsOut >= options.maxPingsOut) return session.end('stale');
      pingsOut++;
      writeBuffer.writeText(NATS_PING);
    },
    end(reason) {
      if (ended) return;
      ended = true;
      parser.stop();
      // Do not wait to flush to a client that is not reading.
      if (reason === 'slow-consumer') {
        writeBuffer.discard();
        socket.destroy();
      } else {
        if (CLOSE_MESSAGES[reason] !== '') writeBuffer.writeText(CLOSE_MESSAGES[reason]);
        writeBuffer.finish();
        socket.end();
        timers.timeout(1000, () => socket.destroy());
      }
      close();
    },
    pauseReading() {
      if (++pauseCount === 1) socket.pause();
    },
    resumeReading() {
      if (--pauseCount === 0) socket.resume();
    },
  };

  /** Sends a response to one of the client's own commands. Unread responses count toward the slow-consumer limit. */
  function respond(line: string): void {
    writeBuffer.writeText(line);
    if (!ended && user?.backpressure !== true) disconnectIfSlow();
  }

  function disconnectIfSlow(): void {
    const pending = writeBuffer.pending();
    if (pending <= options.maxPending) return;
    reportError('slow-consumer', `was disconnected as a slow consumer with ${pending} bytes queued`);
    session.end('slow-consumer');
  }

  const parser = createNatsParser(options, {
    connect(json) {
      const given = parseConnectOptions(json, connect);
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
        user = known ? claimed : undefined;
      }
      cancelLoginTimeout?.();
      parser.connectOnly = false;
      connect = given;
      if (connect.no_responders && !connect.headers) return session.end('headers-missing');
      acknowledge();
    },
    publish(subject, reply, chunk, start, headerSize, size) {
      if (headerSize > 0 && !connect.headers)
        return fail('wrong-arguments', 'sent headers without enabling them in CONNECT');
      if (connect.pedantic && !isLiteralSubject(subject)) respond(INVALID_PUBLISH_SUBJECT);
      if (!mayPublish(subject)) {
        respond(formatPublishViolation(subject));
        reportError('publish-refused', `tried to publish to "${toUtf8(subject)}"`, subject);
        return;
      }
      acknowledge();
      router.publish(session, { subject, reply, chunk, start, headerSize, size });
    },
    subscribe(subject, queue, sid) {
      if (!isSubjectAllowed(user?.subscribe, subject)) {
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
        const filtered = needsDenyFilter(user?.subscribe, subject);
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
      pingsOut = 0;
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
    if (user?.publish === undefined) return true;
    let isAllowed = publishable.get(subject);
    if (isAllowed === undefined) {
      isAllowed = isSubjectAllowed(user.publish, subject);
      if (publishable.size >= 1000) publishable.clear();
      publishable.set(subject, isAllowed);
    }
    return isAllowed;
  }

  function needsLogin(): boolean {
    return router.users.size > 0 || options.token !== undefined;
  }

  function acknowledge(): void {
    if (connect.verbose) respond(NATS_OK);
  }

  function reportError(kind: BrokerClientError['kind'], detail: string, subject?: string): void {
    const clientError = { kind, user: user?.user ?? '', detail };
    router.report(subject === undefined ? clientError : { ...clientError, subject: toUtf8(subject) });
  }

  function fail(reason: CloseReason, detail: string): void {
    reportError('protocol-error', detail);
    session.end(reason);
  }

  function resumePublishers(): void {
    for (const other of pausedPublishers) other.resumeReading();
    pausedPublishers.clear();
  }

  function close(): void {
    ended = true;
    cancelLoginTimeout?.();
    router.sessions.delete(session);
    for (const subscription of subscriptions.values()) router.unsubscribe(subscription);
    subscriptions.clear();
    resumePublishers();
  }

  let cancelLoginTimeout: (() => void) | undefined;
  if (needsLogin()) {
    parser.connectOnly = true;
    cancelLoginTimeout = timers.timeout(options.authTimeout, () => session.end('authentication-timeout'));
  }
  router.sessions.add(session);
  socket.on('data', (chunk) => {
    hasReceivedData = true;
    parser.push(chunk);
  });
  // Treat a half-close by the client as the end of the session: flush what is queued, and deliver nothing new.
  socket.on('end', () => {
    parser.stop();
    close();
    writeBuffer.finish();
    socket.end();
  });
  socket.on('error', () => {});
  socket.on('close', close);
  writeBuffer.writeText(info);
  return session;
}

/** Converts a subject, which is stored as Latin-1, to UTF-8 for display. */
function toUtf8(subject: string): string {
  return Buffer.from(subject, 'latin1').toString('utf8');
}
