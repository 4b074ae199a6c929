import { resolveSystemArgument } from '../app/system-argument.js';
import { UsageError } from '../app/usage-error.js';
import { isBuiltInSystem, ownCheckersOf } from '../run/open-system.js';
import { adoptFullSystem } from '../scenario/system-file/full-system.js';
import { formatFieldPath, type SystemFileSource } from '../scenario/system-file/source.js';
import { withSuggestion } from '../scenario/validate/field-error.js';
import { createSchemaValidator } from '../scenario/validate/validator.js';
import type { SystemDefinition } from '../system/define-system.js';
import type { System } from '../system/system.js';

/** A system as the library accepts it: a built-in name, the path of a system file, or an object. */
// biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
export type SystemOption = string | SystemDefinition<any>;

/** Throws UsageError, ScenarioError or CheckerError if the system is invalid. */
export function resolveSystemOption(given: SystemOption): System {
  if (typeof given === 'string') return resolveSystemArgument(given);
  if (isBuiltInSystem(given as System)) return given as System;
  const system = adoptFullSystem(objectSource(given));
  ownCheckersOf(system);
  return system;
}

/** Presents an object to the validator of system files. It has no lines, so errors name the field. */
function objectSource(value: object): SystemFileSource {
  const problems: string[] = [];
  const report: SystemFileSource['report'] = (error) => {
    const { path, message, expected, nearest } = withSuggestion(error);
    const hint =
      nearest !== undefined ? `; did you mean ${nearest}?` : expected !== undefined ? `; expected ${expected}` : '';
    problems.push(`  ${formatFieldPath(['system', ...path])}: ${message}${hint}`);
  };
  return {
    file: 'the system object',
    value: { ...value },
    report,
    locate: (path) => formatFieldPath(['system', ...path]),
    validate(schema, part, path) {
      const errors = createSchemaValidator(schema).find(part, () => undefined);
      for (const error of errors) report({ ...error, path: [...path, ...error.path] });
      return errors.length === 0;
    },
    hasErrors: () => problems.length > 0,
    throwIfInvalid() {
      if (problems.length > 0) throw new UsageError(`the system is invalid:\n${problems.join('\n')}`);
    },
  };
}
