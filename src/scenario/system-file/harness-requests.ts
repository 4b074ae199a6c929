import { operationsReadBy } from '../../../checkers/evidence/calls/operation-fields.js';
import { CHECKERS } from '../../../checkers/registry.js';
import type { SystemSpec } from '../../history/header.js';
import { meaningOf } from '../../history/meaning.js';
import { sourceOfReference } from '../../history/references.js';
import { isSetValue, withSortedElements } from '../../history/sets.js';
import { isUpdate } from '../../history/updates.js';
import { SystemFileError } from '../../support/user-code/system-file-error.js';
import { distinctKeys, hasAllElements, isPossibleSum } from '../../system/final-reads.js';
import type { EndedOperation, SetupRequest, System } from '../../system/system.js';
import { listGivenRequests, listSetupRequests } from '../resolve/references.js';
import type { GrammarSchema } from '../schema/definitions.js';
import type { FieldPath } from '../validate/field-error.js';
import type { SystemDocument } from './definition.js';
import { requireKnownName } from './sections.js';
import type { SystemFileSource } from './source.js';
import { guardUserFunction, SETUP_REQUESTS } from './user-code.js';

type Operations = System['operations'];
type Checks = Pick<SystemSpec, 'checks' | 'checkOptions'>;

/** Compiles `finalRead`. Returns undefined if the document has none. */
export function compileFinalRead(
  source: SystemFileSource,
  { finalRead, given = [] }: SystemDocument,
  operations: Operations,
  spec: SystemSpec,
): System['finalRead'] {
  if (finalRead === undefined) return undefined;
  if (!spec.open)
    source.report({ path: ['finalRead'], key: true, message: 'the extended system has its own final read' });
  const names = [finalRead].flat();
  for (const reference of names.flatMap((name) => operations[name]?.references ?? [])) {
    const needed = sourceOfReference(reference);
    if (!listGivenRequests(given).some(({ operation }) => operation === needed))
      source.report({
        path: ['finalRead'],
        message: `a final read needs {from: ${reference}}`,
        expected: `${needed} in "given"`,
      });
  }
  const withMeanings = (ended: readonly EndedOperation[]) =>
    ended.map((one) => ({ ...one, name: meaningOf(spec, one.name) }));
  const isKeyed = names.length === 1 && requiredArgumentsOf(operations[names[0]!]).join() === 'key';
  if (isKeyed) {
    const checks = spec.checks.filter((check) => check === 'set' || check === 'counter');
    return {
      operations: names,
      requestsFor: (ended) => readUsedKeys(names[0]!, ended),
      ...(checks.length > 0 && { isKeyBehind: (result, ended) => mayLag({ checks }, result, withMeanings(ended)) }),
    };
  }
  for (const [i, name] of names.entries()) {
    const path = typeof finalRead === 'string' ? ['finalRead'] : ['finalRead', i];
    if (!requireKnownName(source, 'operation', name, Object.keys(operations), path)) continue;
    const required = requiredArgumentsOf(operations[name]);
    if (required.length > 0)
      source.report({
        path,
        message: `a final read gets no arguments, but ${name} needs ${required.join(' and ')}`,
        expected: 'operations that return the whole state, or a single one whose only argument is "key"',
      });
  }
  const isSet = isSetValue(Object.keys(operations).map((name) => meaningOf(spec, name)));
  return {
    operations: names,
    ...(isSet && { comparable: withSortedElements }),
    mayLag: (result, ended) => mayLag(spec, result, withMeanings(ended)),
  };
}

/** Nothing says what a system's own checker expects of the final state, so that state may always lag. */
function mayLag({ checks }: Checks, result: Record<string, unknown>, ended: readonly EndedOperation[]): boolean {
  const accepted = ended.filter(({ result }) => result.ok !== false);
  const value = result.value ?? result.messages;
  return checks.some((check) => {
    if (check === 'set') return value !== undefined && !hasAllElements(value, accepted);
    if (check === 'counter') return value !== undefined && !isPossibleSum(result, accepted);
    return !Object.hasOwn(CHECKERS, check);
  });
}

export function requiredArgumentsOf(operation: Operations[string] | undefined): string[] {
  return (operation?.arguments as { required?: string[] } | undefined)?.required ?? [];
}

function readUsedKeys(operation: string, ended: readonly EndedOperation[]): SetupRequest[] {
  return distinctKeys(ended.map(({ arguments: { key } }) => key)).map((key) => ({ operation, arguments: { key } }));
}

/** Compiles `setup`. Returns undefined if the document has none. */
export function compileSetup(
  source: SystemFileSource,
  { setup }: SystemDocument,
  operations: Operations,
  checks: Checks,
): System['setup'] {
  if (setup === undefined) return undefined;
  if (typeof setup === 'function') return guardSetup(source.file, setup, operations);
  const requests = listSetupRequests(setup);
  for (const [i, { operation, arguments: args }] of requests.entries()) {
    const path: FieldPath = ['setup', i];
    if (requireKnownName(source, 'operation', operation, Object.keys(operations), path)) {
      if ('program' in operations[operation]!)
        source.report({
          path,
          message: `${operation} is not a single request`,
          expected: 'an operation without "errors" or "program"',
        });
      else if (operations[operation]!.references !== undefined)
        source.report({
          path,
          message: `${operation} needs an earlier result`,
          expected: '"given" in place of "setup"',
        });
      else source.validate(operations[operation]!.arguments as GrammarSchema, args, [...path, operation]);
    }
    const misled = findMisledCheck(
      checks,
      operations[operation]?.meaning?.means ?? operation,
      args,
      operations[operation]?.readOnly,
    );
    if (misled !== undefined)
      source.report({
        path,
        message: `${misled} does not see the effect of this ${operation}, and would blame the node for it`,
        expected: `a setup that leaves the checked state alone; let a step of the scenario perform the ${operation}`,
      });
  }
  return () => requests;
}

/** Finds a check whose initial state the request changes. One with a `key` may write a key that no client uses. */
function findMisledCheck(
  { checks, checkOptions }: Checks,
  operation: string,
  args: object,
  readOnly: boolean | undefined,
): string | undefined {
  if ('key' in args || !isUpdate({ ...args, do: operation }, readOnly)) return undefined;
  return checks.find((name) => {
    const options = checkOptions?.[name] ?? {};
    return operationsReadBy({ name, options }).get(operation)?.args !== undefined;
  });
}

/** Wraps a user's `setup` function, so that an exception or an unusable request becomes a SystemFileError. */
export function guardSetup(file: string, setup: NonNullable<System['setup']>, operations: Operations): System['setup'] {
  const guarded = guardUserFunction(file, 'setup', setup, SETUP_REQUESTS);
  return (...args) => {
    const requests = guarded(...args);
    const invalid = requests.find(
      ({ operation }) => !Object.hasOwn(operations, operation) || 'program' in operations[operation]!,
    );
    if (invalid === undefined) return requests;
    throw new SystemFileError(
      `${file}: setup returned "${invalid.operation}", which is not a single-request operation`,
    );
  };
}
