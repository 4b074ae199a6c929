import { basename } from 'node:path';
import { FAULTS } from '../../runtime/faults/registry.js';
import type { System } from '../../systems/api/system.js';
import { SYSTEMS } from '../catalog/registry.js';
import { findCorrectLine } from './correct-lines.js';
import { createScenarioDocument, type ScenarioDocument } from './document.js';
import type { CompleteRegistries, ScenarioRegistries } from './registries.js';
import { omitReferenceErrors } from './resolve/references.js';
import { resolveScenario } from './resolve/resolve.js';
import type { Scenario } from './scenario.js';
import { ScenarioError } from './scenario-error.js';
import { schemaForSystem } from './schema/scenario.js';
import { expandShortForms } from './short-forms/expand.js';
import { listSourceLines } from './source-lines.js';
import { isSystemPath } from './system-file/load.js';
import type { FieldError } from './validate/field-error.js';
import { createSchemaValidator, type SchemaValidator } from './validate/validator.js';
import { readYaml, type YamlNode } from './yaml/tree.js';

const MAX_PROBLEMS = 20;

/** The system to use whatever `system:` says, or a function that loads the system file that `system:` names. */
export type SystemSource = System | ((path: string) => System);

/**
 * Parses and validates a scenario. `file` is the name used in error messages, and `registries` lists the systems,
 * faults and checkers that the scenario may name. The keys of `config` replace those in the text. Throws a ScenarioError
 * with all errors in file order.
 */
export function parseScenario(
  text: string,
  file: string,
  registries: ScenarioRegistries,
  source?: SystemSource,
  { isFile = false, config }: { isFile?: boolean; config?: Scenario['config'] | undefined } = {},
): Scenario {
  const document = createScenarioDocument(file, text);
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
  if (isSystemDocument(document.value)) {
    const expected = `a scenario that names it, with "system: ./${basename(file)}"; explore, conform, bench and shell take it directly`;
    document.reportAt(tree.start, { message: 'this file is a system, not a scenario', expected });
    return reject(document);
  }
  const complete = withSystem({ systems: SYSTEMS, faults: FAULTS, ...registries }, document.value.system, source);
  const system = Object.entries(complete.systems).find(([name]) => name === document.value.system)?.[1];
  document.setTree(withConfig(expandShortForms(tree, complete, system), config));
  const { find } = validatorOf(registries, complete, document.value.system);
  const first = find(document.value, document.fractionAt);
  const correctable = first.filter(({ correction }) => correction !== undefined);
  for (const { path, correction } of correctable) document.replace(path, correction);
  const errors = correctable.length > 0 ? find(document.value, document.fractionAt) : first;
  for (const [i, error] of omitReferenceErrors(document.value, errors).entries()) {
    // A suggested value already makes the line correct, but a suggested key may be a coincidence.
    const needsExample = i < MAX_PROBLEMS && (error.nearest === undefined || error.key);
    const example = needsExample && findCorrectLine(document.value, error.path, system);
    document.report({ ...withPathHint(error), ...(example && { example }) });
  }
  const scenario = resolveScenario(document, complete);
  if (document.problems(1).length > 0) return reject(document);
  if (config !== undefined) scenario.hasConfigOverride = true;
  return isFile ? { ...scenario, lines: listSourceLines(document) } : scenario;
}

/** The settings enter before validation, because accounts, members and defaults are resolved from them. */
function withConfig(tree: YamlNode, config: Scenario['config'] | undefined): YamlNode {
  if (config === undefined || tree.kind !== 'map') return tree;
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

/** The schema lists only the systems that have a name. */
function withPathHint(error: FieldError): FieldError {
  if (error.path.length !== 1 || error.path[0] !== 'system' || error.expected === undefined) return error;
  return { ...error, expected: `${error.expected}, or the path of a system file, such as ./my-system.yaml` };
}

/** Makes the user's system known by the name that the scenario has for it, and adds its checkers. */
function withSystem(
  registries: CompleteRegistries,
  name: unknown,
  source: SystemSource | undefined,
): CompleteRegistries {
  if (source === undefined || typeof name !== 'string') return registries;
  if (typeof source === 'function' && !isSystemPath(name)) return registries;
  const system = typeof source === 'function' ? source(name) : source;
  const own = (system.checkers ?? []).map((checker) => [checker.name, { rules: Object.keys(checker.rules) }]);
  return {
    ...registries,
    systems: { [name]: system },
    checkers: { ...registries.checkers, ...Object.fromEntries(own) },
  };
}

const MINIMAL_SCENARIO = 'a map with at least "scenario: TITLE", "system: SYSTEM" and a workload or steps';

function reject(document: ScenarioDocument): never {
  throw new ScenarioError(document.problems(MAX_PROBLEMS));
}

/** Validators are cached because compiling one takes far longer than running it. */
const validators = new WeakMap<ScenarioRegistries, WeakMap<object, Map<unknown, SchemaValidator>>>();

function validatorOf(key: ScenarioRegistries, registries: CompleteRegistries, system: unknown): SchemaValidator {
  const name = typeof system === 'string' && Object.hasOwn(registries.systems, system) ? system : undefined;
  const bySystem = validators.get(key) ?? new WeakMap<object, Map<unknown, SchemaValidator>>();
  validators.set(key, bySystem);
  // Two systems may have the same name, and one file may be named by two paths.
  const definition = name === undefined ? key : registries.systems[name]!;
  const known = bySystem.get(definition) ?? new Map<unknown, SchemaValidator>();
  bySystem.set(definition, known);
  const validator = known.get(name) ?? createSchemaValidator(schemaForSystem(registries, name));
  known.set(name, validator);
  return validator;
}
