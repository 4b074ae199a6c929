/**
 * `--watch` runs its command line once for each *round*, in a new process. No module, compiled file or worker of an earlier round can
 * then stand in for changed code, and nothing that the user's code does can end the watch. That process is started in advance, and
 * waits for its scope on standard input, so that a change does not wait for the start of Node.js.
 */

import { spawn } from 'node:child_process';
import { relative, resolve } from 'node:path';
import { ReadStream } from 'node:tty';
import type { Command } from 'commander';
import { EXIT } from '../../app/exit-code.js';
import { UsageError } from '../../app/usage-error.js';
import { escapeTerminal } from '../../report/escape.js';
import { compiledEntry } from '../../support/package-root.js';
import { guardGroup, releaseGroup, signalGroup } from '../../support/processes/process-groups.js';
import { type CliConsole, createNotifier } from '../console.js';
import { createChangeFilter, type WatchedRound } from './change-filter.js';
import { createFileWatcher, type FileChange } from './file-watcher.js';
import type { WatchInputs } from './watched-files.js';

/** What a round of `--watch` runs: what failed last and then everything, or only the former. */
type RoundScope = 'all' | 'failed';

interface Round {
  begin(scope: RoundScope): void;
  /** Resolves with the exit code, when the process has ended. */
  ended: Promise<number>;
  stop(): void;
}

/** How long a round may take to stop. A simulation has nothing to shut down, but real servers do. */
const STOP_MS = { simulated: 1000, real: 10_000 };
const SUSPECT_NOTE = 'during yet another run, so a program may be writing it. If that was your edit, save it again.';
const KEYS_HINT = ' Press Enter to rerun, f for only the failures, a for all, or q to quit.';

/** Returns the exit code of the last round if the user quits with a key, and otherwise that of an interrupt. */
export async function watchCommand(command: Command, args: readonly string[], console: CliConsole): Promise<number> {
  const flags = command.opts();
  if (args.length === 0 && flags.input === undefined)
    throw new UsageError('--watch needs the scenarios to run, as in "touchstone run scenario.yaml --watch".');
  const notify = createNotifier(console);
  let scope: RoundScope = flags.lastFailed ? 'failed' : 'all';
  let round: Round | undefined;
  const latest: WatchedRound = { number: 0, endedAt: 0 };
  const filterChanges = createChangeFilter();
  let warnedRound = 0;
  /** The reason for the next round, if one is due. */
  let due: string | undefined = '';
  let lastCode: number = EXIT.interrupted;
  let exitCode: number | undefined;
  let wake = (): void => {};

  function request(reason: string): void {
    due = reason;
    round?.stop();
    wake();
  }

  function quit(code: number): void {
    exitCode ??= code;
    request('');
  }

  function onChanges(changes: FileChange[]): void {
    const { edits, suspects } = filterChanges(changes, latest);
    if (edits.length > 0) return request(describeChanges(edits));
    if (suspects.length === 0 || warnedRound === latest.number) return;
    warnedRound = latest.number;
    notify(`Note: ${escapeTerminal(describeChanges(suspects))} ${SUSPECT_NOTE}`);
  }

  function onKey(key: string): void {
    if (key === '\u0003') return quit(EXIT.interrupted);
    if (key === 'q' || key === '\u0004') return quit(lastCode);
    if (key === 'f' || key === 'a') scope = key === 'f' ? 'failed' : 'all';
    if ('fa\r\n'.includes(key)) request(scope === 'failed' ? 'only the failures' : 'all scenarios');
  }

  const outputs = [flags.out, flags.saveFailures].flatMap((folder) => (folder === undefined ? [] : resolve(folder)));
  const onError = (error: unknown) => notify(`Some changes may go unnoticed: ${Object(error).message}`);
  const watcher = createFileWatcher(listInputs(command, args), outputs, onChanges, onError);
  const stopMs = STOP_MS[flags.sim ? 'simulated' : 'real'];
  // Node.js restores at its exit the terminal's mode of its start, so every round must begin and end while keys are read.
  const stopReadingKeys = readKeys(console, onKey);
  let next = prepareRound(command, stopMs);

  async function runRounds(signal: AbortSignal): Promise<number> {
    signal.addEventListener('abort', () => quit(EXIT.interrupted));
    await watcher.refresh();
    while (exitCode === undefined) {
      if (due === undefined) {
        await new Promise<void>((resolve) => (wake = resolve));
        continue;
      }
      if (due !== '') console.err(`\n${'─'.repeat(10)} ${escapeTerminal(`RERUN  ${due}`)}\n\n`);
      due = undefined;
      lastCode = EXIT.interrupted;
      round = next;
      latest.number++;
      latest.endedAt = Infinity;
      round.begin(scope);
      const [code] = await Promise.all([round.ended, watcher.refresh()]);
      latest.endedAt = Date.now();
      round = undefined;
      next = prepareRound(command, stopMs);
      if (due !== undefined) continue;
      lastCode = code;
      const mode = scope === 'failed' ? ', to rerun only the failures' : '';
      notify(`Watching for changes${mode}.${stopReadingKeys ? KEYS_HINT : ''}`);
    }
    return exitCode;
  }

  try {
    return await console.interruptible(runRounds);
  } finally {
    next.stop();
    await Promise.all([next.ended, watcher.close()]).finally(stopReadingKeys);
  }
}

