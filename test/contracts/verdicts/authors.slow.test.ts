import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { globSync } from 'tinyglobby';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { authorOf } from '../../../src/run/scenario-author.js';
import { withNodeCommand, withSeed } from '../../../src/scenario/overrides.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { GENERATED_FILES } from '../../../tools/build/update-dist.js';
import { inProject, withScenario } from '../../support/verdicts/project.js';
import { SET } from '../../support/verdicts/projects.js';

const readDocument = (file: string) => Object(load(readFileSync(file, 'utf8')));
const findFiles = (pattern: string, cwd = PACKAGE_ROOT) =>
  globSync(pattern, { cwd, absolute: true, ignore: GENERATED_FILES });

function authorOfScenario({ source }: Scenario) {
  return authorOf({ scenario: source });
}

test('the shipped scenarios of built-in systems are recognized, also with --node, --mix and --seed', () => {
  const files = findFiles('{scenarios,examples}/**/*.yaml').filter((file) => readDocument(file).system in SYSTEMS);
  expect(files.length).toBeGreaterThan(100);
  const sample = files.sort().filter((_, i) => i % 5 === 0);
  const unrecognized = sample.filter((file) => {
    const scenario = openScenario(file);
    const replaced = withNodeCommand(scenario, ['./node']);
    const mixed = withNodeCommand(scenario, ['./node'], [scenario.nodes[0].id]);
    return [scenario, replaced, mixed, withSeed(replaced, 7)].some((one) => authorOfScenario(one) !== 'touchstone');
  });
  expect(unrecognized).toEqual([]);
});

test('every other shipped scenario is recognized', () => {
  const files = findFiles('{scenarios,examples,bench}/**/*.yaml').filter((file) => {
    const { system } = readDocument(file);
    return system !== undefined && (!(system in SYSTEMS) || file.startsWith(join(PACKAGE_ROOT, 'bench')));
  });
  expect(files.length).toBeGreaterThan(50);
  expect(files.filter((file) => authorOfScenario(openScenario(file)) !== 'touchstone')).toEqual([]);
});

test("a shipped scenario with another fault is the user's", () => {
  const shipped = readDocument(join(PACKAGE_ROOT, 'scenarios/bank/reference-crashes.yaml'));
  const scenario = { ...shipped, faults: [...shipped.faults, { at: '60s', pause: 'n1' }] };
  expect(authorOf({ scenario })).toBe('user');
});

test("a scenario with a seed, a revision, a host and limits is the user's", () =>
  inProject(withScenario(SET, { seed: 3, revision: 4, host: 'sim', limits: { timeout: '1s' } }), async ({ paths }) => {
    expect(authorOfScenario(openScenario(paths.scenario))).toBe('user');
  }));

test('the failures that earlier releases kept are recognized', () => {
  const documents = findFiles('bench/real-bugs/failures/*.yaml')
    .map(readDocument)
    .filter((one) => 'kept' in one);
  expect(documents.length).toBeGreaterThan(0);
  expect(documents.map((scenario) => authorOf({ scenario }))).not.toContain('user');
});

function authorsIn(folder: string) {
  return findFiles('**/*.yaml', folder)
    .map((file) => authorOfScenario(openScenario(file)))
    .sort();
}

test('generated, shrunk and kept files are recognized', () =>
  // The node loses its elements in the first crash.
  inProject(SET, async ({ explore, paths: { folder, system, out } }) => {
    const kept = join(folder, 'failures');
    expect((await explore(1, 20, system, '--nodes', '1', '--save-failures', kept)).code).toBe(1);
    expect(authorsIn(kept)).toEqual(['touchstone']);
    expect(authorsIn(out)).toEqual(['search', 'touchstone']);
    for (const file of findFiles('**/*.yaml', out))
      writeFileSync(
        file,
        readFileSync(file, 'utf8').replace(
          'faults:\n',
          `$&  - {at: 1ms, for: 1ms, pause: ${openScenario(file).nodes[0].id}}\n`,
        ),
      );
    expect(authorsIn(out)).toEqual(['user', 'user']);
  }));
