import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { EXIT } from '../../../src/app/exit-code.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** The structure that GitHub documents for a composite action. */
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

test('has the required fields of a composite action and uses only declared inputs', () => {
  expect([name, description, runs.using]).toEqual([expect.any(String), expect.any(String), 'composite']);
  for (const input of Object.values(inputs)) expect(input.description).toMatch(/\S/);
  for (const step of runs.steps) expect(step).toMatchObject({ run: expect.any(String), shell: 'bash' });
  const expressions = [...text.matchAll(/\$\{\{\s*(.*?)\s*\}\}/g)].map(([, expression]) => expression);
  expect(expressions).toEqual(['github.action_path', ...Object.keys(inputs).map((input) => `inputs.${input}`)]);
  // GitHub pastes an expression into the script, so an input there would be executed.
  for (const { run } of runs.steps) expect(run).not.toContain('${{');
});

test('the last step runs conform without expanding or executing its inputs', async () => {
  const rejected = await runLastStep({ system: 'shard-bank', node: 'false', flags: '--out runs\n*' });
  expect([rejected.code, rejected.err]).toEqual([EXIT.badInput, expect.stringContaining('too many arguments')]);
  expect(runs.steps.at(-1)!.run).toContain(' --sim ');
  const executed = await runLastStep({
    system: 'shard-bank',
    node: 'false $(touch made)',
    flags: '--out runs\n--black-box --first 1 --seeds 1 --jobs 1 --no-shrink',
  });
  expect([executed.code, executed.out]).toEqual([EXIT.notAsExpected, expect.stringContaining('Fix next: ')]);
  expect(readdirSync(workDirectory)).toEqual(['runs']);
});

function runLastStep(inputValues: Record<string, string>): ReturnType<typeof runBash> {
  const { run, env = {} } = runs.steps.at(-1)!;
  const substitute = (expression: string) =>
    expression.replace(/\$\{\{ inputs\.(\w+) \}\}/, (_, input) => inputValues[input]!);
  const values = Object.entries(env).map(([key, expression]) => [key, substitute(expression)]);
  return runBash(run, { ...Object.fromEntries(values), GITHUB_ACTION_PATH: ACTION_DIRECTORY });
}

/** Runs a script with the flags that GitHub uses for `shell: bash`. */
function runBash(script: string, env: Record<string, string>): Promise<{ code: number; out: string; err: string }> {
  return new Promise((resolve) => {
    const options = { cwd: workDirectory, env: { PATH: process.env.PATH!, ...env } };
    execFile('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', script], options, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), out, err }),
    );
  });
}
