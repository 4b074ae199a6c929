import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const FOLDER = join(PACKAGE_ROOT, 'test', 'campaigns', 'planted-bugs');

/** The content of a JSON file in this folder. */
interface PlantedBugTable {
  system: string;
  /** A Python node in this folder. It gets the system as its argument, and the bug in the environment variable BUG. */
  node: string;
  /** Maps each bug to the scenario of `conform` that must catch it. */
  caughtBy: Record<string, string>;
}

/** One node in one scenario. */
export interface PlantedBugCase {
  system: string;
  nodeFile: string;
  scenarioFile: string;
  /** Undefined for the correct node. */
  bug?: string;
}

/** Returns a case for each bug of each table, and one for the correct node in each scenario that a table names. */
export function readPlantedBugCases(): Map<string, PlantedBugCase> {
  const cases = new Map<string, PlantedBugCase>();
  for (const file of readdirSync(FOLDER).filter((name) => name.endsWith('.json'))) {
    const { system, node, caughtBy } = JSON.parse(readFileSync(join(FOLDER, file), 'utf8')) as PlantedBugTable;
    const table = file.replace(/\.json$/, '');
    for (const [bug, scenario] of Object.entries(caughtBy)) {
      const scenarioFile = join(PACKAGE_ROOT, 'scenarios', system, `${scenario}.yaml`);
      const correct = { system, nodeFile: join(FOLDER, node), scenarioFile };
      cases.set(`${table}/bug/${bug} in ${scenario}`, { ...correct, bug });
      cases.set(`${table}/correct in ${scenario}`, correct);
    }
  }
  return cases;
}
