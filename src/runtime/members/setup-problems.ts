import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { convertPathToPattern, globSync } from 'tinyglobby';
import { groupByKey } from '../../support/collections.js';
import { didYouMean } from '../../support/did-you-mean.js';
import { joinWithAnd } from '../../support/format-text.js';
import { NOT_ON_PATH, whyNotRunnable } from '../hosts/process/executable-check.js';
import { listMemberGroups, type MemberGroupSection, type SetupPlace, type SetupProblem } from './api/members.js';
import { type CommandInput, listCommandInputs } from './command-inputs.js';
import { listPortProblems } from './port-problems.js';
import { findMissingServer, findPathFolders, memberSearchPath } from './requirements.js';

/** Finds the programs, files and folders that a system file names but this machine lacks, before any server is installed. */

/** A command with such a word may create what a later one needs. That only ever turns a check off. */
const MAY_CREATE = /\b(?:build|make|install|compile|package|sync|tsc|g?cc|mvnw?|gradlew?|cp|ln|mv|mkdir|tar|tee)\b|>/;
const USUAL_PROGRAM_FOLDERS = ['{,*/}{.venv,venv}/bin', 'bin', '{,*/}node_modules/.bin'];

export function listSetupProblems(place: SetupPlace, isSimulated: boolean): SetupProblem[] {
  const groups = listMemberGroups(place.members);
  const lacksServer = findMissingServer(place) !== undefined;
  // The simulator lets no command write to the project.
  const mayBuild =
    !isSimulated &&
    groups.some(({ group }) =>
      listScripts(group).some(({ text }) => text.includes('{folder}') && MAY_CREATE.test(text)),
    );
  // The message about a missing server says how to install it.
  const checked = mayBuild ? [] : groups.filter(({ group }) => !(lacksServer && group.requires));
  const problems = checked.flatMap(({ group, path }) =>
    listScripts(group).flatMap(({ keys, text }) =>
      listCommandInputs(text).flatMap((input) => findProblem(place, group, input, [...path, ...keys]) ?? []),
    ),
  );
  return mergeByPath([...problems, ...listPortProblems(place, isSimulated)]);
}

function listScripts({ install, migrate, command }: MemberGroupSection) {
  const steps = Array.isArray(migrate) ? migrate.map((text, i) => ({ keys: ['migrate', i], text })) : [];
  const single = Object.entries({ install, migrate, command }).flatMap(([key, text]) =>
    typeof text === 'string' ? { keys: [key], text } : [],
  );
  return [...steps, ...single];
}

function findProblem(
  place: SetupPlace,
  group: MemberGroupSection,
  { kind, name, directory }: CommandInput,
  path: SetupProblem['path'],
): SetupProblem | undefined {
  if (kind === 'program' && !name.includes('/')) return findProgramProblem(place, name, path);
  const isRelative = !name.startsWith('{folder}') && !isAbsolute(name);
  if (isRelative && directory === '') return findOwnFolderProblem(place, group, name, path);
  if (isRelative && directory === undefined) return undefined;
  const written = isRelative ? join(directory!, name) : name;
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
  if (isRelative && !existsSync(directory!.replace('{folder}', () => place.folder))) return undefined;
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
  if (missing !== undefined) return { ...missing, expected: better ?? `a folder that has ${program}` };
  const expected = better ?? 'an installed program, with its folder under "path" if it is not on PATH';
  return { path, message: `"${program}" ${why}`, expected };
}

/** Returns the entries of `path` that name no folder. They do no harm if the programs are found elsewhere. */
export function listMissingFolders({ members, folder }: SetupPlace): SetupProblem[] {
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

/** A member starts in a folder of its own, which is empty unless the group fills it. */
function findOwnFolderProblem(
  { folder }: SetupPlace,
  group: MemberGroupSection,
  name: string,
  path: SetupProblem['path'],
): SetupProblem | undefined {
  const isFilled =
    (group.install ?? group.files) !== undefined || listScripts(group).some(({ text }) => MAY_CREATE.test(text));
  if (isFilled || name === '.' || !existsSync(resolve(folder, name))) return undefined;
  return {
    path,
    message: `${name} is not in the member's own folder, which is empty at first`,
    expected: `${join('{folder}', name)}, or "cd {folder} &&" before the command`,
  };
}

/** A line gets one error. */
function mergeByPath(problems: readonly SetupProblem[]): SetupProblem[] {
  return [...groupByKey(problems, ({ path }) => path.join('\n')).values()].map((all) => ({
    ...all[0],
    message: joinWithAnd([...new Set(all.map(({ message }) => message))]),
  }));
}
