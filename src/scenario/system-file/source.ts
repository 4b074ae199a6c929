import { basename } from 'node:path';
import { mainExportOf } from '../../support/typescript/user-modules.js';
import { createScenarioDocument } from '../document.js';
import { ScenarioError } from '../scenario-error.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { readSourceFile } from '../source-file.js';
import type { FieldError, FieldPath } from '../validate/field-error.js';
import { createSchemaValidator, type SchemaValidator } from '../validate/validator.js';
import { readYaml } from '../yaml/tree.js';
import { requireUserModule } from './user-code.js';

type Fields = Record<string, unknown>;

/** A system file during validation. */
export interface SystemFileSource {
  file: string;
  value: Fields;
  report(error: FieldError): void;
  /** Reports the errors of `value`, which stands at `path`. Returns true if there are none. */
  validate(schema: GrammarSchema, value: unknown, path: FieldPath): boolean;
  /** Returns `FILE:LINE` for a key. The file has no folder, because a history must not depend on where it was recorded. */
  locate(path: FieldPath): string;
  hasErrors(): boolean;
  /** Throws a ScenarioError if any error was reported. */
  throwIfInvalid(): void;
}

const MAX_PROBLEMS = 20;
const MINIMAL_FILES = {
  system: 'a map with at least "name", "operations" and "checks"; see docs/own-system.md',
  group: 'a map with at least "command"; see docs/reference/members.md',
};

/** Reads a YAML file, or runs a JavaScript file. Throws a ScenarioError if the result is not a map. */
export function openSystemSource(file: string, noun: 'system' | 'group' = 'system'): SystemFileSource {
  const text = readSourceFile(file, noun);
  const document = createScenarioDocument(file, text);
  const isYaml = /\.ya?ml$/i.test(file);
  const throwIfInvalid = () => {
    const problems = document.problems(MAX_PROBLEMS);
    if (problems.length > 0) throw new ScenarioError(problems);
  };
  const value = isYaml ? readTree() : mainExportOf(requireUserModule(file));
  if (!isPlainMap(value) || Object.keys(value).length === 0) {
    const message = isYaml ? `this file is not a ${noun}` : 'this file does not export a system';
    document.reportAt(0, { message, expected: MINIMAL_FILES[noun] });
  } else if ('scenario' in value)
    document.reportAt(0, { message: `this file is a scenario, not a ${noun}`, expected: MINIMAL_FILES[noun] });
  else if (!isYaml && !('name' in value)) {
    const named = Object.keys(value).find(
      (key) =>
        isPlainMap(value[key]) && ['operations', 'extends', 'spec'].some((field) => field in (value[key] as Fields)),
    );
    if (named !== undefined)
      document.reportAt(findKeys(text, [named]), {
        message: `the system is exported under the name "${named}"`,
        expected: '"export default {...}" or "module.exports = {...}"',
      });
  }
  throwIfInvalid();

  function readTree(): unknown {
    const tree = readYaml(text, (offset, message, expected, nearest) =>
      document.reportAt(offset, { message, ...(expected && { expected }), ...(nearest && { nearest }) }),
    );
    if (tree === undefined) return throwIfInvalid();
    document.setTree(tree);
    return document.value;
  }

  function report(error: FieldError): void {
    if (isYaml) return document.report(error);
    const { path, message, ...rest } = error;
    const prefix = path.length === 0 ? '' : `${formatFieldPath(path)}: `;
    document.reportAt(findKeys(text, path), { ...rest, message: prefix + message });
  }

  function validate(schema: GrammarSchema, part: unknown, path: FieldPath): boolean {
    if (!validators.has(schema)) validators.set(schema, createSchemaValidator(schema));
    // The validator names a value by its key, which it does not know for the root of a part.
    const name = String(path.findLast((step) => typeof step === 'string') ?? `the ${noun}`);
    const errors = validators.get(schema)!.find(part, () => undefined, [name]);
    for (const error of errors) report({ ...error, path: [...path, ...error.path.slice(1)] });
    return errors.length === 0;
  }

  function locate(path: FieldPath): string {
    const line = isYaml
      ? Number.parseInt(document.where(path, true), 10)
      : text.slice(0, findKeys(text, path)).split('\n').length;
    return `${basename(file)}:${line}`;
  }

  const hasErrors = () => document.problems(1).length > 0;
  return { file, value: value as Fields, hasErrors, locate, report, validate, throwIfInvalid };
}

const validators = new WeakMap<GrammarSchema, SchemaValidator>();

export function isPlainMap(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function formatFieldPath(path: FieldPath): string {
  return path.map((step, i) => (typeof step === 'number' ? `[${step}]` : i === 0 ? step : `.${step}`)).join('');
}

/**
 * Finds a path in JavaScript source by searching for its keys in turn. A computed value has no position, so the offset
 * is that of the last key that was found, and messages also name the path.
 */
function findKeys(text: string, path: FieldPath): number {
  let offset = 0;
  for (const key of path) {
    if (typeof key !== 'string') continue;
    const pattern = new RegExp(`(?<![\\w$.])${RegExp.escape(key)}['"]?\\s*[:(=]`, 'g');
    pattern.lastIndex = offset;
    offset = pattern.exec(text)?.index ?? offset;
  }
  return offset;
}
