/** Advice on a scenario whose system is unknown, or cannot run without the author's program. */

import { didYouMean } from '../../support/text/did-you-mean.js';
import { joinWithOr } from '../../support/text/format-text.js';
import type { System } from '../../system/system.js';
import type { EditableDocument } from '../document.js';
import type { CompleteRegistries } from '../registries.js';
import { childOf, scalarAt, withChild } from '../short-forms/edit.js';
import { quoteYamlValue } from '../validate/phrases.js';
import type { YamlMap } from '../yaml/tree.js';
import { findBestTopic, listMeanings, listStems } from './search.js';
import { describeStarterScenario } from './starter.js';
import { propertiesOf } from './topics.js';

type Systems = CompleteRegistries['systems'];
type Fields = Record<string, unknown>;

/** How much a word counts if the author gave it as the system or as a check, or wrote it elsewhere in the file. */
const AUTHOR_WEIGHTS = { goal: 4, file: 1 };
const GOAL_KEYS = ['system', 'checks', 'properties', 'serializability'].map((name) => ({ name, description: '' }));
/** The words of a description are less telling than the names of checks, operations and settings. */
const DESCRIPTION_WEIGHT = 0.5;

/** Reports that the scenario names no known system. Returns it with the system that suits it best. */
export function assumeSystem(document: EditableDocument, tree: YamlMap, registries: CompleteRegistries): YamlMap {
  const { systems } = registries;
  const { value } = document;
  const runnable = listRunnableSystems(systems);
  const others = Object.keys(systems).filter((name) => !runnable.includes(name));
  const withOwnNode = others.length > 0 ? `. These need your own node (--node): ${others.join(', ')}` : '';
  const allowed = needsBuiltInNode(value, registries) && runnable.length > 0 ? runnable : Object.keys(systems);
  const name = findNamedSystem(value, allowed) ?? findClosestSystem(value, systems);
  const written = childOf(tree, 'system');
  document.reportRepaired({
    path: written === undefined ? [] : ['system'],
    message: written === undefined ? '"system" is missing' : `there is no system ${quoteYamlValue(value.system)}`,
    expected: `${joinWithOr([...runnable, 'the path of a system file'])}${withOwnNode}`,
    nearest: name,
    help: [
      `the rest of the file was validated for ${name}: ${systems[name]!.says}`,
      ...describeStarterScenario(name, systems[name]!),
    ],
  });
  return withChild(tree, 'system', scalarAt(written ?? tree, name));
}

/** Reports that nothing would run the nodes of the scenario's system, if another system could run instead. */
export function reportMissingNode(document: EditableDocument, registries: CompleteRegistries): void {
  const { systems } = registries;
  const name = String(document.value.system);
  const runnable = listRunnableSystems(systems);
  if (!needsBuiltInNode(document.value, registries) || runnable.includes(name) || runnable.length === 0) return;
  const other = findClosestSystem({ ...document.value, defaultChecks: systems[name]!.spec.checks }, systems);
  document.reportRepaired({
    path: ['system'],
    message: `${name} has no built-in node, so there is no program to run`,
    expected: 'your Maelstrom node, with --node COMMAND or "nodes: {run: {command: [...]}}". See examples/maelstrom',
    help: [
      `without a node of your own, use ${other}: ${systems[other]!.says}`,
      ...describeStarterScenario(other, systems[other]!),
      `the rest of the file was validated for ${name}, whose nodes and operations differ from these`,
    ],
  });
}

function listRunnableSystems(systems: Systems): string[] {
  return Object.keys(systems).filter((name) => (systems[name]!.program ?? systems[name]!.node) !== undefined);
}

function needsBuiltInNode({ nodes }: Fields, { lacksNodeCommand }: CompleteRegistries): boolean {
  const places = [nodes, ...Object.values(Object(nodes))];
  return lacksNodeCommand === true && !places.some((place) => Object(place).run !== undefined);
}

/** Finds a system whose name is misspelled, or stands under another key. */
function findNamedSystem(scenario: Fields, names: readonly string[]): string | undefined {
  const written = typeof scenario.system === 'string' ? scenario.system : '';
  return didYouMean(written, names) ?? names.find((name) => Object.values(scenario).includes(name));
}

/**
 * Returns the runnable system that suits a scenario best. A system gains for each word that the scenario shares with its name,
 * checks, operations, settings and description, and the fewer systems have that word, the more.
 */
function findClosestSystem(scenario: Fields, systems: Systems): string {
  const goals = Object.entries(scenario).flatMap(([key, value]) => (findBestTopic(key, GOAL_KEYS) ? [value] : []));
  const inGoals = listStems(JSON.stringify(goals)).flatMap((stem) => [stem, ...listMeanings(stem)]);
  const inFile = listStems(JSON.stringify(scenario));
  const runnable = listRunnableSystems(systems);
  const candidates = (runnable.length > 0 ? runnable : Object.keys(systems)).map((name) => ({
    name,
    weights: weighSystemStems(name, systems[name]!),
  }));
  const importanceOf = (stem: string) => {
    const weight = inGoals.includes(stem) ? AUTHOR_WEIGHTS.goal : inFile.includes(stem) ? AUTHOR_WEIGHTS.file : 0;
    return weight / candidates.filter(({ weights }) => weights.has(stem)).length;
  };
  const scored = candidates.map(({ name, weights }) => ({
    name,
    score: [...weights].reduce((sum, [stem, weight]) => sum + weight * importanceOf(stem), 0),
  }));
  return scored.sort((a, b) => b.score - a.score)[0]!.name;
}

function weighSystemStems(name: string, { says, spec, operations, configSchema }: System): Map<string, number> {
  // The parts of a setting's name, such as "count" in keyCount, are too common in scenarios.
  const settings = Object.keys(propertiesOf(Object(configSchema))).filter((key) => listStems(key).length === 1);
  const names = [name, ...spec.checks, ...Object.keys(operations), ...settings];
  // Short words, such as "a" and "the", say nothing about a system.
  const described = listStems(says).filter((stem) => stem.length > 3);
  return new Map([
    ...described.map((stem) => [stem, DESCRIPTION_WEIGHT] as const),
    ...listStems(names.join(' ')).map((stem) => [stem, 1] as const),
  ]);
}
