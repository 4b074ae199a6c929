import type { JoinEvent } from '../hosts/process/join/external-nodes.js';

/** What the application layer needs from its caller. The command line and the library each supply one. */
export interface AppContext {
  /** The command that starts Touchstone from the user's directory, such as `npx touchstone`. */
  program: readonly string[];
  env: Readonly<Record<string, string | undefined>>;
  /** Runs `work` with a signal that is aborted when the user wants it to stop. Only such work stops cleanly. */
  interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T>;
  openProgress(options?: ProgressOptions): ProgressLine;
  /** Receives the tickets of external nodes, and the news of their joining. */
  onJoin(event: JoinEvent): void;
  /** Receives a sentence that the user should see at once. It is not escaped. */
  onNotice(notice: string): void;
}

/** Shows the progress of a long task. */
export interface ProgressLine {
  /** `label` names the task and `text` describes its current state. */
  show(label: string, text: string): void;
  clear(): void;
}

export interface ProgressOptions {
  /** The longest time between progress lines in a log. */
  logIntervalMs?: number | undefined;
  /** True for a minor step, which is worth showing only if it takes a while. */
  isMinor?: boolean;
}

/** Returns a context that shows nothing. */
export function createSilentContext(given: Pick<AppContext, 'program' | 'env' | 'interruptible'>): AppContext {
  return { ...given, openProgress: () => ({ show() {}, clear() {} }), onJoin() {}, onNotice() {} };
}

/** Returns a context in which every task is a minor step. */
export function withMinorProgress(context: AppContext): AppContext {
  return { ...context, openProgress: (options) => context.openProgress({ ...options, isMinor: true }) };
}

/** Returns a context in which all work shares one signal. */
export function withSignal(context: AppContext, signal: AbortSignal): AppContext {
  return { ...context, interruptible: (work) => work(signal) };
}
