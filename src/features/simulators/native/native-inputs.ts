import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { basename, delimiter, join, resolve } from 'node:path';
import type { Header } from '../../../history/header.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { locateExecutable } from '../../../support/executable-check.js';
import { inheritForMember, inheritForNode, pickVariables } from '../../../support/inherited-variables.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { findFolderSources, findPythonModuleSources, findSources, kindOfPath } from '../../../support/source-files.js';
import { listMemberGroups, type MembersPlan } from '../../clusters/adapter/api/members.js';
import { memberSearchPath } from '../../clusters/members/requirements.js';
import { membersOf } from '../../clusters/members/section.js';
import { listMemberPrograms } from '../../clusters/simulated/programs.js';
import { digestExecutable, holdsCode, identifyNativeRun } from './identity.js';
import { findNativeProgram, type NativeProgram } from './program.js';
import { selectPassedVariables } from './settings.js';

/**
 * Describes what a native run depends on besides its seed, so that a replay can tell a changed program from a changed
 * environment. Histories are shared, so whatever may hold a secret contributes only one byte of its digest. That byte
 * shows 255 of 256 changes, and cannot confirm a guess, because one in 256 of all values has it.
 */

/** The files and folders that a command names, and its other text. */
interface ProgramInputs {
  paths: string[];
  text: string;
}

/** Another build of one of these is a change of the machine, and fixes no bug of the user. */
const INTERPRETER = /^(node(js)?|deno|bun|python|pypy|ruby|perl|php|java|dotnet|env|(ba|da)?sh)[\d.]*$/;
const DEPENDENCY_FILES = [
  'package-lock.json',
  'pnpm-lock.yaml',
  'yarn.lock',
  'requirements.txt',
  'uv.lock',
  'poetry.lock',
];

/** The files of each named path. Following imports is too slow to repeat in every run. */
const sourceLists = new Map<string, { files: string[]; stamp: string }>();

export function describeNativeInputs(
  scenario: Scenario,
  nodeCommands: readonly (readonly string[])[],
): NonNullable<Header['native']> {
  const plan = membersOf(scenario);
  const memberPrograms = plan ? listPrograms(plan) : [];
  const inputs = plan
    ? [findMemberInputs(plan, scenario.config)]
    : nodeCommands.map((command) => findNodeInputs(findNativeProgram(command)));
  const parts = [...digestFiles(memberPrograms, inputs), ...inputs.map(({ text }) => digestToByte(text))];
  const listed = plan
    ? plan.members.inheritEnv
    : scenario.nodes.flatMap(({ run }) => ('command' in run && run.inheritEnv) || []);
  const inherited = (plan ? inheritForMember : inheritForNode)(listed);
  const passed = {
    ...selectPassedVariables(inherited),
    ...pickVariables(inherited, listed),
  };
  return {
    ...identifyNativeRun([...nodeCommands, ...memberPrograms]),
    sources: digestParts(parts),
    variables: Object.entries(passed)
      .map(([name, value]) => `${encodeURIComponent(name)} ${digestToByte(`${name}=${value}`)}`)
      .sort(),
  };
}

/** Returns the user's own files among those that the scenario's programs consist of. It builds nothing. */
export function listProgramSources(scenario: Scenario): string[] {
  const { nodes, config } = scenario;
  const members = membersOf(scenario);
  const inputs = members
    ? [findMemberInputs(members, config)]
    : nodes.flatMap(({ run }) =>
        'command' in run ? findNodeInputs({ argv: [...run.command], cwd: process.cwd() }) : [],
      );
  return listFiles(inputs.flatMap(({ paths }) => paths));
}

function listFiles(paths: readonly string[]): string[] {
  const own = [...new Set(paths)].filter((path) => kindOfPath(path) === 'folder' || !INTERPRETER.test(basename(path)));
  return [...new Set(own.flatMap(listSources))];
}

function listPrograms(plan: MembersPlan): string[][] {
  return [[process.execPath], ...listMemberPrograms(plan)];
}

function digestFiles(memberPrograms: string[][], inputs: ProgramInputs[]): (string | undefined)[] {
  return listFiles([...memberPrograms.flat(), ...inputs.flatMap((input) => input.paths)]).map((file) =>
    holdsCode(file) ? digestExecutable(file) : digestToByte(digestExecutable(file) ?? ''),
  );
}

function digestParts(parts: (string | undefined)[]): string {
  return createHash('sha256')
    .update([...new Set(parts)].sort().join())
    .digest('hex');
}

function digestToByte(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 2);
}

function findNodeInputs({ argv, cwd }: Pick<NativeProgram, 'argv' | 'cwd'>): ProgramInputs {
  const words = argv.flatMap((word) => word.split(delimiter)).filter(Boolean);
  const isPath = (word: string) => kindOfPath(resolve(cwd, word)) !== undefined;
  const modules = argv.flatMap((word, i) => (argv[i - 1] === '-m' ? [...findPythonModuleSources(word).values()] : []));
  // A folder elsewhere, such as /tmp, is more likely a place for data.
  const paths = words
    .map((word) => resolve(cwd, word))
    .filter((path) => kindOfPath(path) === 'file' || path.startsWith(cwd));
  return { paths: [...paths, ...modules], text: words.filter((word) => !isPath(word)).join(' ') };
}

function findMemberInputs(plan: MembersPlan, config: Scenario['config']): ProgramInputs {
  const templates = listMemberGroups(plan.members).flatMap(
    ({ group: { command, install = '', migrate = [], env = {}, files = {}, copies = {} } }) => [
      command,
      install,
      ...[migrate].flat(),
      ...Object.values(copies).map(digestExecutable),
      ...[...Object.entries(env), ...Object.entries(files)].flat(),
    ],
  );
  const text = templates
    .join('\n')
    .replace(/\{config\.(\w+)\}/g, (_, key) => `${config[key]}`)
    .replaceAll(`${plan.folder}/`, '{folder}/');
  const own = [...text.matchAll(/\{folder\}([\w./-]*)/g)].map(([, path]) => path!);
  const elsewhere = (text.match(/(?<![\w}./-])\/(?!proc\/|sys\/|dev\/)[\w./-]+/g) ?? []).filter(holdsCode);
  // The main program may be a setting, as in "{config.program} --flag".
  const main = locateExecutable(/[^\s]*/.exec(text)![0], { PATH: memberSearchPath(plan) });
  return {
    paths: [
      ...(plan.adapter === undefined ? [] : [plan.adapter]),
      ...[...own, ...DEPENDENCY_FILES].map((path) => join(plan.folder, path)),
      ...elsewhere,
      ...(main ? [main] : []),
    ],
    text: text.replaceAll(PACKAGE_ROOT, '') + (JSON.stringify(plan.requests) ?? ''),
  };
}

function listSources(path: string): string[] {
  const kind = kindOfPath(path);
  if (kind === undefined) return [];
  const stampOf = (files: string[]) =>
    [path, ...files].map((file) => statSync(file, { throwIfNoEntry: false })?.ctimeMs).join();
  try {
    const known = sourceLists.get(path);
    if (known && known.stamp === stampOf(known.files)) return known.files;
    const files = [...(kind === 'file' ? findSources(path) : findFolderSources(path)).values()];
    sourceLists.set(path, { files, stamp: stampOf(files) });
    return files;
  } catch {
    // If the program needs a file that cannot be read, starting it gives the better message.
    return [];
  }
}
