/**
 * Remembers what did not pass, for `--last-failed` and `--watch`. Each command has a record for each directory, in the user's cache.
 * A record only selects among the scenarios that the command line names, so it can never supply a file or a command to run.
 */

import { readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { replaceFile } from '../support/files/replace-file.js';
import { findCacheRoot, ignoreErrors, locateCacheFolder, pruneCache } from '../support/files/user-cache.js';

export interface LastFailure {
  /** The path or the name of a scenario. */
  scenario: string;
  /** The value of `--seed` or `--seeds` with which it ran, or the failing seed of a search. */
  seed?: number | undefined;
  /** The title of a derived scenario, by which it is found before its file exists. */
  title?: string | undefined;
}

export interface FailureRecord {
  failures: readonly LastFailure[];
  /** Replaces the entries of the scenarios that have run. */
  update(hasRun: (scenario: string) => boolean, failures: readonly LastFailure[]): void;
}

const KIND = 'last-failed';
const MAX_RECORDS = 200;

export const NO_LAST_FAILURE = 'Note: no earlier failure is recorded, so --last-failed runs everything.';

/** `key` must be JSON. A record that is missing or damaged is empty. */
export function openFailureRecord(...key: unknown[]): FailureRecord {
  const root = findCacheRoot();
  const file = root && locateCacheFolder(root, KIND, [process.cwd(), key]);
  const stored: unknown = file && ignoreErrors(() => JSON.parse(readFileSync(file, 'utf8')));
  const earlier = Array.isArray(stored) ? stored.filter(isFailure) : [];
  return {
    failures: earlier,
    update(hasRun, failures) {
      const kept = earlier.filter(({ scenario }) => !hasRun(scenario));
      const byScenario = new Map([...kept, ...failures].map((one) => [one.scenario, one]));
      if (file !== undefined) ignoreErrors(() => store(file, [...byScenario.values()]));
    },
  };
}

function isFailure(entry: unknown): entry is LastFailure {
  const { scenario, seed = 0, title = '' } = Object(entry);
  return typeof scenario === 'string' && typeof title === 'string' && Number.isSafeInteger(seed) && seed >= 0;
}

function store(file: string, failures: readonly LastFailure[]): void {
  if (failures.length === 0) return rmSync(file, { force: true });
  replaceFile(file, JSON.stringify(failures));
  pruneCache(dirname(file), KIND, MAX_RECORDS);
}
