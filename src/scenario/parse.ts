import { FAULTS } from '../faults/registry.js';
import { SYSTEMS } from '../systems/registry.js';
import { createScenarioDocument, type ScenarioDocument } from './document.js';
import type { CompleteRegistries, ScenarioRegistries } from './registries.js';
import { resolveScenario } from './resolve/resolve.js';
import type { Scenario } from './scenario.js';
import { ScenarioError } from './scenario-error.js';
import { schemaForSystem } from './schema/scenario.js';
import { createSchemaValidator, type SchemaValidator } from './validate/validator.js';
import { readYaml } from './yaml/tree.js';

const MAX_PROBLEMS = 20;

/**
 * Parses and validates a scenario. `file` is the name used in error messages, and `registries` lists the systems,
 * faults and checkers that the scenario may name. Throws a ScenarioError with all errors in file order.
 */
export function parseScenario(text: string, file: string, registries: ScenarioRegistries): Scenario {
  const complete: CompleteRegistries = { systems: SYSTEMS, faults: FAULTS, ...registries };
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
  const { find } = validatorOf(registries, complete, document.value.system);
  const first = find(document.value, document.fractionAt);
  const correctable = first.filter(({ correction }) => correction !== undefined);
  for (const { path, correction } of correctable) document.replace(path, correction);
  for (const fieldError of correctable.length > 0 ? find(document.value, document.fractionAt) : first)
    document.report(fieldError);
  const scenario = resolveScenario(document, complete);
  return document.problems(1).length > 0 ? reject(document) : scenario;
}

const MINIMAL_SCENARIO = 'a map with at least "scenario: TITLE", "system: SYSTEM" and a workload or steps';

function reject(document: ScenarioDocument): never {
  throw new ScenarioError(document.problems(MAX_PROBLEMS));
}

/** Validators are cached because compiling one takes far longer than running it. */
const validators = new WeakMap<ScenarioRegistries, Map<unknown, SchemaValidator>>();

function validatorOf(key: ScenarioRegistries, registries: CompleteRegistries, system: unknown): SchemaValidator {
  const known = validators.get(key) ?? new Map<unknown, SchemaValidator>();
  validators.set(key, known);
  const name = typeof system === 'string' && Object.hasOwn(registries.systems, system) ? system : undefined;
  const validator = known.get(name) ?? createSchemaValidator(schemaForSystem(registries, name));
  known.set(name, validator);
  return validator;
}
