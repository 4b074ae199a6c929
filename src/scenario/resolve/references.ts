import { isDeepStrictEqual } from 'node:util';
import { USER_ARGUMENT, userOfArguments } from '../../history/event.js';
import { mapJsonValues } from '../../history/json/exact-json.js';
import { listReferences, readReference, sourceOfReference, withReferenceSource } from '../../history/references.js';
import { didYouMean } from '../../support/text/did-you-mean.js';
import type { ClientOperation } from '../../system/clients/operation.js';
import type { GivenList, RequestList, SetupRequest } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { GrammarSchema } from '../schema/definitions.js';
import type { FieldError, FieldPath } from '../validate/field-error.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import { createSchemaValidator } from '../validate/validator.js';

type Operations = Readonly<Record<string, ClientOperation>>;
type Fields = Record<string, unknown>;

/** Returns the references that an error is about. `path` leads from `root` to an argument, or into one. */
function listReferencesAt(root: unknown, { path, key }: FieldError): string[] {
  const value = path.reduce((parent, part) => Object(parent)[part], root);
  return key ? [] : [value, Object(value).text].flat().flatMap((one) => readReference(one) ?? []);
}

function findArgumentErrors({ arguments: schema }: ClientOperation, args: Fields): FieldError[] {
  return createSchemaValidator({ ...(schema as GrammarSchema), required: [] }).find(args, () => undefined);
}

/** A reference may stand for an argument of any type, so the schema's errors about it do not count. */
export function isReferenceError(scenario: Fields, error: FieldError): boolean {
  const isInArgument = error.path[0] === 'steps' && error.path.slice(0, -2).includes('do');
  return isInArgument && listReferencesAt(scenario, error).length > 0;
}

/**
 * Whether a value with an unknown source was meant as a reference, at whatever depth. It was if it leads to a field that the
 * operation takes from a result, or if it leads to a field and its source is nearly one of `sources`.
 */
function isMistypedReference({ references = [] }: ClientOperation, reference: string, sources: string[]): boolean {
  const source = sourceOfReference(reference);
  const isNearly = didYouMean(source, sources) !== undefined;
  const hasSameField = references.some((own) => withReferenceSource(own, source) === reference);
  return source === reference ? hasSameField && isNearly : hasSameField || isNearly;
}

export interface ReferenceScope {
  document: ScenarioDocument;
  operations: Operations;
  /** The operations and the names of the requests so far. */
  earlier: ReadonlySet<string>;
  allowUnknownNames: boolean;
}

/** Returns the references in the arguments of a step. Data such as `{from: ann}` has the same form, and is left alone. */
export function resolveReferences(scope: ReferenceScope, name: string, args: Fields, path: FieldPath): string[] {
  const { document, operations, earlier, allowUnknownNames } = scope;
  const operation = operations[name];
  if (operation === undefined) return [];
  // Thousands of earlier steps may have names.
  const listSources = () => [...new Set([...Object.keys(operations), ...earlier])];
  const isMistyped = (reference: string) =>
    !allowUnknownNames && isMistypedReference(operation, reference, listSources());
  return Object.entries(args).flatMap(([key, value]) => {
    const constant = operation.constants?.[key];
    const takesReference = operation.references?.includes(readReference(constant) ?? '');
    if (!takesReference && isDeepStrictEqual(value, constant)) return [];
    const violatesSchema = (reference: string) =>
      findArgumentErrors(operation, args).some((error) => listReferencesAt(args, error).includes(reference));
    return listReferences([value]).filter((reference) => {
      const source = sourceOfReference(reference);
      const isOperation = Object.hasOwn(operations, source);
      if (earlier.has(source) || (isOperation && allowUnknownNames)) return true;
      if (isOperation) {
        const message = `${name} needs {from: ${reference}}, but no earlier step sends ${source}`;
        document.report({ path, message, expected: `such a step, or "given: [${source}]" in this scenario` });
      } else if (takesReference || violatesSchema(reference) || isMistyped(reference))
        document.report({ path, ...unknownNameFields('operation or step', source, listSources()) });
      return false;
    });
  });
}

/** Reports the errors in the `given` of a system file or a scenario. The arguments that it omits are generated. */
export function validateGiven(report: (error: FieldError) => void, entries: GivenList, operations: Operations): void {
  const requests = listGivenRequests(entries, operations);
  for (const [i, entry] of entries.entries())
    if (typeof entry !== 'string' && Object.keys(entry).filter((key) => !isUserKey(entry, key)).length !== 1)
      report({
        path: ['given', i],
        message: 'an entry of "given" needs one operation',
        expected: '{login: {}, user: ann} or the like',
      });
  for (const [i, { operation: name, arguments: args, index }] of requests.entries()) {
    const path = ['given', index];
    if (!Object.hasOwn(operations, name)) {
      report({ path, ...unknownNameFields('operation', name, Object.keys(operations)) });
      continue;
    }
    const { constants } = operations[name]!;
    for (const error of findArgumentErrors(operations[name]!, args))
      if (!listReferencesAt(args, error).some((one) => Object.hasOwn(operations, sourceOfReference(one))))
        report({
          ...error,
          path: error.path[0] === USER_ARGUMENT ? [...path, 'user'] : [...path, name, ...error.path],
        });
    for (const reference of listReferences({ ...constants, ...args })) {
      const source = sourceOfReference(reference);
      if (!Object.hasOwn(operations, source)) {
        if (isMistypedReference(operations[name]!, reference, Object.keys(operations)))
          report({ path, ...unknownNameFields('operation', source, Object.keys(operations)) });
      } else if (!requests.slice(0, i).some(({ operation }) => operation === source))
        report({ path, message: `${name} needs {from: ${reference}}`, expected: `${source} before it in "given"` });
    }
  }
}

export function listSetupRequests(entries: RequestList) {
  return entries.map((entry) => {
    const [operation, args] = typeof entry === 'string' ? [entry, {}] : Object.entries(entry)[0]!;
    return { operation, arguments: args };
  });
}

export interface GivenRequest extends SetupRequest {
  /** The position of its entry. */
  index: number;
  user: string | undefined;
}

function isUserKey(entry: Fields, key: string): boolean {
  return key === 'user' && (typeof entry.user === 'string' || Array.isArray(entry.user));
}

/** Returns the requests of `given` in order. An entry is sent once for each of its users, who by default are those of its operation. */
export function listGivenRequests(entries: GivenList, operations: Operations = {}): GivenRequest[] {
  return entries.flatMap((written, index) => {
    const entry: Fields = typeof written === 'string' ? { [written]: {} } : written;
    const operation = Object.keys(entry).find((key) => !isUserKey(entry, key));
    if (operation === undefined) return [];
    const args = (entry[operation] ?? {}) as Fields;
    const named = isUserKey(entry, 'user') ? (entry.user as string | string[]) : userOfArguments(args);
    return [named ?? operations[operation]?.users].flat().map((user) => ({
      operation,
      arguments: user === undefined ? args : { ...(insertUser(args, user) as Fields), [USER_ARGUMENT]: user },
      index,
      user,
    }));
  });
}

function insertUser(args: Fields, user: string): unknown {
  return mapJsonValues(args, (value) => (typeof value === 'string' ? value.split('{user}').join(user) : value));
}
