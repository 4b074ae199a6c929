import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { HARNESS } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { openPseudoTerminal, type PseudoTerminal, testInTerminal } from '../../support/cli/pseudo-terminal.js';
import { runCli } from '../../support/cli/run-cli.js';

/** These tests use `touchstone shell` as a user does, through a real pseudo-terminal. */

const KEYS = { enter: '\r', tab: '\t', up: '\x1b[A', left: '\x1b[D', backspace: '\x7f', ctrlC: '\x03', ctrlD: '\x04' };

let folder: string;
const terminals: PseudoTerminal[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'shell-'));
});
afterEach(async () => {
  for (const terminal of terminals.splice(0)) {
    terminal.hangUp();
    await terminal.exitCode;
  }
  rmSync(folder, { recursive: true });
});

async function openShell(system: string, ...flags: string[]) {
  const terminal = openPseudoTerminal(['shell', system, ...flags], folder);
  terminals.push(terminal);
  await terminal.waitFor(/Type "help".*\n.*> /);
  return {
    ...terminal,
    /** Types keys and Enter, and returns what was printed before the next prompt. */
    async enter(keys: string): Promise<string> {
      terminal.type(`${keys}${KEYS.enter}`);
      await terminal.waitFor(/\n/);
      const prompt = `${system}> `;
      return (await terminal.waitFor(new RegExp(prompt))).slice(0, -prompt.length);
    },
  };
}

const goldenPath = (system: string, file: string) => join(PACKAGE_ROOT, 'specs', system, 'golden', file);
const linesOf = (system: string, file: string) => readFileSync(goldenPath(system, file), 'utf8').trimEnd().split('\n');
const typed = (system: string, file: string) => linesOf(system, file).filter((line) => !/^(#|exit|KillAll)/.test(line));
const firstSet = (system: string, file: string) => [`load ${goldenPath(system, file)}`, 'next'];

function historyIn(runs: string): History {
  const paths = globSync('*/history.jsonl', { cwd: join(folder, runs), absolute: true });
  expect(paths).toHaveLength(1);
  return readHistoryFile(paths[0]!);
}

/** Returns the outcomes of all operations, ordered by client. */
function resultsOf(history: History): string[] {
  const completions = Array.from({ length: history.length }, (_, row) => row).flatMap((row) => {
    const { v, k } = history.kinds[history.kind[row]!]!;
    if (v !== 'client' || k === 'invoke') return [];
    const { result, balance, amount } = history.body(row);
    const client = history.processes[history.process[row]!]!.participant;
    return client === HARNESS ? [] : [{ client, text: `${client} ${k} ${result} ${balance} ${amount}` }];
  });
  return completions.sort((a, b) => a.client.localeCompare(b.client)).map(({ text }) => text);
}

/** `expected` is the part of the example's golden output that the lines print. mutex-ledger runs on a broker. */
const EXAMPLES = [
  {
    system: 'mutex-ledger',
    flags: [],
    lines: typed('mutex-ledger', 'original-example.txt'),
    expected: linesOf('mutex-ledger', 'original-example.out').slice(3),
  },
  {
    system: 'branch-bank',
    flags: ['--sim'],
    lines: firstSet('branch-bank', 'phase-1.json'),
    expected: linesOf('branch-bank', 'phase-1.out'),
  },
];

for (const { system, flags, lines, expected } of EXAMPLES)
  testInTerminal(`${system}'s first example runs at the prompt, and again as a saved scenario`, async () => {
    const shell = await openShell(system, ...flags);
    let output = '';
    for (const line of lines) output += await shell.enter(line);
    // A slow command shows its progress, which ends without a newline.
    const printed = output.split('\n');
    let next = 0;
    for (const line of printed) if (next < expected.length && line.endsWith(expected[next]!)) next++;
    expect({ missing: expected.slice(next), output }).toEqual({ missing: [], output });

    expect(await shell.enter('save saved.yaml')).toContain('Saved.');
    shell.type(`quit${KEYS.enter}`);
    await shell.waitFor(/PASS/);
    expect(await shell.exitCode).toBe(0);

    const rerun = await runCli(['run', join(folder, 'saved.yaml'), ...flags, '--out', join(folder, 'rerun')]);
    expect(rerun).toMatchObject({ code: 0, out: expect.stringMatching(/^PASS/) });
    expect(resultsOf(historyIn('runs')).length).toBeGreaterThan(1);
    expect(resultsOf(historyIn('rerun'))).toEqual(resultsOf(historyIn('runs')));
  });

testInTerminal('lines can be edited, completed and recalled, also in the next session', async () => {
  const first = await openShell('mutex-ledger', '--sim');
  expect(await first.enter('blance 1')).toContain('did you mean "balance"?');
  // Readline takes keys that arrive together for pasted text, so each edit waits for its echo.
  first.type(`transfer 1 3 4${KEYS.left}${KEYS.left}${KEYS.backspace}`);
  await first.waitFor(/transfer 1 {2}4/);
  first.type('2');
  await first.waitFor(/transfer 1 2 4/);
  expect(await first.enter('')).toContain('SUCCESS');
  first.type('bal');
  await first.waitFor(/bal/);
  first.type(KEYS.tab);
  await first.waitFor(/ance /);
  expect(await first.enter('2')).toContain('Balance: $14.0');
  first.type(KEYS.ctrlD);
  await first.waitFor(/PASS/);
  expect(await first.exitCode).toBe(0);

  const second = await openShell('mutex-ledger', '--sim');
  expect(await second.enter(KEYS.up)).toContain('Balance: $10.0');
  second.type(KEYS.ctrlC);
  await second.waitFor(/PASS|UNKNOWN/);
  expect(await second.exitCode).toBe(130);
});

testInTerminal('Ctrl-C during a command seals the history and prints the verdict', async () => {
  const shell = await openShell('mutex-ledger', '--nodes', '1');
  shell.type(`wait 600${KEYS.enter}`);
  await shell.waitFor(/\n/);
  shell.type(KEYS.ctrlC);
  await shell.waitFor(/interrupted[\s\S]*history {2}runs/);
  expect(await shell.exitCode).toBe(130);
  expect(historyIn('runs').ending).toBe('sealed');
});

testInTerminal('closing the terminal ends the run as quit does', async () => {
  // On a broker, settling takes real time, so the signal arrives during it.
  const shell = await openShell('mutex-ledger', '--nodes', '2');
  await shell.enter('transfer 1 2 4');
  shell.hangUp();
  await shell.exitCode;
  expect(historyIn('runs').ending).toBe('sealed');
  expect(globSync('runs/*/verdict.json', { cwd: folder })).toHaveLength(1);
  expect(await runCli(['check', ...globSync('runs/*/history.jsonl', { cwd: folder, absolute: true })])).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^PASS/),
  });
});
