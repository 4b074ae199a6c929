import { basename } from 'node:path';
import { SYSTEMS } from '../banks/registry.js';
import { fileOfScenarioPath } from '../support/scenario-path.js';
import { PLACEHOLDER_START } from '../support/secrets/secret-placeholders.js';
import { FAULTS } from '../system/faults/registry.js';
import type { System } from '../system/system.js';
import { assumeSystem, reportMissingNode } from './advice/assume-system.js';
import { createScenarioDocument, type EditableDocument, MAX_FOUND_ERRORS, type ScenarioDocument } from './document.js';
import { fillPlaceholders } from './fill-placeholders.js';
import { reportSchemaErrors } from './find-errors.js';
import { type Combination, expandMatrix } from './matrix.js';
import { migrateScenario } from './migrate.js';
import { type CompleteRegistries, type ScenarioRegistries, withOwnSystem } from './registries.js';
import { resolveScenario } from './resolve/resolve.js';
import type { Scenario } from './scenario.js';
import { ScenarioError } from './scenario-error.js';
import { schemaForSystem } from './schema/scenario.js';
import { childOf, scalarValueOf } from './short-forms/edit.js';
import { expandShortForms } from './short-forms/expand.js';
import { listSourceLines } from './source-lines.js';
import { isSystemPath } from './system-file/load.js';
import { createSchemaValidator, type SchemaValidator } from './validate/validator.js';
import { readYaml, type YamlMap } from './yaml/tree.js';

const MAX_PROBLEMS = 40;

/** The system to use whatever `system:` says, or a function that loads the system file that `system:` names. */
export type SystemSource = System | ((path: string) => System);

interface ParseOptions {
  isFile?: boolean;
  /** Its keys replace those in the text. */
  config?: Scenario['config'] | undefined;
  /** Selects among the combinations of a matrix, as in `nodes=3`. */
  combination?: string | undefined;
}

/** Like `parseScenarios`, for a caller that takes only one. */
export function parseScenario(...args: Parameters<typeof parseScenarios>): Scenario {
  return requireOneScenario(parseScenarios(...args));
}

/** Throws ScenarioError if these are several combinations of a matrix. */
export function requireOneScenario([first, ...others]: readonly Scenario[]): Scenario {
  if (others.length === 0) return first;
  const message = `has a matrix with ${others.length + 1} combinations, but only one can be used here`;
  const expected = `a combination after the path, as in ${first.file}`;
  throw new ScenarioError([{ file: fileOfScenarioPath(first.file), line: 0, column: 0, message, expected }]);
}

/**
 * Parses and validates a scenario, and returns one for each combination of its matrix. `file` is the name used in error messages,
 * and `registries` lists the systems, faults and checkers that the scenario may name. Throws a ScenarioError with the errors in
 * file order.
 */
export function parseScenarios(
  text: string,
  file: string,
  registries: ScenarioRegistries,
  source?: SystemSource,
  options: ParseOptions = {},
): Scenario[] {
  const { document, tree } = readDocument(text, file);
  const combinations = expandMatrix(tree, options.combination, Object.keys(options.config ?? {}), document.reportAt);
  const isPlain = combinations.length === 1 && combinations[0].name === undefined;
  if (!isPlain && document.problems(1).length > 0) return reject(document);
  return combinations.map((combination) => {
    if (combination.name === undefined)
      return parseCombination(document, text, combination, registries, source, options);
    const own: EditableDocument = createScenarioDocument(file, text, () => rejectEarly(own));
    own.setTree(combination.tree);
    try {
      return parseCombination(own, text, combination, registries, source, options);
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      const [first, ...others] = error.problems;
      const help = [...(first.help ?? []), `in the combination ${combination.name}`];
      throw new ScenarioError([{ ...first, help }, ...others]);
    }
  });
}

function readDocument(text: string, file: string): { document: EditableDocument; tree: YamlMap } {
  const document: EditableDocument = createScenarioDocument(file, text, () => rejectEarly(document));
  const tree = readYaml(text, (offset, message, expected, nearest) =>
    document.reportAt(offset, { message, ...(expected && { expected }), ...(nearest && { nearest }) }),
  );
  if (tree === undefined) {
    if (document.problems(1).length === 0) {
      throw new ScenarioError([{ file, line: 1, column: 1, message: 'the file is empty', expected: MINIMAL_SCENARIO }]);
    }
    return reject(document);
  }
  if (tree.kind !== 'map') {
    document.reportAt(tree.start, { message: 'this file is not a scenario', expected: MINIMAL_SCENARIO });
    return reject(document);
  }
  document.setTree(tree);
  // The operations of a system are a map. A list or a number is a guess at steps or a workload.
  const { operations } = document.value;
  if (isSystemDocument(document.value) && !Array.isArray(operations) && typeof operations !== 'number') {
    const expected = `a scenario that names it, with "system: ./${basename(file)}"; explore, conform, bench and shell take it directly`;
    document.reportAt(tree.start, { message: 'this file is a system, not a scenario', expected });
    return reject(document);
  }
  return { document, tree };
}

