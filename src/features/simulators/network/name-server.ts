/**
 * DNS for simulated machines (RFC 1035). They have all names in /etc/hosts too, but some clients ask DNS first, and only a query
 * shows which unknown name a program has looked for.
 */

export const NAME_SERVER = '192.0.2.53';

const HEADER_LENGTH = 12;
const TYPE = { a: 1, aaaa: 28 };
/** An authoritative response from a server that offers recursion. */
const RESPONSE_FLAGS = 0x8580;
const NO_SUCH_NAME = 3;
/** A pointer to the question's name, the type A, the class IN, no time to live, and the length of an address. */
const ANSWER_START = [0xc0, HEADER_LENGTH, 0, TYPE.a, 0, 1, 0, 0, 0, 0, 0, 4];

/** Returns undefined for a malformed query. `unknownName` is set if it asks for the address of a name that `hosts` lacks. */
export function answerNameQuery(
  bytes: Uint8Array,
  hosts: Readonly<Record<string, string>>,
): { reply: Buffer; unknownName?: string } | undefined {
  const query = Buffer.from(bytes);
  const labels: string[] = [];
  let at = HEADER_LENGTH;
  for (; query[at]; at += query[at]! + 1) labels.push(query.toString('latin1', at + 1, at + 1 + query[at]!));
  const end = at + 5;
  if (end > query.length) return undefined;
  const name = labels.join('.').toLowerCase();
  const type = query.readUInt16BE(at + 1);
  const isKnown = Object.hasOwn(hosts, name);
  const answer = isKnown && type === TYPE.a ? [...ANSWER_START, ...hosts[name]!.split('.').map(Number)] : [];
  const reply = Buffer.concat([query.subarray(0, end), Buffer.from(answer)]).fill(0, 6, HEADER_LENGTH);
  reply.writeUInt16BE(RESPONSE_FLAGS | (isKnown ? 0 : NO_SUCH_NAME), 2);
  reply.writeUInt16BE(Number(answer.length > 0), 6);
  // Some clients look up an address as if it were a name.
  const isMissed = !isKnown && Object.values(TYPE).includes(type) && /[a-z]/.test(name);
  return { reply, ...(isMissed && { unknownName: name }) };
}
