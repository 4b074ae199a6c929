import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ErrorObject, ValidateFunction } from 'ajv';
import { createAjv, surelyFits } from '../../fits.js';
import { PACKAGE_ROOT } from '../../package-root.js';
import { textIn } from '../body-scan.js';
import { groupsProblem } from '../groups.js';
import { FORMAT, GROUPED_FORMAT, type Header } from '../header.js';
import { LineProblem } from './error.js';
import { schemaProblem } from './schema-problem.js';
import { skipValue } from './skip-json.js';

/**
 * The header in [from, to) of `bytes`, a line with its newline, checked against specs/history.schema.json. Throws
 * LineProblem on whatever is no header, or one of a later format.
 */
export function parseHeader(bytes: Uint8Array, from: number, to: number): Header {
  if (bytes[from] !== 123) throw noHistory();
  const end = skipValue(bytes, from);
  const text = textIn(bytes, from, to);
  if (text.slice(end - from).trim() !== '') throw noHistory();
  const header = JSON.parse(text) as Header;
  if (header.touchstone !== 'history') throw noHistory();
  if (Number.isInteger(header.format) && header.format > GROUPED_FORMAT) {
    throw new LineProblem(
      `this is a history of format ${header.format}, written by version ${header.tool}`,
      `this version reads formats ${FORMAT} and ${GROUPED_FORMAT}; read it with that one`,
    );
  }
  const schema = historySchema();
  if (!surelyFits(header, schema.$defs.header!, schema)) {
    const check = headerCheck(schema);
    if (!check(header)) throw invalid(check.errors![0]!, header);
  }
  const names = [...header.nodes, ...header.clients];
  const seen = new Set<string>();
  const twice = names.find((name) => seen.size === seen.add(name).size);
  if (twice !== undefined) {
    throw new LineProblem(`the header names ${twice} twice`, 'nodes and clients all have names of their own');
  }
  const problem = groupsProblem(header);
  if (problem !== undefined) throw new LineProblem(...problem);
  return header;
}

function noHistory(): LineProblem {
  return new LineProblem(
    'this is no history',
    'its first line should be a header that begins with {"touchstone":"history"',
  );
}

function invalid(error: ErrorObject, header: object): LineProblem {
  const { place, what } = schemaProblem(error);
  // Who writes one by hand leaves out several keys at once.
  const required =
    place === '' && error.keyword === 'required' ? (historySchema().$defs.header!.required as string[]) : [];
  const others = required.filter((key) => !Object.hasOwn(header, key) && key !== error.params.missingProperty);
  const more = others.length === 0 ? '' : `, and ${others.map((key) => `'${key}'`).join(', ')}`;
  return new LineProblem(
    `the header is not right: ${place === '' ? 'it' : JSON.stringify(place)} ${what}${more}`,
    'specs/history.schema.json says what a header holds',
  );
}

interface HistorySchema {
  [keyword: string]: unknown;
  $id: string;
  $defs: Record<string, Record<string, unknown>>;
}

let read: HistorySchema | undefined;

function historySchema(): HistorySchema {
  read ??= JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/history.schema.json'), 'utf8')) as HistorySchema;
  return read;
}

let compiled: ValidateFunction | undefined;

/** Compiled when a header looks wrong: it takes longer than to read most histories. */
function headerCheck(schema: HistorySchema): ValidateFunction {
  compiled ??= createAjv({ allowUnionTypes: true }).addSchema(schema).getSchema(`${schema.$id}#/$defs/header`)!;
  return compiled;
}
