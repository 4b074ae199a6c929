import { randomBytes } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withErrorPath } from '../support/files/error-path.js';
import { guardFolder, removeGuardedFolder } from '../support/processes/process-groups.js';
import { type Broker, type BrokerPlan, incarnationUser } from './broker.js';
import { connectNats, type NatsClient, type NatsCredentials } from './client.js';
import type { BrokerClientError } from './client-error.js';
import { findNatsServer } from './find-server.js';
import { LISTEN_ADVICE, LOOPBACK_ADDRESS, localBrokerUrl, publicBrokerUrls } from './listen-address.js';
import { createServerUsers, formatServerConfig, MAX_INCARNATIONS_PER_NODE } from './server-config.js';
import {
  CONNECT_EVENTS_SUBJECT,
  createPermissionMonitor,
  DISCONNECT_EVENTS_SUBJECT,
  parseDisconnectError,
} from './server-monitor.js';
import { startServerProcess } from './server-process.js';

const START_TIMEOUT_MS = 10_000;
/** How long to wait for the probe's permission violation to be reported. */
const PROBE_TIMEOUT_MS = 5000;

/**
 * Starts a real nats-server for one run, by default on loopback, with a user for each incarnation of each node.
 * Rejects if no nats-server is found or it fails to start.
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
  let stopping: Promise<void> | undefined;

  const server = startServerProcess(program, configFile, folder, (line) => permissionMonitor.onLogLine(line));
  void server.exited.then((how) => {
    if (stopping !== undefined) return;
    for (const listener of crashListeners) listener(`nats-server ${how}`);
  });

  let system: NatsClient | undefined;

  async function shutDown(): Promise<void> {
    await system?.close();
    await server.stop();
    removeGuardedFolder(folder);
  }

  const stop = () => (stopping ??= shutDown());

  try {
    const listen = plan.external?.listen;
    const { host } = listen ?? LOOPBACK_ADDRESS;
    const port = await server.waitForPort(START_TIMEOUT_MS);
    if (port === undefined) {
      const advice = listen === undefined ? '' : `; ${LISTEN_ADVICE}`;
      throw new Error(`nats-server did not start: ${server.lastLine() || 'it printed no output'}${advice}`);
    }
    const url = localBrokerUrl(host, port);
    system = await connectNats(url, users.system, 'touchstone-system');
    system.subscribe(CONNECT_EVENTS_SUBJECT, (message) => permissionMonitor.onConnectEvent(message.data));
    system.subscribe(DISCONNECT_EVENTS_SUBJECT, (message) => report(parseDisconnectError(message.data)));
    await system.flush();
    await probePermissionMonitor(url, users.probe, errorListeners);
    return {
      kind: 'server',
      url,
      publicUrls: publicBrokerUrls(host, port),
      joinUsers: users.join,
      identities: 'enforced',
      harness: users.harness,
      async credentialsFor(node, incarnation) {
        const credentials = users.incarnations.get(incarnationUser(node, incarnation));
        if (credentials !== undefined) return credentials;
        throw new Error(
          `cannot start incarnation ${incarnation} of ${node}: a run on nats-server supports at most ${MAX_INCARNATIONS_PER_NODE} incarnations per node`,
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
 * Causes a permission violation on purpose and rejects unless the monitor reports it. If this nats-server's log format
 * were unknown to the monitor, a node could try to impersonate another without being reported.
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
    `this nats-server (${version}) logs permission violations in an unknown format, so a node that tries to impersonate another would go unreported; use the embedded broker, or nats-server 2.9 to 2.15`,
  );
}

function describeMissingServer(): string {
  const configured = process.env.NATS_SERVER_BIN;
  if (configured !== undefined && configured !== '')
    return `NATS_SERVER_BIN is set to "${configured}", which is not an executable file`;
  return 'nats-server was not found on PATH; install it, set NATS_SERVER_BIN to its path, or use the embedded broker';
}
