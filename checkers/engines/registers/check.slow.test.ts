import type { ImportOptions } from '../../../src/history/logs/options.js';
import { detectLogFormat, LOG_FORMATS } from '../../../src/history/logs/read-log.js';
import { createLogSource } from '../../../src/history/logs/source.js';
import { linearizability } from '../../more/linearizability/checker.js';
import { runChecker } from '../../verdict/run-checker.js';

type Call = [f: string, value: string, outcome?: 'info'];

function formatLine(process: number, type: string, [f, value]: Call): string {
  const key = ['get', 'put', 'append'].includes(f) ? ':key "k", ' : '';
  const isRequestOfRead = type === 'invoke' && (f === 'read' || f === 'get');
  return `{:process ${process}, :type :${type}, :f :${f}, ${key}:value ${isRequestOfRead ? 'nil' : value}}`;
}

/** The calls of one group overlap, and each group completes before the next. Every call has its own process. */
function check(groups: Call[][], options: ImportOptions = { preloaded: false, nilReads: 'absent' }) {
  let first = 0;
  const lines = groups.flatMap((calls) => {
    const invocations = calls.map((call, i) => formatLine(first + i, 'invoke', call));
    const completions = calls.map((call, i) => formatLine(first + i, call[2] ?? 'ok', call));
    first += calls.length;
    return [...invocations, ...completions];
  });
  const source = createLogSource(Buffer.from(lines.join('\n')), 'log.edn');
  const history = LOG_FORMATS[detectLogFormat(source)]!.read(source, options);
  const { verdict, violations } = runChecker(linearizability, history, {});
  return violations[0]?.summary ?? verdict;
}

const inSequence = (...calls: Call[]) => calls.map((call) => [call]);
const repeat = (count: number, call: (i: number) => Call) => Array.from({ length: count }, (_, i) => call(i));
const writes = (count: number) => repeat(count, (i) => ['write', `${i + 1}`]);
const appends = (letters: string) => [...letters].map((letter): Call => ['append', `"${letter}"`]);

/** Makes a log too long for the general search to explain. */
const LONG_REGISTER_PREFIX = inSequence(...repeat(400, () => ['write', '0']));
const LONG_TEXT_PREFIX = inSequence(...repeat(400, () => ['put', '""']));

test.each<[string, Call[][]]>([
  ['ten overlapping appends, read in order', [appends('abcdefghij'), [['get', '"abcdefghij"']]]],
  [
    'twenty overlapping appends, read out of order',
    [appends('abcdefghijklmnopqrst'), [['get', '"tsrqponmlkabcdefghij"']]],
  ],
  ['overlapping appends of the same strings', [appends('abababababab'), [['get', '"bbbaaabababa"']]]],
  ['twenty overlapping writes, and a read of the first', [writes(20), [['read', '1']]]],
  ['200 overlapping writes, and a read of one in the middle', [writes(200), [['read', '77']]]],
  ['a read of nil after a delete', inSequence(['write', '1'], ['delete', 'nil'], ['read', 'nil'])],
  ['a put that hides overlapping appends', [[...appends('abcdefghijkl'), ['put', '"x"']], [['get', '"xc"']]]],
])('accepts %s', (_, groups) => expect(check(groups)).toBe('pass'));

test.each<[string, Call[][], string]>([
  [
    'a stale read',
    inSequence(...writes(3), ['read', '1']),
    'p3 reads 1, but the register was 3. The read is stale: that value had been overwritten.',
  ],
  [
    'a stale read in a long log',
    [...LONG_REGISTER_PREFIX, ...inSequence(...writes(5), ['read', '2'])],
    'p405 reads 2, but the register was 5. The read is stale: that value had been overwritten.',
  ],
  [
    'a stale read after overlapping writes',
    [...LONG_REGISTER_PREFIX, writes(2), [['read', '0']]],
    'p402 reads 0, but the register was 2 or 1. The read is stale: that value had been overwritten.',
  ],
  [
    'a timed-out write that is read, overwritten and read again',
    [
      ...LONG_REGISTER_PREFIX,
      ...inSequence(['write', '0', 'info'], ['write', '1'], ['read', '0'], ['write', '2'], ['read', '0']),
    ],
    'p404 reads 0, but the register was 2. The read is stale: that value had been overwritten.',
  ],
  [
    'a read of a deleted value',
    inSequence(['write', '1'], ['delete', 'nil'], ['read', '1']),
    'p2 reads 1, but the register was nil. The read is stale: that value had been overwritten.',
  ],
  [
    'a value that nobody wrote',
    [...LONG_REGISTER_PREFIX, [['read', '9']]],
    'p400 reads 9, but no operation on the register had produced that value.',
  ],
  [
    'two compare-and-sets that replace the same value',
    [...LONG_REGISTER_PREFIX, repeat(2, (i) => ['cas', `[0 ${i + 1}]`])],
    'p401 replaces 0 with 2, but no order of the operations on the register explains that together with the other results.',
  ],
  ['a lost append', inSequence(...appends('ab'), ['get', '"a"']), 'p2 reads "a", but the key k was "ab".'],
  [
    'a stale read of a long text',
    inSequence(['put', `"${'x'.repeat(99)}y"`], ['put', '"z"'], ['get', `"${'x'.repeat(99)}y"`]),
    `p2 reads "${'x'.repeat(15)}…${'x'.repeat(39)}y" (100 characters), but the key k was "z". The read is stale: that value had been overwritten.`,
  ],
  [
    'a lost append among many',
    [...LONG_TEXT_PREFIX, appends('abcdefghijkl'), [['get', '"abcdefghijk"']]],
    'p412 reads "abcdefghijk", but no order of the operations on the key k explains that together with the other results.',
  ],
  [
    'an append that took effect twice',
    [...LONG_TEXT_PREFIX, appends('ab'), [['get', '"aba"']]],
    '"a" was appended to the key k once, but is read in two different places.',
  ],
  [
    'a lock that is acquired twice',
    inSequence(['acquire', 'nil'], ['acquire', 'nil']),
    'p1 acquires the lock, but the mutex was held. p0 had acquired it and not released it.',
  ],
])('explains %s', (_, groups, summary) => expect(check(groups)).toBe(summary));

test('names the last value when the zone test finds the violation', () => {
  const groups = inSequence(...writes(50_000), ['read', '1']);
  expect(check(groups)).toBe(
    'p50000 reads 1, but the register was 50000. The read is stale: that value had been overwritten.',
  );
});

test('lets a text start with anything if the start is free', () => {
  const groups = [appends('ab'), ...inSequence(['get', '"old ba"'], ['append', '"c"'], ['get', '"old bac"'])];
  expect(check(groups, { preloaded: true })).toBe('pass');
  expect(check(groups)).toMatch(/^p2 reads "old ba", but/);
  expect(check([appends('ab'), [['get', '"old a"']]], { preloaded: true })).toMatch(/^p2 reads "old a", but/);
});
