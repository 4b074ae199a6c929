import { existsSync, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { HistoryError } from '../io/errors.js';

/** The files that hold the history of a run, best first. */
const HISTORY_FILES = ['history.jsonl', 'history.edn', 'history.json', 'history.txt'].flatMap((name) => [
  name,
  `${name}.gz`,
]);

/** Jepsen writes these from the start, so they also mark a run that was aborted before it wrote its history. */
const RUN_MARKERS = ['test.jepsen', 'test.fressian', 'jepsen.log'];

/** The folder of a run has no history. */
export class AbortedRunError extends HistoryError {
  constructor(folder: string) {
    const hint =
      'Jepsen writes history.edn when the test ends, so the run was probably aborted. Run it again or remove its folder';
    super(folder, undefined, 'this run has no history', hint);
  }
}

/** A project's folder holds `store/TEST/TIME/`. */
const MAX_DEPTH = 3;

/**
 * Returns the log of every run in a folder, such as Jepsen's or Maelstrom's `store/`, in the order of their names. A run
 * without one is listed as its folder, and any other path is returned as it is.
 * Throws HistoryError if a folder has no run or cannot be read.
 */
export function findLogs(path: string): string[] {
  if (path === '-' || !isFolder(path)) return [path];
  // `latest` and `current` are links to runs that may also be found under their own names.
  const byRealPath = new Map<string, string>();
  const found = findRuns(path, MAX_DEPTH, false);
  for (const { log, isLinked } of found)
    if (!isLinked || !byRealPath.has(realpathSync(log))) byRealPath.set(realpathSync(log), log);
  if (byRealPath.size > 0) return [...byRealPath.values()].sort();
  const hint = 'expected history.edn, history.txt or history.jsonl in it, or in folders such as store/TEST/TIME';
  throw new HistoryError(path, undefined, 'this is a directory without a history', hint);
}

/** Like `findLogs`, for commands that read one log. Throws HistoryError if there are several, or if the run has none. */
export function findOneLog(path: string): string {
  const logs = findLogs(path);
  if (logs.length === 1 && logs[0] !== '-' && isFolder(logs[0]!)) throw new AbortedRunError(logs[0]!);
  if (logs.length === 1) return logs[0]!;
  throw new HistoryError(path, undefined, `this directory has ${logs.length} runs`, `pass one, such as ${logs.at(-1)}`);
}

/** Does not look inside a run, whose `independent/` folder repeats parts of its history. */
function findRuns(folder: string, depth: number, isLinked: boolean): { log: string; isLinked: boolean }[] {
  const log = HISTORY_FILES.map((name) => join(folder, name)).find(existsSync);
  if (log !== undefined) return [{ log, isLinked }];
  if (RUN_MARKERS.some((name) => existsSync(join(folder, name)))) return [{ log: folder, isLinked }];
  if (depth === 0) return [];
  return listFolder(folder)
    .filter((name) => !name.startsWith('.') && name !== 'node_modules')
    .map((name) => join(folder, name))
    .filter(isFolder)
    .flatMap((child) => findRuns(child, depth - 1, isLinked || lstatSync(child).isSymbolicLink()));
}

function listFolder(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    throw new HistoryError(
      folder,
      undefined,
      (error as Error).message,
      'make it readable, or pass the runs one by one',
    );
  }
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}
