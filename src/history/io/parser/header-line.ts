import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ErrorObject, ValidateFunction } from 'ajv';
import { createAjv, isCertainlyValid } from '../../../support/data/schema-fast-path.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { validateGroups } from '../../groups.js';
import { GROUPED_HISTORY_FORMAT, type Header, HISTORY_FORMAT } from '../../header.js';
import { parseExactJson } from '../../json/exact-json.js';
import { sliceText } from '../../json/field-scanner.js';
import { migrateHeader } from '../../revision.js';
import { LineError } from '../errors.js';
import { describeSchemaError } from '../schema-error.js';
import { validateJsonValue } from './validate-json.js';

/**
 * Parses the header line at [from, to), including its newline, and validates it against specs/history.schema.json.
 * Throws LineError if it is invalid or has a newer format.
 */
export function parseHeader(bytes: Uint8Array, from: number, to: number): Header {
  if (bytes[from] !== 123) throw notAHistoryError();
  const end = validateJsonValue(bytes, from);
  const text = sliceText(bytes, from, to);
  if (text.slice(end - from).trim() !== '') throw notAHistoryError();
  const header = parseExactJson(text) as Header;
  if (header.touchstone !== 'history') throw notAHistoryError();
  if (Number.isInteger(header.format) && header.format > GROUPED_HISTORY_FORMAT) {
    throw new LineError(
      `the history has format ${header.format} and was written by version ${header.tool}`,
      `this version reads only formats ${HISTORY_FORMAT} and ${GROUPED_HISTORY_FORMAT}, so use the version that wrote it`,
    );
  }
  const schema = historySchema();
  if (!isCertainlyValid(header, schema.$defs.header!, schema)) {
    const validate = headerValidator(schema);
    if (!validate(header)) throw invalidHeaderError(validate.errors![0]!, header);
  }
  const names = [...header.nodes, ...header.clients, ...(header.services ?? [])];
  const seen = new Set<string>();
  const duplicate = names.find((name) => seen.size === seen.add(name).size);
  if (duplicate !== undefined) {
    throw new LineError(`the header lists ${duplicate} twice`, 'node and client names must be unique');
  }
  const problem = validateGroups(header);
  if (problem !== undefined) throw new LineError(...problem);
  return migrateHeader(header);
}

function notAHistoryError(): LineError {
  return new LineError(
    'not a Touchstone history',
    'the first line must be a header that starts with {"touchstone":"history"',
  );
}

function invalidHeaderError(error: ErrorObject, header: object): LineError {
  const { path, message } = describeSchemaError(error);
  // Ajv reports only the first missing key, but a hand-written header often lacks several.
  const required =
    path === '' && error.keyword === 'required' ? (historySchema().$defs.header!.required as string[]) : [];
  const otherMissing = required.filter((key) => !Object.hasOwn(header, key) && key !== error.params.missingProperty);
  const more = otherMissing.length === 0 ? '' : ` (also missing: ${otherMissing.map((key) => `'${key}'`).join(', ')})`;
  return new LineError(
    `invalid header: ${path === '' ? 'it' : JSON.stringify(path)} ${message}${more}`,
    'see specs/history.schema.json for the header format',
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

/** Compiles the validator on first use. That takes longer than reading most histories, so valid headers avoid it. */
function headerValidator(schema: HistorySchema): ValidateFunction {
  // Some sections of the schema only document their keys and have no `type`, which `strictTypes` would warn about.
  cachedValidator ??= createAjv({ strictTypes: false }).addSchema(schema).getSchema(`${schema.$id}#/$defs/header`)!;
  return cachedValidator;
}
