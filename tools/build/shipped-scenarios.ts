import '../../src/features/index.js';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { globSync } from 'tinyglobby';
import { SYSTEMS } from '../../src/banks/registry.js';
import { examplesOf } from '../../src/cli/starters/node-examples.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { digestShippedScenario, SHIPPED_DIGESTS_FILE } from '../../src/run/scenario-author.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { type BuiltFile, GENERATED_FILES } from './update-dist.js';

/** Lists the scenarios that come with Touchstone, because their faults are optional. */
export function listShippedScenarios(): BuiltFile[] {
  const files = globSync('{scenarios,examples,bench}/**/*.yaml', {
    cwd: PACKAGE_ROOT,
    absolute: true,
    ignore: GENERATED_FILES,
  });
  const starters = Object.keys(SYSTEMS).map((system) =>
    examplesOf(system).describe(system, 'javascript', '.').formatScenario('node'),
  );
  const documents = [...files.map(readDocument), ...starters.map((text) => Object(load(text)))];
  const digests = documents.filter((document) => 'system' in document).map(digestShippedScenario);
  return [{ path: SHIPPED_DIGESTS_FILE, contents: JSON.stringify([...new Set(digests)].sort()) }];
}

/**
 * A run sees a scenario with its short forms expanded. Parsing all files would slow the build, so this parses only those that may use
 * short forms. test/contracts/verdicts/authors.slow.test.ts fails if another file does.
 */
function readDocument(file: string): Record<string, unknown> {
  const document = Object(load(readFileSync(file, 'utf8')));
  const isIn = (folder: string) => file.startsWith(join(PACKAGE_ROOT, folder));
  const mayUseShortForms = isIn('bench/real-bugs/failures') || (isIn('scenarios') && document.system in SYSTEMS);
  return mayUseShortForms && 'steps' in document ? Object(openScenario(file).source) : document;
}
