import { existsSync, readdirSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { selectsFinding } from '../../../../checkers/base/finding-id.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { userErrorMessage } from '../../../app/user-errors.js';
import type { RunResult } from '../../../run/result.js';
import type { SeedTally } from '../explore/tally.js';
import { findRuleViolation } from '../variants/variant.js';
import { writeKeptRun } from './keep-failure.js';
import { chooseRuleToShrink } from './shrink-failures.js';

/**
 * The final file of `--save-failures` is written only after the search, the shrinking and the nearby schedules. Until then, the
 * whole failing scenario stands in for it. That is an ordinary kept failure, which stays if the command does not get that far.
 */
export interface ProvisionalFiles {
  /** The files by finding. */
  readonly paths: ReadonlyMap<string, string>;
  /** Keeps `run` for each of its findings in `tally` that has no file yet. */
  add(run: RunResult, tally: SeedTally): void;
  /** Removes the file of a finding, and writes no other for it. */
  release(finding: string): void;
  releaseAll(): void;
}

/** It also keeps the name, which has a digest of the text, apart from that of the final file. */
const NOTE = 'The search had not shrunk this scenario yet. For a smaller one, delete this file and search again.';

export function createProvisionalFiles({ saveFailures: folder, rules }: RunRequest): ProvisionalFiles {
  const paths = new Map<string, string>();
  const handled = new Set<string>();

  function keep(run: RunResult, finding: string, into: string): void {
    const violation = findRuleViolation(run.checks, finding);
    if (violation === undefined) return;
    handled.add(finding);
    const earlier = existsSync(into) ? readdirSync(into) : [];
    const path = writeKeptRun(run.scenario, run.log!, { rule: finding, summary: `${violation.summary} ${NOTE}` }, into);
    // An earlier search may have left the same file, which is the user's by now.
    if (!earlier.includes(basename(path))) paths.set(finding, path);
  }

  function release(finding: string): void {
    if (paths.has(finding)) rmSync(paths.get(finding)!, { force: true });
    paths.delete(finding);
    handled.add(finding);
  }

  return {
    paths,
    add(run, tally) {
      if (folder === undefined) return;
      for (const [finding, { followsOthers }] of Object.entries(tally.rules)) {
        const isWanted = rules?.some((rule) => selectsFinding(rule, finding)) ?? !followsOthers;
        if (!isWanted || handled.has(finding) || chooseRuleToShrink(run.scenario, [finding]) === undefined) continue;
        try {
          keep(run, finding, folder);
        } catch (error) {
          // The final file meets the same error, which is then reported with the results.
          if (userErrorMessage(error) === undefined) throw error;
        }
      }
    },
    release,
    releaseAll: () => [...paths.keys()].forEach(release),
  };
}
