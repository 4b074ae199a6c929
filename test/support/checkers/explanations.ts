import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Findings } from '../../../checkers/base/checker.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { testdataOf } from './checker-folder.js';

/** Runs a checker on one of its test histories, named like `read-your-writes/fail-stale-read`. */
export function findingsForTestHistory(name: string): Findings {
  const [checker, file] = name.split('/') as [string, string];
  const path = join(testdataOf(checker), `${file}.jsonl`);
  const history = parseHistory(readFileSync(path), name);
  const configured = history.header.checks.find((request) => request.name === checker);
  return CHECKERS[checker]!.check(history, configured?.options ?? {});
}

/** Returns the violations of a test history as lines: each summary, followed by its steps with their events. */
export function explainTestHistory(name: string): string[] {
  return findingsForTestHistory(name).violations.flatMap(({ summary, steps }) => [
    summary,
    ...steps.map(({ why, events }) => `  ${why}: ${events.join(', ')}`),
  ]);
}
