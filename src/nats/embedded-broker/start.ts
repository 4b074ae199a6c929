import { Worker } from 'node:worker_threads';
import { compiledEntry } from '../../support/package-root.js';
import type { BrokerClientError } from '../client-error.js';
import { LISTEN_ADVICE, localBrokerUrl } from '../listen-address.js';
import { type BrokerUser, DEFAULT_BROKER_OPTIONS, type EmbeddedBrokerOptions } from './options.js';
import type { BrokerWorkerMessage, BrokerWorkerRequest } from './worker.js';

/** The embedded broker, as seen from the main thread. */
export interface EmbeddedBroker {
  /** The URL for clients on this machine. */
  readonly url: string;
  readonly port: number;
  /** Resolves when the user can log in. */
  addUser(user: BrokerUser): Promise<void>;
  /** Removes a user and closes its connections. */
  removeUser(name: string): Promise<void>;
  /** Closes all connections except those of the given users. */
  disconnectAllExcept(...users: string[]): Promise<void>;
  onClientError(listener: (clientError: BrokerClientError) => void): void;
  /** Calls the listener if the broker stops unexpectedly. */
  onCrash(listener: (problem: string) => void): void;
  stop(): Promise<void>;
}

/** Starts the embedded core-NATS broker in a worker thread, by default on loopback. Rejects if it cannot listen. */
export function startEmbeddedBroker(options: Partial<EmbeddedBrokerOptions> = {}): Promise<EmbeddedBroker> {
  const entry = compiledEntry('src/nats/embedded-broker/worker.ts');
  const worker = new Worker(entry, { workerData: { ...DEFAULT_BROKER_OPTIONS, ...options } });
  const errorListeners: ((clientError: BrokerClientError) => void)[] = [];
  const crashListeners: ((problem: string) => void)[] = [];
  const pendingRequests = new Map<number, () => void>();
  let lastRequestId = 0;
  let stopping: Promise<void> | undefined;
  let exitMessage: string | undefined;

  function request(command: BrokerWorkerRequest['command']): Promise<void> {
    if (exitMessage !== undefined)
      return command === 'stop' ? Promise.resolve() : Promise.reject(new Error(exitMessage));
    return new Promise((resolve) => {
      const id = ++lastRequestId;
      pendingRequests.set(id, resolve);
      worker.postMessage({ id, command } satisfies BrokerWorkerRequest);
    });
  }

  function handleExit(problem: string): void {
    if (exitMessage !== undefined) return;
    exitMessage = `the embedded broker stopped: ${problem}`;
    for (const resolve of pendingRequests.values()) resolve();
    pendingRequests.clear();
    if (stopping === undefined) for (const listener of crashListeners) listener(exitMessage);
  }

  return new Promise((resolve, reject) => {
    const end = (problem: string) => {
      handleExit(problem);
      reject(new Error(exitMessage));
    };
    worker.on('error', (error: Error) => end(error.message));
    worker.on('exit', () => end('its worker thread exited'));
    worker.on('message', (message: BrokerWorkerMessage) => {
      if ('clientError' in message) for (const listener of errorListeners) listener(message.clientError);
      else if ('done' in message) {
        pendingRequests.get(message.done)?.();
        pendingRequests.delete(message.done);
      } else if ('listenError' in message) {
        void worker.terminate();
        reject(new Error(`the embedded broker cannot listen: ${message.listenError}; ${LISTEN_ADVICE}`));
      } else {
        resolve({
          url: localBrokerUrl(options.host ?? DEFAULT_BROKER_OPTIONS.host, message.listening),
          port: message.listening,
          addUser: (user) => request({ add: user }),
          removeUser: (name) => request({ remove: name }),
          disconnectAllExcept: (...users) => request({ disconnectAllExcept: users }),
          onClientError: (listener) => void errorListeners.push(listener),
          onCrash: (listener) => void crashListeners.push(listener),
          stop() {
            stopping ??= request('stop').then(async () => void (await worker.terminate()));
            return stopping;
          },
        });
      }
    });
  });
}
