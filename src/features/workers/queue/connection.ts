import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import {
  type ConnectionOptions,
  connect,
  credsAuthenticator,
  ErrorCode,
  Events,
  type JetStreamClient,
  type JetStreamManager,
  type NatsConnection,
  type NatsError,
  nkeyAuthenticator,
  type TlsOptions,
} from 'nats';
import type { BrokerAddress } from '../../../nats/address.js';
import { describeConnectionError, loginOptionsOf } from '../../../nats/client.js';
import { encodeQueueJson } from './messages.js';
import { QueueError } from './queue-error.js';
import { isJetStreamError, retryRequest } from './retry.js';

/** Where the queue is, and how to log in. The optional fields hold the contents of files. */
export interface QueueAddress extends BrokerAddress {
  creds?: string | undefined;
  nkey?: string | undefined;
  tls: { ca?: string | undefined; cert?: string | undefined; key?: string | undefined };
}

/** A connection that moves to another server of the cluster, or waits for its own, when the server is lost. */
export interface QueueConnection {
  nats: NatsConnection;
  js: JetStreamClient;
  jsm: JetStreamManager;
  /** Publishes a core NATS message, which may be lost. */
  broadcast(subject: string, message: object): void;
  isConnected(): boolean;
  close(): Promise<void>;
}

/** A request that is lost in a leader election is repeated after this time. */
export const REQUEST_TIMEOUT_MS = 3000;
/** A cluster that has just started needs several seconds to elect a leader. */
const JETSTREAM_START_TIMEOUT_MS = 30_000;

/** Connects and confirms that JetStream works. Throws QueueError, whose message contains no credentials. */
export async function connectToQueue(
  address: QueueAddress,
  signal: AbortSignal,
  notify: (notice: string) => void,
): Promise<QueueConnection> {
  const nats = await dialQueue(address);
  let isConnected = true;
  void (async () => {
    for await (const { type } of nats.status()) {
      if (type !== Events.Disconnect && type !== Events.Reconnect) continue;
      isConnected = type === Events.Reconnect;
      notify(isConnected ? `Reconnected to ${nats.getServer()}.` : 'Lost the connection to the NATS server. Retrying.');
    }
  })();
  const options = { timeout: REQUEST_TIMEOUT_MS };
  const connection: QueueConnection = {
    nats,
    js: nats.jetstream(options),
    jsm: await nats.jetstreamManager({ ...options, checkAPI: false }),
    broadcast(subject, message) {
      if (isConnected && !nats.isClosed()) nats.publish(subject, encodeQueueJson(message));
    },
    isConnected: () => isConnected,
    async close() {
      const limits = { signal: AbortSignal.timeout(1000), timeoutMs: 0 };
      if (isConnected) await retryRequest('flush', () => nats.flush(), limits).catch(() => {});
      isConnected = false;
      await nats.close();
    },
  };
  try {
    await confirmJetStream(connection, signal);
  } catch (error) {
    await connection.close();
    throw error;
  }
  return connection;
}

async function dialQueue(address: QueueAddress): Promise<NatsConnection> {
  try {
    return await connect({
      servers: [...address.servers],
      name: 'touchstone',
      timeout: 5000,
      maxReconnectAttempts: -1,
      reconnectTimeWait: 500,
      // A server that stops responding is abandoned before the tasks of this connection are redelivered.
      pingInterval: 2000,
      maxPingOut: 2,
      // A coordinator must not receive its own pings and announcements.
      noEcho: true,
      noAsyncTraces: true,
      ...loginOptionsOf(address.credentials),
      ...(address.creds !== undefined && { authenticator: credsAuthenticator(Buffer.from(address.creds)) }),
      ...(address.nkey !== undefined && { authenticator: nkeyAuthenticator(Buffer.from(address.nkey)) }),
      ...tlsOptionsOfQueue(address),
    });
  } catch (error) {
    throw toConnectionError(error as NatsError, address);
  }
}

function tlsOptionsOfQueue({ servers, tls }: QueueAddress): Pick<ConnectionOptions, 'tls'> {
  if (tls.ca === undefined && tls.cert === undefined && !servers.some((url) => url.startsWith('tls:'))) return {};
  const hosts = servers.map((url) => new URL(url).hostname.replace(/^\[|\]$/g, ''));
  // The package names no host for an IP address, so Node.js would check the certificate against "localhost".
  const checkIdentity = (host: string, certificate: PeerCertificate): Error | undefined => {
    const errors = (host === 'localhost' ? hosts : [host]).map((name) => checkServerIdentity(name, certificate));
    return errors.includes(undefined) ? undefined : errors[0];
  };
  return { tls: { ...tls, checkServerIdentity: checkIdentity } as TlsOptions };
}

const LOGIN_HINT =
  'Put user:password@ or token@ in the URL, set NATS_USER and NATS_PASSWORD or NATS_TOKEN, or pass --creds or --nkey.';

function toConnectionError(error: NatsError, { servers, credentials, creds, nkey }: QueueAddress): QueueError {
  const start = `cannot connect to the NATS server at ${servers.join(', ')}`;
  if (/AUTHORIZATION|AUTHENTICATION/i.test(`${error.code} ${error.message}`)) {
    const hasLogin = (credentials ?? creds ?? nkey) !== undefined;
    const problem = hasLogin ? 'it rejected the user name, password, token or key' : 'it requires a login';
    return new QueueError('setup', `${start}: ${problem}. ${LOGIN_HINT}`);
  }
  if (error.code === ErrorCode.Timeout) return new QueueError('unavailable', `${start}: it does not respond.`);
  const message = `${start}: ${describeConnectionError(error)}`;
  if (error.code === ErrorCode.ServerOptionNotAvailable) return new QueueError('setup', message);
  if (/CERT|TLS|SSL|VERIFY/i.test(`${error.code} ${error.message}`))
    return new QueueError('setup', `${message.trim()}. Use a tls:// URL, and check --tlsca, --tlscert and --tlskey.`);
  return new QueueError('unavailable', message);
}

async function confirmJetStream({ nats, jsm }: QueueConnection, signal: AbortSignal): Promise<void> {
  const server = `the NATS server at ${nats.getServer()}`;
  const confirm = () =>
    jsm.getAccountInfo().catch((error: NatsError) => {
      if (isJetStreamError(error, 'notEnabledForAccount') && nats.info?.jetstream === true)
        throw new QueueError('setup', `JetStream is not enabled for this account on ${server}. Enable it there.`);
      if (error.code === ErrorCode.NoResponders && nats.info?.jetstream !== true)
        throw new QueueError('setup', `JetStream is not enabled on ${server}. Start it with "nats-server -js".`);
      throw error;
    });
  await retryRequest('use JetStream', confirm, { signal, timeoutMs: JETSTREAM_START_TIMEOUT_MS });
}
