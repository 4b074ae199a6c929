import { applyMutantDiff } from './mutant-diff.js';

const SOURCE = 'if (a) {\n  one();\n  two();\n}\nif (b) {\n  one();\n}';
const apply = (diff: string) => Object.fromEntries(applyMutantDiff(diff, () => SOURCE));

test('removes and adds lines at the position of the context, ignoring indentation', () => {
  const diff = `
    node.ts
      if (b) {
    -   one();
    +   three();
    +   four();

    - two();`;
  expect(apply(diff)).toEqual({ 'node.ts': 'if (a) {\n  one();\n}\nif (b) {\nthree();\nfour();\n}' });
});

test('applies each hunk to the most recently named file', () => {
  expect(apply('a.ts\n- two();\n\nb.ts\n- } \n  if (b) {')).toEqual({
    'a.ts': SOURCE.replace('  two();\n', ''),
    'b.ts': SOURCE.replace('}\n', ''),
  });
});

test.each([
  ['- three();', 'node.ts has no such line:\n  three();'],
  ['- if (a) {\n- one();\n- three();', 'node.ts has no such line after line 2, "one();":\n  three();'],
  ['- one();', 'the hunk matches node.ts more than once (lines 2, 6): add a context line\n  one();'],
])('rejects %j, which has no unique match, and quotes the line', (lines, message) => {
  expect(() => apply(`node.ts\n${lines}`)).toThrow(new Error(message));
});
