/** Decides where a project finds its system file, so that it still does when only its repository is checked out. */

import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { listScenarioFolder } from '../../../app/scenario-files.js';
import { UsageError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { CHECKER_PATH_PATTERN } from '../../../scenario/system-file/schema.js';
import { openSystemSource } from '../../../scenario/system-file/source.js';
import { findFolderContaining, findUpward } from '../../../support/package-root.js';
import { findSources, kindOfPath } from '../../../support/user-code/source-files.js';
import type { System } from '../../../system/system.js';
import { readManifest } from '../manifest.js';
import type { Starter } from '../starter.js';

export interface SystemLocation {
  /** The system file and its specification, relative to the project. */
  path: string;
  specification: string | undefined;
  copies: Starter['files'];
  notes: string[];
}

const COPY_FOLDER = 'spec';

const isWithin = (path: string, folder: string) => relative(folder, path).split(sep)[0] !== '..';

/** Throws UsageError if the project has a copy of another version. */
export function locateSystemFile(system: System, folder: string): SystemLocation {
  const file = system.file!;
  const document = openSystemSource(file).value;
  const { specification } = document;
  const page = typeof specification === 'string' ? resolve(dirname(file), specification) : undefined;
  const inPlace = { path: relative(folder, file), specification: page && relative(folder, page), copies: {} };
  if (travelsWithProject(file, resolve(folder))) return { ...inPlace, notes: [] };
  if (system.program !== undefined && !Object.values(SYSTEMS).some(({ program }) => program === system.program))
    return {
      ...inPlace,
      notes: [`${inPlace.path} contains the reference node, so it was not copied. Your CI must find it at that path.`],
    };

  const scenarios = listScenarioFolder(system).map((path) => resolve(path));
  const originals = [...new Set([file, ...(page ? [page] : []), ...listCodeFiles(file, document), ...scenarios])];
  let root = dirname(file);
  while (!originals.every((one) => isWithin(one, root))) root = dirname(root);
  const toCopy = (original: string) => join(COPY_FOLDER, relative(root, original));
  const copies = Object.fromEntries(originals.map((one) => [toCopy(one), readFileSync(one)]));
  rejectOtherVersion(copies, folder);
  // The nearest package.json says whether a .js file is an ES module.
  const manifest = originals.some((one) => /\.[jt]s$/.test(one)) && findUpward('package.json', dirname(file));
  const { type = 'commonjs' } = (manifest && readManifest(manifest)) || {};
  return {
    path: toCopy(file),
    specification: page && toCopy(page),
    copies: { ...(manifest !== false && { [`${COPY_FOLDER}/package.json`]: `{ "type": "${type}" }\n` }), ...copies },
    notes: [
      `${COPY_FOLDER}/ is a copy of the suite, without its reference node. To update it, delete it and repeat this command.`,
    ],
  };
}

/** Whether the file is in the project's repository, or in a package that the project installs. */
function travelsWithProject(file: string, folder: string): boolean {
  const [, installedIn, name] = /^(.*?)\/node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(file) ?? [];
  const top = findFolderContaining('.git', folder) ?? folder;
  if (installedIn === undefined || !isWithin(installedIn, top)) return isWithin(file, top);
  const { dependencies, devDependencies } = readManifest(join(folder, 'package.json')) ?? {};
  return installedIn === folder && Object.hasOwn({ ...dependencies, ...devDependencies }, name);
}

/** Lists the files that loading the system runs. Those that the commands of its nodes name are not followed. */
function listCodeFiles(file: string, document: Record<string, unknown>): string[] {
  const beside = (name: string) => resolve(dirname(file), name);
  const nodes = [document, ...Object.values(document.mutants ?? {})].flatMap((one) => one.node?.command ?? []);
  const programs = nodes
    .flatMap((word: string) => [word, ...word.split(/\s+/)].map(beside))
    .filter((path) => kindOfPath(path) === 'file');
  const checks = ((document.checks ?? []) as unknown[]).flatMap((one) =>
    typeof one === 'string' ? one : Object.keys(one as object),
  );
  const checkers = [...checks, String(document.model)]
    .filter((name) => new RegExp(CHECKER_PATH_PATTERN).test(name))
    .map(beside);
  const realFolder = realpathSync(dirname(file));
  return [...(/\.ya?ml$/i.test(file) ? [] : [file]), ...checkers]
    .flatMap((main) => [...findSources(main, undefined, programs).values()])
    .map((path) => beside(relative(realFolder, path)))
    .filter((path) => !/\btsconfig[\w.-]*\.json$/.test(path));
}

/** The types would otherwise describe one version, and the suite test another. */
function rejectOtherVersion(copies: Readonly<Record<string, Buffer>>, folder: string): void {
  for (const [path, content] of Object.entries(copies)) {
    const existing = join(folder, path);
    if (existsSync(existing) && !(kindOfPath(existing) === 'file' && readFileSync(existing).equals(content)))
      throw new UsageError(
        `${existing} differs from the file that would be copied there. Move ${join(folder, COPY_FOLDER)} away, and repeat this command.`,
      );
  }
}
