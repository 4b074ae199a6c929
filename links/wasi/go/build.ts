import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { GoRunCommand } from '../../../src/support/processes/go-command.js';
import { describeSources, type GoPackage, isOwnPackage, listPackages } from './packages.js';
import { SOURCES_SECTION } from './sources.js';
import {
  cacheFolderOf,
  createAtomically,
  ensureSupportedRelease,
  GoBuildError,
  type GoToolchain,
  installOverlay,
  refuseToolchain,
  runGo,
  shortDigestOf,
} from './toolchain.js';

const WASI_TARGET = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };
const UNSUPPORTED_FLAG = /^-(race|msan|asan|overlay|exec|buildmode)(=|$)/;
/** Go trims its own cache after the same time. */
const MAX_CACHE_AGE_MS = 5 * 24 * 3600e3;

/**
 * Compiles a program for the simulator, and returns the module. `native` are the packages of its native build. The current
 * directory must be the command's. Throws GoBuildError.
 */
export function buildGoModule(command: GoRunCommand, toolchain: GoToolchain, native: readonly GoPackage[]): Buffer {
  ensureSupportedRelease(toolchain);
  ensureBuildable(command, native);
  const { overlay, root } = installOverlay(toolchain);
  const go = join(root, 'bin', 'go');
  const variables = { ...WASI_TARGET, GOROOT: root, GOTOOLCHAIN: 'local' };
  // Without paths and commit IDs, the same sources give the same module on every machine.
  const flags = [...command.flags, ...addTags(command, toolchain, native), '-trimpath', '-buildvcs=false'];
  const args = [...flags, '-overlay', overlay, ...command.targets];
  const packages = listPackages(go, args, variables);

  const folder = join(cacheFolderOf(toolchain), 'modules');
  mkdirSync(folder, { recursive: true });
  const cached = join(folder, shortDigestOf([process.cwd(), args]));
  let module!: Buffer;
  createAtomically(cached, (output) => {
    try {
      // Go does not link again if its output is up to date.
      if (existsSync(cached)) copyFileSync(cached, output);
      runGo(go, ['build', '-o', output, ...args], variables);
      module = readFileSync(output);
    } catch (error) {
      rmSync(output, { force: true });
      throw error instanceof GoBuildError ? explainFailure(error, toolchain, native, packages) : error;
    }
  });
  trimCache(folder);
  trimCache(join(cacheFolderOf(toolchain), 'overlays'));
  // The link would take every line for a library's, and stall the standard library.
  if (packages.length === 0) throw new GoBuildError('go list cannot list its packages.');
  const sources = describeSources(packages, toolchain);
  return Buffer.concat([module, encodeCustomSection(SOURCES_SECTION, JSON.stringify(sources))]);
}

function ensureBuildable({ flags, targets }: GoRunCommand, native: readonly GoPackage[]): void {
  const flag = flags.find((candidate) => UNSUPPORTED_FLAG.test(candidate));
  if (flag !== undefined)
    throw new GoBuildError(`a program for the simulator cannot be built with ${flag}. Remove it.`);
  if (targets[0]!.includes('@'))
    throw new GoBuildError(`${targets[0]} names a version. Run the program from a copy of its source instead.`);
  const library = native.find(({ DepOnly, Name, Error: error }) => !DepOnly && !error && Name !== 'main');
  if (library !== undefined)
    throw new GoBuildError(`${library.ImportPath} is not a main package. Name the folder that has func main.`);
}

/** Before version 1.9.4, logrus compiles for wasip1 only with this tag. The last -tags replaces all earlier ones. */
function addTags({ flags }: GoRunCommand, { GOFLAGS }: GoToolchain, native: readonly GoPackage[]): string[] {
  if (!native.some(({ ImportPath }) => ImportPath === 'github.com/sirupsen/logrus')) return [];
  const given = [...GOFLAGS.split(' '), ...flags].findLast((flag) => flag.startsWith('-tags=')) ?? '-tags=';
  return [`${given.replaceAll(' ', ',')},appengine`];
}

/** Finds out whether the fault lies with the overlay, with WebAssembly's limits or with the program. */
function explainFailure(
  failure: GoBuildError,
  toolchain: GoToolchain,
  native: readonly GoPackage[],
  wasi: readonly GoPackage[],
): GoBuildError {
  const output = failure.message.replace(/^.*\n/, '');
  const names = Array.from(output.matchAll(/^# (\S+)/gm), ([, name]) => name);
  const failed = wasi.filter(({ ImportPath, Error: error }) => error !== undefined || names.includes(ImportPath));
  if (failed.some(({ Standard, Error: error }) => Standard && !error))
    return refuseToolchain(toolchain, `it does not compile with the changes.\n${output}`);
  const nativeOf = (one: GoPackage) => native.find(({ ImportPath }) => ImportPath === one.ImportPath);
  const cgo = failed.map(nativeOf).find((one) => one?.CgoFiles !== undefined);
  if (cgo !== undefined)
    return new GoBuildError(
      `${cgo.ImportPath} uses cgo in ${cgo.CgoFiles![0]}, and C code cannot run in the simulator. Replace it with pure Go.`,
    );
  // A published dependency compiles natively. So may the user's own package, if it has other files or system calls there.
  const isPortingProblem = (one: GoPackage) =>
    !isOwnPackage(one) || String(one.GoFiles) !== String(nativeOf(one)?.GoFiles) || /\b(syscall|unix)\./.test(output);
  if (native.length === 0 || native.some((one) => one.Error) || !failed.some(isPortingProblem))
    return new GoBuildError(`it does not compile.\n${output}`, { cause: 'source' });
  return new GoBuildError(
    `it does not compile for WebAssembly (GOOS=wasip1).\n${output}\n` +
      'WebAssembly has no memory maps, file locks, cgo or raw system calls. Replace such code, or give it an alternative ' +
      'in a file that begins with "//go:build wasip1".',
  );
}

function trimCache(folder: string): void {
  for (const path of readdirSync(folder).map((name) => join(folder, name))) {
    const modifiedAt = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (modifiedAt < Date.now() - MAX_CACHE_AGE_MS) rmSync(path, { recursive: true, force: true });
  }
}

/** A custom section has the ID 0, a size, a name and its contents. It may follow all other sections. */
function encodeCustomSection(name: string, text: string): Buffer {
  const contents = Buffer.concat([Buffer.from([name.length]), Buffer.from(name + text)]);
  const size = [0, 7, 14, 21, 28].map((shift) => ((contents.length >>> shift) & 127) | (shift < 28 ? 128 : 0));
  return Buffer.concat([Buffer.from([0, ...size]), contents]);
}
