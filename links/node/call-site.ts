import { basename } from 'node:path';

const STACK_LINE = /^\s+at (?:.*? \(|async )?((?:file:)?\/.+):(\d+):\d+\)?$/gm;
/** The stack of a CommonJS syntax error begins with its position. */
const SYNTAX_ERROR_LINE = /^(\/.+):(\d+)\n/g;

/**
 * Returns " at FILE:LINE" for the innermost frame in the user's own code, or else in a package. Returns "" if the stack
 * has neither. Only the file's name is given, so that histories do not depend on where the node is installed.
 */
export function formatLocation(stack: unknown): string {
  if (typeof stack !== 'string') return '';
  const frames = [...stack.matchAll(SYNTAX_ERROR_LINE), ...stack.matchAll(STACK_LINE)].filter(
    ([, file]) => file !== import.meta.url,
  );
  const frame = frames.find(([, file]) => !file.includes('/node_modules/')) ?? frames[0];
  return frame === undefined ? '' : ` at ${basename(frame[1])}:${frame[2]}`;
}

/** Like `formatLocation`, for the current call. */
export function formatCallSite(): string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 100;
  const { stack } = new Error();
  Error.stackTraceLimit = limit;
  return formatLocation(stack);
}
