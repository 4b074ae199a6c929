/** The messages of PostgreSQL's protocol, and the text of their results. */

import { isSecretField } from '../../../../history/secret-fields.js';
import { createMasker } from '../../../../support/secrets/redact.js';
import { pluralize } from '../../../../support/text/pluralize.js';
import { type ByteStream, type Parsing, UndecodableError } from '../byte-stream.js';
import { type DecodedMessage, joinPresent, type TextClipper } from '../decoder.js';
import { formatResultRow, formatSqlResult } from '../sql/results.js';
import type { SqlValue } from '../sql/statement.js';
import { decodePostgresValue } from './values.js';

/** The fields of a message, in order. Only the start of a long message is kept, so those beyond it are empty or 0. */
export interface MessageFields {
  int(size: 1 | 2 | 4): number;
  string(): string;
  /** Reads a count of 16 bits, and as many items as were kept. */
  list<Item>(readItem: (index: number) => Item): Item[];
  /** Returns undefined for NULL. */
  value(): Buffer | undefined;
}

/** The server refuses larger ones. */
const MAX_MESSAGE_BYTES = 2 ** 30;

/** Reads a length, which counts itself, and the fields that follow it. */
export function* readMessageFields(stream: ByteStream): Parsing<MessageFields> {
  const length = (yield* stream.take(4)).readInt32BE();
  if (length > MAX_MESSAGE_BYTES) throw new UndecodableError();
  const bytes = yield* stream.take(length - 4);
  let at = 0;
  function int(size: number): number {
    at += size;
    return at > bytes.length ? 0 : bytes.readIntBE(at - size, size);
  }
  return {
    int,
    string() {
      const start = at;
      const end = bytes.indexOf(0, at);
      at = end < 0 ? bytes.length : end + 1;
      return bytes.toString('utf8', start, end < 0 ? at : end);
    },
    list(readItem) {
      const items = [];
      for (const count = int(2) & 0xffff; items.length < count && at < bytes.length;)
        items.push(readItem(items.length));
      return items;
    },
    value() {
      const size = int(4);
      if (size < 0) return undefined;
      at += size;
      return bytes.subarray(at - size, at);
    },
  };
}

export interface ResultColumn {
  name: string;
  type: number;
  isBinary: boolean;
}

export function readResultColumns(fields: MessageFields): ResultColumn[] {
  return fields.list(() => {
    const [name, , , type, , , format] = [fields.string(), ...([4, 2, 4, 2, 4, 2] as const).map(fields.int)];
    return { name, type: type!, isBinary: format === 1 };
  });
}

/** `formats` has one code for each value, one for all, or none for text. */
function isBinaryAt(formats: readonly number[], index: number): boolean {
  return formats[formats.length === 1 ? 0 : index] === 1;
}

export function readParameters(fields: MessageFields, types: readonly number[]): SqlValue[] {
  const formats = fields.list(() => fields.int(2));
  return fields.list((i) => decodePostgresValue(fields.value(), types[i] ?? 0, isBinaryAt(formats, i)));
}

/** The `formats` of a Bind override those of the columns. */
export function formatDataRow(
  fields: MessageFields,
  columns: readonly ResultColumn[],
  formats: readonly number[] | undefined,
  clip: TextClipper,
  secrets: readonly string[],
): string {
  const values = fields.list(fields.value).map((bytes, i) => {
    const { name, type = 0, isBinary = false } = columns[i] ?? {};
    const value = decodePostgresValue(bytes, type, formats === undefined ? isBinary : isBinaryAt(formats, i));
    return { name: name === '?column?' ? undefined : name, value };
  });
  return formatResultRow(values, clip, secrets);
}

/** `tag` is that of CommandComplete, such as `INSERT 0 1`. `rows` are the first of `count`. */
export function formatCommandResult(tag: string, rows: readonly string[], count: number): DecodedMessage {
  const isQuery = /^(?:SELECT|FETCH|SHOW)\b/.test(tag) && (count > 0 || tag.endsWith(' 0'));
  const title = isQuery ? pluralize(count, 'row') : tag.replace(/^INSERT 0 /, 'INSERT ');
  return formatSqlResult(title, rows, count);
}

/** `secrets` are those of the statement. */
export function formatErrorResponse(fields: MessageFields, secrets: readonly string[]): DecodedMessage {
  const parts = new Map<string, string>();
  for (let field = fields.string(); field !== ''; field = fields.string()) parts.set(field[0]!, field.slice(1));
  const text = joinPresent([parts.get('V') ?? parts.get('S'), parts.get('C'), parts.get('M')]);
  const detail = parts.get('D') ?? '';
  // These details quote values without the form in which secrets are recognized.
  const mayLeak = detail.startsWith('Failing row') || detail.split(/\W+/).some((word) => isSecretField(word));
  const { mask } = createMasker(secrets.map((value) => ({ value })));
  return { text: mask(text), details: mayLeak ? undefined : mask(detail) };
}
