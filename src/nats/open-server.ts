import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { withErrorPath } from '../support/error-path.js';
import { type Broker, type BrokerPlan, incarnationUser } from './broker.js';
import { connectNats, type NatsClient, type NatsCredentials } from './client.js';
import type { BrokerClientError } from './client-error.js';
import { findNatsServer } from './find-server.js';
import { guardFolder, guardGroup, releaseGroup, removeGuardedFolder, signalGroup } from './process-groups.js';
import { createServerUsers, formatServerConfig, MAX_INCARNATIONS_PER_NODE } from './server-config.js';
import {
  CONNECT_EVENTS_SUBJECT,
  createPermissionMonitor,
  DISCONNECT_EVENTS_SUBJECT,
  parseDisconnectError,
} from './server-monitor.js';

const START_TIMEOUT_MS = 10_000;
const STOP_TIMEOUT_MS = 2000;
/** How long a refusal may take until it is told. */
const PROBE_TIMEOUT_MS = 5000;

/**
 * Starts a real nats-server for one run, on a free loopback port, with a user for each life of each node. Rejects with
 * a sentence when none is found or it does not come up.
 */
export async function openServerBroker(plan: BrokerPlan): Promise<Broker> {
  const program = findNatsServer();
  if (program === undefined) throw new Error(describeMissingServer());
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-nats-'));
  guardFolder(folder);
  const users = createServerUsers(plan, () => randomBytes(16).toString('hex'));
  const configFile = join(folder, 'nats.conf');
  withErrorPath(configFile, () => writeFileSync(configFile, formatServerConfig(plan, users, folder), { mode: 0o600 }));

  const errorListeners: ((clientError: BrokerClientError) => void)[] = [];
  const crashListeners: ((problem: string) => void)[] = [];
  const report = (clientError: BrokerClientError | undefined) => {
    if (clientError !== undefined) for (const listener of errorListeners) listener(clientError);
  };
  const permissionMonitor = createPermissionMonitor(report);
  let lastLine = '';
  let stopping: Promise<void> | undefined;

  const server = spawn(program, ['-c', configFile], { detached: true, stdio: ['ignore', 'ignore', 'pipe'] });
  if (server.pid !== undefined) guardGroup(server.pid);
  const exited = new Promise<void>((resolve) => {
    const onExit = () => {
      if (server.pid !== undefined) releaseGroup(server.pid);
      if (stopping === undefined) for (const listener of crashListeners) listener(`nats-server ended: ${lastLine}`);
      resolve();
    };
    server.once('exit', onExit);
    server.once('error', onExit);
  });
  createInterface({ input: server.stderr! }).on('line', (line) => {
    lastLine = line;
    permissionMonitor.onLogLine(line);
  });

  let system: NatsClient | undefined;

  async function shutDown(): Promise<void> {
    await system?.close();
    if (server.pid !== undefined && server.exitCode === null) {
      signalGroup(server.pid, 'SIGTERM');
      const killTimer = setTimeout(() => signalGroup(server.pid!, 'SIGKILL'), STOP_TIMEOUT_MS);
      await exited;
      clearTimeout(killTimer);
    }
    removeGuardedFolder(folder);
  }

  const stop = () => (stopping ??= shutDown());

  try {
    const url = await waitForAddress(folder, server, () => lastLine);
    system = await connectNats(url, users.system, 'touchstone-system');
    system.subscribe(CONNECT_EVENTS_SUBJECT, (message) => permissionMonitor.onConnectEvent(message.data));
    system.subscribe(DISCONNECT_EVENTS_SUBJECT, (message) => report(parseDisconnectError(message.data)));
    await system.flush();
    await probePermissionMonitor(url, users.probe, errorListeners);
    return {
      kind: 'server',
      url,
      identities: 'enforced',
      harness: users.harness,
      async credentialsFor(node, incarnation) {
        const credentials = users.incarnations.get(incarnationUser(node, incarnation));
        if (credentials !== undefined) return credentials;
        throw new Error(
          `a nats-server knows ${MAX_INCARNATIONS_PER_NODE} lives of each node, and none for life ${incarnation} of ${node}`,
        );
      },
      onClientError: (listener) => void errorListeners.push(listener),
      onCrash: (listener) => void crashListeners.push(listener),
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

/**
 * Has something refused, and rejects unless that is told: where the log of a nats-server has taken a form that nobody here
 * can read, a node could speak for another unseen.
 */
async function probePermissionMonitor(
  url: string,
  probe: NatsCredentials,
  errorListeners: ((clientError: BrokerClientError) => void)[],
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const reported = new Promise<boolean>((resolve) => {
    errorListeners.push(({ user }) => user === probe.user && resolve(true));
    timer = setTimeout(() => resolve(false), PROBE_TIMEOUT_MS);
  });
  const client = await connectNats(url, probe, 'touchstone-nobody');
  const version = client.version();
  client.publish('nowhere', '');
  await client.close();
  const wasReported = await reported;
  clearTimeout(timer);
  errorListeners.length = 0;
  if (wasReported) return;
  throw new Error(
    `this nats-server (${version}) does not say in a known form whom it refuses what, so that a node that speaks for another would go unseen; use the embedded broker, or a nats-server from 2.9 to 2.15`,
  );
}

/** The server writes a file with its addresses once it listens. */
async function waitForAddress(folder: string, server: ChildProcess, lastLine: () => string): Promise<string> {
  const deadline = performance.now() + START_TIMEOUT_MS;
  while (performance.now() < deadline && server.exitCode === null && server.pid !== undefined) {
    const file = readdirSync(folder).find((name) => name.endsWith('.ports'));
    const address = file === undefined ? undefined : firstAddress(readFileSync(join(folder, file), 'utf8'));
    if (address !== undefined) return address;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  throw new Error(`nats-server did not start: ${lastLine() || 'it said nothing'}`);
}

/** Undefined while the file is not complete. */
function firstAddress(text: string): string | undefined {
  try {
    return (JSON.parse(text) as { nats?: string[] }).nats?.[0];
  } catch {
    return undefined;
  }
}

function describeMissingServer(): string {
  const configured = process.env.NATS_SERVER_BIN;
  if (configured !== undefined && configured !== '')
    return `NATS_SERVER_BIN names "${configured}", which is no program that can be run`;
  return 'no nats-server was found on PATH; install one, name it in NATS_SERVER_BIN, or use the embedded broker';
}
