import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import type { GoRunCommand } from '../../../src/hosts/sim/lockstep/wasi/go-command.js';
import { describeSources, type GoPackage, listPackages } from './packages.js';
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
      throw error instanceof GoBuildError ? explainFailure(error, command, toolchain, native) : error;
    }
  });
  trimCache(folder);
  const sources = describeSources(listPackages(go, args, variables), toolchain);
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

/** Finds out whether the fault lies with the program, with WebAssembly's limits or with the overlay. */
function explainFailure(
  failure: GoBuildError,
  { go, flags, targets }: GoRunCommand,
  toolchain: GoToolchain,
  native: readonly GoPackage[],
): GoBuildError {
  const output = failure.message.replace(/^.*\n/, '');
  const failed = Array.from(output.matchAll(/^# (\S+)/gm), ([, name]) => name);
  if (native.some(({ Standard, ImportPath }) => Standard && failed.includes(ImportPath)))
    return refuseToolchain(toolchain, `it does not compile with the changes.\n${output}`);
  const cgo = native.find(({ Standard, CgoFiles }) => !Standard && CgoFiles !== undefined);
  if (cgo !== undefined && (failed.length === 0 || failed.includes(cgo.ImportPath)))
    return new GoBuildError(
      `${cgo.ImportPath} uses cgo in ${cgo.CgoFiles![0]}, and C code cannot run in the simulator. Replace it with pure Go.`,
    );
  try {
    runGo(go, ['build', '-o', devNull, ...flags, ...targets]);
  } catch (error) {
    return new GoBuildError((error as Error).message.replace(/^.*/, 'it does not compile.'), { cause: 'source' });
  }
  return new GoBuildError(
    `it compiles natively, but not for WebAssembly (GOOS=wasip1).\n${output}\n` +
      'WebAssembly has no memory maps, file locks, cgo or raw system calls. Replace that code, or give it an alternative ' +
      'in a file that begins with "//go:build wasip1".',
  );
}

function trimCache(folder: string): void {
  for (const path of readdirSync(folder).map((name) => join(folder, name))) {
    const modifiedAt = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (modifiedAt < Date.now() - MAX_CACHE_AGE_MS) rmSync(path, { force: true });
  }
}

/** A custom section has the ID 0, a size, a name and its contents. It may follow all other sections. */
function encodeCustomSection(name: string, text: string): Buffer {
  const contents = Buffer.concat([Buffer.from([name.length]), Buffer.from(name + text)]);
  const size = [0, 7, 14, 21, 28].map((shift) => ((contents.length >>> shift) & 127) | (shift < 28 ? 128 : 0));
  return Buffer.concat([Buffer.from([0, ...size]), contents]);
}
