import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { UsageError } from '../../app/usage-error.js';
import type { CliConsole } from '../../cli/console.js';
import { parseDuration } from '../../hosts/node-api/duration.js';
import { type BrokerAddress, parseBrokerAddress } from '../../nats/address.js';
import type { WorkersOptions } from './executors/coordinate.js';
import type { QueueAddress } from './queue/connection.js';

/** The flags for logging in to the queue. They and their variables are named as in the `nats` command-line tool. */
export interface QueueLoginFlags {
  creds?: string;
  nkey?: string;
  tlsca?: string;
  tlscert?: string;
  tlskey?: string;
}

export interface WorkersFlags extends QueueLoginFlags {
  /** True if the flag was given without a URL. */
  workers?: string | true;
  waitForWorkers?: string;
}

const FILE_FLAGS: Readonly<Record<keyof QueueLoginFlags, { variable: string; content: string }>> = {
  creds: { variable: 'NATS_CREDS', content: 'user credentials' },
  nkey: { variable: 'NATS_NKEY', content: 'NKey seed' },
  tlsca: { variable: 'NATS_CA', content: 'TLS certificate authority' },
  tlscert: { variable: 'NATS_CERT', content: 'TLS client certificate' },
  tlskey: { variable: 'NATS_KEY', content: 'TLS client key' },
};

const LOGIN_VARIABLES = ['NATS_URL', 'NATS_USER', 'NATS_PASSWORD', 'NATS_TOKEN'];
const DEFAULT_WAIT = '60s';

export function addQueueLoginFlags(command: Command): Command {
  for (const [flag, { variable, content }] of Object.entries(FILE_FLAGS))
    command.option(`--${flag} <file>`, `the ${content} for the workers' NATS server (default: $${variable})`);
  return command;
}

/** Adds `--workers` and the flags that go with it. */
export function addWorkersFlags(command: Command): Command {
  command
    .option(
      '--workers [url]',
      'simulate on the "touchstone worker" processes that are connected to this NATS server (default: $NATS_URL)',
    )
    .option(
      '--wait-for-workers <duration>',
      `with --workers, stop after this long without a worker (default: ${DEFAULT_WAIT})`,
    )
    // This precedes the check for missing arguments, whose message would not explain where the argument went.
    .on('option:workers', (value: string | null) => {
      if (typeof value === 'string' && !value.includes(':'))
        throw new UsageError(
          '--workers took the next word as its URL, but that is not one such as nats://10.0.0.5:4222. To use NATS_URL, put --workers last.',
        );
    });
  return addQueueLoginFlags(command);
}

/** Whether `--workers` or a flag that goes with it was given. */
export function hasWorkersFlag(flags: WorkersFlags): boolean {
  return ['workers', 'waitForWorkers', ...Object.keys(FILE_FLAGS)].some((flag) => flag in flags);
}

/** Returns undefined without `--workers`. Call it once, before any node starts: see `takeQueueAddress`. */
export function parseWorkersFlags(flags: WorkersFlags, console: CliConsole): WorkersOptions | undefined {
  const { workers, waitForWorkers } = flags;
  if (workers === undefined) {
    const login = Object.keys(FILE_FLAGS).find((flag) => flags[flag as keyof QueueLoginFlags] !== undefined);
    const flag = waitForWorkers === undefined ? login : 'wait-for-workers';
    if (flag !== undefined) throw new UsageError(`--${flag} requires --workers.`);
    return undefined;
  }
  const ns = parseDuration(waitForWorkers ?? DEFAULT_WAIT) ?? 0;
  if (ns <= 0)
    throw new UsageError(
      `--wait-for-workers must be a positive duration such as 30s or 10m, but got "${waitForWorkers}".`,
    );
  return { address: takeQueueAddress(workers === true ? undefined : workers, flags, console), waitMs: ns / 1e6 };
}

/**
 * Reads the server and the login from the arguments and the environment. Then removes them from this process's
 * environment, which the nodes would inherit. Throws UsageError, whose message never quotes the URL.
 */
export function takeQueueAddress(given: string | undefined, flags: QueueLoginFlags, { env }: CliConsole): QueueAddress {
  const url = given ?? (env.NATS_URL || undefined);
  if (url === undefined)
    throw new UsageError('no NATS server was given. Pass a URL such as nats://10.0.0.5:4222, or set NATS_URL.');
  const { servers, credentials } = parseQueueUrl(url);
  const read = (flag: keyof QueueLoginFlags) => readLoginFile(flag, flags, env);
  const tls = { ca: read('tlsca'), cert: read('tlscert'), key: read('tlskey') };
  if ((tls.cert === undefined) !== (tls.key === undefined))
    throw new UsageError('--tlscert and --tlskey must be given together.');
  const address = { servers, credentials: credentials ?? loginFromEnvironment(env), tls };
  const keys = { creds: read('creds'), nkey: read('nkey')?.trim() };
  const variables = [...LOGIN_VARIABLES, ...Object.values(FILE_FLAGS).map(({ variable }) => variable)];
  // npm copies the command line into a variable.
  for (const [name, value] of Object.entries(process.env))
    if (variables.includes(name) || (credentials !== undefined && value?.includes(url))) delete process.env[name];
  return { ...address, ...keys };
}

function parseQueueUrl(url: string): BrokerAddress {
  try {
    // As in other NATS clients, the scheme is optional. A bare word is more likely a misplaced argument.
    return parseBrokerAddress(/^[^/]*:\d+$/.test(url) ? `nats://${url}` : url);
  } catch {
    throw new UsageError(
      'invalid URL of the NATS server. Expected one such as nats://10.0.0.5:4222 or tls://10.0.0.5:4222, or several with commas between them.',
    );
  }
}

function loginFromEnvironment(env: CliConsole['env']): BrokerAddress['credentials'] {
  if (env.NATS_USER && env.NATS_PASSWORD) return { user: env.NATS_USER, password: env.NATS_PASSWORD };
  const token = env.NATS_TOKEN || env.NATS_USER;
  return token ? { user: token } : undefined;
}

/** The error names no path, because users also paste the secret itself. */
function readLoginFile(
  flag: keyof QueueLoginFlags,
  flags: QueueLoginFlags,
  env: CliConsole['env'],
): string | undefined {
  const { variable, content } = FILE_FLAGS[flag];
  const path = flags[flag] ?? (env[variable] || undefined);
  try {
    return path === undefined ? undefined : readFileSync(path, 'utf8');
  } catch (error) {
    const source = flags[flag] === undefined ? variable : `--${flag}`;
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(`cannot read the file that ${source} names (${code}). It must hold the ${content}.`);
  }
}
