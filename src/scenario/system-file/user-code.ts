import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { utilityOptions } from '../../support/processes/child-processes.js';
import { isTypeScriptFile, requireModuleFile } from '../../support/typescript/user-modules.js';
import { SystemFileError } from '../../support/user-code/system-file-error.js';
import { withoutProcessExit } from '../../support/user-code/user-code-guards.js';
import { ConfigError } from '../../system/system.js';
import { ScenarioError } from '../scenario-error.js';

const LOAD_PROBLEMS: Readonly<Record<string, string>> = {
  ERR_REQUIRE_ASYNC_MODULE: 'a system file and its checkers cannot use top-level await',
};

/**
 * Runs a user's module and returns its exports. It uses `require`, because scenarios
 * are parsed synchronously. Throws a ScenarioError.
 */
export function requireUserModule(file: string): unknown {
  try {
    const module = withoutProcessExit(() => requireModuleFile(resolve(file)));
    return typeof module === 'object' ? { ...module } : module;
  } catch (error) {
    const message = LOAD_PROBLEMS[String((error as NodeJS.ErrnoException)?.code)] ?? describeThrown(error);
    const source = findUnparsedFile(error);
    const faulty = source === undefined || source === realpathSync(file) ? file : source;
    throw new ScenarioError([
      { file: faulty, ...locateLoadError(error, faulty), message: `cannot be loaded: ${message}` },
    ]);
  }
}

/** A syntax error may be in an imported file. jiti names that at the end of its message, and Node.js above the stack. */
function findUnparsedFile(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  return (/^ParseError: .*\n\s*(.+):\d+:\d+\s*$/.exec(error.message) ?? /^(\/.+):\d+\n/.exec(error.stack ?? ''))?.[1];
}

/** Returns the first position in `file` that a stack trace mentions, or line 0. */
function locateThrown(error: unknown, file: string): { line: number; column: number } {
  return locateInTrace(error instanceof Error ? (error.stack ?? '') : '', file);
}

/** The syntax error of an ES module has no position, but `node --check` prints one without running the file. */
function locateLoadError(error: unknown, file: string): { line: number; column: number } {
  const position = locateThrown(error, file);
  if (position.line > 0 || isTypeScriptFile(file) || !(error instanceof SyntaxError)) return position;
  return locateInTrace(spawnSync(process.execPath, ['--check', resolve(file)], utilityOptions()).stderr ?? '', file);
}

/** A stack frame has `FILE:LINE:COLUMN`. A syntax error has `FILE:LINE`, the source line, and a caret under it. */
function locateInTrace(trace: string, file: string): { line: number; column: number } {
  const path = existsSync(file) ? realpathSync(file) : file;
  const [, rest = ''] = trace.replaceAll(pathToFileURL(path).href, path).split(`${path}:`);
  const [, line, column, indent = ''] = /^(\d+)(?::(\d+)|\n.*\n([ \t]*)\^)?/.exec(rest) ?? [];
  return line === undefined
    ? { line: 0, column: 0 }
    : { line: Number(line), column: Number(column ?? indent.length + 1) };
}

function describeThrown(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message.split('\n')[0]}` : String(error);
}

/** What a user's function must return. */
export interface ReturnContract {
  isValid(value: unknown): boolean;
  expected: string;
}

/** Wraps a function of a system file, so that an exception or an invalid result becomes a SystemFileError. */
export function guardUserFunction<Args extends unknown[], Result>(
  file: string,
  name: string,
  userFunction: (...args: Args) => Result,
  contract?: ReturnContract,
): (...args: Args) => Result {
  return (...args) => {
    let result: Result;
    try {
      result = withoutProcessExit(() => userFunction(...args));
    } catch (error) {
      if (error instanceof ConfigError || error instanceof SystemFileError) throw error;
      const { line, column } = locateThrown(error, file);
      throw new SystemFileError(
        `${line === 0 ? file : `${file}:${line}:${column}`}: ${name} threw ${describeThrown(error)}`,
      );
    }
    if (result instanceof Promise) {
      // An unhandled rejection would end the process before this error is reported.
      result.catch(() => {});
      throw new SystemFileError(`${file}: ${name} returned a promise, but it must be synchronous`);
    }
    if (contract === undefined || contract.isValid(result)) return result;
    throw new SystemFileError(`${file}: ${name} returned an invalid value. It must return ${contract.expected}`);
  };
}

/** Whether a value can be sent in a message and recorded in a history. */
function isJsonValue(value: unknown): boolean {
  try {
    return JSON.stringify(value) !== undefined;
  } catch {
    return false;
  }
}

/** Whether a value is JSON, and none of its parts would be dropped or changed on the way to a node. */
export function isExactJsonValue(value: unknown): boolean {
  if (!isJsonValue(value) || (typeof value === 'number' && !Number.isFinite(value))) return false;
  return typeof value !== 'object' || value === null || Object.values(value).every(isExactJsonValue);
}

export const JSON_OBJECT: ReturnContract = {
  isValid: (value) => typeof value === 'object' && value !== null && !Array.isArray(value) && isJsonValue(value),
  expected: 'an object of JSON values',
};

export const MESSAGE_BODY: ReturnContract = {
  isValid: (value) => JSON_OBJECT.isValid(value) && typeof (value as { type?: unknown }).type === 'string',
  expected: 'a message body, such as {type: "read"}',
};

export const SETUP_REQUESTS: ReturnContract = {
  isValid: (value) =>
    Array.isArray(value) &&
    value.every((request) => typeof request?.operation === 'string' && JSON_OBJECT.isValid(request.arguments)),
  expected: 'a list of {operation, arguments}',
};
