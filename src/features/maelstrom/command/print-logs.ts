import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { FinishedRun } from '../../../app/run/execute-runs.js';
import type { CliConsole } from '../../../cli/console.js';
import type { History } from '../../../history/history.js';
import { escapeTerminal } from '../../../report/escape.js';
import { formatTimestamp } from '../../../report/format.js';
import { shownBodyTextOf } from '../../../report/shown-body.js';
import type { MaelstromFlags } from './test-flags.js';

/** Prints what the `--log-` flags ask for. They read the run's folder afterwards, so they do not slow the nodes down. */
export function printRequestedLogs(
  { report, loadHistory }: FinishedRun,
  flags: MaelstromFlags,
  console: CliConsole,
): void {
  if (report.history === undefined) return;
  const print = (line: string) => console.err(`${escapeTerminal(line)}\n`);
  if (flags.logStderr === true) printNodeLogs(dirname(report.history), print);
  if (flags.logNetSend === true || flags.logNetRecv === true) printMessages(loadHistory()!, flags, print);
}

/** Stderr is in `n1.1.err.log`, or in `n1.1.log` after a simulation. */
function printNodeLogs(folder: string, print: (line: string) => void): void {
  for (const file of readdirSync(folder).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))) {
    const [, node, incarnation] = /^([^.]+)\.(\d+)(?:\.err)?\.log$/.exec(file) ?? [];
    if (node === undefined) continue;
    const name = incarnation === '1' ? node : `${node}.${incarnation}`;
    for (const line of readFileSync(join(folder, file), 'utf8').split(/\r?\n/))
      if (line !== '') print(`${name}: ${line}`);
  }
}

function printMessages(history: History, flags: MaelstromFlags, print: (line: string) => void): void {
  const send = flags.logNetSend === true ? history.kindOf('relay', 'send') : -1;
  const deliver = flags.logNetRecv === true ? history.kindOf('relay', 'deliver') : -1;
  for (let row = 0; row < history.length; row++) {
    const kind = history.kind[row];
    if (kind !== send && kind !== deliver) continue;
    const [verb, message] = kind === send ? ['send', row] : ['recv', history.ref[row]!];
    const from = history.processes[history.process[message]!]!.participant;
    const to = history.participants[history.to[message]!];
    print(`${formatTimestamp(history.time[row]!)} ${verb} ${from} -> ${to} ${shownBodyTextOf(history, message)}`);
  }
}
