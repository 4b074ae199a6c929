import type { WireProtocol } from '../protocol.js';
import { matchesStatement } from '../sql/pattern.js';
import { decodeMysql } from './decoder.js';

export const MYSQL_PROTOCOL: WireProtocol = {
  name: 'mysql',
  recognizes: (start, isClient) => !isClient && /^.\0\0\0\n\d+\./s.test(start),
  port: 3306,
  login: '.\\0\\0\\0\\x0a\\d|..\\0\\x01.{9}\\0{19}',
  decode: decodeMysql,
  server: 'database',
  matches: (text, exchange) => matchesStatement(text.replaceAll('?', '*'), exchange),
};
