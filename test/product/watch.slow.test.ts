/** `--watch` and `--last-failed`, in a project whose echo node imports a module from outside its folder, and writes files of its own. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { discardPooledProcesses } from '../../src/features/simulators/lockstep/pool.js';
import { isGroupAlive } from '../../src/support/processes/process-groups.js';
import { killCliProcesses, startCliProcess } from '../support/cli/cli-process.js';
import { openPseudoTerminal, testInTerminal } from '../support/cli/pseudo-terminal.js';
import { runCli } from '../support/cli/run-cli.js';

const root = mkdtempSync(join(tmpdir(), 'watch-'));
afterAll(() => {
  killCliProcesses();
  rmSync(root, { recursive: true, maxRetries: 3 });
});

const NODE = `import { writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { isWrong } from '../shared/bug.mjs';
let size;
if (process.argv[2] === 'writes') for (const name of ['data.json', 'state.yaml']) writeFileSync(name, String(process.pid));
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: body.type + '_ok', in_reply_to: body.msg_id };
  if (body.type === 'init') size = body.node_ids.length;
  else reply.echo = isWrong(size) ? 'wrong' : body.echo;
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});`;
const bugWith = (size: number) => `export const isWrong = (size) => size === ${size};\n`;
const CORRECT = bugWith(0);
const SIMULATED = ['--node', 'node node.mjs', '--sim', '--jobs', '1'];

function createProject(bug: string) {
  const parent = mkdtempSync(join(root, 'project-'));
  const cwd = join(parent, 'node');
  for (const folder of ['node/tests', 'shared']) mkdirSync(join(parent, folder), { recursive: true });
  const write = (name: string, text: string) => writeFileSync(join(cwd, name), text);
  write('node.mjs', NODE);
  write('../shared/bug.mjs', bug);
  write('system.yaml', 'name: mine\nextends: echo\nscenarios: tests\n');
  for (const count of [1, 2])
    write(`tests/size-${count}.yaml`, `system: ../system.yaml\nnodes: {count: ${count}}\nworkload: {operations: 4}\n`);
  const start = (...args: string[]) => startCliProcess(args, { cwd });
  async function run(...args: string[]) {
    const previous = process.cwd();
    process.chdir(cwd);
    try {
      return await runCli(args);
    } finally {
      discardPooledProcesses();
      process.chdir(previous);
    }
  }
  return { cwd, write, start, run };
}

/** Returns a function that waits for the end of the next round, and returns what was printed since its last call. */
function followRounds({ child, waitFor }: ReturnType<typeof startCliProcess>) {
  let text = '';
  for (const stream of [child.stdout!, child.stderr!]) stream.on('data', (chunk) => (text += chunk));
  let rounds = 0;
  return async (): Promise<string> => {
    await waitFor(new RegExp(`(Watching for changes[^]*?){${++rounds}}`));
    // The other pipe may be read later in this turn of the event loop.
    await setTimeout(0);
    const printed = text;
    text = '';
    return printed;
  };
}

test('run --last-failed repeats the failed scenario with its seed, and says that it is partial', async () => {
  const { write, start, run } = createProject(bugWith(2));
  // The record of this failure must outlive its process.
  expect((await start('run', 'tests', ...SIMULATED, '--seed', '77').ended).code).toBe(1);
  const json = await run('run', 'tests', ...SIMULATED, '--last-failed', '--json');
  expect(JSON.parse(json.out)).toMatchObject({ runs: [{ seed: 77 }], notRun: ['size-1.yaml'] });
  write('../shared/bug.mjs', CORRECT);
  const partial = await run('run', 'tests', ...SIMULATED, '--last-failed');
  expect([partial.code, partial.out]).toEqual([
    0,
    expect.stringMatching(/size-2.*seed 77.*\nPARTIAL {2}1 scenario not run/s),
  ]);
  const whole = await run('run', 'tests', ...SIMULATED, '--last-failed');
  expect(whole.err + whole.out).toMatch(/no earlier failure.*2 runs, all as expected/s);
  expect(await run('run', '--last-failed')).toMatchObject({ code: 2, err: expect.stringContaining('Repeat the last') });
});

