/**
 * Keeps the result of a ready-made group's `install` in the user's cache. The simulation is deterministic, so its result depends
 * only on the simulator, the machine's settings, the initial files and the host's files. The first three form the key. The link
 * reports the host's files, including missing ones, and an entry is valid only while they are all unchanged.
 *
 * The link does not see `access` or `readlink`, on which a shell script may base a decision, as in `test -r`. The result of a
 * user's own `install` or init script is therefore never kept.
 */
import { hash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join, normalize } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { getOrCreate } from '../../../support/collections.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import {
  fillCacheFolder,
  findCacheRoot,
  ignoreErrors,
  locateCacheFolder,
  pruneCache,
  touchIfIntact,
} from '../../../support/user-cache.js';
import { searchPathFolders } from '../../hosts/process/executable-check.js';
import { EPOCH_SECONDS } from '../../hosts/sim/clock.js';
import { listBounds } from '../../hosts/sim/native/bounds.js';
import { identifyFile } from '../../hosts/sim/native/code/code-sites.js';
import { digestExecutable } from '../../hosts/sim/native/identity.js';
import type { NativeServer } from '../../hosts/sim/native/program.js';
import { holdsShims } from '../../hosts/sim/native/search-path.js';
import { listMachineSettings, SPARE_HOME } from '../../hosts/sim/native/settings.js';
import { listInitialFiles } from '../cluster-layout.js';
import { createCommandProgram, type MemberSetup } from './programs.js';

const KIND = 'install';
const MAX_ENTRIES = 8;
const MAX_ENTRY_BYTES = 128 * 2 ** 20;
/** Some file systems have such coarse times that a second change within this interval may not show. */
const TIME_GRANULARITY_MS = 2000;
/** The machine's settings determine what these folders hold. */
const SIMULATED_PATH = /^\/(run|proc|sys|dev)(\/|$)/;

/** A path of the host that an installation has used. It has no `stamp` if a later change might go unnoticed. */
interface HostInput {
  path: string;
  isOpened: boolean;
  stamp?: string;
}

/** Returns the kept result, or calls `install`, which returns a message if it fails. */
export function keepInstallation<Result>(
  setup: MemberSetup,
  timeout: number,
  install: (observers: NativeServer) => Result | string,
): Result | string {
  const entry = ignoreErrors(() => locateEntry(setup, timeout));
  if (entry === undefined) return install({});
  const { root, folder, home, searched } = entry;
  const kept = ignoreErrors(() => readEntry<Result>(folder));
  if (kept !== undefined) return kept;

  const inputs = new Map<string, HostInput>();
  function record(seen: string, isOpened = true): void {
    const resolved = seen.startsWith('/run/') ? normalize(seen) : seen;
    const isInHome = `${resolved}/`.startsWith(`${SPARE_HOME}/`);
    const path = isInHome ? home + resolved.slice(SPARE_HOME.length) : resolved;
    if (isInHome || !SIMULATED_PATH.test(path))
      getOrCreate(inputs, `${isOpened} ${path}`, () => inspectInput(path, isOpened));
  }
  // The link does not report a failed `execve`, and the dynamic loader tests its file with `access`.
  for (const path of [...searched, '/etc/ld.so.preload']) record(path);
  const result = install({ onCode: record, onLookup: record });
  if (typeof result === 'string' || [...inputs.values()].some(({ stamp }) => stamp === undefined)) return result;
  ignoreErrors(() => {
    const bytes = serialize({ inputs: [...inputs.values()], result });
    if (bytes.length > MAX_ENTRY_BYTES) return;
    rmSync(folder, { recursive: true, force: true });
    pruneCache(root, KIND, MAX_ENTRIES - 1);
    fillCacheFolder(folder, (partial) => writeFileSync(join(partial, KIND), bytes, { mode: 0o600 }));
  });
  return result;
}

/** Returns undefined if the result must not be kept, or if there is no cache. */
function locateEntry(setup: MemberSetup, timeout: number) {
  const { group, scope, machine } = setup;
  const cache = findCacheRoot();
  const hasScript = Object.keys(group.copies ?? {}).some((path) => path.endsWith('.sh'));
  if (cache === undefined || hasScript || !isReadyMade(group.install!)) return undefined;
  // Even the name of an entry is private, because it could confirm a guessed password.
  const root = join(cache, 'installations');
  mkdirSync(root, { recursive: true, mode: 0o700 });
  const { native, server, environment } = createCommandProgram(group.install!, setup, {});
  const {
    program,
    command: [link],
  } = native!;
  const { name: node, host } = scope.member;
  const run = { epoch: EPOCH_SECONDS, ...machine, lostFiles: [], pipes: new Map(), addresses: { [node]: host } };
  const key = [
    [join(PACKAGE_ROOT, 'dist', 'bundle.cjs'), link!].map(digestExecutable),
    [link, process.version, release(), cpus()[0]?.model, timeout, listBounds(), machine],
    listMachineSettings({ ...run, node, program, server, environment }),
    listInitialFiles(group, scope).map(([path, content]) => [path, hash('sha256', content)]),
  ];
  const home = server!.variables!.HOME ?? program.variables.HOME ?? environment.HOME ?? SPARE_HOME;
  // A version manager touches its folder in every new shell. The key has the names of its shims.
  const searched = searchPathFolders(program.variables).filter((path) => !holdsShims(path));
  return { root, folder: locateCacheFolder(root, KIND, key), home, searched };
}

/** The script must be a whole block of a file in groups/. */
function isReadyMade(install: string): boolean {
  const folder = join(PACKAGE_ROOT, 'groups');
  const block = `install: |\n${install.trimEnd().replace(/^(?=.)/gm, '  ')}`;
  return readdirSync(folder).some((name) =>
    readFileSync(join(folder, name), 'utf8')
      .split(/\n+(?=\S)/)
      .includes(block),
  );
}

function readEntry<Result>(folder: string): Result | undefined {
  if (!touchIfIntact(folder)) return undefined;
  const { inputs, result }: { inputs: HostInput[]; result: Result } = deserialize(readFileSync(join(folder, KIND)));
  return inputs.every(({ path, isOpened, stamp }) => inspectInput(path, isOpened).stamp === stamp) ? result : undefined;
}

function inspectInput(path: string, isOpened: boolean): HostInput {
  const input = { path, isOpened };
  // A path that is not UTF-8 has lost bytes.
  if (path.includes('\ufffd')) return input;
  try {
    const stats = statSync(path);
    // A machine hides the time and the size of a folder, so its entries matter only if it is opened.
    if (stats.isDirectory() && !isOpened) return { ...input, stamp: [stats.mode, stats.uid, stats.gid].join(' ') };
    const isStable = (stats.isFile() || stats.isDirectory()) && stats.ctimeMs < Date.now() - TIME_GRANULARITY_MS;
    return isStable ? { ...input, stamp: identifyFile(path, stats) } : input;
  } catch (error) {
    return { ...input, stamp: `${(error as NodeJS.ErrnoException).code}` };
  }
}
