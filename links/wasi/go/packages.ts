import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { GoSources } from './sources.js';
import { GoBuildError, type GoToolchain, runGo } from './toolchain.js';

/** What `go list` reports about a package. */
export interface GoPackage {
  ImportPath: string;
  Name?: string;
  Dir?: string;
  Standard?: boolean;
  DepOnly?: boolean;
  Module?: { Main?: boolean; Dir?: string };
  GoFiles?: string[];
  CgoFiles?: string[];
  Error?: { Err: string };
}

/** The package of `go run main.go`, which need not be in a module. */
const LOOSE_FILES = 'command-line-arguments';

/**
 * Lists the packages of a program and all their dependencies, including those with errors. Returns none if even that fails.
 * Building the program then reports why.
 */
export function listPackages(go: string, args: readonly string[], variables: Record<string, string>): GoPackage[] {
  try {
    const text = runGo(go, ['list', '-e', '-deps', '-json', ...args], variables);
    // The output is a sequence of indented objects.
    return JSON.parse(`[${text.replaceAll('\n}\n{', '},{')}]`);
  } catch (error) {
    if (error instanceof GoBuildError) return [];
    throw error;
  }
}

export function isOwnPackage({ ImportPath, Module }: GoPackage): boolean {
  return ImportPath === LOOSE_FILES || Module?.Main === true;
}

/** Returns whether the program speaks the lockstep protocol itself, as it does with links/go. */
export function hasOwnLink(packages: readonly GoPackage[]): boolean {
  return packages.some(
    ({ Standard, Dir, GoFiles = [], CgoFiles = [] }) =>
      !Standard &&
      [...GoFiles, ...CgoFiles].some((name) => readFileSync(join(Dir!, name)).includes('TOUCHSTONE_SIM_IN')),
  );
}

export function describeSources(packages: readonly GoPackage[], { GOMOD }: GoToolchain): GoSources {
  const own: GoSources['own'] = {};
  for (const { ImportPath, Dir, Module } of packages.filter(isOwnPackage)) {
    const root = Module?.Dir ?? (GOMOD.endsWith('go.mod') ? dirname(GOMOD) : Dir!);
    for (const folder of ImportPath === LOOSE_FILES ? [ImportPath, '.'] : [ImportPath])
      own[folder] = relative(root, Dir!);
  }
  return { own, standard: packages.filter(({ Standard }) => Standard).map(({ ImportPath }) => ImportPath) };
}
