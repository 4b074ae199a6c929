import { type ChildProcess, spawn } from 'node:child_process';
import { compiledEntry } from '../../../src/support/package-root.js';

/** The command line as a process of its own, whose output can be followed while it runs. */
export interface CliProcess {
  child: ChildProcess;
  /** Resolves with the first match in standard error. Rejects if the process ends without one. */
  waitFor(pattern: RegExp): Promise<RegExpExecArray>;
  ended: Promise<{ code: number | null; out: string; err: string }>;
}

export interface CliProcessOptions {
  cwd?: string;
  env?: Record<string, string>;
  /** A command that executes its arguments, such as `ip netns exec NAME`. */
  prefix?: readonly string[];
}

const running = new Set<ChildProcess>();

export function startCliProcess(
  args: readonly string[],
  { cwd, env, prefix = [] }: CliProcessOptions = {},
): CliProcess {
  const [program, ...rest] = [...prefix, process.execPath, compiledEntry('src/cli/main.ts'), ...args];
  const child = spawn(program!, rest, { cwd, env: { ...process.env, TOUCHSTONE_NATS_URL: '', ...env } });
  running.add(child);
  let out = '';
  let err = '';
  child.stdout.setEncoding('utf8').on('data', (text) => (out += text));
  child.stderr.setEncoding('utf8').on('data', (text) => (err += text));
  const ended: CliProcess['ended'] = new Promise((resolve) =>
    child.on('close', (code) => {
      running.delete(child);
      resolve({ code, out, err });
    }),
  );
  return {
    child,
    ended,
    waitFor: (pattern) =>
      new Promise((resolve, reject) => {
        const look = (): void => {
          const match = pattern.exec(err);
          if (match !== null) resolve(match);
        };
        child.stderr.on('data', look);
        look();
        ended.then(() => reject(new Error(`the process ended without printing ${pattern}:\n${err}${out}`)));
      }),
  };
}

/** Kills what a failed test has left running. */
export function killCliProcesses(): void {
  for (const child of running) child.kill('SIGKILL');
}

/** Waits for the ticket that a run prints for an external node. */
export async function waitForTicket(run: CliProcess, node: string): Promise<string> {
  return (await run.waitFor(new RegExp(`# ${node}\\n.* join (\\S+)\\s`)))[1]!;
}
