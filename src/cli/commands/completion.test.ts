import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'completion-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the completions that bash offers for the given words. */
async function completions(...args: string[]): Promise<string[]> {
  const { out } = await runCli(['completion', 'bash']);
  const script = `${out}\nCOMP_WORDS=("$@") COMP_CWORD=$(($# - 1)); _touchstone; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const found = execFileSync('bash', ['-c', script, 'bash', 'touchstone', ...args], { cwd: folder, encoding: 'utf8' });
  return found.split('\n').filter((line) => line !== '');
}

test.each([
  [['sel'], ['selftest']],
  [['run', '--black'], ['--black-box']],
  [['run', 'mutex-ledger/reference-cont'], ['mutex-ledger/reference-contention']],
  [['check', 'history.jsonl', '--checker', 'monotonic-r'], ['monotonic-reads']],
  [['run', '--system', 'sn'], ['snapshot-bank']],
  [
    ['list', 'mu'],
    ['mutants', 'mutations'],
  ],
  [['list', 'ru'], ['rules']],
  [['list', 'rules', 'hash'], ['hash-chain']],
  [['selftest', '--ma'], ['--max']],
  [['run', 'my-scen'], []],
])('completes %j', async (args, expected) => expect(await completions(...args)).toEqual(expected));

test('neither expands nor executes the typed text', async () => {
  for (const typed of ['$(touch made)', '`touch made`', '*', '"; touch made; "'])
    expect(await completions('run', typed)).toEqual([]);
  expect(readdirSync(folder)).toEqual([]);
});

test.each(['zsh', 'fish'])('the %s script contains commands, flags and names, and is valid syntax', async (shell) => {
  const { code, out } = await runCli(['completion', shell]);
  expect(code).toBe(0);
  for (const known of ['selftest', 'black-box', 'mutex-ledger/reference-contention', 'bank/reference-edge-odd-ids'])
    expect(out).toContain(known);
  const script = join(folder, shell);
  writeFileSync(script, out);
  if (existsSync(`/usr/bin/${shell}`)) expect(execFileSync(shell, ['-n', script], { encoding: 'utf8' })).toBe('');
});

test('rejects an unsupported shell', async () => {
  expect(await runCli(['completion', 'tcsh'])).toMatchObject({
    code: 2,
    err: expect.stringContaining('bash, zsh, fish'),
  });
});
