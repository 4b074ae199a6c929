import { type BrokerClientState, serveClientCommands } from './client-commands.js';
import { CLOSE_MESSAGES, DEFAULT_CONNECT, NATS_PING } from './protocol.js';
import type { BrokerRouter } from './router.js';
import type { BrokerSession, BrokerSocket, BrokerSubscription } from './session-interface.js';
import { createSocketWriteBuffer } from './write-buffer.js';

/** For a user with `backpressure`: publishers are paused above HIGH_WATER queued bytes and resumed below LOW_WATER. */
const HIGH_WATER = 8 * 1024 * 1024;
const LOW_WATER = 1024 * 1024;

export function openBrokerSession(socket: BrokerSocket, router: BrokerRouter, info: string): BrokerSession {
  const { options, timers } = router;
  const subscriptions = new Map<string, BrokerSubscription>();
  const client: BrokerClientState = {
    connect: DEFAULT_CONNECT,
    user: undefined,
    subscriptions,
    pingsOut: 0,
    cancelLoginTimeout: undefined,
  };
  const pausedPublishers = new Set<BrokerSession>();
  let ended = false;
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
      return client.user;
    },
    get echoes() {
      return client.connect.echo;
    },
    get wantsNoResponders() {
      return client.connect.no_responders;
    },
    send(from, to, { subject, reply, chunk, start, headerSize, size }) {
      if (ended) return;
      const replyWord = reply === '' ? '' : `${reply} `;
      if (headerSize > 0 && client.connect.headers) {
        const line = `HMSG ${subject} ${to.sid} ${replyWord}${headerSize} ${size}\r\n`;
        writeBuffer.writeMessage(line, chunk, start, start + size + 2);
      } else {
        const line = `MSG ${subject} ${to.sid} ${replyWord}${size - headerSize}\r\n`;
        writeBuffer.writeMessage(line, chunk, start + headerSize, start + size + 2);
      }
      const pending = writeBuffer.pending();
      if (client.user?.backpressure === true) {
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
      if (client.pingsOut >= options.maxPingsOut) return session.end('stale');
      client.pingsOut++;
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
    if (!ended && client.user?.backpressure !== true) disconnectIfSlow();
  }

  function disconnectIfSlow(): void {
    const pending = writeBuffer.pending();
    if (pending <= options.maxPending) return;
    reportError('slow-consumer', `was disconnected as a slow consumer with ${pending} bytes queued`);
    session.end('slow-consumer');
  }

  function resumePublishers(): void {
    for (const other of pausedPublishers) other.resumeReading();
    pausedPublishers.clear();
  }

  function close(): void {
    ended = true;
    client.cancelLoginTimeout?.();
    router.sessions.delete(session);
    for (const subscription of subscriptions.values()) router.unsubscribe(subscription);
    subscriptions.clear();
    resumePublishers();
  }

  const { parser, reportError } = serveClientCommands(session, client, router, respond);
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
