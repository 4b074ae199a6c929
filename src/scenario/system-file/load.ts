import { SYSTEMS } from '../../banks/registry.js';
import type { System } from '../../system/system.js';
import type { ScenarioRegistries } from '../registries.js';
import { compileSystem } from './compile.js';
import type { SystemDocument } from './definition.js';
import { adoptFullSystem } from './full-system.js';
import { withoutFunctions } from './functions.js';
import { compileMutants } from './mutants.js';
import { systemFileSchema } from './schema.js';
import { listSystemSections } from './section.js';
import { openSystemSource, type SystemFileSource } from './source.js';
import { readSpecification } from './specification.js';

/** Whether the name of a system is the path of a system file. */
export function isSystemPath(text: string): boolean {
  return /\.ya?ml$/i.test(text) || /\.[cm]?[jt]s$/.test(text);
}

/**
 * Loads a system file: a YAML document, or a JavaScript module that exports such a document or a `System`. This runs the
 * user's code. Throws a ScenarioError that lists the errors in the file.
 */
export function loadSystemFile(path: string, { checkers, systems = SYSTEMS }: ScenarioRegistries): System {
  const source = openSystemSource(path);
  const { name, spec } = source.value;
  // Histories identify a built-in system by its name.
  if (typeof name === 'string' && Object.hasOwn(systems, name))
    source.report({
      path: ['name'],
      message: `${name} is a built-in system`,
      expected: `another name, such as my-${name}`,
    });
  if (spec !== undefined && !/\.ya?ml$/i.test(path)) return adoptFullSystem(source);

  reportMarkedLines(source);
  source.throwIfInvalid();
  source.validate(systemFileSchema({ checkers, systems }), withoutFunctions(source), []);
  source.throwIfInvalid();
  const written = source.value as unknown as SystemDocument;
  const sections = listSystemSections(written);
  const document = sections.reduce((one, section) => section.expand?.(source, one) ?? one, written);
  const extended = document.extends === undefined ? undefined : systems[document.extends];
  const base = extended && sections.reduce((one, section) => section.adaptBase?.(one, document) ?? one, extended);
  const system = compileSystem(source, document, base, sections);
  if (source.hasErrors()) for (const section of sections) section.addErrors?.(source, system);
  source.throwIfInvalid();
  if (document.specification !== undefined)
    system.ownRequirements = readSpecification(source, document.specification, system);
  system.mutants = compileMutants(source, document, system);
  source.throwIfInvalid();
  return system;
}

/** `init --compose` writes a key such as `UNFINISHED` or `UNFINISHED 2` for each thing that it cannot know. */
function reportMarkedLines(source: SystemFileSource): void {
  function reportIn(section: unknown, ...path: string[]): void {
    for (const [key, task] of Object.entries(Object(section)))
      if (/^UNFINISHED( \d+)?$/.test(key) && typeof task === 'string')
        source.report({
          path: [...path, key],
          key: true,
          message: `still to do: ${task}`,
          expected: 'this line to be deleted once that is done',
        });
  }
  const { operations, members } = source.value;
  reportIn(operations, 'operations');
  reportIn(members, 'members');
  for (const [name, group] of Object.entries(Object(Object(members).groups)))
    reportIn(group, 'members', 'groups', name);
}