test('run --watch follows every kind of edit, runs what failed first, and ignores what runs write', async () => {
  const { cwd, write, start } = createProject(bugWith(2));
  const watch = start('run', 'tests', '--node', 'node node.mjs writes', '--watch', '--html', 'page.html');
  const nextRound = followRounds(watch);
  expect(await nextRound()).toMatch(/pass +size-1.*FAIL/s);

  write('../shared/bug.mjs.tmp', CORRECT);
  renameSync(join(cwd, '../shared/bug.mjs.tmp'), join(cwd, '../shared/bug.mjs'));
  const fixed = await nextRound();
  expect(fixed.match(/RERUN.*/g)).toEqual(['RERUN  ../shared/bug.mjs changed']);
  expect(fixed).toMatch(/pass +size-2.*pass +size-1.*all as expected/s);

  rmSync(join(cwd, '../shared/bug.mjs'));
  expect(await nextRound()).toContain('ERR_MODULE_NOT_FOUND');
  write('../shared/bug.mjs', CORRECT);
  expect(await nextRound()).toContain('all as expected');
  write('tests/new.yaml', 'system: [echo\n');
  expect(await nextRound()).toMatch(/new\.yaml:\d/);

  watch.child.kill('SIGINT');
  expect((await watch.ended).code).toBe(130);
});

test('a node that keeps rewriting a source file does not restart the watch forever', async () => {
  const rewriting = `${CORRECT}(await import('node:fs')).writeFileSync('generated.js', String(process.pid));\n`;
  const watch = createProject(rewriting).start('run', 'tests/size-1.yaml', '--node', 'node node.mjs', '--watch');
  await watch.waitFor(/generated\.js changed during yet another run/);
  watch.child.kill('SIGINT');
  expect((await watch.ended).err.match(/RERUN/g)).toHaveLength(3);
});

test('an edit stops the active run, and an interrupt leaves no node behind', async () => {
  const hanging = (name: string) =>
    `${CORRECT}(await import('node:fs')).writeFileSync('${name}', String(process.pid));\nfor (;;);\n`;
  const { cwd, write, start } = createProject(hanging('first.pid'));
  async function waitForNode(name: string): Promise<number> {
    const file = join(cwd, name);
    while (!existsSync(file) || readFileSync(file, 'utf8') === '') await setTimeout(50);
    return Number(readFileSync(file, 'utf8'));
  }
  const watch = start('run', 'tests/size-1.yaml', '--node', 'node node.mjs', '--watch');
  const first = await waitForNode('first.pid');
  write('../shared/bug.mjs', hanging('second.pid'));
  const second = await waitForNode('second.pid');
  watch.child.kill('SIGINT');
  expect(await watch.ended).toMatchObject({ code: 130, out: '' });
  while ([first, second].some(isGroupAlive)) await setTimeout(50);
});

testInTerminal('conform --watch reruns what failed and then the suite, and obeys its keys', async () => {
  const { cwd, write } = createProject(bugWith(2));
  const flags = ['--seeds', '1', '--only', 'size-', '--no-shrink', '--watch'];
  const terminal = openPseudoTerminal(['conform', 'system.yaml', ...SIMULATED, ...flags], cwd);
  const nextRound = () => terminal.waitFor(/q to quit/);
  try {
    expect(await nextRound()).toMatch(/FAIL {2}Ran 2 /);
    terminal.type('f');
    expect(await nextRound()).toMatch(/FAIL {2}Ran 1 .*only the failures/s);
    terminal.type('a');
    expect(await nextRound()).toMatch(/FAIL {2}Ran 1 .*FAIL {2}Ran 2 /s);
    write('../shared/bug.mjs', CORRECT);
    expect(await nextRound()).toMatch(/PARTIAL {2}Ran 1 .* Ran 2 of \d+ scenarios of mine in simulation; 2 passed/s);
    terminal.type('q');
    expect(await terminal.exitCode).toBe(0);
  } finally {
    terminal.hangUp();
  }
});
