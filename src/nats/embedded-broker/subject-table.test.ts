import * as fc from 'fast-check';
import { createSubjectTable, isLiteralSubject, isValidPattern, patternCovers } from './subject-table.js';

const RUNS = { seed: 1, numRuns: 300 };
const word = fc.constantFrom('a', 'b', 'cc');
const subjects = fc.array(word, { minLength: 1, maxLength: 4 }).map((words) => words.join('.'));
const patterns = fc
  .tuple(fc.array(fc.constantFrom('a', 'b', 'cc', '*'), { minLength: 1, maxLength: 4 }), fc.boolean())
  .map(([words, open]) => (open ? [...words, '>'] : words).join('.'));

/** A simple reference implementation of subject matching. */
function matches(pattern: string, subject: string): boolean {
  const source = pattern
    .split('.')
    .map((part) => (part === '*' ? '[^.]+' : part === '>' ? '.+' : part))
    .join('\\.');
  return new RegExp(`^${source}$`).test(subject);
}

test('finds exactly the matching patterns after any sequence of additions and removals', async () => {
  const steps = fc.array(fc.tuple(fc.boolean(), patterns), { maxLength: 40 });
  await fc.assert(
    fc.property(steps, subjects, (changes, subject) => {
      const table = createSubjectTable<string>();
      const present = new Set<string>();
      for (const [add, pattern] of changes) {
        if (add) {
          table.add(pattern, pattern);
          present.add(pattern);
        } else {
          table.remove(pattern, pattern);
          present.delete(pattern);
        }
      }
      expect(table.size).toBe(present.size);
      expect(table.match(subject).sort()).toEqual([...present].filter((pattern) => matches(pattern, subject)).sort());
    }),
    RUNS,
  );
});

test('returns an item once for each of its matching patterns', () => {
  const table = createSubjectTable<string>();
  table.add('a.*', 'x');
  table.add('a.>', 'x');
  table.add('a.>', 'x');
  expect(table.match('a.b')).toEqual(['x', 'x']);
});

test('matches nothing for a subject with an empty word', () => {
  const table = createSubjectTable<string>();
  table.add('>', 'x');
  table.add('a.*.b', 'x');
  expect(['', '.', 'a.', '.a', 'a..b'].map((subject) => table.match(subject))).toEqual([[], [], [], [], []]);
});

test('a pattern covers another only if it matches all subjects of the other', async () => {
  await fc.assert(
    fc.property(patterns, patterns, subjects, (wide, narrow, subject) => {
      if (patternCovers(wide, narrow) && matches(narrow, subject)) expect(matches(wide, subject)).toBe(true);
    }),
    RUNS,
  );
  const pairs: [string, string, boolean][] = [
    ['a.>', 'a.*', true],
    ['a.>', 'a.b.>', true],
    ['a.*', 'a.>', false],
    ['*', '*', true],
    ['a', '*', false],
    ['>', '>', true],
    ['a.>', 'a', false],
    ['a.b', 'a', false],
    ['a', 'a.b', false],
  ];
  expect(pairs.map(([wide, narrow]) => patternCovers(wide, narrow))).toEqual(pairs.map(([, , expected]) => expected));
});

test('validates patterns for subscribing and subjects for publishing', () => {
  const all = ['a', 'a.b', '*', '>', 'a.*.b', 'a.>', 'a.>.b', 'foo*', 'a>', 'a..b', '.a', 'a.', ''];
  expect(all.filter(isValidPattern)).toEqual(['a', 'a.b', '*', '>', 'a.*.b', 'a.>', 'foo*', 'a>']);
  expect(all.filter(isLiteralSubject)).toEqual(['a', 'a.b', 'foo*', 'a>']);
});
