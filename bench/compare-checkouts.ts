import { type ChildProcess, fork } from 'node:child_process';
import { compiledEntry } from '../src/support/package-root.js';

/** A child process that takes measurements on request, using the code of one checkout. */
export interface CheckoutWorker<Request, Reply> {
  request(message: Request): Promise<Reply>;
  close(): void;
}

/**
 * Starts a worker from the source file `entry`, which must send one reply for each request. Callers alternate between
 * checkouts, so that other load on the machine affects them equally.
 */
export function startCheckoutWorker<Request extends object, Reply>(
  entry: string,
  args: string[],
  execArgv: string[] = [],
): CheckoutWorker<Request, Reply> {
  const child = fork(compiledEntry(entry), args, { execArgv });
  return { request: (message) => request(child, message), close: () => child.disconnect() };
}

function request<Reply>(child: ChildProcess, message: object): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null) => reject(new Error(`the benchmark worker exited with code ${code}`));
    child.once('exit', onExit);
    child.once('message', (reply) => {
      child.off('exit', onExit);
      resolve(reply as Reply);
    });
    child.send(message);
  });
}

/** Returns the CPU time of an action in milliseconds, summed over all threads, including garbage collection. */
export function cpuMillisOf(action: () => void): number {
  const before = process.cpuUsage();
  action();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/** Returns the given quantile, by default the median. */
export function quantile(values: readonly number[], fraction = 0.5): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * fraction)]!;
}
