import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NatsCredentials } from '../../nats/client.js';
import { eventSubject, inSubject, outSubject } from '../../nats/subjects.js';
import { addSecrets } from '../../support/secrets/redact.js';
import type { ExitStatus } from '../host.js';
import { type NodeProcess, startProcess } from './node-process.js';

/** Starts the processes of one node, on this machine or on one that has joined the run. */
export interface NodeLauncher {
  /** Whether signals travel over the network, and can therefore be overtaken by messages. */
  readonly isRemote: boolean;
  /** `onExit` is called exactly once, and never during this call. */
  start(
    incarnation: number,
    credentials: NatsCredentials | undefined,
    onExit: (status: ExitStatus) => void,
  ): NodeProcess;
}

export interface LocalLauncherOptions {
  run: string;
  node: string;
  /** Program and arguments. */
  command: readonly string[];
  /** An existing folder, as an absolute path, for the logs of each incarnation and for the node's data folder. */
  folder: string;
  /** The broker's URL, without credentials. */
  url: string;
  /** Whether the credentials are the user's own. The passwords of Touchstone's brokers expire with the run. */
  isUserLogin: boolean;
  extras: NodeExtras;
  /** The run's clock. If it is given, the times of the log lines are saved. */
  now?: (() => number) | undefined;
}

/** The variables of a node, apart from those of the node protocol. */
export interface NodeExtras {
  environment: Record<string, string>;
  /** The words before a stdio node's command, which run it in the network of a cluster. */
  prefix?: readonly string[];
}

export function createLocalLauncher(options: LocalLauncherOptions): NodeLauncher {
  const { run, node, command, folder, url, isUserLogin, extras, now } = options;
  return {
    isRemote: false,
    start(incarnation, credentials, onExit) {
      const environment = {
        ...extras.environment,
        ...loginEnvironment(url, credentials),
        TOUCHSTONE_NODE: node,
        TOUCHSTONE_IN: inSubject(run, node, incarnation),
        TOUCHSTONE_OUT: outSubject(run, node, incarnation),
        TOUCHSTONE_EVENTS: eventSubject(run, node, incarnation),
        TOUCHSTONE_DATA_DIR: createDataFolder(folder, node),
      };
      addLoginSecret(credentials, isUserLogin);
      return startProcess({ command, environment, folder, name: `${node}.${incarnation}`, now }, onExit);
    },
  };
}

/** A login without a password is a token. */
export function addLoginSecret(credentials: NatsCredentials | undefined, isUserLogin: boolean): void {
  const value = credentials?.password ?? credentials?.user;
  if (value !== undefined)
    addSecrets([{ value, name: isUserLogin ? "the broker's login" : undefined, isIssued: true }]);
}

export const dataFolderOf = (runFolder: string, node: string): string => join(runFolder, `${node}.data`);

/** Returns the folder that a node keeps across its incarnations, and creates it if necessary. */
export function createDataFolder(runFolder: string, node: string): string {
  const dataFolder = dataFolderOf(runFolder, node);
  mkdirSync(dataFolder, { recursive: true });
  return dataFolder;
}

/** Returns the environment variables that let a node connect and log in. NATS clients read a token from the URL. */
function loginEnvironment(url: string, credentials: NatsCredentials | undefined): Record<string, string> {
  if (credentials === undefined) return { TOUCHSTONE_NATS_URL: url };
  const { user, password } = credentials;
  if (password === undefined) return { TOUCHSTONE_NATS_URL: url.replace('//', `//${encodeURIComponent(user)}@`) };
  return { TOUCHSTONE_NATS_URL: url, TOUCHSTONE_NATS_USER: user, TOUCHSTONE_NATS_PASSWORD: password };
}
