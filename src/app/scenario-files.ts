import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { SYSTEMS } from '../banks/registry.js';
import { searchHostOf } from '../run/host-traits.js';
import { systemReference } from '../run/open-system.js';
import { hasEdgeScenarios } from '../scenario/edges/derive-edges.js';
import type { Scenario } from '../scenario/scenario.js';
import { formatScenarioYaml } from '../scenario/yaml/writer.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { joinScenarioPath, splitScenarioPath } from '../support/scenario-path.js';
import type { System } from '../system/system.js';
import { type EdgeRequest, findEdgeFiles, listBundledEdgeNames, listEdgeFiles, saveEdgeFile } from './edge-files.js';
import { createOutputDirectory, writeOutputFile } from './reports/output-paths.js';
import { UsageError, unknownValueError } from './usage-error.js';

const BUNDLED_SCENARIOS = join(PACKAGE_ROOT, 'scenarios');

interface ScenarioLookup {
  /** Further names that an error may suggest. */
  otherNames?: readonly string[];
  /** The system of `--system`, whose edge scenarios have names too. */
  system?: System | undefined;
  /** Says where edge scenarios are saved. Without it, the name of a system stands only for its files. */
  request?: EdgeRequest | undefined;
}

/**
 * Expands command-line arguments to scenario files. An argument can be a file, a directory (searched recursively), a
 * glob such as `tests/*.yaml`, or a bundled name: `reference-contention`, `mutex-ledger/reference-contention` or
 * `mutex-ledger`. Throws UsageError if an argument matches nothing. An edge scenario is saved first.
 */
