import { HARNESS, type NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import { scanPayload } from '../../network/payload.js';
import type { OrderClaims } from '../../network/publication.js';
import type { Relay } from '../../network/relay.js';
import { decodeMessage, type Envelope, payloadBytes } from '../../node-api/envelope.js';
import type { Timer } from '../../node-api/program.js';
import type { Supervisor } from '../supervisor.js';
import { type ClientProcess, createClientProcess } from '../workload/client-process.js';

export interface ClientProcessesPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: NewEvent): number;
  holders(account: string): readonly string[];
  relay: Relay;
  /** They are lives as those of nodes are. */
  lives(): Supervisor;
  /** ns for an operation. */
  timeout: number;
  /** A client has said nothing since `since`, in ns, though all that it asked was answered, if it asked anything. */
  silent(client: string, since: number): void;
}

/** The clients of a run that are processes, by name. */
export function createClientProcesses(
  clients: readonly string[],
  { relay, lives, timeout, silent, ...ports }: ClientProcessesPorts,
): ReadonlyMap<string, ClientProcess> {
  const create = (client: string): ClientProcess =>
    createClientProcess(client, timeout, {
      ...ports,
      send: (body) => relay.publish(HARNESS, 1, client, { src: HARNESS, dest: client, body: createLazyJson(body) }, {}),
      kill() {
        relay.stopped(client);
        lives().applyFault({ do: 'kill', node: client }, true);
      },
      start: () => lives().applyFault({ do: 'start', node: client }, true),
      replace() {
        relay.stopped(client);
        lives().replace(client);
      },
      onSilent: (since) => silent(client, since),
    });
  return new Map(clients.map((client) => [client, create(client)]));
}

/**
 * What a client's process has published. What it tells the harness becomes the end of its operation, and is no message of the
 * record; what comes of a life that is over has left too late.
 */
export function handleClientPublication(
  name: string,
  client: ClientProcess,
  publication: { life: number; to: string; payload: Uint8Array | Envelope; order: OrderClaims },
  { relay, lives, record }: Pick<ClientProcessesPorts, 'relay' | 'lives' | 'record'>,
): void {
  const { life: incarnation, to, payload, order } = publication;
  const { malformed: garbled, msgId } = scanPayload(payloadBytes(payload), 'message');
  if (to !== HARNESS) {
    if (!client.isCurrent(incarnation)) return;
    client.requestSent(msgId);
    relay.publish(name, incarnation, to, payload, { seen: order.seen });
    return;
  }
  if (garbled !== undefined) {
    record({
      v: 'run',
      k: 'misbehaved',
      node: name,
      life: incarnation,
      why: `sent the harness a malformed message: ${garbled}`,
    });
    return;
  }
  const message = decodeMessage(payload);
  if (message.body.type === 'init_ok') lives().initialized(name);
  else if (client.isCurrent(incarnation)) client.receive(message);
}
