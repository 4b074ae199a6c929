import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { runCli } from '../../../../test/support/cli/run-cli.js';
import { type OptionFlags, parseRunRequest } from '../../../app/options/run-request.js';
import { SYSTEMS } from '../../../banks/registry.js';
import type { CliConsole } from '../../../cli/console.js';
import { openReports } from '../../../cli/output/report-files.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import type { GrowingText } from './growing-text.js';
import { streamAssignmentInput } from './stream-input.js';

const out = mkdtempSync(join(tmpdir(), 'stream-input-'));
afterAll(() => rmSync(out, { recursive: true }));

/** Supplies the next line only when the run waits for it. `before[i]` is the output that preceded line `i`. */
async function typeLines(system: string, lines: readonly string[], flags: OptionFlags = {}) {
  const printed = { out: '', err: '' };
  const before: string[] = [];
  const input: GrowingText = {
    read: () => ({
      text: lines
        .slice(0, before.length)
        .map((line) => `${line}\n`)
        .join(''),
      isComplete: before.length > lines.length,
    }),
    waitForMore: async () => void before.push(printed.out),
    waitForPause: async () => {},
    close() {},
  };
  const console: CliConsole = {
    out: (text) => void (printed.out += text),
    err: (text) => void (printed.err += text),
    columns: () => undefined,
    env: {},
    interruptible: (work) => work(new AbortController().signal),
    program: ['touchstone'],
  };
  const request = await parseRunRequest({ out, sim: true, ...flags });
  const code = await streamAssignmentInput(
    SYSTEMS[system]!,
    input,
    request,
    openReports(flags, console),
    console,
  ).catch((error: Error) => error.message);
  return { code, before, ...printed };
}

/** Timings and the order of elections depend on whether transfers arrive early enough to run concurrently. */
const withoutTimings = (text: string) => text.replace(/^(Performance|PrintView)\n(( {2}|ballot=).*\n)+/gm, '$1\n');

test.each([
  ['mutex-ledger', 'several-clients.txt'],
  ['snapshot-bank', 'late-nodes.txt'],
  ['branch-bank', 'phase-1.json'],
  ['paxos-bank', 'two-sets.csv'],
])(
  '%s prints the same for %s line by line as for the file',
  async (system, name) => {
    const file = join(PACKAGE_ROOT, 'specs', system, 'golden', name);
    const whole = await runCli(['run', '--system', system, '--input', file, '--sim', '--out', out]);
    const typed = await typeLines(system, readFileSync(file, 'utf8').trimEnd().split('\n'));
    expect(withoutTimings(typed.out)).toBe(withoutTimings(whole.out));
    expect(typed.code).toBe(whole.code);
  },
  60_000,
);

test.each([
  ['mutex-ledger', ['transfer 1 2 4', 'balance 2', 'balance 1']],
  ['paxos-bank', ['1,"(1, 2, 4)"', ',"(3, 4, 1)"', ',PrintBalance(1)']],
])(
  '%s answers each line before the next arrives',
  async (system, lines) => {
    const { before, code } = await typeLines(system, lines);
    expect(new Set(before).size).toBe(lines.length + 1);
    expect(code).toBe(0);
  },
  60_000,
);

test('exit ends the run without waiting for the end of the input', async () => {
  const { before, code } = await typeLines('mutex-ledger', ['transfer 1 2 4', 'exit', 'balance 1']);
  expect([before.length, code]).toEqual([2, 0]);
});

test('an invalid line ends the run at once, after the report on the earlier lines', async () => {
  const { before, code, err } = await typeLines('mutex-ledger', ['transfer 1 2 4', 'balanse 1', 'balance 1']);
  expect([before.length, code]).toEqual([2, expect.stringContaining('standard input:2: unknown command "balanse"')]);
  expect(err).toContain('mutex-ledger from standard input');
});

test('run --input - answers while standard input is still open', async () => {
  const stream = new PassThrough();
  stream.write('transfer 1 2 4\n');
  let printed = '';
  const { code } = await runCli(['run', '--system', 'mutex-ledger', '--input', '-', '--sim', '--out', out], {
    openInput: () => ({ stream }),
    out(text) {
      printed += text;
      if (text.includes('SUCCESS')) stream.end('balance 2');
    },
  });
  expect([code, printed]).toEqual([0, expect.stringContaining('$14')]);
});
