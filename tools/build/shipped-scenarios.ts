import { readFileSync, writeFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { globSync } from 'tinyglobby';
import { digestScenarioPlan, SHIPPED_DIGESTS_FILE } from '../../src/engine/run/scenario-author.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** This script lists the scenarios that come with Touchstone, because their faults are optional. */
const documents = globSync('{scenarios,examples}/**/*.yaml', {
  cwd: PACKAGE_ROOT,
  absolute: true,
  ignore: ['**/node_modules/**', '**/runs/**'],
}).map((file) => Object(load(readFileSync(file, 'utf8'))));
const digests = documents.filter((document) => 'system' in document).map(digestScenarioPlan);
writeFileSync(SHIPPED_DIGESTS_FILE, JSON.stringify([...new Set(digests)].sort()));
