import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { EXIT } from './exit-code.js';

/** The step for workflows on GitHub: its form is what GitHub documents for composite actions, and its last command does run. */
interface Action {
  name: string;
  description: string;
  inputs: Record<string, { description: string; required?: boolean; default?: string }>;
  runs: { using: string; steps: Step[] };
}

interface Step {
  name: string;
  shell: string;
  run: string;
  env?: Record<string, string>;
  'working-directory'?: string;
}

const ACTION_DIRECTORY = join(PACKAGE_ROOT, 'examples', 'action');
const text = readFileSync(join(ACTION_DIRECTORY, 'action.yml'), 'utf8');
const { name, description, inputs, runs } = load(text) as Action;

const workDirectory = mkdtempSync(join(tmpdir(), 'action-'));
afterAll(() => rmSync(workDirectory, { recursive: true }));

test('it has all that a composite action must have, and asks for no input that it does not declare', () => {
  expect([name, description, runs.using]).toEqual([expect.any(String), expect.any(String), 'composite']);
  for (const input of Object.values(inputs)) expect(input.description).toMatch(/\S/);
  for (const step of runs.steps) expect(step).toMatchObject({ run: expect.any(String), shell: 'bash' });
  const expressions = [...text.matchAll(/\$\{\{\s*(.*?)\s*\}\}/g)].map(([, expression]) => expression);
  expect(expressions).toEqual(['github.action_path', ...Object.keys(inputs).map((input) => `inputs.${input}`)]);
  // An expression within a script would be executed as a part of it.
  for (const { run } of runs.steps) expect(run).not.toContain('${{');
});

test('its last step tries the node, and what it is given stays text', async () => {
  const rejected = await runLastStep({ system: 'shard-bank', node: 'false', flags: '--out runs\n*' });
  expect([rejected.code, rejected.err]).toEqual([EXIT.badInput, expect.stringContaining('too many arguments')]);
  const executed = await runLastStep({
    system: 'shard-bank',
    node: 'false $(touch made)',
    flags: '--out runs\n--black-box',
  });
  expect([executed.code, executed.out]).toEqual([EXIT.notAsExpected, expect.stringContaining('Mend next: ')]);
  expect(readdirSync(workDirectory)).toEqual(['runs']);
});

function runLastStep(inputValues: Record<string, string>): ReturnType<typeof runBash> {
  const { run, env = {} } = runs.steps.at(-1)!;
  const substitute = (expression: string) =>
    expression.replace(/\$\{\{ inputs\.(\w+) \}\}/, (_, input) => inputValues[input]!);
  const values = Object.entries(env).map(([key, expression]) => [key, substitute(expression)]);
  return runBash(run, { ...Object.fromEntries(values), GITHUB_ACTION_PATH: ACTION_DIRECTORY });
}

/** As GitHub runs a step of this shell. */
function runBash(script: string, env: Record<string, string>): Promise<{ code: number; out: string; err: string }> {
  return new Promise((resolve) => {
    const options = { cwd: workDirectory, env: { PATH: process.env.PATH!, ...env } };
    execFile('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', script], options, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), out, err }),
    );
  });
}
