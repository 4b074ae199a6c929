import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ErrorObject, ValidateFunction } from 'ajv';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { createAjv, isCertainlyValid } from '../../../support/schema-fast-path.js';
import { validateGroups } from '../../groups.js';
import { GROUPED_HISTORY_FORMAT, type Header, HISTORY_FORMAT } from '../../header.js';
import { sliceText } from '../../json/field-scanner.js';
import { LineError } from '../errors.js';
import { describeSchemaError } from '../schema-error.js';
import { validateJsonValue } from './validate-json.js';

/**
 * The header in [from, to) of `bytes`, a line with its newline, checked against specs/history.schema.json. Throws
 * LineProblem on whatever is no header, or one of a later format.
 */
export function parseHeader(bytes: Uint8Array, from: number, to: number): Header {
  if (bytes[from] !== 123) throw notAHistoryError();
  const end = validateJsonValue(bytes, from);
  const text = sliceText(bytes, from, to);
  if (text.slice(end - from).trim() !== '') throw notAHistoryError();
  const header = JSON.parse(text) as Header;
  if (header.touchstone !== 'history') throw notAHistoryError();
  if (Number.isInteger(header.format) && header.format > GROUPED_HISTORY_FORMAT) {
    throw new LineError(
      `this is a history of format ${header.format}, written by version ${header.tool}`,
      `this version reads formats ${HISTORY_FORMAT} and ${GROUPED_HISTORY_FORMAT}; read it with that one`,
    );
  }
  const schema = historySchema();
  if (!isCertainlyValid(header, schema.$defs.header!, schema)) {
    const validate = headerValidator(schema);
    if (!validate(header)) throw invalidHeaderError(validate.errors![0]!, header);
  }
  const names = [...header.nodes, ...header.clients];
  const seen = new Set<string>();
  const duplicate = names.find((name) => seen.size === seen.add(name).size);
  if (duplicate !== undefined) {
    throw new LineError(`the header names ${duplicate} twice`, 'nodes and clients all have names of their own');
  }
  const problem = validateGroups(header);
  if (problem !== undefined) throw new LineError(...problem);
  return header;
}

function notAHistoryError(): LineError {
  return new LineError(
    'this is no history',
    'its first line should be a header that begins with {"touchstone":"history"',
  );
}

function invalidHeaderError(error: ErrorObject, header: object): LineError {
  const { path, message } = describeSchemaError(error);
  // Who writes one by hand leaves out several keys at once.
  const required =
    path === '' && error.keyword === 'required' ? (historySchema().$defs.header!.required as string[]) : [];
  const otherMissing = required.filter((key) => !Object.hasOwn(header, key) && key !== error.params.missingProperty);
  const more = otherMissing.length === 0 ? '' : `, and ${otherMissing.map((key) => `'${key}'`).join(', ')}`;
  return new LineError(
    `the header is not right: ${path === '' ? 'it' : JSON.stringify(path)} ${message}${more}`,
    'specs/history.schema.json says what a header holds',
  );
}

interface HistorySchema {
  [keyword: string]: unknown;
  $id: string;
  $defs: Record<string, Record<string, unknown>>;
}

let cachedSchema: HistorySchema | undefined;

function historySchema(): HistorySchema {
  cachedSchema ??= JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/history.schema.json'), 'utf8')) as HistorySchema;
  return cachedSchema;
}

let cachedValidator: ValidateFunction | undefined;

/** Compiled when a header looks wrong: it takes longer than to read most histories. */
function headerValidator(schema: HistorySchema): ValidateFunction {
  cachedValidator ??= createAjv({ allowUnionTypes: true }).addSchema(schema).getSchema(`${schema.$id}#/$defs/header`)!;
  return cachedValidator;
}
