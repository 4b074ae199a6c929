import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { openScenario } from '../../../src/run/open-scenario.js';
import { readPlantedBugCases } from './tables.js';

// CI skips the campaign itself, so check here that its tables are not outdated.
test('each table names bugs that its node has, and scenarios that conform runs', () => {
  const outdated = [...readPlantedBugCases()].filter(([, { bug, nodeFile, scenarioFile }]) => {
    if (bug !== undefined) return !readFileSync(nodeFile, 'utf8').includes(bug);
    return !/^(reference|should)-/.test(basename(scenarioFile)) || openScenario(scenarioFile).host === 'sim';
  });
  expect(outdated.map(([name]) => name)).toEqual([]);
});
