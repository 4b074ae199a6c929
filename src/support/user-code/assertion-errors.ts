import assert, { AssertionError } from 'node:assert';
import { basename } from 'node:path';

/** The stack frames of the assertion libraries of Node.js, Jest, Vitest and Chai. */
const ASSERTION_LIBRARY =
  /^node:(internal\/)?assert\b|\/node_modules\/(expect|@jest|jest-[\w-]+|chai[\w-]*|vitest|@vitest|assertion-error)\//;

/** Returns the file and line of each frame of an error's stack, innermost first. */
export function listStackFrames(error: unknown): { file: string; line: string }[] {
  const frames = String(Object(error).stack).matchAll(/^ +at (?:.*? \()?(?:async )?(.+):(\d+):\d+\)?$/gm);
  return Array.from(frames, ([, file, line]) => ({ file: file!, line: line! }));
}

export const isUsersFile = (file: string) => /^(file:|\/)/.test(file) && !file.includes('/node_modules/');

/** The functions of `node:assert`, which a module may import one by one. */
export const NODE_ASSERTIONS: ReadonlySet<unknown> = new Set(Object.values(assert));

/** An error may come from another realm, so its class says nothing. */
export function isAssertionError(error: unknown): boolean {
  const { name, code, matcherResult } = Object(error);
  return name === 'AssertionError' || code === 'ERR_ASSERTION' || matcherResult !== undefined;
}

/** Returns where the user's code made an assertion that failed with this error. A driver's own assertions do not count. */
export function locateFailedAssertion(error: unknown): string | undefined {
  if (!isAssertionError(error)) return undefined;
  const frame = listStackFrames(error).find(({ file }) => !ASSERTION_LIBRARY.test(file));
  return frame !== undefined && isUsersFile(frame.file) ? `${basename(frame.file)}:${frame.line}` : undefined;
}

/** Replaces `console.assert`, which only prints. */
export function assertOrThrow(condition?: unknown, ...text: unknown[]): void {
  if (!condition)
    throw new AssertionError({ message: text.join(' ') || 'console.assert failed', stackStartFn: assertOrThrow });
}