function parseCombination(
  document: EditableDocument,
  text: string,
  { name: combination, tree }: Combination,
  registries: ScenarioRegistries,
  source: SystemSource | undefined,
  { isFile = false, config }: ParseOptions,
): Scenario {
  const complete = withSystem({ systems: SYSTEMS, faults: FAULTS, ...registries }, document.value.system, source);
  const isKnown = typeof document.value.system === 'string' && Object.hasOwn(complete.systems, document.value.system);
  if (isKnown) reportMissingNode(document, complete);
  const named = isKnown ? tree : assumeSystem(document, tree, complete);
  const name = String(scalarValueOf(childOf(named, 'system')));
  const filled = text.includes(PLACEHOLDER_START)
    ? fillPlaceholders(document, named, { system: complete.systems[name], isFile, isOwnText: registries.isOwnText })
    : named;
  const expanded = withConfig(expandShortForms(filled, complete, complete.systems[name]), config);
  const hasFoundAll = reportSchemaErrors(document, expanded, complete, validatorOf(registries, complete, name));
  if (!hasFoundAll) return rejectEarly(document);
  const isMigrated = migrateScenario(document, complete.systems[name]);
  const scenario = resolveScenario(document, complete, combination);
  if (document.problems(1).length > 0) return reject(document);
  if (isMigrated) scenario.isMigrated = true;
  if (config !== undefined) scenario.hasConfigOverride = true;
  return isFile ? { ...scenario, lines: listSourceLines(document) } : scenario;
}

/** The settings enter before validation, because accounts, members and defaults are resolved from them. */
function withConfig(tree: YamlMap, config: Scenario['config'] | undefined): YamlMap {
  if (config === undefined) return tree;
  const added = readYaml(JSON.stringify(config), () => {});
  const { key = tree.start, value: own = added } = tree.entries.get('config') ?? {};
  if (own?.kind !== 'map' || added?.kind !== 'map') return tree;
  const value = { ...own, entries: new Map([...own.entries, ...added.entries]) };
  return { ...tree, entries: new Map(tree.entries).set('config', { key, value }) };
}

/** Whether YAML text defines a system rather than a scenario. */
export function isSystemText(text: string): boolean {
  const tree = readYaml(text, () => {});
  if (tree?.kind !== 'map') return false;
  const document = createScenarioDocument('', text);
  document.setTree(tree);
  return isSystemDocument(document.value);
}

function isSystemDocument(fields: Record<string, unknown>): boolean {
  return !('scenario' in fields) && !('system' in fields) && ('operations' in fields || 'extends' in fields);
}

/** Makes the user's system known by the name that the scenario has for it, and adds its checkers. */
function withSystem(
  registries: CompleteRegistries,
  name: unknown,
  source: SystemSource | undefined,
): CompleteRegistries {
  if (source === undefined) return registries;
  if (typeof source === 'function' && (typeof name !== 'string' || !isSystemPath(name))) return registries;
  const system = typeof source === 'function' ? source(name as string) : source;
  return withOwnSystem(registries, typeof name === 'string' ? name : system.name, system);
}

const MINIMAL_SCENARIO = 'a map with at least "scenario: TITLE", "system: SYSTEM" and a workload or steps';

function reject(document: ScenarioDocument): never {
  throw new ScenarioError(document.problems(MAX_PROBLEMS));
}

/** The number of the other errors is unknown, so the last line does not count them. */
function rejectEarly(document: ScenarioDocument): never {
  const shown = document.problems(MAX_PROBLEMS).filter(({ line }) => line > 0);
  const message = `the search for more errors stopped after ${MAX_FOUND_ERRORS}`;
  throw new ScenarioError([...shown, { file: document.file, line: 0, column: 0, message }]);
}

/** Validators are cached because building the schema takes longer than validating a scenario. */
const validators = new WeakMap<ScenarioRegistries, WeakMap<System, Map<string, SchemaValidator>>>();

function validatorOf(key: ScenarioRegistries, registries: CompleteRegistries, name: string): SchemaValidator {
  const bySystem = validators.get(key) ?? new WeakMap<System, Map<string, SchemaValidator>>();
  validators.set(key, bySystem);
  // Two systems may have the same name, and one file may be named by two paths.
  const definition = registries.systems[name]!;
  const known = bySystem.get(definition) ?? new Map<string, SchemaValidator>();
  bySystem.set(definition, known);
  const validator = known.get(name) ?? createSchemaValidator(schemaForSystem(registries, name));
  known.set(name, validator);
  return validator;
}
