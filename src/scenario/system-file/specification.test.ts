/** What `specification` and `mutants` compile to. test/features/selftest runs them. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { findOwnerOfRule } from '../../report/requirements.js';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { openSystemFile } from '../../run/open-system.js';
import { requirementsOf } from '../../system/requirements.js';
import type { System } from '../../system/system.js';
import { withMutant } from '../overrides.js';
import { parseScenario } from '../parse.js';
import { ScenarioError } from '../scenario-error.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'specification-')));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

const STORE = `name: store
node: {command: [my-store], transport: stdio}
config: {bug: none}
operations: {get: {args: {}}}
`;
const MARK = '<span id="a" class="must">A holds.</span>';

function load(markdown: string | undefined, yaml = STORE): System {
  const file = join(folder, `system-${++files}.yaml`);
  if (markdown !== undefined) writeFileSync(join(folder, 'SPEC.md'), markdown);
  writeFileSync(file, yaml + (markdown === undefined ? '' : 'specification: ./SPEC.md\n'));
  return openSystemFile(file);
}

function problemsOf(action: () => unknown): string[] {
  try {
    action();
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return error.problems.map(({ file, line, message, nearest }) => {
      const place = `${basename(file).replace(/-\d+/, '')}:${line}`;
      return `${place} ${message}${nearest ? ` -> ${nearest}` : ''}`;
    });
  }
  return [];
}

const sentencesOf = (markdown: string) => load(markdown).ownRequirements!.map(({ sentence }) => sentence);
const namesOf = (system: System) => requirementsOf(system).map(({ name }) => name);

describe('marks', () => {
  test.each([
    ['single quotes in any order', "<span class='must'  id='a'>A holds.</span>"],
    ['no quotes, and upper case', '<SPAN ID=a CLASS=must>A holds.</SPAN>'],
    ['CRLF and a BOM', '\ufeff# T\r\n\r\n<span id="a"\r\n  class="must">A\r\nholds.</span>\r\n'],
    ['tags on lines of their own', '<span id="a" class="must">\nA holds.\n</span>'],
    ['several paragraphs', '<span id="a" class="must">\n\nA\n\nholds.\n\n</span>'],
    ['a quote', '> <span id="a" class="must">A\n> holds.</span>'],
    ['a table', `| x |\n|---|\n| ${MARK} |`],
    ['a nested list', `1. x\n\n    - y\n\n      ${MARK}`],
    ['a block of HTML', `<details>\n${MARK}\n</details>`],
    [
      'formatting',
      '<span id="a" class="big must" title="x">**A** <!-- no --><span class="x">[_holds_](u)</span><b>.</b></span>',
    ],
  ])('may have %s', (_, markdown) => {
    expect(sentencesOf(markdown)).toEqual(['A holds.']);
  });

  const OTHER = '<span id="b" class="must">B';
  test.each([
    ['a fence', `\`\`\`html\n${OTHER}\n\`\`\``],
    ['a fence in a list', `- x\n\n  ~~~\n  ${OTHER}\n  ~~~`],
    ['indented code', `    ${OTHER}`],
    ['inline code', `Write \`${OTHER}\` or \`\` \`${OTHER} \`\`.`],
    ['a comment', `x <!-- ${OTHER} -->\n\n<!--\n\n${OTHER}\n\n-->`],
    ['an escaped tag', `\\${OTHER} &lt;${OTHER.slice(1)}`],
    ['an ordinary span', '<span id="top"></span> <span id="c" class="badge" data-x="1">c</span> <span style="x">d'],
  ])('are not found in %s', (_, markdown) => {
    expect(sentencesOf(`${markdown}\n\n${MARK}`)).toEqual(['A holds.']);
  });

  test('keep code, placeholders and decoded entities as text', () => {
    const markdown = '<span id="a" class="must">`a<b &amp;` &le; <key> &amp; 2 * 3 &#x41;\\_</span>';
    expect(sentencesOf(markdown)).toEqual(['`a<b &amp;` ≤ <key> & 2 * 3 A_']);
  });

  test('have their attributes, and a link to their file', () => {
    const attributes = `data-rules='progress invariants/assert "log is sorted"' data-edges="retries invalid" data-codes="12, 20"`;
    expect(load(`<span id="a" class="must" ${attributes}>A</span>`).ownRequirements).toEqual([
      {
        ...{ name: 'a', level: 'must', sentence: 'A', link: `${join(folder, 'SPEC.md')}#a` },
        rules: ['progress', 'invariants/assert "log is sorted"'],
        edges: ['retries', 'invalid'],
        codes: [12, 20],
      },
    ]);
  });

  const withAttribute = (attribute: string) => `<span id="b" class="must" ${attribute}>B</span>`;
  test.each([
    [`<span id="b" class="must">B\n\n${MARK.replace('"a"', '"c"')}`, 'this mark is never closed'],
    [`<span id="c" class="must">C ${withAttribute('')}</span>`, 'this mark is inside another one'],
    ['<span class="must">B</span>', 'this mark has no id'],
    ['<span id="b c" class="must">B</span>', '"b c" cannot be the name of a requirement'],
    [MARK, 'line 1 has the id "a" too'],
    ['<span id="b" class="MUST">B</span>', '"MUST" is no level of a requirement -> must'],
    ['<span id="b" class="may">B</span>', '"may" is no level of a requirement'],
    ['<span id="b" clas="must">B</span>', 'this mark has no class'],
    ['<span id="b class="must">B</span>', 'this tag is not valid HTML'],
    ['<span id="b" class="must"> </span>', 'this mark has no sentence'],
    [withAttribute('data-rule="progress"'), 'there is no attribute "data-rule" -> data-rules'],
    [withAttribute('rules="progress"'), 'there is no attribute "rules" -> data-rules'],
    [withAttribute('data-untested'), 'data-untested is empty'],
    [withAttribute('data-rules="protocol/dead"'), 'there is no rule "protocol/dead" -> protocol/died'],
    [withAttribute('data-rules="progres"'), 'there is no checker "progres" -> progress'],
    [withAttribute('data-rules="died"'), 'there is no checker "died" -> protocol/died'],
    [withAttribute('data-edges="retrys"'), 'there is no edge case "retrys" -> retries'],
    [withAttribute('data-codes="x"'), '"x" is no error code'],
    [withAttribute('data-transport="stdin"'), 'there is no transport "stdin" -> stdio'],
    [
      `${withAttribute('data-rules="progress"')} <span id="c" class="must" data-rules="progress">C</span>`,
      'progress already belongs to the requirement "b"',
    ],
    [
      '<span id="b" class="should" data-rules="progress">B</span>',
      'a "should" cannot have data-rules, because a violated rule always fails a run',
    ],
  ])('%s is refused with its line', (markdown, message) => {
    expect(problemsOf(() => load(`${MARK}\n\nText,\nand ${markdown}`))).toEqual([`SPEC.md:4 ${message}`]);
  });

  test('a specification must exist, and have a mark', () => {
    expect(problemsOf(() => load('# Draft'))).toEqual(['SPEC.md:1 this file marks no requirement of store']);
    const missing = problemsOf(() => load(undefined, `${STORE}specification: none.md`));
    expect(missing).toEqual(['system.yaml:5 there is no file none.md']);
  });

  test("may name the rules of the file's own checker", () => {
    writeFileSync(join(folder, 'rules.cjs'), "module.exports = { always: { 'never empty': () => true } };");
    const system = load(withAttribute('data-rules="rules/never-empty"'), `${STORE}checks: [./rules.cjs]\n`);
    expect(findOwnerOfRule(requirementsOf(system), 'rules/never-empty')?.name).toBe('b');
  });
});

describe('inherited requirements', () => {
  test("a file of nodes has those of the node protocol that are testable and not a bank's", () => {
    const names = namesOf(load(undefined));
    expect(names).toEqual(expect.arrayContaining(['no-exit', 'malformed-request']));
    expect(names.filter((name) => ['data-dir', 'dump-after'].includes(name))).toEqual([]);
  });

  test("the user's names and rules win", () => {
    const all = requirementsOf(
      load(`<span id="malformed-request" class="must">Refuse it.</span> <span id="reply-id" class="must">Answer it.</span>
<span id="alive" class="must" data-rules="protocol/died">Live.</span>`),
    );
    expect(all.filter(({ name }) => name === 'malformed-request')).toMatchObject([{ level: 'must' }]);
    expect(findOwnerOfRule(all, 'protocol/died')?.name).toBe('alive');
    expect(findOwnerOfRule(all, 'protocol/reply')?.sentence).toBe('Answer it.');
    const whole = requirementsOf(load('<span id="all" class="must" data-rules="protocol">Obey.</span>'));
    expect(findOwnerOfRule(whole, 'protocol/died')?.name).toBe('all');
  });

  test("a specification adds to the extended bank's, but cannot replace a sentence of that bank", () => {
    const yaml = 'name: mine\nextends: mutex-ledger\n';
    expect(namesOf(load(MARK, yaml))).toEqual(expect.arrayContaining(['no-exit', 'foreign-tx', 'a']));
    expect(problemsOf(() => load(MARK.replace('"a"', '"foreign-tx"'), yaml))).toEqual([
      'SPEC.md:1 mutex-ledger has a requirement "foreign-tx" too',
    ]);
  });

  test('a scenario may name only known requirements', () => {
    const text = 'system: store\nsteps:\n  - {do: get, requirement: a}\n  - {do: get, requirement: no-exot}';
    expect(problemsOf(() => parseScenario(text, 'a.yaml', SCENARIO_CONTEXT, load(MARK)))).toEqual([
      'a.yaml:4 there is no requirement "no-exot" -> no-exit',
    ]);
  });
});

describe('mutants', () => {
  const MUTANTS = `${STORE}mutants:\n  set: {config: {bug: set}}\n  other: {node: {command: [other-store]}}\n`;
  const parse = (system: System, nodes: string) =>
    parseScenario(
      `system: store\nnodes: ${nodes}\nconfig: {bug: own}\nsteps: [get]`,
      'a.yaml',
      SCENARIO_CONTEXT,
      system,
    );

  test.each([
    ['set', 'my-store', 'set'],
    ['other', 'other-store', 'own'],
  ])('%s runs %s with the bug %s, whether a flag or the scenario names it', (name, program, bug) => {
    const system = load(undefined, MUTANTS);
    const expected = {
      nodes: [{ run: { command: [program], transport: 'stdio' } }],
      config: { bug },
      source: { nodes: { run: { mutant: name } }, config: { bug } },
    };
    expect(withMutant(parse(system, '{count: 1}'), name)).toMatchObject(expected);
    expect(parse(system, `{count: 1, run: {mutant: ${name}}}`)).toMatchObject(expected);
  });

  test('one node cannot have settings of its own', () => {
    expect(problemsOf(() => parse(load(undefined, MUTANTS), '{n2: {run: {mutant: set}}}'))).toEqual([
      'a.yaml:2 the mutant set sets "config", which all nodes share',
    ]);
  });

  test.each([
    ['{breaks: a}', 'the mutant m changes nothing'],
    ['{config: {bug: m}}', '"breaks" is missing'],
    ['{config: {bug: m}, breaks: no-exot}', 'there is no requirement "no-exot" -> no-exit'],
    ['{config: {bugs: m}, breaks: a}', 'there is no setting "bugs" -> bug'],
    ['{config: {consistency: eventual}, breaks: a}', 'a mutant cannot set consistency, which the checks read'],
  ])('%s is refused with its line', (mutant, message) => {
    expect(problemsOf(() => load(MARK, `${STORE}mutants:\n  m: ${mutant}\n`))).toEqual([`system.yaml:6 ${message}`]);
  });

  test("a file with a node of its own does not inherit the bank's mutants", () => {
    const yaml = 'name: mine\nextends: mutex-ledger\n';
    expect(Object.keys(load(undefined, yaml).mutants)).toContain('stale-replies');
    expect(Object.keys(load(undefined, `${yaml}node: {command: [mine]}`).mutants)).toEqual([]);
  });
});

test('thousands of unclosed marks get their error', () => {
  const problems = problemsOf(() => load('<span id="a" class="must">x '.repeat(9000)));
  expect(problems[0]).toBe('SPEC.md:1 this mark is never closed');
});

test('a path under rename cannot have more levels than a message', () => {
  const open = (levels: number) =>
    load(undefined, STORE.replace('{args: {}}', `{means: read, rename: {key: ${Array(levels).fill('a').join('.')}}}`));
  open(63);
  expect(problemsOf(() => open(20_000))).toEqual([expect.stringContaining('is not a valid field')]);
});
