import { HARNESS } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import { type ClientProcess, createClientProcess } from '../clients/client-process.js';
import type { Relay } from '../relay/relay.js';
import type { Supervisor } from '../supervisor.js';
import type { RunContext } from './run-context.js';

export interface ClientProcessesPorts {
  relay: Relay;
  /** A function, because the supervisor is created after the client processes that it manages. */
  supervisor(): Supervisor;
  /** See ClientProcessPorts.onSilent. */
  onSilent(client: string, since: number): void;
}

/** Connects the clients that run as the user's processes to the relay and the supervisor. Returns them by name. */
export function createClientProcesses(
  run: RunContext,
  clients: readonly string[],
  { relay, supervisor, onSilent }: ClientProcessesPorts,
): ReadonlyMap<string, ClientProcess> {
  const create = (client: string): ClientProcess =>
    createClientProcess(client, run.scenario.limits.timeout, {
      now: run.host.now,
      schedule: run.scheduleTimeout,
      record: run.record,
      placement: run.placement.of(client),
      send: (body) => relay.publish(HARNESS, 1, client, { src: HARNESS, dest: client, body: createLazyJson(body) }, {}),
      kill() {
        relay.stopped(client);
        supervisor().applyFault({ do: 'kill', node: client }, true);
      },
      start: () => supervisor().applyFault({ do: 'start', node: client }, true),
      replace() {
        relay.stopped(client);
        supervisor().replace(client);
      },
      onSilent: (since) => onSilent(client, since),
    });
  return new Map(clients.map((client) => [client, create(client)]));
}
