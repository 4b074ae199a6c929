import { appendFileSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeDirectories } from '../../../app/reports/make-directories.js';
import type { CliConsole } from '../../../cli/console.js';
import { escapeTerminalData } from '../../../report/escape.js';
import { replaceFile } from '../../../support/files/replace-file.js';

export const MAX_HISTORY_LINES = 1000;

/** The lines that were typed in earlier sessions. */
export interface CommandHistory {
  /** Newest first, as readline expects. */
  lines: string[];
  add(line: string): void;
}

/**
 * Opens the history of one system's prompt. Lines are appended one at a time, so concurrent sessions lose none. If the
 * file cannot be used, the history lasts only for the session.
 */
export function openCommandHistory(system: string, env: CliConsole['env']): CommandHistory {
  const state = env.XDG_STATE_HOME || (env.HOME && join(env.HOME, '.local', 'state'));
  if (!state) return { lines: [], add() {} };
  const file = join(state, 'touchstone', `${system}.history`);
  let stored: string[] = [];
  ignoreErrors(() => {
    makeDirectories(dirname(file));
    stored = readFileSync(file, 'utf8').split('\n').filter(Boolean);
    if (stored.length > 2 * MAX_HISTORY_LINES) replaceFile(file, `${stored.slice(-MAX_HISTORY_LINES).join('\n')}\n`);
  });
  let last = stored.at(-1);
  return {
    lines: stored.slice(-MAX_HISTORY_LINES).reverse().map(escapeTerminalData),
    add(line) {
      if (line.trim() === '' || line === last) return;
      last = line;
      ignoreErrors(() => appendFileSync(file, `${line}\n`, { mode: 0o600 }));
    },
  };
}

function ignoreErrors(action: () => void): void {
  try {
    action();
  } catch {
    // The shell works without a history file.
  }
}
