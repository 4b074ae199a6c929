import { createInterface } from 'node:readline';
import { summarizeExit } from '../../../../checkers/protocol/exit-summary.js';
import { compiledEntry } from '../../../support/package-root.js';
import type { NodeExtras } from '../../hosts/process/node-launcher.js';
import { startProcess } from '../../hosts/process/node-process.js';
import { type AdapterHook, withDeadline } from './adapter.js';

/** The process in which an adapter's functions for the whole cluster run. */
export interface AdapterHooks {
  /** Loads the adapter, and returns whether it has `leader`. Rejects with a message for the user. */
  load(): Promise<boolean>;
  call(hook: AdapterHook, timeoutMs: number): Promise<unknown>;
  close(): Promise<void>;
}

const LOAD_TIMEOUT_MS = 30_000;

/** The log is `adapter.err.log` in `folder`. `onExit` is called if the process ends before `close`. */
export function startAdapterHooks(
  adapter: string,
  folder: string,
  { environment, secrets, prefix = [] }: NodeExtras,
  onExit: (problem: string) => void = () => {},
): AdapterHooks {
  const pending = new Map<number, { resolve(value: unknown): void; reject(error: Error): void }>();
  let lastId = 0;
  let exit: Error | undefined;
  let resolveEnded: () => void;
  const ended = new Promise<void>((resolve) => (resolveEnded = resolve));
  const command = [...prefix, process.execPath, compiledEntry('src/runtime/outside/members/adapter-main.ts'), adapter];
  const child = startProcess(
    { command, environment, folder, name: 'adapter', secret: secrets, hasPipes: true },
    ({ code, signal, planned, stderrTail }) => {
      const status = [signal ?? `code ${code}`, stderrTail ?? []].flat().join(': ');
      exit = new Error(`the adapter exited (${summarizeExit(status)})`);
      for (const { reject } of pending.values()) reject(exit);
      if (!planned) onExit(exit.message);
      resolveEnded();
    },
  );
  createInterface({ input: child.pipes!.stdout }).on('line', (line) => {
    // A program that the adapter starts may write to the same pipe.
    if (!line.startsWith('{"adapterCall":')) return;
    const { adapterCall: id, value, error } = JSON.parse(line);
    if (error === undefined) pending.get(id)?.resolve(value);
    else pending.get(id)?.reject(new Error(error));
  });

  function call(hook: AdapterHook | 'load', timeoutMs: number): Promise<unknown> {
    if (exit !== undefined) return Promise.reject(exit);
    const id = ++lastId;
    const reply = new Promise((resolve, reject) => pending.set(id, { resolve, reject }));
    child.pipes!.stdin.write(`${JSON.stringify({ id, hook })}\n`);
    const what = hook === 'load' ? 'loading the adapter' : `in "${hook}": the call`;
    return withDeadline(reply, performance.now() + timeoutMs, what).finally(() => pending.delete(id));
  }

  return {
    load: () => call('load', LOAD_TIMEOUT_MS) as Promise<boolean>,
    call,
    close() {
      child.kill();
      return ended;
    },
  };
}
