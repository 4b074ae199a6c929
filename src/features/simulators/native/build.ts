import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { release } from 'node:os';
import { join, resolve } from 'node:path';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { withActivity } from '../../../support/activity.js';
import { listVisiblePaths } from '../../../support/files/visible-files.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { locateExecutable } from '../../../support/processes/executable-check.js';
import { findCachedFolder } from './cache.js';

const SOURCES = join(PACKAGE_ROOT, 'links', 'native');
const MIN_KERNEL = '5.12';
const COMPILER_REMEDY = 'Install GCC 16 and the headers of libc and Linux, or name another compiler for C23 in CC.';

let builtFolder: string | undefined;

/** Returns the path of the native link, which is compiled on first use. Throws NotSimulableError. */
export function findNativeLink(): string {
  ensurePlatformSupported();
  const folder =
    process.env.TOUCHSTONE_NATIVE_LINK || (builtFolder ??= findCachedFolder('link', readSources(), compileVisibly));
  return resolve(folder, 'native-link');
}

/** Returns the reason and the remedy if the link cannot be built here. Only a run shows whether the system permits it. */
export function whyNativeLinkUnavailable(): string | undefined {
  try {
    return void findNativeLink();
  } catch (error) {
    if (error instanceof NotSimulableError) return error.message;
    throw error;
  }
}

/** Returns the name that the compiler's headers have for the number of a system call, or else the number. */
export function nameSystemCall(number: string): string {
  const [compiler, ...flags] = compilerCommand();
  const input = '#include <sys/syscall.h>\n';
  const { stdout } = spawnSync(compiler!, [...flags, '-E', '-dM', '-'], { input, encoding: 'utf8' });
  const definitions = [...(stdout ?? '').matchAll(/^#define __NR_(\w+) (\d+)$/gm)];
  return definitions.find(([, , value]) => value === number)?.[1] ?? number;
}

function ensurePlatformSupported(): void {
  const { platform, arch } = process;
  if (platform === 'linux' && arch === 'x64' && release().localeCompare(MIN_KERNEL, 'en', { numeric: true }) >= 0)
    return;
  throw new NotSimulableError(
    `The native simulator needs Linux ${MIN_KERNEL} or later on x86-64, but this is ${platform} ${release()} on ${arch}. ` +
      'Use such a machine, virtual machine or CI runner. A container that emulates x86-64 is not enough.',
  );
}

function readSources(): string[][] {
  const names = listVisiblePaths(SOURCES).filter((name) => /\.(?!md$)\w+$/.test(name));
  return names.map((name) => [name, readFileSync(join(SOURCES, name), 'utf8')]);
}

function compilerCommand(): string[] {
  return (process.env.CC?.trim() || (['cc', 'gcc', 'clang'].find((name) => locateExecutable(name)) ?? 'cc')).split(
    /\s+/,
  );
}

function compileVisibly(folder: string): void {
  withActivity('native simulator', 'compiling its link, which is needed only once', () => compile(folder));
}

function compile(folder: string): void {
  const compiler = compilerCommand();
  if (locateExecutable(compiler[0]!) === undefined)
    throw new NotSimulableError(
      `The native simulator needs a C compiler, but ${compiler[0]} was not found. ${COMPILER_REMEDY}`,
    );
  const { status, stderr, error } = spawnSync('/bin/sh', [join(SOURCES, 'build.sh'), folder], {
    cwd: SOURCES,
    env: { ...process.env, CC: compiler.join(' ') },
    encoding: 'utf8',
  });
  if (status === 0) return;
  const output = (error?.message ?? stderr).trim().split('\n').slice(0, 10).join('\n  ');
  throw new NotSimulableError(`The native simulator could not be compiled:\n  ${output}\n${COMPILER_REMEDY}`);
}
