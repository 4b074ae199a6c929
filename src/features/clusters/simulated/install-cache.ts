/**
 * Keeps the results of `install` and `migrate` in the user's cache. Their simulations are deterministic, so a result depends only on
 * the simulator, the machines' settings, their initial disks and the host's files. The first three form the key. The link reports
 * the host's files, including missing ones, and an entry is valid only while a program would see no change in any of them.
 *
 * A migration begins with installed disks, so its key has their `version`, which stands for both their key and their files.
 */
import { hash } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { EPOCH_SECONDS } from '../../../hosts/sim/clock.js';
import {
  fillCacheFolder,
  findCacheRoot,
  ignoreErrors,
  locateCacheFolder,
  pruneCache,
  touchIfIntact,
} from '../../../support/files/user-cache.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import type { LinkCommand } from '../../simulators/lockstep/environment.js';
import { listBounds } from '../../simulators/native/bounds.js';
import { findNativeLink } from '../../simulators/native/build.js';
import { identifyFile } from '../../simulators/native/code/code-sites.js';
import { digestExecutable } from '../../simulators/native/identity.js';
import type { FileUse, NativeServer } from '../../simulators/native/program.js';
import { listMachineSettings, SPARE_HOME } from '../../simulators/native/settings.js';
import { listInitialFiles } from '../members/cluster-layout.js';
import type { MemberSetup } from './programs.js';

const KIND = 'install';
const MAX_ENTRIES = 64;
const MAX_ENTRY_BYTES = 2 ** 28;
const MAX_TOTAL_BYTES = 2 ** 30;
/** Some file systems have such coarse times that a second change within this interval may not show. */
const TIME_GRANULARITY_MS = 2000;
/** The machine's settings determine what these folders hold. */
const SIMULATED_PATH = /^\/(run|proc|sys|dev)(\/|$)/;

/** All that a simulation depends on, apart from the simulator and the host's files. */
export interface Recipe {
  programs: (readonly [MemberSetup, LinkCommand])[];
  /** Anything else, as JSON. */
  details: unknown;
}

export interface Versioned {
  /** Results with the same version are equal. It is missing if the inputs are not all known. */
  version?: string;
}

export type LookupObserver = Pick<NativeServer, 'onLookup'>;

/** A path of the host that a simulation has used. It has no `stamp` if a later change might go unnoticed. */
interface HostInput {
  path: string;
  use: FileUse;
  /** Whether it had changed so shortly before that its times prove nothing. The stamp then covers its contents. */
  wasRecent: boolean;
  stamp: string | undefined;
}

/** Returns the kept result, or calls `simulate`, which returns a message if it fails. Nothing is kept without a recipe. */
export function keepResult<Result extends object>(
  describe: () => Recipe | undefined,
  simulate: (observer: LookupObserver) => Result | string,
): (Result & Versioned) | string {
  const entry = ignoreErrors(() => locateEntry(describe));
  if (entry === undefined) return simulate({});
  const { root, folder, listHostPaths } = entry;
  const kept = ignoreErrors(() => readEntry<Result>(folder));
  if (kept !== undefined) return kept;

  const seen = new Map<string, HostInput>();
  const result = simulate({
    onLookup(reported, use) {
      for (const path of listHostPaths(reported))
        seen.getOrInsertComputed(`${use} ${path}`, () => inspectInput(path, use));
    },
  });
  const inputs = [...seen.values()];
  if (typeof result === 'string' || inputs.some(({ stamp }) => stamp === undefined)) return result;
  const versioned = { ...result, version: hash('sha256', JSON.stringify([folder, inputs])) };
  ignoreErrors(() => {
    const bytes = serialize({ inputs, result: versioned });
    rmSync(folder, { recursive: true, force: true });
    if (bytes.length > MAX_ENTRY_BYTES) return;
    pruneCache(root, KIND, MAX_ENTRIES - 1, MAX_TOTAL_BYTES - bytes.length);
    fillCacheFolder(folder, (partial) => writeFileSync(join(partial, KIND), bytes, { mode: 0o600 }));
  });
  return versioned;
}

