import type { RequestFields } from '../decoder.js';
import { matchesStart, matchesSubject } from '../message-pattern.js';
import type { WireProtocol } from '../protocol.js';
import { decodeNats } from './decoder.js';

export const NATS_PROTOCOL: WireProtocol = {
  name: 'nats',
  recognizes: (start, isClient) => start.startsWith(isClient ? 'CONNECT {' : 'INFO {'),
  port: 4222,
  login: '(INFO|CONNECT) \\{|PING\\r\\n$|PONG\\r\\nINFO',
  decode: decodeNats,
  server: 'broker',
  // A subject has no blanks.
  matches: (text, { request, topic = request }) =>
    text.includes(' ') ? matchesStart(text, request) : matchesSubject(text, topic),
  // A client subscribes to an inbox for the replies to its own requests.
  subscription: /^(?:SUB (?!_INBOX)|PULL )/i,
  recoverFields,
};

const STREAM_POSITION = / \(\S+ #\d+ for [^\s,]+(?:, delivery (\d+))?\)/;
/** A longer message was cut at different places when it was published and when it was delivered. */
const COMPARED_LENGTH = 200;

function recoverFields(request: string): RequestFields {
  if (!/^(?:PUB|MSG) (?!\$|_INBOX\.)/.test(request)) return {};
  const position = STREAM_POSITION.exec(request);
  const content = request.replace(STREAM_POSITION, '').slice('PUB '.length, COMPARED_LENGTH);
  return { content, ...(position && { deliveries: Number(position[1] ?? 1) }) };
}
