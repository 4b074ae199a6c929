import type { WireProtocol } from '../protocol.js';
import { decodeRedis, describeRedisCommand, REDIS_ROLES } from './decoder.js';

export const REDIS_PROTOCOL: WireProtocol = {
  name: 'redis',
  recognizes: (start, isClient) =>
    isClient && (/^\*\d+\r\n\$/.test(start) || REDIS_ROLES.has(/^\w+(?=[ \r\n])/.exec(start)?.[0].toUpperCase() ?? '')),
  port: 6379,
  login: '\\*\\d+\\r\\n\\$\\d+\\r\\n(hello|auth|client|select|info|HELLO|AUTH|CLIENT|SELECT|INFO)\\r\\n',
  decode: decodeRedis,
  server: 'key-value',
  subscription: /^[PS]?SUBSCRIBE /,
  blockingRead: /^(?:B[LRZ]|XREAD)/,
  recoverFields(request) {
    const words = request.split(' ');
    const fields = describeRedisCommand(words[0]!, words);
    // A value may contain spaces, so only the first key is certain.
    return { ...fields, ...(fields.resources && { resources: fields.resources.slice(0, 1) }) };
  },
};
