import { type ChildProcess, fork } from 'node:child_process';
import { compiledEntry } from '../src/support/package-root.js';

/** A process that measures with the code of one checkout whenever it is its turn. */
export interface CheckoutWorker<Request, Reply> {
  request(message: Request): Promise<Reply>;
  close(): void;
}

/** Checkouts take turns, so that what else the machine does strikes them alike. `entry` answers each message by one. */
export function startCheckoutWorker<Request extends object, Reply>(
  entry: string,
  args: string[],
  execArgv: string[] = [],
): CheckoutWorker<Request, Reply> {
  const child = fork(compiledEntry(entry), args, { execArgv });
  return { request: (message) => request(child, message), close: () => child.disconnect() };
}

function request<Reply>(child: ChildProcess, message: object): Promise<Reply> {
  return new Promise((done, fail) => {
    const onExit = (code: number | null) => fail(new Error(`the process that measures ended with code ${code}`));
    child.once('exit', onExit);
    child.once('message', (reply) => {
      child.off('exit', onExit);
      done(reply as Reply);
    });
    child.send(message);
  });
}

/** Milliseconds of the processor that an action takes, in all threads: those that collect garbage count, too. */
export function cpuMillisOf(action: () => void): number {
  const before = process.cpuUsage();
  action();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/** The value below which this share of all lies: the median, unless another one is asked for. */
export function quantile(values: readonly number[], fraction = 0.5): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * fraction)]!;
}
