import type { Body, Message } from '../../../src/runtime/node-api/message.js';
import type { TrialClusters, TrialNetwork } from './simulated-network.js';

/** Clients that write sequentially. Each retries its write on random nodes until it gets a result. */
export interface TrialClients {
  readonly areDone: boolean;
  receive(message: Message): void;
}

const CLIENTS = 3;
const WRITES = 14;
const REPLY_TIMEOUT_NS = 25e6;

export function createTrialClients(
  network: TrialNetwork,
  clusters: TrialClusters,
  onRequest: (tx: string, items: string[]) => void,
): TrialClients {
  const { pick, random, schedule } = network;
  const items = Object.keys(clusters).flatMap((name) => ['x', 'y', 'z'].map((item) => `${name}.${item}`));
  const clients = new Map<string, (reply: Body) => void>();

  function startClient(id: string): void {
    let nth = 0;
    let attempt = 0;
    let body: Body;

    function startNextWrite(): void {
      if (++nth > WRITES) return void clients.delete(id);
      const tx = `${id}-${nth}`;
      const touched = [...new Set([pick(items), pick(items)])];
      onRequest(tx, touched);
      body = { type: 'write', tx, items: touched, ...(random() < 0.3 && { prepares: true }) };
      sendRequest();
    }

    function sendRequest(): void {
      const nthAttempt = ++attempt;
      const [cluster] = (body.items as string[])[0]!.split('.');
      network.post({ src: id, dest: pick(clusters[cluster!]!), body });
      schedule(REPLY_TIMEOUT_NS, () => {
        if (nthAttempt === attempt && clients.has(id)) sendRequest();
      });
    }

    clients.set(id, ({ type, tx }) => {
      if (type === 'write_ok' && tx === body.tx) startNextWrite();
    });
    startNextWrite();
  }

  for (let i = 1; i <= CLIENTS; i++) startClient(`c${i}`);
  return {
    get areDone() {
      return clients.size === 0;
    },
    receive: ({ dest, body }) => clients.get(dest)?.(body),
  };
}
