import type { CliConsole } from '../../cli/console.js';
import { serveTasks } from '../../explore/worker-pool.js';
import { fromPortableScenario } from '../../run/open-system.js';
import { EXIT } from '../exit-code.js';
import { type PortableRunTask, performRunTask, type RunTaskResult } from './run-task.js';

// This module is the entry point of a worker process. If the parent dies, the worker exits, which stops its children.
process.on('disconnect', () => process.exit(EXIT.asExpected));
serveTasks(async (task: PortableRunTask): Promise<RunTaskResult> => {
  const console: CliConsole = {
    out() {},
    err() {},
    columns: () => undefined,
    env: process.env,
    interruptible,
    program: task.program,
  };
  return (await performRunTask({ ...task, scenario: fromPortableScenario(task.scenario) }, console)).result;
});

async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const interrupt = (): void => controller.abort();
  process.on('SIGINT', interrupt);
  try {
    return await work(controller.signal);
  } finally {
    process.off('SIGINT', interrupt);
  }
}
