import { setMaxListeners } from 'node:events';
import { availableParallelism, hostname } from 'node:os';
import { EXIT } from '../../app/exit-code.js';
import { parseJobsFlag } from '../../app/options/numbers.js';
import { UsageError } from '../../app/usage-error.js';
import type { AddCommand } from '../../cli/command.js';
import { collectFlagValues } from '../../cli/command-extension.js';
import { type CliConsole, createNotifier, createProgressLine } from '../../cli/console.js';
import { pluralize } from '../../support/text/pluralize.js';
import { admitRuns } from './conformance/admit-runs.js';
import { checkWorkerPrograms, type WorkerPrograms } from './job/admit-job.js';
import { connectToQueue, type QueueConnection } from './queue/connection.js';
import type { AdmittedWork } from './queue/job-session.js';
import { removeAbandonedJobs } from './queue/job-streams.js';
import { JOB_EXPIRY_DAYS } from './queue/limits.js';
import { MAX_WORKER_NAME_LENGTH } from './queue/messages.js';
import { shortJobId } from './queue/names.js';
import { runQueueWorker } from './queue/queue-worker.js';
import { addQueueLoginFlags, type QueueLoginFlags, takeQueueAddress } from './queue-flags.js';
import { admitSeedRanges } from './seeds/admit-seeds.js';

interface WorkerFlags extends WorkerPrograms, QueueLoginFlags {
  jobs?: string;
  name?: string;
  removeAbandoned?: boolean;
}

/** Decides whether a worker may run a job. `description` and `plan` come from the queue, and must be validated. */
type JobKind = (description: unknown, plan: unknown, programs: WorkerPrograms) => AdmittedWork | { refusal: string };

/** The commands whose work a worker can take on. */
const JOB_KINDS: Readonly<Record<string, JobKind>> = {
  conform: admitRuns,
  explore: admitSeedRanges,
};

/** `touchstone worker`. */
export const addWorkerCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('worker')
    .description('simulate seeds for commands that use --workers, on this or another machine')
    .argument('[url]', 'a NATS server with JetStream, or several with commas between them (default: $NATS_URL)')
    .option('--node <command>', 'allow jobs that run this program as a node (repeatable)', collectFlagValues)
    .option('--client <command>', 'allow jobs that run this program as a client')
    .option('--system <file>', 'allow jobs that use this system file')
    .option('--jobs <N>', 'the number of simulating processes (default: one per core)')
    .option('--name <name>', "this worker's name in the coordinator's messages (default: host name and process ID)")
    .option('--remove-abandoned', 'remove the jobs that have no coordinator from the server, and exit');
  addQueueLoginFlags(command)
    .addHelpText('after', HELP)
    .action(async (url: string | undefined, flags: WorkerFlags) => finish(await runWorker(url, flags, console)));
};

const HELP = `
Examples:
  touchstone worker nats://10.0.0.5:4222
  touchstone worker nats://10.0.0.5,nats://10.0.0.6,nats://10.0.0.7 --node "python3 my_node.py" --jobs 8
  touchstone worker tls://nats.example.com --creds worker.creds --tlsca ca.pem
  touchstone worker nats://10.0.0.5:4222 --remove-abandoned

A worker serves one job after another until it is interrupted, and then returns its unfinished seeds to the queue. It runs
only the programs that come with Touchstone and those on its own command line. It refuses a job whose version of
Touchstone, node or system file differs from its own.

To log in, set NATS_USER and NATS_PASSWORD, or NATS_TOKEN. The URL may also hold user:password@ or token@, but other
processes can read a command line. A job without a coordinator expires after ${JOB_EXPIRY_DAYS} days. --remove-abandoned
removes the jobs of all users of the server, and a suspended coordinator (Ctrl-Z) counts as absent.

Exit codes: 0 abandoned jobs removed, 2 bad usage, login rejected or no JetStream, 4 server unreachable, 130 interrupted.
`;

const REMOVAL_TIMEOUT_MS = 30_000;

async function runWorker(url: string | undefined, flags: WorkerFlags, console: CliConsole): Promise<number> {
  const address = takeQueueAddress(url, flags, console);
  const cores = flags.jobs === undefined ? availableParallelism() : parseJobsFlag(flags.jobs);
  const name = flags.name ?? `${hostname().slice(0, 64)}:${process.pid}`;
  if (name === '' || name.length > MAX_WORKER_NAME_LENGTH)
    throw new UsageError(`--name must have 1 to ${MAX_WORKER_NAME_LENGTH} characters, but has ${name.length}.`);
  checkWorkerPrograms(flags);
  return console.interruptible(async (signal) => {
    // Every request in flight listens to the signal.
    setMaxListeners(0, signal);
    let connection: QueueConnection | undefined;
    try {
      connection = await connectToQueue(address, signal, createNotifier(console));
      if (flags.removeAbandoned === true) {
        const removed = await removeAbandonedJobs(connection, 0, { signal, timeoutMs: REMOVAL_TIMEOUT_MS });
        const ids = removed.length === 0 ? '' : `: ${removed.map(shortJobId).join(', ')}`;
        console.out(`Removed ${pluralize(removed.length, 'abandoned job')}${ids}.\n`);
        return EXIT.asExpected;
      }
      await serveJobs(connection, { name, cores, signal }, flags, console);
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      await connection?.close();
    }
    return EXIT.interrupted;
  });
}

async function serveJobs(
  connection: QueueConnection,
  options: { name: string; cores: number; signal: AbortSignal },
  programs: WorkerPrograms,
  console: CliConsole,
): Promise<void> {
  const notify = createNotifier(console);
  const progress = createProgressLine(console);
  const cores = pluralize(options.cores, 'core');
  notify(`Worker ${options.name} is connected to ${connection.nats.getServer()} and uses ${cores}. Waiting for jobs.`);
  options.signal.addEventListener('abort', () => notify('Returning any unfinished seeds to the queue.'));
  await runQueueWorker(connection, {
    ...options,
    notify,
    admit: ({ kind, description, plan }) =>
      Object.hasOwn(JOB_KINDS, kind)
        ? JOB_KINDS[kind]!(description, plan, programs)
        : { refusal: `this worker does not know jobs of the kind "${kind}". Use the same version of Touchstone.` },
    onProgress: (job) =>
      job?.done ? progress.show(job.label, `${pluralize(job.done, 'range')} done`) : progress.clear(),
  }).finally(progress.clear);
}
