import type { WireProtocol } from '../protocol.js';
import { decodeHttp } from './decoder.js';

export const HTTP_PROTOCOL: WireProtocol = {
  name: 'http',
  recognizes: (start, isClient) =>
    isClient && /^(?:[A-Z-]{3,16} (?:\/|https?:\/\/)|OPTIONS \*|CONNECT [\w[])/.test(start),
  port: 80,
  login: 'HTTP/1\\.1 101',
  decode: decodeHttp,
  server: 'service',
};
