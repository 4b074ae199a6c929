import { applyMutantDiff } from './mutant-diff.js';

const SOURCE = 'if (a) {\n  one();\n  two();\n}\nif (b) {\n  one();\n}';
const apply = (diff: string) => Object.fromEntries(applyMutantDiff(diff, () => SOURCE));

test('lines go and come where the others show the place; indentation counts for nothing', () => {
  const diff = `
    node.ts
      if (b) {
    -   one();
    +   three();
    +   four();

    - two();`;
  expect(apply(diff)).toEqual({ 'node.ts': 'if (a) {\n  one();\n}\nif (b) {\nthree();\nfour();\n}' });
});

test('each hunk changes the file that was named last', () => {
  expect(apply('a.ts\n- two();\n\nb.ts\n- } \n  if (b) {')).toEqual({
    'a.ts': SOURCE.replace('  two();\n', ''),
    'b.ts': SOURCE.replace('}\n', ''),
  });
});

test.each([
  ['- three();', 'node.ts has no such line:\n  three();'],
  ['- if (a) {\n- one();\n- three();', 'node.ts has no such line after line 2, "one();":\n  three();'],
  ['- one();', 'node.ts has this more than once (lines 2, 6): show a line beside it\n  one();'],
])('%j fits in no place, or in several: the error shows the line', (lines, message) => {
  expect(() => apply(`node.ts\n${lines}`)).toThrow(new Error(message));
});
