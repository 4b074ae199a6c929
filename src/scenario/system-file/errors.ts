import { isDefiniteError } from '../../history/error-codes.js';
import {
  type ErrorRow,
  EVERY_OPERATION,
  errorTableOf,
  findErrorRow,
  normalizeErrorText,
} from '../../history/error-table.js';
import type { SystemSpec } from '../../history/header.js';
import type { ClientOperation, OperationCoroutine } from '../../system/clients/operation.js';
import type { SystemDocument } from './definition.js';
import type { SystemFileSource } from './source.js';

type Tables = [operation: string, rows: Record<string, ErrorRow> | undefined][];

/** Records the `errors` and `errorsIn` of a system file in its spec, and makes the clients follow them. */
export function declareErrors(
  source: SystemFileSource,
  document: SystemDocument,
  spec: SystemSpec,
  operations: Record<string, ClientOperation>,
): void {
  const own: Tables = Object.keys(operations).map((name) => [name, document.operations?.[name]?.errors]);
  validateKeys(source, ['errors'], document.errors);
  for (const [name, rows] of own) validateKeys(source, ['operations', name, 'errors'], rows);
  const classes = selectRows([[EVERY_OPERATION, document.errors], ...own], (row) => typeof row === 'string');
  const results = selectRows(
    own.map(([name, rows]) => [name, { ...document.errors, ...rows }]),
    (row) => typeof row === 'object',
  );
  if (classes !== undefined) spec.errorClasses = classes;
  if (results !== undefined) spec.errorResults = results;
  const fields = [[EVERY_OPERATION, document] as const, ...Object.entries(document.operations ?? {})].flatMap(
    ([name, one]) => (one?.errorsIn === undefined ? [] : [[name, one.errorsIn] as const]),
  );
  if (fields.length > 0) spec.errorFields = Object.fromEntries(fields);
  for (const [name, operation] of Object.entries(operations))
    if (Object.keys(errorTableOf(spec, name)).length > 0) operations[name] = withErrorRows(spec, name, operation);
}

/** Reports the rows that would never apply. */
function validateKeys(source: SystemFileSource, path: string[], rows: Record<string, ErrorRow> = {}): void {
  const keys = Object.keys(rows);
  for (const key of keys) {
    const report = (message: string, expected: string) =>
      source.report({ path: [...path, key], key: true, message, expected });
    const first = keys.find((other) => normalizeErrorText(other) === normalizeErrorText(key));
    if (first !== key)
      report(`"${key}" repeats "${first}"`, 'one row for both, because texts ignore case, spaces, "_" and "-"');
    if (/^(\d+x+|\d*\*+|\d{3}-\d{3})$/i.test(key))
      report(`"${key}" is a pattern, which "errors" does not support`, 'one row for each code or status, such as 503');
  }
}

function selectRows<Row extends ErrorRow>(tables: Tables, isSelected: (row: ErrorRow) => row is Row) {
  const selected = tables.flatMap(([name, rows = {}]) => {
    const entries = Object.entries(rows).filter((entry): entry is [string, Row] => isSelected(entry[1]));
    return entries.length === 0 ? [] : [[name, Object.fromEntries(entries)] as const];
  });
  return selected.length === 0 ? undefined : Object.fromEntries(selected);
}

function withErrorRows(spec: SystemSpec, name: string, operation: ClientOperation): ClientOperation {
  const isDefinite: ClientOperation['isDefinite'] = (error) => {
    const row = findErrorRow(spec, name, error);
    return typeof row === 'string' ? row !== 'unknown' : isDefiniteError(error.code);
  };
  if ('program' in operation || spec.errorResults?.[name] === undefined) return { ...operation, isDefinite };
  const { request, outcome, ...others } = operation;
  return {
    ...others,
    isDefinite,
    // An error such as "key does not exist" is an observation, which checkers would miss if the operation just failed.
    *program(args, { at, tx, memory }): OperationCoroutine {
      const { body } = (yield { ask: [{ to: at, body: request(args, tx, memory) }] })!;
      const row = findErrorRow(spec, name, body);
      if (typeof row === 'object') return { result: row };
      return body.type === 'error' ? undefined : outcome(body, memory);
    },
  };
}