function describeChanges([first, ...others]: readonly FileChange[]): string {
  return `${relative('', first.path)}${others.length > 0 ? ` and ${others.length} more` : ''} changed`;
}

function listInputs(command: Command, args: readonly string[]): WatchInputs {
  const { system, node, client, program, checker = [], baseline, input } = command.opts();
  const given = (...values: unknown[]) => values.flat().filter((value) => typeof value === 'string');
  const isSuite = command.name() === 'conform';
  return {
    scenarios: isSuite ? [] : args,
    systems: isSuite ? args : given(system),
    commands: given(node, client, program, checker),
    otherFiles: given(baseline, input),
  };
}

/** Returns the function that restores the terminal, or undefined if the input is none. */
function readKeys(console: CliConsole, onKey: (key: string) => void): (() => void) | undefined {
  const { stream, terminal } = console.openInput?.() ?? {};
  if (terminal === undefined || !(stream instanceof ReadStream)) return undefined;
  // An escape sequence, such as that of an arrow key, is no command.
  const onData = (keys: string) => [...(keys.startsWith('\u001b') ? '' : keys)].forEach(onKey);
  // A terminal that has closed also sends SIGHUP, which ends the watch.
  stream.on('error', () => {});
  stream.setRawMode(true).setEncoding('utf8').on('data', onData);
  return () => void stream.off('data', onData).setRawMode(false).pause();
}

function prepareRound(command: Command, stopMs: number): Round {
  const [name, ...rest] = command.parent!.args;
  const child = spawn(process.execPath, [compiledEntry('src/cli/main.ts'), name, '--watch-round', ...rest], {
    // In a group of its own, it gets no Ctrl-C from the terminal, and ends even if this process is killed.
    detached: true,
    stdio: ['pipe', 'inherit', 'inherit'],
    // Python would reuse the bytecode of a file that changes twice within a second and keeps its size.
    env: { ...process.env, PYTHONDONTWRITEBYTECODE: '1' },
  });
  const { pid } = child;
  if (pid !== undefined) guardGroup(pid);
  let timer: NodeJS.Timeout | undefined;
  const ended = new Promise<number>((resolve, reject) => {
    child.on('error', reject).on('exit', (code) => {
      clearTimeout(timer);
      signalGroup(pid!, 'SIGKILL');
      releaseGroup(pid!);
      resolve(code ?? EXIT.broken);
    });
  });
  return {
    // The process may have ended, which `ended` reports.
    begin: (scope) => void child.stdin.on('error', () => {}).end(scope),
    ended,
    stop() {
      // Unlike the other signals, it stops a command without a message.
      if (timer === undefined && child.kill('SIGHUP')) timer = setTimeout(() => child.kill('SIGKILL'), stopMs);
    },
  };
}
