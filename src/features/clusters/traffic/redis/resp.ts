/** The values of Redis's protocols RESP2 and RESP3. */

import { type ByteStream, type Parsing, UndecodableError } from '../byte-stream.js';
import { decodeIfText, formatByteCount } from '../decoder.js';
import type { RespValue } from './call.js';

const MAX_DEPTH = 32;
/** Of one message, over all its levels. */
const MAX_KEPT_VALUES = 200;

export function* readRespValue(
  stream: ByteStream,
  budget = { values: MAX_KEPT_VALUES },
  depth = 0,
): Parsing<RespValue> {
  const type = (yield* stream.take(1)).toString('latin1');
  if (!'+-:,(#_$!=*~>%|'.includes(type) || depth > MAX_DEPTH) throw new UndecodableError();
  const line = yield* stream.line();
  if (type === '#') return { type, text: line === 't' ? 'true' : 'false' };
  // The error for an unknown command repeats its arguments, which may be secret.
  if (type === '-') return { type, text: line.split(', with args beginning with')[0]! };
  if ('+:,('.includes(type)) return { type, text: line };
  if (type === '_' || line === '-1') return { type: '_', text: 'nil' };
  if (!/^\d{1,15}$/.test(line)) throw new UndecodableError();
  const length = Number(line);
  if ('$!='.includes(type)) {
    const text = decodeIfText(yield* stream.take(length));
    if ((yield* stream.line()) !== '') throw new UndecodableError();
    if (text === undefined) return { type, text: `(${formatByteCount(length)})`, isBinary: true };
    // A verbatim string begins with its format, such as `txt:`.
    return { type, text: type === '=' ? text.slice(4) : text };
  }
  const size = type === '%' || type === '|' ? 2 * length : length;
  const items: RespValue[] = [];
  for (let i = 0; i < size; i++) {
    const isKept = budget.values-- > 0;
    const item = yield* readRespValue(stream, budget, depth + 1);
    if (isKept) items.push(item);
  }
  // Attributes precede the value that they describe.
  return type === '|' ? yield* readRespValue(stream, budget, depth + 1) : { type, items, size };
}

export function isRespError({ type }: RespValue): boolean {
  return type === '-' || type === '!';
}
