import { applyMutation, findMutationSites, type MutationOperator } from './mutation-sites.js';

function mutate(source: string, operator: MutationOperator): string[] {
  const sites = findMutationSites(source, 'typescript').filter((site) => site.operator === operator);
  return sites.map((site) => applyMutation(source, site));
}

test.each<[MutationOperator, string, string[]]>([
  ['delete', 'while (a) break; const b = f();', ['while (a) ; const b = f();']],
  ['force', 'x = a ? b : c;', ['x = true ? b : c;', 'x = false ? b : c;']],
  ['boundary', 'x = a >= b;', ['x = a > b;']],
  ['sign', 'x += a - (b - -c);', ['x -= (a - (b - -c));', 'x += a + (b - -c);', 'x += a - (b + (-c));']],
  ['logic', 'x = a && b && c;', ['x = ((a && b) || c);', 'x = (a || b) && c;']],
  ['equality', 'x = a !== b;', ['x = a === b;']],
  ['drop-one', 'x = a - 1 + 2;', ['x = (a) + 2;']],
  ['drop-not', 'x = !a!;', ['x = (a!);']],
  ['boolean', 'const x: true = true;', ['const x: true = false;']],
  ['constant', 'const x: Row<1> = { 2: 0, size: 64 };', ['const x: Row<1> = { 2: 1, size: 64 };']],
  ['method', 'Math.max(a.some(f), b[min]());', ['Math.min(a.some(f), b[min]());', 'Math.max(a.every(f), b[min]());']],
])('%s mutates %s', (operator, source, expected) => {
  expect(mutate(source, operator)).toEqual(expected);
});

test('reads JavaScript that TypeScript would read differently, and ignores strings and comments', () => {
  const sites = findMutationSites("// a < b\nconst x = f < g > (h), y = 'a < b';", 'javascript');
  expect(sites.map(({ line, to }) => `${line}: ${to}`)).toEqual(['2: (f < g) >= h', '2: f <= g']);
});
