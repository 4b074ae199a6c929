import { locateExecutable } from '../support/processes/executable-check.js';

/** Returns the path of `nats-server`: NATS_SERVER_BIN if set, else the first on PATH. Undefined if there is none. */
export function findNatsServer(environment: NodeJS.ProcessEnv = process.env): string | undefined {
  return locateExecutable(environment.NATS_SERVER_BIN || 'nats-server', environment);
}
