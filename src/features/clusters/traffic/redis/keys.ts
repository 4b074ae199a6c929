/** Finds the keys among the words of a Redis command, which begin with its name. */

/** Returns 0 if the command has no key. */
export function findFirstKey(name: string, words: readonly string[]): number {
  if (/^(?:EVAL|FCALL)/.test(name)) return words[2] === '0' ? 0 : 3;
  // A group or a consumer may be named "streams".
  const firstOption = name === 'XREADGROUP' ? 4 : 1;
  if (name.startsWith('XREAD')) return words.findIndex((word, i) => i >= firstOption && /^streams$/i.test(word)) + 1;
  // The keys follow a timeout and their number, only their number, or a subcommand.
  if (/^B[LZ]MPOP$/.test(name)) return 3;
  return /^(?:[LZ]MPOP|Z(?:UNION|INTER|DIFF)|[SZ]INTERCARD|MSETEX|XGROUP|XINFO|BITOP)$/.test(name) ? 2 : 1;
}

const COUNTS_KEYS = /^(?:EVAL.*|FCALL.*|B?[LZ]MPOP|Z(?:UNION|INTER|DIFF)|[SZ]INTERCARD)$/;
const HAS_ONLY_KEYS = /^(?:MGET|DEL|UNLINK|EXISTS|WATCH|S(?:UNION|INTER|DIFF)(?:STORE)?|PFCOUNT|PFMERGE|BITOP)$/;
const HAS_TWO_KEYS = /^(?:RENAME(?:NX)?|COPY|B?LMOVE|B?RPOPLPUSH|SMOVE|ZRANGESTORE|GEOSEARCHSTORE)$/;

/** The command must have a key. A script may use others than those that it declares. */
export function listRedisKeys(name: string, words: readonly string[]): string[] {
  const first = findFirstKey(name, words);
  const rest = words.slice(first);
  const count = Math.max(0, Number(words[first - 1]));
  const keysOfPairs = () => rest.filter((_, i) => i % 2 === 0);
  if (HAS_ONLY_KEYS.test(name)) return rest;
  if (HAS_TWO_KEYS.test(name)) return rest.slice(0, 2);
  if (COUNTS_KEYS.test(name)) return rest.slice(0, count);
  if (name === 'MSETEX') return keysOfPairs().slice(0, count);
  if (name.startsWith('MSET')) return keysOfPairs();
  if (name === 'JSON.MSET') return rest.filter((_, i) => i % 3 === 0);
  // An ID follows for each stream.
  if (name.startsWith('XREAD')) return rest.slice(0, rest.length / 2);
  // The last word is a timeout or a path.
  if (/^(?:B[LR]POP|BZPOPM(?:IN|AX)|JSON\.MGET)$/.test(name)) return rest.slice(0, -1);
  if (/^Z(?:UNION|INTER|DIFF)STORE$/.test(name)) return [rest[0]!, ...rest.slice(2, 2 + Math.max(0, Number(rest[1])))];
  if (name === 'SORT') return rest.filter((_, i) => i === 0 || /^store$/i.test(rest[i - 1]!));
  return rest.slice(0, 1);
}
