import { existsSync, globSync, readFileSync } from 'node:fs';
import type { CheckOptions, check } from '../src/api/exports.js';

/** Returns the histories and other tools' logs below a folder, as relative paths. */
export function listStoredHistories(folder: string): string[] {
  return globSync('**/*.{jsonl,edn}{,.gz}', { cwd: folder });
}

/**
 * Returns the options of each call of `check` for a stored history. The first call runs the given checkers. If the history is
 * `a.edn`, a file `a.edn.options.json` may list more, such as `[{"level": "causal"}, {"model": "queue"}]`.
 */
export function listCheckOptions(file: string, checkers: readonly string[]): CheckOptions[] {
  const optionsFile = `${file}.options.json`;
  return [{ checkers }, ...(existsSync(optionsFile) ? JSON.parse(readFileSync(optionsFile, 'utf8')) : [])];
}

/** Returns one line for each checker's whole verdict, and a last one for the overall result. `check` has no time limit. */
export function formatStoredVerdicts(checkHistory: typeof check, file: string, options: CheckOptions): string[] {
  const { checks, verdict, notes } = checkHistory(file, options);
  return [...checks, { verdict, notes }].map((part) => JSON.stringify(part));
}
