import { SYSTEMS } from '../../banks/registry.js';
import type { System } from '../../banks/system/system.js';
import {
  clusterOf,
  listMemberGroups,
  type SetupPlace,
  type SetupProblem,
} from '../../features/clusters/adapter/api/members.js';
import { adaptToMembers } from '../../features/clusters/banks/variants.js';
import { expandEnvFiles, expandEnvReferences } from '../../features/clusters/definition/env-files.js';
import { expandGroupFiles, type VersionReader } from '../../features/clusters/definition/group-files.js';
import type { ScenarioRegistries } from '../registries.js';
import { compileSystem } from './compile.js';
import type { SystemDocument } from './definition.js';
import { adoptFullSystem } from './full-system.js';
import { withoutFunctions } from './functions.js';
import { systemFileSchema } from './schema.js';
import { openSystemSource, type SystemFileSource } from './source.js';

/** What the loader asks of this machine. This layer starts no process itself. */
interface MachineProbes {
  readVersion: VersionReader;
  listSetupProblems(place: SetupPlace): SetupProblem[];
}

/** Whether the name of a system is the path of a system file. */
export function isSystemPath(text: string): boolean {
  return /\.ya?ml$/i.test(text) || /\.[cm]?[jt]s$/.test(text);
}

/**
 * Loads a system file: a YAML document, or a JavaScript module that exports such a document or a `System`. This runs the
 * user's code. Throws a ScenarioError that lists the errors in the file.
 */
export function loadSystemFile(
  path: string,
  { checkers, systems = SYSTEMS }: ScenarioRegistries,
  machine?: MachineProbes,
): System {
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
  const members = written.members && expandEnvReferences(source, written.members, ['members']);
  const document = {
    ...written,
    ...(members && { members: expandEnvFiles(source, expandGroupFiles(source, members, machine?.readVersion)) }),
  };
  // Other mistakes do not keep the compiler from finding more.
  if (document.members && listMemberGroups(document.members).some(({ group }) => group.command === undefined))
    source.throwIfInvalid();
  const base = document.extends === undefined ? undefined : systems[document.extends];
  const variant = base && document.members && adaptToMembers(base, document.members);
  const system = compileSystem(source, withServiceFaults(document), variant ?? base);
  // Checking a history needs no program, so these alone are errors only when a run is planned.
  if (source.hasErrors() && clusterOf(system) !== undefined)
    for (const problem of machine?.listSetupProblems(clusterOf(system)!) ?? []) source.report(problem);
  source.throwIfInvalid();
  return system;
}

/**
 * Every service is restarted now and then, and loses connections. So it must tolerate both, unless its file says otherwise. A service has
 * requests over HTTP or NATS, has a store, or has no checks of its own. What any other cluster survives is for its file to state.
 */
function withServiceFaults(document: SystemDocument): SystemDocument {
  const { members, operations = {}, checks, compare, tolerates } = document;
  if (members === undefined || document.extends !== undefined) return document;
  const hasRequests = Object.values(operations).some((one) => (one?.http ?? one?.nats) !== undefined);
  const hasStore = listMemberGroups(members).some(({ group }) => group.state !== undefined);
  const isService = hasRequests || hasStore || checks === undefined || Boolean(compare);
  return isService ? { ...document, tolerates: { crashes: true, loss: true, ...tolerates } } : document;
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
