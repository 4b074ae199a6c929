import type { WireProtocol } from '../protocol.js';
import { matchesStatement } from '../sql/pattern.js';
import { decodePostgresql } from './decoder.js';
import { parsePostgresql } from './dialect.js';

export const POSTGRESQL_PROTOCOL: WireProtocol = {
  name: 'postgresql',
  recognizes: (start, isClient) =>
    isClient && /^0000.{4}(?:000300|04d216(?:2e|2f|30))/.test(Buffer.from(start, 'latin1').toString('hex')),
  port: 5432,
  login: '\\0\\0..(\\0\\x03\\0[\\0-\\x02]|\\x04\\xd2\\x16)|R\\0\\0..\\0\\0\\0',
  decode: decodePostgresql,
  server: 'database',
  matches: matchesStatement,
  subscription: /^LISTEN /i,
  recoverFields: (request) => parsePostgresql(request).fields,
};
