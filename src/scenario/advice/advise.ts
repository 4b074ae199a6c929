import type { CompleteRegistries } from '../registries.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { type FieldError, withSuggestion } from '../validate/field-error.js';
import { adviseOnEntry, findEntryPath } from './entries.js';
import type { Advice } from './repair.js';
import { adviseOnSection } from './sections.js';
import { listScenarioTopics } from './topics.js';

/** Searching for more errors than anyone reads would make a large generated file slow to reject. */
export const MAX_ADVISED_ERRORS = 200;

/** Adds to a scenario's schema errors the lines that show how to correct them. The scenario must name a known system. */
export function adviseOnErrors(
  errors: readonly FieldError[],
  scenario: Record<string, unknown>,
  schema: GrammarSchema,
  registries: CompleteRegistries,
): Advice[] {
  const system = registries.systems[String(scenario.system)]!;
  const context = { scenario, system, registries, topics: listScenarioTopics(scenario, schema, system, registries) };
  const groups = Map.groupBy(errors.slice(0, MAX_ADVISED_ERRORS).map(withSuggestion), ({ path }) =>
    findEntryPath(path)?.join('.'),
  );
  const advice = [...groups.values()].flatMap((group) => {
    const entry = findEntryPath(group[0]!.path);
    return entry ? adviseOnEntry(entry, group, context) : group.map((error) => adviseOnSection(error, context));
  });
  return [...advice, ...errors.slice(MAX_ADVISED_ERRORS).map((error) => ({ error }))];
}
