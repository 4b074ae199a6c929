/** HTTP/1.1, as RFC 9112 frames it. */

import { type ByteExcerpt, type ByteStream, MAX_KEPT_BYTES, type Parsing, UndecodableError } from '../byte-stream.js';
import {
  type DecodedMessage,
  enqueueRequest,
  formatByteCount,
  formatPayload,
  joinPresent,
  type OpenExchange,
  type ProtocolDecoder,
} from '../decoder.js';
import { maskHeaderLine } from '../masking.js';
import { generalizeIds } from '../message-pattern.js';
import { decompressHttpBody } from './content-encoding.js';

interface HttpHead {
  /** The first line and the headers, with secrets masked. */
  lines: string[];
  /** By their names in lower case. */
  headers: Map<string, string>;
}

const MAX_HEADERS = 256;
const MAX_INFLATED_BYTES = 1024 * 1024;
const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];
const PROBE_PATH = /\/(?:health(?:z|check)?|ready|readyz|livez|ping|metrics)$/;
const IDEMPOTENCY_HEADER = /^(?:x-)?idempoten(?:cy|ce|t)-(?:key|token):/i;

export const decodeHttp: ProtocolDecoder = (client, server) => {
  const pending: { method: string; exchange: OpenExchange }[] = [];

  function* parseRequest(): Parsing {
    const first = yield* client.line();
    if (first === '') return;
    const [, method, target] = /^([A-Z-]+) (\S+) HTTP\/1\.[01]$/.exec(first) ?? [];
    if (method === undefined || target === undefined) throw new UndecodableError();
    const head = yield* readHead(client, first);
    const key = head.lines.find((line) => IDEMPOTENCY_HEADER.test(line));
    const title = joinPresent([method, target, key && `(${key})`]);
    const role = !SAFE_METHODS.includes(method) ? 'write' : PROBE_PATH.test(target) ? 'housekeeping' : 'read';
    const message = `${method} ${generalizeIds(target.split('?', 1)[0]!)}`;
    // The server may answer before the body has been sent.
    const exchange = client.request({ text: title, role, fields: { message, label: message }, isPartial: true });
    enqueueRequest(pending, { method, exchange });
    exchange.extend(yield* readBody(client, head, title, 0));
    exchange.complete();
  }

  function* parseResponse(): Parsing {
    const first = yield* server.line();
    const status = Number(/^HTTP\/1\.[01] (\d{3})(?: |$)/.exec(first)?.[1]);
    if (Number.isNaN(status)) throw new UndecodableError();
    const head = yield* readHead(server, first);
    if (status < 200 && status !== 101) return;
    const { method, exchange } = pending.shift() ?? {};
    exchange?.beginReply();
    const isTunnel = status === 101 || (method === 'CONNECT' && status < 300);
    const reply =
      isTunnel || method === 'HEAD' || status === 204 || status === 304
        ? { text: `${status}`, details: head.lines.join('\n'), isComplete: true }
        : yield* readBody(server, head, `${status}`, Infinity);
    if (exchange === undefined) server.announce(reply);
    else exchange.answer(reply, !reply.isComplete ? 'incomplete' : status >= 400 ? 'error' : 'ok');
    if (isTunnel) server.handOver('tcp');
  }

  return { client: parseRequest, server: parseResponse };
};

function* readHead(stream: ByteStream, first: string): Parsing<HttpHead> {
  const head: HttpHead = { lines: [first], headers: new Map() };
  for (let line = yield* stream.line(); line !== ''; line = yield* stream.line()) {
    const colon = line.indexOf(':');
    if (colon < 1 || head.lines.push(maskHeaderLine(line)) > MAX_HEADERS) throw new UndecodableError();
    head.headers.set(line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim());
  }
  return head;
}

/** `defaultLength` applies if the head declares none. Infinity means until the connection ends. */
function* readBody(
  stream: ByteStream,
  head: HttpHead,
  title: string,
  defaultLength: number,
): Parsing<DecodedMessage & { isComplete: boolean }> {
  const body: ByteExcerpt = { parts: [], size: 0 };
  const declared = head.headers.get('content-length');
  let isComplete: boolean;
  if (/chunked$/i.test(head.headers.get('transfer-encoding') ?? '')) isComplete = yield* readChunks(stream, body);
  else if (declared === undefined) isComplete = (yield* stream.pass(defaultLength, body)) || defaultLength === Infinity;
  else if (/^\d{1,15}$/.test(declared)) isComplete = yield* stream.pass(Number(declared), body);
  else throw new UndecodableError();
  const text = formatBody(body, head);
  return {
    text: joinPresent([title, text, !isComplete && '(incomplete)']),
    details: joinPresent([head.lines.join('\n'), text], '\n\n'),
    isComplete,
  };
}

/** Returns false if the stream ends before the last chunk. */
function* readChunks(stream: ByteStream, body: ByteExcerpt): Parsing<boolean> {
  while ((yield* stream.peek()) !== undefined) {
    const size = Number.parseInt(/^[\da-f]{1,12}(?=$|[; \t])/i.exec(yield* stream.line())?.[0] ?? '', 16);
    if (Number.isNaN(size)) throw new UndecodableError();
    if (size === 0) {
      yield* readHead(stream, 'trailers');
      return true;
    }
    if (!(yield* stream.pass(size, body)) || (yield* stream.peek()) === undefined) break;
    if ((yield* stream.line()) !== '') throw new UndecodableError();
  }
  return false;
}

function formatBody({ parts, size }: ByteExcerpt, { headers }: HttpHead): string {
  if (size === 0) return '';
  // The fields of a multipart form are not masked.
  const isMultipart = /^multipart\//i.test(headers.get('content-type') ?? '');
  const bytes = isMultipart ? undefined : decompress(Buffer.concat(parts), headers.get('content-encoding'));
  return bytes === undefined ? `(${formatByteCount(size)})` : formatPayload(bytes.subarray(0, MAX_KEPT_BYTES), size);
}

/** Accepts the start of a body. Returns undefined if it is damaged or too large, or if the encoding is unknown. */
function decompress(bytes: Buffer, encoding = 'identity'): Buffer | undefined {
  const body = decompressHttpBody(bytes, encoding, { maxBytes: MAX_INFLATED_BYTES, isPartial: true });
  return body === 'too large' ? undefined : body;
}
