import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { convertPathToPattern, globSync } from 'tinyglobby';
import { NOT_ON_PATH, whyNotRunnable } from '../../../support/processes/executable-check.js';
import { didYouMean } from '../../../support/text/did-you-mean.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import {
  listMemberGroups,
  type MemberGroupSection,
  type SetupPlace,
  type SetupProblem,
} from '../adapter/api/members.js';
import { type CommandInput, listCommandInputs } from './command-inputs.js';
import { listPortProblems } from './port-problems.js';
import { findMissingServer, findPathFolders, memberSearchPath } from './requirements.js';

/** Finds the programs, files and folders that a system file names but this machine lacks, before any server is installed. */

/** A migration with such a word may also build the project. That only ever turns a check off. */
const MAY_BUILD = /\b(?:build|make|install|ci|compile|package|publish|sync|tsc|mvnw?|gradlew?|cp|ln|mkdir)\b|>/;
const USUAL_PROGRAM_FOLDERS = ['{,*/}{.venv,venv}/bin', 'bin', '{,*/}node_modules/.bin'];

export function listSetupProblems(place: SetupPlace, isSimulated: boolean): SetupProblem[] {
  const groups = listMemberGroups(place.members);
  const lacksServer = findMissingServer(place) !== undefined;
  // The simulator lets no command write to the project.
  const mayBuild = !isSimulated && groups.some(({ group }) => mayBuildProject(group));
  // The message about a missing server says how to install it.
  const checked = mayBuild ? [] : groups.filter(({ group }) => !(lacksServer && group.requires));
  const problems = checked.flatMap(({ group, path }) =>
    listScripts(group).flatMap(({ keys, text }, index) => {
      const isOwnFolderEmpty = index === 0 && group.files === undefined;
      return listCommandInputs(text).flatMap((input) => {
        const at = [...path, ...keys];
        if (isInOwnFolder(input))
          return isOwnFolderEmpty && !input.mayBeCreated ? describeOwnFile(place, input, at) : [];
        return (input.mayBeCreated && !isSimulated ? undefined : findProblem(place, input, at)) ?? [];
      });
    }),
  );
  return mergeByPath([...problems, ...listPortProblems(place, isSimulated)]);
}

function mayBuildProject({ install = '', migrate = [] }: MemberGroupSection): boolean {
  const builds = (text: string) => text.includes('{folder}') && MAY_BUILD.test(text);
  return install.includes('{folder}') || [migrate].flat().some(builds);
}

/** Returns a group's shell commands in the order in which they run. */
function listScripts({ install, migrate, command }: MemberGroupSection) {
  return Object.entries({ install, migrate, command }).flatMap(([key, value]) => {
    if (Array.isArray(value)) return value.map((text, i) => ({ keys: [key, i], text }));
    return value === undefined ? [] : { keys: [key], text: value };
  });
}

const isRelative = (name: string) => !name.startsWith('{folder}') && !isAbsolute(name);

function isInOwnFolder({ kind, name, directory }: CommandInput): boolean {
  return (
    directory === '' && isRelative(name) && !/^\.\.|^\.\/?$/.test(name) && (kind !== 'program' || name.includes('/'))
  );
}

function findProblem(
  place: SetupPlace,
  { kind, name, directory }: CommandInput,
  path: SetupProblem['path'],
): SetupProblem | undefined {
  if (kind === 'program' && !name.includes('/')) return findProgramProblem(place, name, path);
  if (isRelative(name) && !directory) return undefined;
  const written = isRelative(name) ? join(directory!, name) : name;
  // A simulated machine has other absolute paths than this one.
  if (!written.startsWith('{folder}')) return undefined;
  const relativePath = `.${written.slice('{folder}'.length)}`;
  const file = resolve(place.folder, relativePath);
  if (existsSync(file)) {
    const why = kind === 'program' ? whyNotRunnable(file, { PATH: memberSearchPath(place) }) : undefined;
    return why === undefined ? undefined : { path, message: `${relativePath} ${why}` };
  }
  if (globSync(relativePath, { cwd: place.folder, onlyFiles: false }).length > 0) return undefined;
  // The missing folder has been reported for its `cd`.
  if (isRelative(name) && !existsSync(directory!.replace('{folder}', () => place.folder))) return undefined;
  const similar = existsSync(dirname(file)) ? didYouMean(basename(file), readdirSync(dirname(file))) : undefined;
  return {
    path,
    message: `${relativePath} does not exist`,
    expected: `a ${kind} of your project. Build it beforehand if necessary`,
    ...(similar && { nearest: similar }),
  };
}

function findProgramProblem(place: SetupPlace, program: string, path: SetupProblem['path']): SetupProblem | undefined {
  const why = whyNotRunnable(program, { PATH: memberSearchPath(place) });
  if (why === undefined) return undefined;
  if (why !== NOT_ON_PATH) return { path, message: `${program} ${why}` };
  const patterns = USUAL_PROGRAM_FOLDERS.map((folder) => `${folder}/${convertPathToPattern(program)}`);
  const [found] = globSync(patterns, { cwd: place.folder, dot: true });
  const better = found && `"path: [./${dirname(found)}]", which has ${program}`;
  const [missing] = listMissingFolders(place);
  if (missing !== undefined)
    return { ...missing, expected: better ?? `a folder that has ${program}, which was not found` };
  const expected = better ?? 'an installed program, with its folder under "path" if it is not on PATH';
  return { path, message: `"${program}" ${why}`, expected };
}

/** Returns the entries of `path` that name no folder. They do no harm if the programs are found elsewhere. */
function listMissingFolders({ members, folder }: SetupPlace): SetupProblem[] {
  // A group with `requires` may list the folders of several distributions.
  const own = listMemberGroups(members).filter(({ group }) => group.requires === undefined);
  return own.flatMap(({ group, path }) =>
    (group.path ?? []).flatMap((entry, index) =>
      findPathFolders(entry, folder).length > 0
        ? []
        : { path: [...path, 'path', index], message: `${entry} does not exist` },
    ),
  );
}

function describeOwnFile({ folder }: SetupPlace, { name }: CommandInput, path: SetupProblem['path']): SetupProblem {
  const file = existsSync(resolve(folder, name)) ? name : 'PATH';
  return {
    path,
    message: `${name} is not in the member's own folder, which is empty at first`,
    expected: `${join('{folder}', file)}, or "cd {folder} &&" before the command`,
  };
}

/** A line gets one error. */
function mergeByPath(problems: readonly SetupProblem[]): SetupProblem[] {
  return [...Map.groupBy(problems, ({ path }) => path.join('\n')).values()].map((all) => ({
    ...all[0],
    message: joinWithAnd([...new Set(all.map(({ message }) => message))]),
  }));
}
