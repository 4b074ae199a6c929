import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';

/** Finds the user's code in a stack trace. The frames of the bundle that contains this file are not the user's. */

const PACKAGES = '/node_modules/';
const STACK_LINE = /^\s+at (?:.*? \(|async )?((?:file:)?\/.+):(\d+):\d+\)?$/gm;
/** The stack of a CommonJS syntax error begins with its position. */
const SYNTAX_ERROR_LINE = /^(\/.+):(\d+)\n/g;

/**
 * Returns " at FILE:LINE" for the innermost frame in the user's own code, or "" if the stack has no frame of the program. If that code
 * has called a package, the package's innermost frame comes first. Paths are cut short, so that histories do not depend on where the
 * node is installed.
 */
function formatLocation(stack: unknown): string {
  if (typeof stack !== 'string') return '';
  const frames = [...stack.matchAll(SYNTAX_ERROR_LINE), ...stack.matchAll(STACK_LINE)].filter(
    ([, file]) => !isOwnFile(file),
  );
  if (frames.length === 0) return '';
  const [innermost] = frames;
  const own = frames.find(([, file]) => !file.includes(PACKAGES)) ?? innermost;
  return ` at ${formatFrame(innermost)}${own === innermost ? '' : `, called from ${formatFrame(own)}`}`;
}

/** A stack names an ES module by its URL, and a CommonJS module by its path. */
function isOwnFile(file: string): boolean {
  return file === import.meta.url || file === fileURLToPath(import.meta.url);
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

/** Describes an exception in one line, with its file and line. */
export function summarizeException(error: unknown): string {
  const description = error instanceof Error ? `${error.name}: ${error.message}` : inspect(error);
  return `${description.split('\n')[0]}${formatLocation((error as Error | undefined)?.stack)}`;
}

/** Formats an exception as Node.js does, but without the frames through which this bundle called the user's code. */
export function formatUserException(error: unknown): string {
  const lines = inspect(error).split('\n');
  const files = lines.map((line) => [...line.matchAll(STACK_LINE)][0]?.[1]);
  const firstForeign = files.findIndex((file) => file !== undefined && !isOwnFile(file));
  const caller = files.findIndex((file, index) => index > firstForeign && file !== undefined && isOwnFile(file));
  if (firstForeign < 0 || caller < 0) return lines.join('\n');
  return lines.filter((line, index) => index < caller || !/^ {4}at .*[^{]$/.test(line)).join('\n');
}
