/**
 * Expands `use` in a group of members. The keys of the group file come first, then those of each variant that fits the count
 * and the installed version, and then the user's. The result is an ordinary group, so no other code knows about `use`.
 */
import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { openSystemSource, type SystemFileSource } from '../../../scenario/system-file/source.js';
import type { FieldPath } from '../../../scenario/validate/field-error.js';
import { suggestionField } from '../../../scenario/validate/unknown-name.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import {
  type GroupLogin,
  LOGIN_KEYS,
  type MemberGroupSection,
  type MembersSection,
  type SetupPlace,
} from '../adapter/api/members.js';
import { compileGroupSchema } from './group-schema.js';
import { GROUP_ALIASES, GROUP_FILE_SCHEMA, READY_MADE_GROUPS } from './members-schema.js';

type GroupKeys = Partial<MemberGroupSection>;
type WrittenGroup = GroupKeys & { use?: string; schema?: string | string[] };

interface GroupFile extends GroupKeys {
  version?: string;
  dumpDatabase?: string;
  variants?: (GroupKeys & { minVersion?: string; minCount?: number })[];
}

/** Runs the `version` of a group file with the members' PATH. */
export type VersionReader = (command: string, place: SetupPlace) => string | undefined;

/** These maps are overridden entry by entry. */
const MERGED_KEYS = ['env', 'files', 'exports'] as const;

export function expandGroupFiles(
  source: SystemFileSource,
  members: MembersSection,
  readVersion?: VersionReader,
): MembersSection {
  if (members.groups === undefined) return members;
  const groups = Object.entries<WrittenGroup>(members.groups).map(([name, { use, schema, ...own }]) => {
    const path = ['members', 'groups', name];
    const file = use === undefined ? {} : readGroupFile(source, GROUP_ALIASES.get(use) ?? use, [...path, 'use']);
    if (file === undefined) return [name, own];
    const searched = { ...members, path: [...(members.path ?? []), ...(own.path ?? file.path ?? [])] };
    const version =
      file.version && readVersion?.(file.version, { members: searched, folder: resolve(dirname(source.file)) });
    const group = applyVariants(file, own, version);
    if (group.command === undefined)
      source.report({
        path,
        message: '"command" is missing',
        expected: 'a line such as "command: ./worker" or "use: postgres"',
      });
    const dumpDatabase = own.database === undefined ? file.dumpDatabase : undefined;
    const loading =
      schema === undefined ? {} : compileGroupSchema(source, [...path, 'schema'], [schema].flat(), group, dumpDatabase);
    return [name, [compileLogin(source, group, path), loading].reduce(overrideKeys, group)];
  });
  return { ...members, groups: Object.fromEntries(groups) };
}

function readGroupFile(source: SystemFileSource, use: string, path: FieldPath): GroupFile | undefined {
  const isReadyMade = READY_MADE_GROUPS.includes(use);
  if (!isReadyMade && !/\.ya?ml$/i.test(use))
    return void source.report({
      path,
      message: `there is no ready-made group "${use}"`,
      expected: `one of ${READY_MADE_GROUPS.join(', ')}, or a file of your own, such as ./kafka.yaml`,
      ...suggestionField(use, READY_MADE_GROUPS),
    });
  const file = isReadyMade ? join(PACKAGE_ROOT, 'groups', `${use}.yaml`) : findFile(source, use, path);
  if (file === undefined) return undefined;
  const groupSource = openSystemSource(file, 'group');
  groupSource.validate(GROUP_FILE_SCHEMA, groupSource.value, []);
  groupSource.throwIfInvalid();
  const group: GroupFile = groupSource.value;
  if (group.version === undefined && group.variants?.some(({ minVersion }) => minVersion !== undefined))
    groupSource.report({
      path: ['variants'],
      key: true,
      message: '"minVersion" needs a command that prints the version',
      expected: 'a line such as "version: nats-server --version"',
    });
  groupSource.throwIfInvalid();
  return group;
}

function applyVariants(
  { version: _command, dumpDatabase: _pattern, variants = [], ...base }: GroupFile,
  own: GroupKeys,
  version = '0',
): GroupKeys {
  const { count = 1 } = { ...base, ...own };
  const fitting = variants.flatMap(({ minVersion = '0', minCount = 1, ...keys }) =>
    count >= minCount && version.localeCompare(minVersion, 'en', { numeric: true }) >= 0 ? keys : [],
  );
  return [...fitting, own].reduce(overrideKeys, base);
}

function overrideKeys(base: GroupKeys, changes: GroupKeys): GroupKeys {
  const merged = MERGED_KEYS.filter((key) => key in base).map((key) => [key, { ...base[key], ...changes[key] }]);
  return { ...base, ...changes, ...Object.fromEntries(merged) };
}

/** Returns the login as text. A key that no template uses would be ignored in silence. */
function compileLogin(source: SystemFileSource, group: GroupKeys, path: FieldPath): GroupLogin {
  const given = LOGIN_KEYS.filter((key) => group[key] !== undefined);
  const templates = JSON.stringify(group);
  for (const key of given.filter((key) => !templates.includes(`{${key}`)))
    source.report({
      path: [...path, key],
      key: true,
      message: `this group has no use for "${key}"`,
      expected: `no "${key}", or {${key}} in one of the group's templates`,
    });
  return Object.fromEntries(given.map((key) => [key, String(group[key])]));
}

function findFile(source: SystemFileSource, name: string, path: FieldPath): string | undefined {
  const file = resolve(dirname(source.file), name.replace(/^\{folder\}/, '.'));
  if (existsSync(file) && statSync(file).isFile()) return file;
  source.report({ path, message: `there is no file ${name}`, expected: 'a path relative to the system file' });
  return undefined;
}
