/**
 * Separates the requests and replies on a connection from its handshakes and control frames. It runs on every connection, because
 * a `lose-reply` may begin at any time, so it reads only the first bytes of a write and the headers of frames.
 */

import { readTurnHead, type TurnReader } from '../../simulators/network/wire.js';
import { HTTP2_PREFACE, recognizeProtocol, WIRE_PROTOCOLS } from './protocols.js';

const compileStart = (pattern: string) => new RegExp(`^(${pattern})`, 's');
const LOGINS = new Map(WIRE_PROTOCOLS.flatMap(({ name, login }) => (login ? [[name, compileStart(login)]] : [])));
const INTERIM_RESPONSE = compileStart('HTTP/1\\.1 10[023]');
const CLIENT_HELLO = compileStart('\\x16\\x03...\\x01');
/** PostgreSQL, MySQL and NATS switch to TLS within this many writes. */
const NEGOTIATION_WRITES = 5;

export function createTurnReader(): TurnReader {
  let protocol = 'tcp';
  let writes = 0;
  /** Both lists have the server's direction, and then the client's. */
  let scanners: FrameScanner[] | undefined;
  const inFlight: { size: number; hasContent: boolean }[][] = [[], []];

  function recognize(isClient: boolean, head: string): void {
    if (writes === 1) protocol = recognizeProtocol(head, isClient).name;
    if (protocol === 'http2') scanners = createHttp2Scanners();
    else if (isClient && CLIENT_HELLO.test(head)) scanners = createTlsScanners();
  }

  return {
    write(isClient, bytes) {
      if (scanners === undefined && ++writes <= NEGOTIATION_WRITES) recognize(isClient, readTurnHead(bytes));
      const isInterim = protocol === 'http' && !isClient && INTERIM_RESPONSE.test(readTurnHead(bytes));
      const hasContent = scanners ? scanners[Number(isClient)]!(bytes) : !isInterim;
      const queue = inFlight[Number(isClient)]!;
      if (queue.at(-1)?.hasContent === hasContent) queue.at(-1)!.size += bytes.length;
      else queue.push({ size: bytes.length, hasContent });
      return hasContent;
    },
    arrive(isClient, size) {
      const queue = inFlight[Number(isClient)]!;
      let hasContent = false;
      for (let left = size; left > 0;) {
        const first = queue[0]!;
        const taken = Math.min(left, first.size);
        hasContent ||= first.hasContent;
        left -= taken;
        first.size -= taken;
        if (first.size === 0) queue.shift();
      }
      return hasContent;
    },
    isLogin: (head) => LOGINS.get(protocol)?.test(head) === true,
  };
}

/** Follows one direction. Returns whether any of these bytes belong to a frame with content. */
type FrameScanner = (bytes: Uint8Array) => boolean;

function createFrameScanner(
  headerSize: number,
  readHeader: (header: Buffer) => { size: number; hasContent: boolean },
  prefaceSize = 0,
): FrameScanner {
  const header = Buffer.alloc(headerSize);
  let filled = 0;
  let rest = { size: prefaceSize, hasContent: false };
  return (bytes) => {
    let hasContent = false;
    for (let at = 0; at < bytes.length;) {
      if (rest.size === 0) {
        header[filled++] = bytes[at++]!;
        if (filled < headerSize) continue;
        [rest, filled] = [readHeader(header), 0];
      }
      const taken = Math.min(rest.size, bytes.length - at);
      hasContent ||= rest.hasContent;
      at += taken;
      rest.size -= taken;
    }
    return hasContent;
  };
}

/** DATA, HEADERS and CONTINUATION. See RFC 9113, sections 4.1 and 6. */
const HTTP2_CONTENT_FRAMES = [0, 1, 9];

function createHttp2Scanners(): FrameScanner[] {
  const readHeader = (header: Buffer) => ({
    size: header.readUIntBE(0, 3),
    hasContent: HTTP2_CONTENT_FRAMES.includes(header[3]!),
  });
  return [0, HTTP2_PREFACE.length].map((prefaceSize) => createFrameScanner(9, readHeader, prefaceSize));
}

const TLS_RECORD = { changeCipherSpec: 20, handshake: 22, applicationData: 23 };
/** A header of 4 bytes, a hash of 32 or 48, the inner type and a tag of 16. */
const TLS13_FINISHED_SIZES = [53, 69];
/** A second ClientHello, which may follow ChangeCipherSpec too, is longer. See RFC 8446, appendix D.4. */
const MAX_TLS12_FINISHED_SIZE = 96;

/**
 * Content is the application data after the client's Finished. TLS 1.3 disguises that message as application data, so it is known
 * by its size, or else by the server's next record. Session tickets are disguised too. Those that precede a request answer nothing.
 * Later ones count as the start of its reply, which is harmless, because the request has arrived by then.
 */
function createTlsScanners(): FrameScanner[] {
  let isEstablished = false;
  let lastOfClient: number | undefined;

  function endsHandshake(isClient: boolean, type: number, size: number): boolean {
    if (!isClient) return type === TLS_RECORD.applicationData && lastOfClient === type;
    if (type === TLS_RECORD.applicationData) return TLS13_FINISHED_SIZES.includes(size);
    return (
      type === TLS_RECORD.handshake && lastOfClient === TLS_RECORD.changeCipherSpec && size <= MAX_TLS12_FINISHED_SIZE
    );
  }

  return [false, true].map((isClient) =>
    createFrameScanner(5, (header) => {
      const type = header[0]!;
      const size = header.readUInt16BE(3);
      const hasContent = isEstablished && type === TLS_RECORD.applicationData;
      isEstablished ||= endsHandshake(isClient, type, size);
      if (isClient) lastOfClient = type;
      return { size, hasContent };
    }),
  );
}
