/** The virtual event loop. Like Node.js's own, it runs due timers, then completed I/O, then immediates. */
import { endStep, incarnation, perIncarnation, requireOwnProcess } from './incarnation.js';

export interface Task {
  run: () => void;
  /** Whether the task keeps the program alive. */
  referenced: boolean;
  /** When a timer is due, on the monotonic clock. */
  dueNs: number;
  /** `run`, in the asynchronous context in which the task was first added. */
  runInContext?: () => void;
}

/**
 * Handlers take no virtual time, so a program that polls with setImmediate() would stop the clock. After this many
 * consecutive rounds of immediates, each further round takes POLL_INTERVAL_NS.
 */
const MAX_INSTANT_ROUNDS = 1000;
const POLL_INTERVAL_NS = 1e6;

const loop = perIncarnation(() => ({
  /** Latest first. Timers with the same time run in the order in which they were set. */
  timers: [] as Task[],
  immediates: new Set<Task>(),
  /** The immediates of the current round. Those that they set wait for the next round. */
  round: new Set<Task>(),
  consecutiveRounds: 0,
  lastRoundStep: -1,
}));

/** Returns a function that calls `callback` with the current stores of every AsyncLocalStorage. */
export let bindContext = <Callback extends (...args: never[]) => void>(callback: Callback): Callback => callback;

/** Binding is slow, so it begins only when the program imports node:async_hooks. */
export function trackAsyncContexts({ AsyncResource }: typeof import('node:async_hooks')): void {
  requireOwnProcess();
  bindContext = (callback) => AsyncResource.bind(callback as () => void) as typeof callback;
}

export function addTimer(task: Task): void {
  task.runInContext ??= bindContext(() => task.run());
  const { timers } = loop();
  let low = 0;
  let high = timers.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (timers[middle].dueNs > task.dueNs) low = middle + 1;
    else high = middle;
  }
  timers.splice(low, 0, task);
}

export function removeTimer(task: Task): void {
  const { timers } = loop();
  const index = timers.indexOf(task);
  if (index >= 0) timers.splice(index, 1);
}

export function addImmediate(task: Task): void {
  task.runInContext ??= bindContext(() => task.run());
  loop().immediates.add(task);
}

export function removeImmediate(task: Task): void {
  loop().immediates.delete(task);
  loop().round.delete(task);
}

/** How long an asynchronous operation takes. It is not zero, so that messages can arrive during an `await`. */
const OPERATION_NS = 50_000;

/** Runs the callback of an asynchronous operation, such as a file write. */
export function completeLater(run: () => void): void {
  addTimer({ run, referenced: true, dueNs: incarnation.nowNs + OPERATION_NS });
}

/** Whether Node.js would keep the program running. */
export function isProgramAlive(): boolean {
  const { connections, syncs, completions } = incarnation;
  if (connections + syncs.size + completions.length > 0) return true;
  const { timers, immediates, round } = loop();
  return [...timers, ...immediates, ...round].some((task) => task.referenced);
}

/**
 * Runs one callback, or ends the step and returns false if none is ready. The caller must drain the microtask and nextTick
 * queues between calls. `deliver` passes one delivery to the program, or returns false if it cannot.
 */
export function runNextTask(deliver: () => boolean): boolean {
  const state = loop();
  const dueNs = state.timers.at(-1)?.dueNs;
  if (state.round.size > 0) {
    const [immediate] = state.round;
    state.round.delete(immediate);
    immediate.runInContext!();
  } else if (dueNs !== undefined && dueNs <= incarnation.nowNs) {
    state.timers.pop()!.runInContext!();
  } else if (incarnation.completions.length > 0) {
    incarnation.completions.shift()!();
  } else if (incarnation.deliveries.length > 0 && deliver()) {
    return true;
  } else if (state.immediates.size === 0) {
    state.consecutiveRounds = 0;
    endStep('idle', dueNs);
    return false;
  } else if (state.consecutiveRounds >= MAX_INSTANT_ROUNDS && state.lastRoundStep === incarnation.step) {
    endStep('idle', Math.min(dueNs ?? Infinity, incarnation.nowNs + POLL_INTERVAL_NS));
    return false;
  } else {
    [state.round, state.immediates] = [state.immediates, state.round];
    state.consecutiveRounds++;
    state.lastRoundStep = incarnation.step;
  }
  return true;
}
