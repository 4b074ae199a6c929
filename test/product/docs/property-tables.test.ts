import { join } from 'node:path';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { PROPERTY_FOLDERS } from '../../support/checkers/named-properties.js';

/** Each row links to a checker, a scenario that passes it and one that fails it. */
function readRows(page: string): string[][] {
  const rows = readRepositoryFile(page).match(/^\|.*\.yaml\).*/gm) ?? [];
  return rows.map((row) => [...row.matchAll(/\[(.*?)\]\(/g)].map(([, name]) => name));
}

const rows = readRows('checkers/README.md');

test('both folders lead from the six properties to the same scenarios', () => {
  expect(rows.map(([checker]) => checker)).toEqual(Object.keys(PROPERTY_FOLDERS));
  expect(readRows('scenarios/README.md')).toEqual(rows);
});

test.each(rows)('%s passes %s and fails %s', (name, passing, failing) => {
  function findVerdict(scenario: string) {
    const file = join('scenarios', `${scenario}.yaml`);
    const { checks } = runInSimulation(parseScenario(readRepositoryFile(file), file, SCENARIO_CONTEXT));
    return checks.find(({ checker }) => checker === name)?.verdict;
  }
  expect([findVerdict(passing), findVerdict(failing)]).toEqual(['pass', 'fail']);
});
