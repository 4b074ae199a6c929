/** Turns the bytes of an HTTP reply into text. */

import { isUtf8 } from 'node:buffer';
import type { IncomingHttpHeaders } from 'node:http';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { ReplyLimitError } from '../adapter/adapter.js';
import { decompressHttpBody } from '../traffic/http/content-encoding.js';

/** The limit applies both before and after decompression. */
export const MAX_HTTP_BODY_BYTES = 16 * 2 ** 20;

export function createBodyLimitError(): ReplyLimitError {
  const limit = `${MAX_HTTP_BODY_BYTES / 2 ** 20} MiB`;
  return new ReplyLimitError(`its body exceeds the limit of ${limit}. Ask for less data, such as one page of a list`);
}

export function decodeHttpBody(body: Buffer, headers: IncomingHttpHeaders): string {
  if (body.length === 0) return '';
  const { 'content-encoding': encoding = 'identity', 'content-type': type = '' } = headers;
  // A body that cannot be decompressed is used as it is. Some servers send Content-Encoding with a plain body, or put a charset there.
  const bytes = decompressHttpBody(body, encoding, { maxBytes: MAX_HTTP_BODY_BYTES }) ?? body;
  if (bytes === 'too large') throw createBodyLimitError();
  return chooseDecoder(bytes, type).decode(bytes);
}

/** As in a browser, a byte order mark overrides the charset. The decoder drops the mark. */
function chooseDecoder(bytes: Buffer, contentType: string) {
  const [, charset] = /;\s*charset="?([^\s";]+)/i.exec(contentType) ?? [];
  try {
    const decoder = new TextDecoder(getBOMEncoding(bytes) ?? charset);
    // Many servers label every text as Latin-1 or ASCII by default. Real Latin-1 is hardly ever valid UTF-8.
    return decoder.encoding === 'windows-1252' && isUtf8(bytes) ? new TextDecoder() : decoder;
  } catch {
    // The charset is unknown.
    return new TextDecoder();
  }
}
