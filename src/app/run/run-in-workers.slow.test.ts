import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { discardPooledProcesses } from '../../features/simulators/lockstep/pool.js';
import { compiledEntry } from '../../support/package-root.js';

const root = mkdtempSync(join(tmpdir(), 'run-in-workers-'));
afterAll(() => rmSync(root, { recursive: true }));

const SECRET = 'c0rrect-h0rse-battery';
const FILES = [1, 2, 3, 4, 5, 6].map((number) => `${number}.yaml`);
const FLAGS = ['--sim', '--node', 'node node.mjs', '--out', 'out'];

/**
 * Writes an echo node and six scenarios. The node executes `statement` before each echo of the third scenario, which is the
 * only one with three nodes. `isHosted()` looks for the hosted link on the stack.
 */
function createProject(statement: string): string {
  const folder = mkdtempSync(join(root, 'project-'));
  writeFileSync(
    join(folder, 'node.mjs'),
    `import { createInterface } from 'node:readline';
    const isHosted = () => /host\\.mjs/.test(new Error().stack);
    let nodes;
    createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      let { echo } = body;
      nodes ??= body.node_ids.length;
      if (nodes === 3 && body.type === 'echo') { ${statement} }
      console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, echo } }));
    });`,
  );
  FILES.forEach((file, i) => {
    const nodes = { count: i === 2 ? 3 : 1, run: { command: ['node', 'node.mjs'], inheritEnv: ['MY_TOKEN'] } };
    const scenario = { scenario: `s${i + 1}`, system: 'echo', seed: 1, nodes, workload: { operations: 6, clients: 3 } };
    writeFileSync(join(folder, file), JSON.stringify(scenario));
  });
  return folder;
}

function startRun(folder: string, args: readonly string[], stepLimit = 100) {
  const env = { ...process.env, TOUCHSTONE_STEP_LIMIT: `${stepLimit}`, MY_TOKEN: SECRET, TEST_PROJECT: folder };
  const command = [compiledEntry('src/cli/main.ts'), 'run', ...args, ...FLAGS];
  const child = spawn(process.execPath, command, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const run = { child, out: '', err: '', code: once(child, 'close').then(([code]) => code) };
  child.stdout.on('data', (text) => (run.out += text));
  child.stderr.on('data', (text) => (run.err += text));
  return run;
}

/** Returns the exit code. The command's nodes and workers are still separate processes. */
async function runInThisProcess(folder: string, args: readonly string[]): Promise<number> {
  const previous = process.cwd();
  process.chdir(folder);
  try {
    return (await runCli(['run', ...args, ...FLAGS])).code;
  } finally {
    discardPooledProcesses();
    process.chdir(previous);
  }
}

/** Only such a run gets the secret, because a process remembers the secrets of its earlier runs. */
const runInNewProcess = (folder: string, args: readonly string[]) => startRun(folder, args).code;

/** Returns the saved files of the third scenario, without its duration. */
function readThirdRun(folder: string): Record<string, string> {
  const saved = join(folder, 'out', 's3-seed-1');
  const read = (file: string) => readFileSync(join(saved, file), 'utf8').replace(/"seconds": [\d.]+/, '');
  return Object.fromEntries(readdirSync(saved).map((file) => [file, read(file)]));
}

test.each([
  ['hosts many runs', FILES, true],
  ['does not host a few runs', FILES.slice(0, 3), false],
])('%s', async (_, files, isHosted) => {
  const folder = createProject("console.error('hosted:', isHosted());");
  expect(await runInThisProcess(folder, files)).toBe(0);
  expect(Object.values(readThirdRun(folder)).join()).toContain(`hosted: ${isHosted}`);
});

test.each([
  [
    'logs a secret and a stack trace',
    "console.error('it is', process.env.MY_TOKEN, new Error('harmless'));",
    0,
    runInNewProcess,
  ],
  [
    'cannot be hosted',
    'if ((globalThis.me ??= dest) !== dest) console.error(); process.chdir(".");',
    0,
    runInThisProcess,
  ],
  ['fails only when hosted', 'if (isHosted()) echo = 0;', 0, runInThisProcess],
  ['kills its process', 'process.reallyExit(9);', 1, runInThisProcess],
])('a node that %s leaves the same files as in a single run', async (_, statement, code, run) => {
  const folder = createProject(statement);
  expect(await run(folder, ['3.yaml'])).toBe(code);
  const alone = readThirdRun(folder);
  rmSync(join(folder, 'out'), { recursive: true });
  expect(await run(folder, FILES)).toBe(code);
  expect(readThirdRun(folder)).toEqual(alone);
  expect(JSON.stringify(alone)).not.toContain(SECRET);
  expect(readdirSync(join(folder, 'out')).filter((name) => name.includes('seed'))).toHaveLength(FILES.length);
});

const SPIN = '(function spin() { for (;;); })();';

test('a node that hangs is reported with its stack, and the other runs go on', async () => {
  const run = startRun(createProject(SPIN), FILES, 2);
  await run.code;
  expect(run.out).toMatch(/at spin.*6 runs, 1 [a-z ]+\.$/ms);
});

test('an interrupt names the history of a run whose worker has to be killed', async () => {
  const folder = createProject(SPIN);
  const run = startRun(folder, ['3.yaml', '1.yaml'], 1000);
  const history = join('out', 's3-seed-1', 'history.jsonl');
  while (!existsSync(join(folder, history))) await setTimeout(50);
  run.child.kill('SIGINT');
  expect(await run.code).toBe(130);
  expect(run.out + run.err).toContain(history);
}, 60_000);

function listProcesses(folder: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/environ`, 'latin1').includes(`TEST_PROJECT=${folder}`);
    } catch {
      return false;
    }
  });
}

(existsSync('/proc/self') ? test : test.skip).each([
  ['SIGINT', 130],
  ['SIGKILL', null],
] as const)('%s leaves no process while a hosted node hangs', async (signal, code) => {
  const folder = createProject(`process.on('SIGINT', () => {}); ${SPIN}`);
  const run = startRun(folder, FILES, 1000);
  while (!run.out.includes('s2')) await setTimeout(50);
  await setTimeout(500);
  expect(listProcesses(folder).length).toBeGreaterThan(1);
  run.child.kill(signal);
  expect(await run.code).toBe(code);
  if (code !== null) expect(run.out).toContain('3 runs, 1 interrupted, 3 not run.');
  while (listProcesses(folder).length > 0) await setTimeout(50);
});
