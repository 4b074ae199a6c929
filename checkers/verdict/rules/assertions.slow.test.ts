import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { check } from '../../../src/api/check.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { importModuleFile } from '../../../src/support/typescript/user-modules.js';
import { historyOfCalls } from '../../../test/support/checkers/rule-histories.js';
import { adaptCustomChecker } from '../custom-checker.js';

const folder = mkdtempSync(join(tmpdir(), 'assertions-'));
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
afterAll(() => rmSync(folder, { recursive: true }));
const require = createRequire(join(folder, 'rules.cjs'));

/** The counter reaches 3. */
const HISTORY = historyOfCalls(
  [1, 2, 3].map((value) => ({ type: 'bump', args: { tag: 'a' }, result: { value, state: 'open' } })),
  [[{ type: 'peek', result: { value: 3, state: 'open' } }]],
);
const checkModule = (module: unknown) => check(HISTORY, adaptCustomChecker(module, 'rules.mjs', 'rules.mjs'));

/** The verdict, the body of a rule, and its helpers. The words in capitals are rewritten. */
type Case = [verdict: string, body: string, helpers?: string];
const CASES: Case[] = [
  ['fail', 'ASSERT(result.value < 2, TEXT)'],
  ['fail', 'if (result.value >= 2) ASSERT.fail(TEXT)'],
  ['fail', 'HELPER(result)', 'const HELPER = (LOCAL) => EXPECT(LOCAL.value).toBe(1)'],

  ['unknown', 'const LOCAL = TEXT + String(result.value); if (result.value >= 2) return LOCAL'],
  ['unknown', 'return result.value >= 2 ? TEXT : undefined'],
  ['unknown', 'ASSERT(result.value); return HELPER(result.value)', 'const HELPER = (n) => (n < 2 ? null : TEXT)'],
  ['unknown', 'return { LOCAL: result.value < 2 }'],
  ['unknown', 'ASSERT(result.value); return { LOCAL: result.value < 2 }'],
  ['unknown', 'return earlier.filter((LOCAL) => LOCAL.result.value >= 2)'],
  ['unknown', 'result.value < 2'],
  ['unknown', 'if (result.value >= 2) new Error(TEXT)'],
  ['unknown', 'if (result.value >= 2) new ASSERT.AssertionError({ message: TEXT })'],
  ['unknown', 'ASSERT(result.value); if (result.value < 2) return "ok"'],
  ['unknown', 'if (result.value >= 2) console.error(TEXT)'],
  ['unknown', 'EXPECT(result.value < 2)'],
  ['unknown', 'try { ASSERT(result.value < 2) } catch {}'],
  ['unknown', 'const ASSERT = Boolean; ASSERT(result.value < 2)'],
  ['unknown', 'HELPER(result.value)', 'function HELPER(n) { return n > 0 && HELPER(n - 1) }'],
  ['unknown', 'HELPER(result.value, 1)', 'const HELPER = require("node:util").isDeepStrictEqual'],
  ['unknown', 'if (args.tag === "a" && result.count >= 2) ASSERT.fail(TEXT)'],
  ['unknown', 'if (args.tag === "A") ASSERT(result.value < 2, TEXT)'],
  ['unknown', 'if (args.tag === "A" && result.value >= 2) ASSERT.fail(TEXT)'],
  ['unknown', 'if (result.state === "OPEN") ASSERT(result.value < 2, TEXT)'],

  ['pass', 'ASSERT(result.state !== "lost", TEXT)'],
  ['pass', 'HELPER(result.state, "lost")', 'const { notEqual: HELPER } = ASSERT.strict'],
  ['pass', 'EXPECT(result.state).not.toBe("lost")'],
  ['pass', 'require("node:assert").notEqual(result.state, "lost")'],
  ['pass', 'if (result.state === "lost") require("node:assert").fail(result.state)'],
  ['pass', 'if (result.state === "lost") throw new ASSERT.AssertionError({ message: TEXT })'],
  ['pass', 'if (result.state === "lost") ASSERT(false, TEXT + result.value)'],
  ['pass', 'if (result.state === "lost") HELPER(TEXT)', 'const HELPER = (LOCAL) => ASSERT.fail(LOCAL)'],
  ['pass', 'if (result.value && result.error) throw new Error(TEXT)'],
  ['pass', 'if (result.value < 0) ASSERT.equal(result.value, 0)'],
  ['pass', 'return [result].map(HELPER)', 'function HELPER(one) { ASSERT(one.value); return { ...one } }'],
  ['pass', 'HELPER[type]?.(result)', 'const HELPER = { bump: ({ state }) => ASSERT(state !== "lost") }'],
  ['pass', 'HELPER.forEach((LOCAL) => LOCAL(result))', 'const HELPER = [({ state }) => ASSERT(state !== "lost")]'],
  ['pass', 'HELPER(result.state)', 'const HELPER = ASSERT.notEqual.bind(null, "lost")'],
];

