/** An author's way from a specification and mutants through `selftest`, and what `conform` then tells an implementer. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { runCli } from '../../support/cli/run-cli.js';
import { useNodeProject } from '../../support/node-project.js';
import { useSharedWorkers } from '../../support/shared-workers.js';

useSharedWorkers();
const project = useNodeProject();
const pathOf = (name: string) => join(project, name);
const read = (name: string) => readFileSync(pathOf(name), 'utf8');
const OPTIONS = ['--seeds', '1', '--out', pathOf('runs')];

const NODE = `import { serve } from 'touchstone/node';
serve((node, { bug, isSearch }) => {
  let seen = 0;
  return {
    double(request) {
      const { n } = request.body;
      if (!Number.isInteger(n)) return node.reply(request, { type: 'error', code: 12, text: 'n is no integer' });
      if (bug === 'dies' && n === 2) process.exit(1);
      // Only generated scenarios vary settings, so only the search finds the bug "late".
      node.record('assert', { name: 'stays calm', ok: !(bug === 'late' && isSearch && ++seen > 1) });
      const unit = bug === 'rude' ? 'none' : 'cents';
      node.reply(request, { type: 'double_ok', value: bug === 'triples' ? 3 * n : 2 * n, unit });
    },
  };
});
`;
const SENTENCE = 'The `value` must be 2 × n, and <script> & "quotes" are text.';
const SPECIFICATION = `# Doubler
<span id="doubles" class="must">The \`value\` must be 2 &times; n, and <script> &amp; "quotes" are text.</span>
<span id="unit" class="should">The unit should be cents.</span>
<span id="calm" class="must" data-rules='invariants/assert "stays calm"'>A node must stay calm.</span>
<span id="tidy" class="must" data-untested="no client sees the disk">A node must tidy up.</span>
`;
const SCENARIO = `scenario: two is doubled
steps:
  - {do: {double: {n: 2}}, expect: {value: 4}, requirement: doubles}
  - {do: {double: {n: 3}}, expect: {unit: cents}, requirement: unit}
`;
writeFileSync(pathOf('node.mjs'), NODE);
writeFileSync(pathOf('triples.mjs'), NODE.replace("bug === 'triples'", 'true'));

const mutant = (bug: string, breaks: string) => `${bug}: {config: {bug: ${bug}}, breaks: ${breaks}}`;
const OTHER_PROGRAM = 'other: {node: {command: [node, ../triples.mjs]}, breaks: doubles}';

/** Writes a system into a folder of its own, and returns its path. */
function writeSystem(name: string, mutants: string[], { specification = SPECIFICATION, bug = 'none' } = {}): string {
  mkdirSync(pathOf(`${name}/scenarios`), { recursive: true });
  writeFileSync(pathOf(`${name}/SPEC.md`), specification);
  writeFileSync(pathOf(`${name}/scenarios/two.yaml`), `system: ../system.yaml\n${SCENARIO}`);
  writeFileSync(
    pathOf(`${name}/system.yaml`),
    `name: doubler
node: {command: [node, ../node.mjs], transport: stdio}
nodeCounts: [1]
config: {bug: ${bug}, isSearch: false}
vary: {isSearch: [true]}
operations:
  double: {args: {n: {int: [3, 9]}}, readOnly: true}
checks: [invariants]
specification: ./SPEC.md
mutants: {${mutants.join(', ')}}
`,
  );
  return pathOf(`${name}/system.yaml`);
}

const complete = writeSystem('complete', [mutant('triples', 'doubles'), OTHER_PROGRAM]);
const oneLine = (text: string) => text.replace(/\s+/g, ' ');

test('selftest kills mutants by scenario and by search, names what a draft lacks, and counts no mutant that cannot start', async () => {
  const specification = `${SPECIFICATION}<span id="fast" class="must">Be fast.</span>
<span id="typo" class="must" data-rules='invariants/assert "stays clam"'>Stay a clam.</span>`;
  const absent = 'absent: {node: {command: [node, absent.mjs]}, breaks: doubles}';
  const draft = writeSystem(
    'draft',
    [
      mutant('idle', 'doubles'),
      mutant('dies', 'no-exit'),
      mutant('triples', 'no-exit'),
      mutant('late', 'calm'),
      absent,
    ],
    {
      specification,
    },
  );
  const { code, out, err } = await runCli(['selftest', draft, ...OPTIONS]);
  expect(out + err).toMatch(/^idle +SURVIVED/m);
  expect(out).toMatch(/^dies +killed +two +no-exit/m);
  expect(out).toMatch(/^triples +killed +two +doubles, not no-exit/m);
  expect(out).toMatch(/^late +killed +the generated search/m);
  expect(out).toMatch(/^absent +UNDECIDED/m);
  expect(oneLine(out)).toContain('put "requirement: no-exit" on the step that fails in two, or set "breaks: doubles"');
  expect(oneLine(out)).toContain('No run tests fast (no scenario names it); typo (no run could check the rules).');
  expect(oneLine(out)).toContain('No mutant breaks fast and typo.');
  expect(oneLine(out)).toContain('unit, a should, has no mutant.');
  expect(code).toBe(1);
}, 120_000);

test('selftest runs no mutant if the reference fails', async () => {
  const wrong = writeSystem('wrong', [mutant('rude', 'unit')], { bug: 'triples' });
  const { code, out } = await runCli(['selftest', wrong, ...OPTIONS]);
  expect(out).toContain('The reference does not pass');
  expect(out).toContain(`Requirement doubles: "${SENTENCE}"`);
  expect(code).toBe(1);
});

test("conform quotes the user's sentence as text, and links to it, in every format", async () => {
  const flags = ['--sim', '--no-shrink', '--only', 'doubles', '--junit', pathOf('a.xml'), '--html', pathOf('a.html')];
  const env = { GITHUB_ACTIONS: 'true' };
  const { code, out, err } = await runCli(['conform', complete, '--mutant', 'triples', ...OPTIONS, ...flags], { env });
  expect(code).toBe(1);
  expect(out).toContain(`Requirement doubles: "${SENTENCE}"\n${relative('', pathOf('complete/SPEC.md'))}#doubles\n`);
  expect((out + err).split('\n').find((line) => line.startsWith('::error'))).toContain(SENTENCE);
  expect(read('a.xml')).toContain('<failure type="requirement" message="The `value` must be 2 × n, and &lt;script&gt;');
  expect(read('a.html')).toContain('<blockquote>The <code>value</code> must be 2 × n, and &lt;script&gt;');
  expect(read('a.html')).not.toContain('and <script>');
});

test('replay repeats a run of a mutant that is another program', async () => {
  const scenario = pathOf('complete/scenarios/two.yaml');
  const run = await runCli(['run', scenario, '--mutant', 'other', '--sim', '--out', pathOf('runs'), '--json']);
  expect(run.code).toBe(1);
  const [history] = /[^"]+history\.jsonl/.exec(run.out)!;
  const { code, out } = await runCli(['replay', history, '--system', complete, '--out', pathOf('runs')]);
  expect(out).toContain('history lines matched');
  expect(code).toBe(1);
});
