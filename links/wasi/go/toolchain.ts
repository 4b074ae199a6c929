import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deriveOverlay, OverlayError } from './overlay.js';

/** A program cannot be built. The first line of the message completes the sentence "it cannot be simulated:". */
export class GoBuildError extends Error {
  override name = 'GoBuildError';
}

/** The Go that builds the program. It is not the `go` of the command if go.mod or GOTOOLCHAIN selects another. */
export type GoToolchain = Record<'GOROOT' | 'GOVERSION' | 'GOCACHE' | 'GOMODCACHE' | 'GOFLAGS' | 'GOMOD', string>;

const OLDEST_GO_MINOR = 27;
/** The newest release on which the overlay has been tested. A later one is tried all the same. */
const TESTED_RELEASE = 'go1.27.5';

/** Runs `go` and returns its output. Throws GoBuildError with what it has printed. */
export function runGo(go: string, args: readonly string[], variables: Record<string, string> = {}): string {
  const env = { ...process.env, ...variables };
  const { status, stdout, stderr, error } = spawnSync(go, args, { env, encoding: 'utf8', maxBuffer: Infinity });
  if (status !== 0) throw new GoBuildError(`go ${args[0]} failed.\n${error?.message ?? stderr.trimEnd()}`);
  return stdout;
}

export function inspectToolchain(go: string): GoToolchain {
  return JSON.parse(runGo(go, ['env', '-json', 'GOROOT', 'GOVERSION', 'GOCACHE', 'GOMODCACHE', 'GOFLAGS', 'GOMOD']));
}

export function cacheFolderOf({ GOCACHE }: GoToolchain): string {
  return join(GOCACHE, 'touchstone');
}

export function shortDigestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16);
}

/** Returns the error for a Go whose standard library the overlay does not fit. */
export function refuseToolchain({ GOVERSION }: GoToolchain, why: string): GoBuildError {
  return new GoBuildError(
    `Touchstone cannot adapt the standard library of ${GOVERSION} to the simulator: ${why}\n` +
      `Use a release from Go 1.${OLDEST_GO_MINOR} to ${TESTED_RELEASE.replace('go', '')}, for example by setting GOTOOLCHAIN=${TESTED_RELEASE}.`,
  );
}

/** Throws GoBuildError if the release is too old for the overlay. */
export function ensureSupportedRelease({ GOVERSION }: GoToolchain): void {
  const minor = Number(/go1\.(\d+)/.exec(GOVERSION)?.[1]);
  if (minor >= OLDEST_GO_MINOR) return;
  throw new GoBuildError(
    `the simulator needs Go 1.${OLDEST_GO_MINOR} or later, but this is ${GOVERSION || 'an older release'}. Install a newer Go.`,
  );
}

/** Writes the overlay to the cache. Returns the file for `-overlay`, and the GOROOT to which it applies. */
export function installOverlay(toolchain: GoToolchain): { overlay: string; root: string } {
  const { GOROOT, GOMODCACHE } = toolchain;
  const files = readOverlayFiles(toolchain);
  const folder = join(cacheFolderOf(toolchain), 'overlays', shortDigestOf([GOROOT, files]));
  const overlay = join(folder, 'overlay.json');
  // Go refuses an overlay in the module cache, which holds the toolchains that it has downloaded.
  const root = GOMODCACHE !== '' && GOROOT.startsWith(GOMODCACHE) ? join(folder, 'goroot') : GOROOT;
  mkdirSync(folder, { recursive: true });
  // A build removes the overlays that have not been used for some days.
  utimesSync(folder, new Date(), new Date());
  if (existsSync(overlay)) return { overlay, root };

  if (root !== GOROOT) createAtomically(root, (path) => symlinkSync(GOROOT, path));
  const replacements = Object.entries(files).map(([name, text]) => {
    const copy = join(folder, name.replaceAll('/', '-'));
    createAtomically(copy, (path) => writeFileSync(path, text));
    return [join(root, 'src', name), copy];
  });
  createAtomically(overlay, (path) =>
    writeFileSync(path, JSON.stringify({ Replace: Object.fromEntries(replacements) })),
  );
  return { overlay, root };
}

function readOverlayFiles(toolchain: GoToolchain): Record<string, string> {
  ensureSupportedRelease(toolchain);
  try {
    return deriveOverlay((name) => {
      const path = join(toolchain.GOROOT, 'src', name);
      return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
    });
  } catch (error) {
    throw error instanceof OverlayError ? refuseToolchain(toolchain, `${error.message}.`) : error;
  }
}

/** Other processes may use the cache at the same time, and must never see half a file. */
export function createAtomically(path: string, create: (temporary: string) => void): void {
  const temporary = `${path}.${process.pid}`;
  create(temporary);
  renameSync(temporary, path);
}