const PLAIN = { ASSERT: 'assert', EXPECT: 'expect', HELPER: 'helper', LOCAL: 'local', TEXT: '"too large"', NOTE: '' };

/** Like Jest, this runs the rule in a realm of its own. */
function verdictOf([, body, helpers = '']: Case, words: Record<string, string>): string {
  const source = `const ASSERT = require('node:assert'), EXPECT = require('expect').expect; ${helpers};
    ({ always: { [TEXT]: ({ type, args, result }, earlier) => { /* NOTE */ ${body} } } })`;
  const rewritten = source.replace(/[A-Z]{4,}/g, (word) => words[word] ?? word);
  return checkModule(runInNewContext(rewritten, { require })).verdict;
}

test.each(CASES.map((one) => [one[0], one[1], one] as const))('the verdict is %s for: %s', (verdict, _, one) =>
  expect(verdictOf(one, PLAIN)).toBe(verdict),
);

test('no verdict depends on comments, messages or names', async () => {
  const names = ['assert', 'expect', 'should', 'fail', 'unreachable', 'ok', 'valid', 'error', 'filter', 'prüfe', 'x'];
  const word = fc.constantFrom(
    ...names,
    'throw',
    'assert.fail()',
    'return {',
    'result.count',
    '[native code]',
    'this.x',
  );
  const text = fc.array(word, { minLength: 1, maxLength: 4 }).map((words) => words.join(' '));
  const wording = fc.tuple(fc.shuffledSubarray(names, { minLength: 4 }), text, text);
  await fc.assert(
    fc.property(fc.constantFrom(...CASES), wording, (one, [[ASSERT, EXPECT, HELPER, LOCAL], message, NOTE]) => {
      const words = { ASSERT, EXPECT, HELPER, LOCAL, NOTE, TEXT: JSON.stringify(message) };
      expect(verdictOf(one, words)).toBe(one[0]);
    }),
    { seed: 1, numRuns: 80, endOnFailure: true },
  );
});

const IMPORTS = "import assert from 'node:assert'; import { requireState } from './helpers.cjs';";

test.each([
  ['rules.mjs', `${IMPORTS} export const LIMIT = 2, spare = (one) => assert(one); export const eventually = RULES`],
  ['rules.ts', `${IMPORTS} export const spare = (one: object) => assert(one); export default { eventually: RULES }`],
])('%s may import and export helpers', async (name, text) => {
  const helper = "exports.requireState = ({ state }) => { assert(state !== 'lost'); return state; };";
  writeFileSync(join(folder, 'helpers.cjs'), `const assert = require('node:assert'); ${helper}`);
  const rules = `{
    right: (reads) => reads.filter(({ type }) => type === 'peek').map(({ result }) => requireState(result)),
    wrong([{ at, result }]) { if (at === 'N1') requireState(result); },
  }`;
  writeFileSync(join(folder, name), text.replace('RULES', rules));
  const { verdict, checks } = checkModule(await importModuleFile(join(folder, name)));
  expect(verdict).toBe('unknown');
  expect(checks[0].coverage).toMatchObject({
    testedRules: { right: true, wrong: false },
    unjudged: [{ why: expect.stringContaining('"spare" asserts, but did not run') }],
  });
});
