import { didYouMean } from '../../../support/did-you-mean.js';
import type { System } from '../../../systems/api/system.js';
import { listMeanings, listStems } from './search.js';
import { propertiesOf } from './topics.js';

/** How much more a word counts if the author gave it as the system's name. */
const NAME_WEIGHT = 3;
const PENALTY_WITHOUT_NODE = 0.4;

/**
 * Orders the systems by how well they suit a scenario that names none of them. A system gains for each word that the scenario
 * shares with its name, checks, operations and settings, and the fewer systems have that word, the more.
 */
export function rankSystems(scenario: Record<string, unknown>, systems: Readonly<Record<string, System>>): string[] {
  const written = typeof scenario.system === 'string' ? scenario.system : '';
  const inName = listStems(written).flatMap((stem) => [stem, ...listMeanings(stem)]);
  const inFile = listStems(JSON.stringify(scenario));
  const vocabularies = Object.entries(systems).map(([name, system]) => ({
    name,
    stems: listSystemStems(name, system),
  }));
  const weightOf = (stem: string) => {
    const emphasis = inName.includes(stem) ? NAME_WEIGHT : Number(inFile.includes(stem));
    return emphasis / vocabularies.filter(({ stems }) => stems.includes(stem)).length;
  };
  // Without a node of its own, a system runs only with the user's program.
  const scoreOf = (name: string, stems: readonly string[]) =>
    stems.reduce((sum, stem) => sum + weightOf(stem), 0) *
    (systems[name]!.program === undefined ? PENALTY_WITHOUT_NODE : 1);
  const named = Object.values(scenario).find((value) => typeof value === 'string' && Object.hasOwn(systems, value));
  const obvious = didYouMean(written, Object.keys(systems)) ?? named;
  return vocabularies
    .map(({ name, stems }) => ({ name, score: scoreOf(name, stems) }))
    .sort((a, b) => Number(b.name === obvious) - Number(a.name === obvious) || b.score - a.score)
    .map(({ name }) => name);
}

function listSystemStems(name: string, { spec, operations, configSchema }: System): string[] {
  const words = [name, ...spec.checks, ...Object.keys(operations)];
  // The parts of a setting's name, such as "count" in keyCount, are too common in scenarios.
  const settings = Object.keys(propertiesOf(Object(configSchema))).filter((key) => listStems(key).length === 1);
  return listStems([...words, ...settings].join(' '));
}
