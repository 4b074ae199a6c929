import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BrokerUser } from '../../../src/nats/embedded-broker/options.js';
import { startEmbeddedBroker } from '../../../src/nats/embedded-broker/start.js';
import { findNatsServer } from '../../../src/nats/find-server.js';
import { startServerProcess } from '../../../src/nats/server-process.js';

/** Starts either broker with the same options for the contract tests, and provides a raw TCP client. */

export interface ContractBrokerOptions {
  users?: BrokerUser[];
  maxPayload?: number;
  maxPending?: number;
  /** In milliseconds, like `pingInterval`. */
  authTimeout?: number;
  pingInterval?: number;
  maxPingsOut?: number;
  /** The paths of a certificate and its key. Only `nats-server` supports TLS. */
  tls?: { cert: string; key: string };
}

export interface ContractBroker {
  url: string;
  port: number;
  stop(): Promise<void>;
}

export async function startContractEmbedded(options: ContractBrokerOptions): Promise<ContractBroker> {
  const broker = await startEmbeddedBroker(options);
  return { url: broker.url, port: broker.port, stop: broker.stop };
}

export async function startContractServer(options: ContractBrokerOptions): Promise<ContractBroker> {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-contract-'));
  const config: Record<string, unknown> = { host: '127.0.0.1', port: -1, ports_file_dir: folder };
  if (options.maxPayload !== undefined) config.max_payload = options.maxPayload;
  if (options.maxPending !== undefined)
    Object.assign(config, { max_pending: options.maxPending, write_deadline: '300ms' });
  if (options.pingInterval !== undefined) config.ping_interval = `${options.pingInterval}ms`;
  if (options.maxPingsOut !== undefined) config.ping_max = options.maxPingsOut;
  if (options.tls !== undefined) config.tls = { cert_file: options.tls.cert, key_file: options.tls.key, timeout: 30 };
  if (options.users !== undefined) {
    const users = options.users.map(({ user, password, publish, subscribe }) => {
      const permissions = { ...(publish ? { publish } : {}), ...(subscribe ? { subscribe } : {}) };
      return { user, password, ...(publish || subscribe ? { permissions } : {}) };
    });
    config.authorization = { users, timeout: (options.authTimeout ?? 2000) / 1000 };
  }
  writeFileSync(join(folder, 'nats.conf'), JSON.stringify(config));
  const server = startServerProcess(findNatsServer()!, join(folder, 'nats.conf'), folder);
  const port = await server.waitForPort(Infinity);
  if (port === undefined) throw new Error(`nats-server did not start: ${server.lastLine()}`);
  return {
    url: `${options.tls === undefined ? 'nats' : 'tls'}://127.0.0.1:${port}`,
    port,
    async stop() {
      await server.stop('SIGKILL');
      rmSync(folder, { recursive: true });
    },
  };
}

export interface RawNatsClient {
  send(bytes: string | Buffer): void;
  /**
   * Returns everything received after the INFO line, once that ends with `ending` or the broker closes the connection.
   */
  received(ending?: string): Promise<{ text: string; closed: boolean }>;
  info(): Promise<Record<string, unknown>>;
  pause(): void;
  resume(): void;
  close(): void;
}

/** The longest `ending` that `received` can wait for. */
const MAX_ENDING_LENGTH = 2000;

export function connectRawClient(port: number): RawNatsClient {
  const socket = connect(port, '127.0.0.1');
  const pieces: string[] = [];
  let tail = '';
  let closed = false;
  let wake = () => {};
  socket.on('data', (chunk) => {
    const piece = chunk.toString('latin1');
    pieces.push(piece);
    tail = (tail + piece).slice(-MAX_ENDING_LENGTH);
    wake();
  });
  for (const event of ['close', 'error', 'end']) {
    socket.on(event, () => {
      closed = true;
      wake();
    });
  }
  async function waitUntil(condition: () => boolean): Promise<void> {
    while (!closed && !condition()) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  }
  const text = () => pieces.join('');
  const infoEnd = () => text().indexOf('\r\n') + 2;
  return {
    send: (bytes) => void socket.write(bytes),
    async received(ending) {
      await waitUntil(() => ending !== undefined && tail.endsWith(ending));
      return { text: text().slice(infoEnd()), closed };
    },
    async info() {
      await waitUntil(() => tail.includes('\r\n'));
      return JSON.parse(text().slice('INFO '.length, infoEnd()));
    },
    pause: () => void socket.pause(),
    resume: () => void socket.resume(),
    close: () => void socket.destroy(),
  };
}