export function resolveScenarioFiles(args: readonly string[], lookup: ScenarioLookup = {}): string[] {
  return args.flatMap((arg) => {
    if (existsSync(arg)) return statSync(arg).isDirectory() ? scenarioFilesIn(arg, arg) : [arg];
    const { file, combination } = splitScenarioPath(arg);
    if (combination !== undefined)
      return resolveScenarioFiles([file], lookup).map((found) => joinScenarioPath(found, combination));
    if (/[*?{[]/.test(arg)) {
      const found = globSync(arg, { expandDirectories: false, absolute: isAbsolute(arg) }).sort();
      if (found.length === 0) throw new UsageError(`no file matches the pattern ${arg}.`);
      return found;
    }
    const edges = findEdgeFiles(arg, lookup.system, lookup.request ?? {});
    if (edges.length > 1)
      throw ambiguousNameError(
        arg,
        edges.map((edge) => `${edge.system}/${edge.name}`),
      );
    return edges.length === 1 ? [saveEdgeFile(edges[0])] : resolveBundled(arg, lookup);
  });
}

/** Returns the bundled scenarios of a system, regardless of the current directory. */
export function bundledScenarioFiles(system: string): string[] {
  return scenarioFilesIn(join(BUNDLED_SCENARIOS, system), system);
}

/** Returns the reference scenarios, and those that test what a node should do but need not. */
export function conformanceScenarioFiles(system: string): string[] {
  return bundledScenarioFiles(system).filter((file) => /^(reference|should)-/.test(basename(file)));
}

/** Whether a file is named like a bank's tests of exact replies, peers or a `should`. */
export function isDetailFile(file: string): boolean {
  return /^(reference-(must|peer)|should)-/.test(basename(file));
}

/** Returns the scenarios that a system file inherits, except those that one of its own replaces by name, or that do not suit it. */
export function inheritedScenarioFiles(system: System): string[] {
  if (system.inheritsScenariosOf === undefined) return [];
  const own = new Set(scenarioFilesOf(system).map((file) => basename(file)));
  const { operations = {} } = SYSTEMS[system.inheritsScenariosOf] ?? {};
  // The scenarios for details spell out the requests and replies of the specification.
  const redefinesOperation = Object.entries(operations).some(([name, one]) => system.operations[name] !== one);
  return conformanceScenarioFiles(system.inheritsScenariosOf).filter((file) => {
    const name = basename(file);
    const lacksPeer = system.peers === undefined && name.includes('-peer-');
    return !own.has(name) && !lacksPeer && !(redefinesOperation && isDetailFile(name));
  });
}

/** Whether `conform` derives scenarios from the system's file. Nodes have cheap runs, so their search does that work. */
export function hasDerivedSuite(system: System): boolean {
  return searchHostOf(system, true).hasCostlyRuns;
}

function scenarioFolderOf({ file, scenarios = 'scenarios' }: System): string {
  return relative('', resolve(dirname(file!), scenarios)) || '.';
}

const isFolder = (path: string) => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** Returns the files in the scenario folder of a system file, which need not exist. */
export function listScenarioFolder(system: System): string[] {
  const folder = scenarioFolderOf(system);
  return isFolder(folder) ? findYamlFiles(folder).filter((found) => resolve(found) !== system.file) : [];
}

/** Returns a system's own scenario files. Throws UsageError if there are none, and `conform` has no others for it. */
export function scenarioFilesOf(system: System): string[] {
  const { name, file } = system;
  if (file === undefined) return bundledScenarioFiles(name);
  const files = listScenarioFolder(system);
  const hasOthers = system.inheritsScenariosOf !== undefined || hasEdgeScenarios(system) || hasDerivedSuite(system);
  if (files.length > 0 || hasOthers) return files;
  const folder = scenarioFolderOf(system);
  if (isFolder(folder)) throw emptyFolderError(folder);
  throw new UsageError(
    `${name} has no scenarios, because there is no folder ${folder}. Create it, and put scenarios with "system: ${systemReference(system, folder)}" in it.`,
  );
}

/**
 * Saves a generated scenario in the output directory, so that printed commands can name it. Its name depends on its text,
 * so other scenarios do not replace it. Returns its path. Throws UsageError.
 */
export function saveGeneratedScenario(out: string, prefix: string, text: string): string {
  createOutputDirectory(out);
  const file = join(out, `${prefix}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}.yaml`);
  writeOutputFile('--out', file, text);
  return file;
}

/** Saves a scenario that has no file, as `saveGeneratedScenario` does. */
export function saveScenarioDocument(scenario: Scenario, out: string, prefix: string): string {
  return saveGeneratedScenario(out, prefix, formatScenarioFor(scenario, out));
}

/** Formats a scenario as the text of a file in `folder`. */
export function formatScenarioFor(
  { source, definition }: Scenario,
  folder: string,
  comment: readonly string[] = [],
): string {
  return formatScenarioYaml({ ...(source as object), system: systemReference(definition, folder) }, comment);
}

/** A saved edge scenario must not pass for one of the user's, which would replace the one that is derived next time. */
function findYamlFiles(folder: string): string[] {
  const ignore = ['**/node_modules/**', '**/runs/edges/**'];
  const names = globSync('**/*.{yaml,yml}', { cwd: folder, caseSensitiveMatch: false, ignore });
  return names.sort().map((name) => join(folder, name));
}

function scenarioFilesIn(folder: string, displayName: string): string[] {
  const found = findYamlFiles(folder);
  if (found.length === 0) throw emptyFolderError(displayName);
  return found;
}

function emptyFolderError(folder: string): UsageError {
  return new UsageError(`${folder} contains no scenarios (files that end in .yaml or .yml).`);
}

/** An argument with a file extension is returned unchanged, so that the scenario loader reports the missing file. */
function resolveBundled(arg: string, { otherNames = [], system, request }: ScenarioLookup): string[] {
  if (/\.\w+$/.test(arg)) return [arg];
  if (/^[\w-]+$/.test(arg) && existsSync(join(BUNDLED_SCENARIOS, arg))) {
    const hasEdges = request !== undefined && Object.hasOwn(SYSTEMS, arg);
    const edges = hasEdges ? listEdgeFiles(system ?? SYSTEMS[arg], request) : [];
    return [...bundledScenarioFiles(arg), ...edges.map(saveEdgeFile)];
  }
  const all = globSync('*/*.yaml', { cwd: BUNDLED_SCENARIOS }).sort();
  const matches = all.filter((file) => file === `${arg}.yaml` || file.endsWith(`/${arg}.yaml`));
  // Scripts rely on short names that the generic bank shares with one other system.
  const preferred = matches.length === 2 ? matches.filter((file) => !file.startsWith('bank/')) : matches;
  if (preferred.length === 1) return [relative('', join(BUNDLED_SCENARIOS, preferred[0]!))];
  if (matches.length > 1)
    throw ambiguousNameError(
      arg,
      matches.map((file) => file.replace('.yaml', '')),
    );
  const names = [...all.map((file) => file.replace('.yaml', '')), ...listBundledEdgeNames()];
  const ownEdges = system === undefined ? [] : listEdgeFiles(system).map(({ name }) => name);
  const shortNames = names.map((name) => name.split('/')[1]!);
  throw unknownValueError('scenario', arg, [...otherNames, ...ownEdges, ...names, ...shortNames]);
}

function ambiguousNameError(name: string, choices: readonly string[]): UsageError {
  return new UsageError(`the scenario name ${name} is ambiguous. Use one of: ${choices.join(', ')}.`);
}
