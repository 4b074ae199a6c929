import { type ChildProcess, fork } from 'node:child_process';
import { compiledEntry } from '../src/package-root.js';

/** A process that measures with the code of one checkout whenever it is its turn. */
export interface Side<Question, Answer> {
  ask(question: Question): Promise<Answer>;
  close(): void;
}

/** Checkouts take turns, so that what else the machine does strikes them alike. `entry` answers each message by one. */
export function openSide<Question extends object, Answer>(
  entry: string,
  args: string[],
  execArgv: string[] = [],
): Side<Question, Answer> {
  const child = fork(compiledEntry(entry), args, { execArgv });
  return { ask: (question) => ask(child, question), close: () => child.disconnect() };
}

function ask<Answer>(child: ChildProcess, question: object): Promise<Answer> {
  return new Promise((done, fail) => {
    const ended = (code: number | null) => fail(new Error(`the process that measures ended with code ${code}`));
    child.once('exit', ended);
    child.once('message', (answer) => {
      child.off('exit', ended);
      done(answer as Answer);
    });
    child.send(question);
  });
}

/** Milliseconds of the processor that an action takes, in all threads: those that collect garbage count, too. */
export function costOf(action: () => void): number {
  const before = process.cpuUsage();
  action();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/** The value below which this share of all lies: the median, unless another one is asked for. */
export function quantile(values: readonly number[], share = 0.5): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)]!;
}