/** Returns undefined if the result must not be kept, or if there is no cache. */
function locateEntry(describe: () => Recipe | undefined) {
  const cache = process.env.TOUCHSTONE_DISABLE_INSTALL_CACHE ? undefined : findCacheRoot();
  const recipe = cache === undefined ? undefined : describe();
  if (cache === undefined || recipe === undefined) return undefined;
  // Even the name of an entry is private, because it could confirm a guessed password.
  const root = join(cache, 'installations');
  mkdirSync(root, { recursive: true, mode: 0o700 });
  const link = findNativeLink();
  const key = [
    [join(PACKAGE_ROOT, 'dist', 'bundle.cjs'), link].map(digestExecutable),
    [link, process.version, release(), cpus()[0]?.model, listBounds(), recipe.details],
    recipe.programs.map(([setup, command]) => describeProgram(setup, command)),
  ];
  const homes = new Set(recipe.programs.flatMap(([, command]) => findHostHome(command) ?? []));
  /** The spare home has a link for each entry of the user's. */
  function listHostPaths(path: string): string[] {
    if (`${path}/`.startsWith(`${SPARE_HOME}/`))
      return [...homes].map((home) => `${home}/${path.slice(SPARE_HOME.length)}`);
    return SIMULATED_PATH.test(path) ? [] : [path];
  }
  return { root, folder: locateCacheFolder(root, KIND, key), listHostPaths };
}

function describeProgram(
  { group, scope, epoch = EPOCH_SECONDS }: MemberSetup,
  { native, server, environment }: LinkCommand,
) {
  const { name: node, host } = scope.member;
  const run = { epoch, lostFiles: [], pipes: new Map(), addresses: { [node]: host } };
  return [
    epoch,
    listMachineSettings({ ...run, node, program: native!.program, server, environment }),
    listInitialFiles(group, scope).map(([path, content]) => [path, hash('sha256', content)]),
  ];
}

function findHostHome({ native, server, environment }: LinkCommand): string | undefined {
  const home = server!.variables!.HOME ?? native!.program.variables.HOME ?? environment.HOME;
  return home === undefined || SIMULATED_PATH.test(home) ? undefined : home;
}

function readEntry<Result>(folder: string): (Result & Versioned) | undefined {
  if (!touchIfIntact(folder)) return undefined;
  const { inputs, result }: { inputs: HostInput[]; result: Result & Versioned } = deserialize(
    readFileSync(join(folder, KIND)),
  );
  const isUnchanged = ({ path, use, wasRecent, stamp }: HostInput) => readStamp(path, use, wasRecent) === stamp;
  return inputs.every(isUnchanged) ? result : undefined;
}

function inspectInput(path: string, use: FileUse): HostInput {
  const stats = ignoreErrors(() => lstatSync(path, { throwIfNoEntry: false }));
  const wasRecent = stats !== undefined && stats.ctimeMs >= Date.now() - TIME_GRANULARITY_MS;
  return { path, use, wasRecent, stamp: readStamp(path, use, wasRecent) };
}

/** Describes what a program can learn about a path. */
function readStamp(path: string, use: FileUse, wasRecent: boolean): string | undefined {
  // A path that is not UTF-8 has lost bytes.
  if (path.includes('\ufffd')) return undefined;
  try {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return 'ENOENT';
    // Only the time of the last change shows that attributes differ.
    if (use === 'attributes') return wasRecent ? undefined : identifyFile(path, stats);
    const status = [stats.mode, stats.uid, stats.gid];
    // A machine hides the times of anything but a file, and the size of a folder.
    if (stats.isDirectory()) return [...status, use === 'list' && digestListing(path)].join(' ');
    if (stats.isSymbolicLink()) return [...status, readlinkSync(path, 'hex')].join(' ');
    if (!stats.isFile()) return undefined;
    return [...status, identifyFile('', stats), wasRecent && hash('sha256', readFileSync(path))].join(' ');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOTDIR' || code === 'ENAMETOOLONG' || (code === 'EACCES' && !wasRecent) ? code : undefined;
  }
}

function digestListing(folder: string): string {
  const entries = readdirSync(folder, { withFileTypes: true, encoding: 'latin1' });
  const lines = entries.map((entry) =>
    [entry.name, entry.isFile(), entry.isDirectory(), entry.isSymbolicLink()].join(),
  );
  return hash('sha256', lines.sort().join('/'));
}
