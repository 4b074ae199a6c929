import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import type { History } from '../../../src/history/history.js';
import { HistoryError } from '../../../src/history/io/errors.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { testdataOf } from '../../support/checkers/checker-folder.js';
import { formatWholeVerdict } from '../../support/checkers/format-verdict.js';
import { CHANGE_KINDS, sampleChanges } from '../../support/checkers/history-variants.js';
import { listPropertyCheckers, PROPERTY_FOLDERS } from '../../support/checkers/named-properties.js';
import { createOutputCatalog } from '../../support/checkers/output-catalog.js';
import { expectGolden } from '../../support/golden.js';

/**
 * A named history shows one side of a rule. Its neighbors, such as the same history with one balance off by one, show where the
 * rule's boundaries lie. This test checks some neighbors of each named history of the six properties. No checker may throw or
 * cite an event that does not exist, and the output must match the catalogs `testdata/variants-*`. Those record behavior and
 * do not prove it right, so review their diff after `UPDATE_GOLDEN=1 npx jest contracts/checkers/variants`.
 */
const CHANGES_PER_HISTORY = 4;

function readNamedHistories(checker: string) {
  return readdirSync(testdataOf(checker))
    .filter((file) => file.endsWith('.jsonl'))
    .sort()
    .map((file) => {
      const lines = readFileSync(join(testdataOf(checker), file), 'utf8')
        .trim()
        .split('\n');
      return { name: file.replace('.jsonl', ''), lines: lines.map((line) => JSON.parse(line)) };
    });
}

function parseIfValid(lines: readonly object[]): History | undefined {
  try {
    return parseHistory(Buffer.from(lines.map((line) => JSON.stringify(line)).join('\n')), 'variant');
  } catch (error) {
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}

describe.each(Object.keys(PROPERTY_FOLDERS))('%s', (property) => {
  const checkers = listPropertyCheckers(property);

  test.each([...CHANGE_KINDS])('histories with changed %s match their catalog', (kind) => {
    const catalog = createOutputCatalog();
    const invalidWitnesses: string[] = [];
    for (const { name, lines } of checkers.flatMap(readNamedHistories))
      for (const { description, apply } of sampleChanges(lines, kind, CHANGES_PER_HISTORY)) {
        const history = parseIfValid(apply());
        if (history === undefined) continue;
        for (const checker of checkers) {
          const { options } = history.header.checks.find((check) => check.name === checker) ?? {};
          const verdict = runChecker(CHECKERS[checker], history, options);
          catalog.add(`${name}, ${description}`, formatWholeVerdict(verdict));
          if (verdict.violations.some(({ events }) => !(events.at(-1)! < history.length)))
            invalidWitnesses.push(`${name}, ${description}`);
        }
      }
    expect(invalidWitnesses).toEqual([]);
    expectGolden(join(testdataOf(property), `variants-${kind}.golden.txt`), catalog.format());
  });
});
