import type { MemberRunPorts } from './member-run-ports.js';

/**
 * Work that waits for the callbacks of a run. A simulation never returns to the event loop, so promises cannot be used. A task is a
 * generator instead: read `yield*` as `await`. It yields a function that starts the wait, and `startTask` resumes it afterwards.
 *
 * For example, `yield* sleep(ports, 1e9)` continues a second later, in simulated or in real time.
 */
export type TrialTask<Result = void> = Generator<(then: (value?: unknown) => void) => void, Result, unknown>;

/** Calls `start` with a callback, and returns the value that the callback gets. */
export function* awaitCallback<Value = void>(start: (then: (value: Value) => void) => void): TrialTask<Value> {
  return (yield start) as Value;
}

export function sleep({ run, context }: MemberRunPorts, ns: number): TrialTask {
  return awaitCallback((then) => run.scheduleTimeout(context.now() + ns, then));
}

/**
 * Runs a task. After each wait, the task continues in a newly scheduled action, so that it never runs inside the code that called the
 * callback. If the run has left its working phase by then, the task is abandoned.
 */
export function startTask({ run }: MemberRunPorts, task: TrialTask): void {
  function advance(input?: unknown): void {
    const { done, value: startWait } = task.next(input);
    if (done) return;
    startWait((value) => run.host.schedule(run.host.now(), () => run.phase() === 'working' && advance(value)));
  }
  advance();
}
