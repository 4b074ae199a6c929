import { basename } from 'node:path';

const PACKAGES = '/node_modules/';
const STACK_LINE = /^\s+at (?:.*? \(|async )?((?:file:)?\/.+):(\d+):\d+\)?$/gm;
/** The stack of a CommonJS syntax error begins with its position. */
const SYNTAX_ERROR_LINE = /^(\/.+):(\d+)\n/g;

/**
 * Returns " at FILE:LINE" for the innermost frame in the user's own code, or "" if the stack has no frame of the program. If that code
 * has called a package, the package's innermost frame comes first. Paths are cut short, so that histories do not depend on where the
 * node is installed.
 */
export function formatLocation(stack: unknown): string {
  if (typeof stack !== 'string') return '';
  const frames = [...stack.matchAll(SYNTAX_ERROR_LINE), ...stack.matchAll(STACK_LINE)].filter(
    ([, file]) => file !== import.meta.url,
  );
  if (frames.length === 0) return '';
  const [innermost] = frames;
  const own = frames.find(([, file]) => !file.includes(PACKAGES)) ?? innermost;
  return ` at ${formatFrame(innermost)}${own === innermost ? '' : `, called from ${formatFrame(own)}`}`;
}

function formatFrame([, file, line]: RegExpMatchArray): string {
  return `${file.includes(PACKAGES) ? file.split(PACKAGES).at(-1) : basename(file)}:${line}`;
}

/** Like `formatLocation`, for the current call. */
export function formatCallSite(): string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 100;
  const { stack } = new Error();
  Error.stackTraceLimit = limit;
  return formatLocation(stack);
}
