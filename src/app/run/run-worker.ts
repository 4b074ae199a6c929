import { serveTasks } from '../../engine/explore/worker-pool.js';
import { fromPortableScenario } from '../../engine/run/open-system.js';
import { createSilentContext } from '../context.js';
import { EXIT } from '../exit-code.js';
import { parseRunRequest, type RunRequest } from '../options/run-request.js';
import { explainError } from '../user-errors.js';
import { type PortableRunTask, performRunTask, type RunTaskResult } from './run-task.js';

// This module is the entry point of a worker process. If the parent dies, the worker exits, which stops its children.
process.on('disconnect', () => process.exit(EXIT.asExpected));
serveTasks(async ({ flags, program, ...task }: PortableRunTask): Promise<RunTaskResult> => {
  const context = createSilentContext({ program, env: process.env, interruptible });
  let request: RunRequest;
  try {
    request = await parseRunRequest(flags);
  } catch (error) {
    // The file of a custom checker may have changed since the parent loaded it.
    return { index: task.index, ...explainError(error, context.env) };
  }
  return (await performRunTask({ ...task, scenario: fromPortableScenario(task.scenario), request }, context)).result;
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
