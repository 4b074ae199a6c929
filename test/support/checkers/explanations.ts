import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Findings } from '../../../checkers/core/checker.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** What a checker finds in one of its histories, named as in `read-your-writes/fail-stale-read`. */
export function findingsForTestHistory(name: string): Findings {
  const [checker, file] = name.split('/') as [string, string];
  const path = join(PACKAGE_ROOT, 'checkers', checker, 'testdata', `${file}.jsonl`);
  const history = parseHistory(readFileSync(path), name);
  const configured = history.header.checks.find((request) => request.name === checker);
  return CHECKERS[checker]!.check(history, configured?.options ?? {});
}

/** How it argues that: of each violation the summary, and below it the steps with the events that prove them. */
export function explainTestHistory(name: string): string[] {
  return findingsForTestHistory(name).violations.flatMap(({ summary, steps }) => [
    summary,
    ...steps.map(({ why, events }) => `  ${why}: ${events.join(', ')}`),
  ]);
}
