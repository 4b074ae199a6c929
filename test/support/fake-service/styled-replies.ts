import type { FakeReply } from './program.js';
import { generateUuid, pickOne, type Random, type Style } from './style.js';

/** The replies of a service that is written once for all styles. */

export function redirectTo(location: string): FakeReply {
  return { status: 303, headers: { location } };
}

/** `start` is when the request arrived, and `now` is when it ends, in ms. */
export function styleReply(plain: FakeReply, { reply }: Style, random: Random, start: number, now: number): FakeReply {
  const { status, body } = plain;
  if (reply === 'redirect' && body === undefined && (status < 300 || status === 409))
    return redirectTo(status === 409 ? '/taken' : '/done');
  if (reply === undefined || reply === 'redirect' || body === undefined) return plain;
  const extras = {
    'request ID': () => generateUuid(random),
    duration: () => now - start,
    'time in seconds': () => Math.floor(now / 1000),
    'random choice': () => pickOne(random, ['east', 'west', 'north']),
  };
  return { status, body: { ...(body as object), extra: extras[reply]() } };
}
