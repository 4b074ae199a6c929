/**
 * Work that waits for the callbacks of a run. A simulation never returns to the event loop, so promises cannot serve. A task
 * yields what it waits for, and `runTask` resumes it.
 */
export type TrialTask<Result = void> = Generator<(then: (value?: unknown) => void) => void, Result, unknown>;

export function* awaitCallback<Value = void>(start: (then: (value: Value) => void) => void): TrialTask<Value> {
  return (yield start) as Value;
}

/** `resume` must run its action later, outside the caller's stack, or never if the run has ended. */
export function runTask(task: TrialTask, resume: (action: () => void) => void, input?: unknown): void {
  const { done, value: start } = task.next(input);
  if (!done) start((value) => resume(() => runTask(task, resume, value)));
}
