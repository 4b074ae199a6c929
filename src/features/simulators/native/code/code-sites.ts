import { readFileSync, type Stats, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { NotSimulableError } from '../../../../hosts/sim/not-simulable-error.js';
import { withActivity } from '../../../../support/activity.js';
import { locateExecutable } from '../../../../support/processes/executable-check.js';
import { findCachedFolder } from '../cache.js';
import { readElfSections } from './elf.js';
import { listElfFunctions } from './functions.js';
import { findInstructions, INSTRUCTION_KINDS } from './instructions.js';
import { findInterpreter } from './interpreter.js';
import { findLockTargets, isLockFunction, isRuntimeCode } from './locks.js';
import { nameStallPlaces, SOURCE_LINE_TOOLS, type StallPlace } from './places.js';

/** An instruction that the link can replace. */
export interface CodeSite {
  /** The offset in the file. */
  offset: number;
  kind: number;
  length: number;
  /** The lock function that it calls. */
  callee?: string | undefined;
  /** Set if a thread can stall here, and names were asked for. */
  place?: StallPlace | undefined;
  /** See findInterpreter. */
  tableDistance?: number;
}

/** Increase this whenever the files of this folder would find other sites or names. */
const ANALYSIS_VERSION = 11;
/** Every rebuilt binary adds one. A large server and its libraries need about a hundred. */
const MAX_CACHED_FILES = 500;

const loaded = new Map<string, CodeSite[]>();

/** Like `analyzeCode`, but cached on disk. A file that exists only inside the simulated machine has no sites. */
export function findCodeSites(path: string, namesPlaces: boolean): readonly CodeSite[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile()) return [];
  const identity = `${identifyFile(path, stats)}${namesPlaces ? '' : ' unnamed'}`;
  if (!loaded.has(identity)) {
    const key = [ANALYSIS_VERSION, identity, SOURCE_LINE_TOOLS.map((tool) => locateExecutable(tool))];
    const folder = findCachedFolder(
      'code',
      key,
      (partial) => {
        writeFileSync(join(partial, 'sites.json'), JSON.stringify(analyzeOrRefuse(path, namesPlaces)));
      },
      MAX_CACHED_FILES,
    );
    loaded.set(identity, JSON.parse(readFileSync(join(folder, 'sites.json'), 'utf8')));
  }
  return loaded.get(identity)!;
}

/** Returns a text that changes whenever the file does. */
export function identifyFile(path: string, { ino, size, mtimeMs, ctimeMs }: Stats): string {
  return [path, ino, size, mtimeMs, ctimeMs].join(' ');
}

function analyzeOrRefuse(path: string, namesPlaces: boolean): CodeSite[] {
  const activity = `analyzing ${basename(path)}${namesPlaces ? ' for stalls' : ''}, which is needed only once`;
  try {
    return withActivity('native simulator', activity, () => analyzeCode(path, namesPlaces));
  } catch (error) {
    throw new NotSimulableError(`the native simulator cannot read the code in ${path}: ${(error as Error).message}`);
  }
}

/** The calls of a lock function are sites, and say more than a place inside it. */
function canStallIn(path: string, functionName: string): boolean {
  return !isRuntimeCode(basename(path), functionName) && !isLockFunction(functionName);
}

/**
 * Returns the sites of an executable or a shared library, sorted by offset. Naming the places at which threads can stall takes
 * minutes in a large file with debug information.
 */
export function analyzeCode(path: string, namesPlaces: boolean): CodeSite[] {
  const sections = readElfSections(readFileSync(path));
  const functions = listElfFunctions(sections);
  const locks = findLockTargets(sections, functions);
  const code = sections.filter(({ isCode, name }) => isCode && !name.startsWith('.plt'));
  const found = functions.flatMap((owner) => {
    const section = code.find(
      ({ address, bytes }) => address <= owner.address && owner.address + owner.size <= address + bytes.length,
    );
    if (section === undefined) return [];
    const start = owner.address - section.address;
    return findInstructions(section.bytes.subarray(start, start + owner.size), owner.address, locks)
      .filter(({ kind }) => kind < INSTRUCTION_KINDS.stall || canStallIn(path, owner.name))
      .map((instruction) => ({
        ...instruction,
        owner,
        offset: instruction.address - section.address + section.offset,
      }));
  });
  // Functions with several entry points overlap.
  const sites = [...new Map(found.map((site) => [site.offset, site])).values()].sort((a, b) => a.offset - b.offset);
  const stalls = namesPlaces ? sites.filter(({ kind }) => kind === INSTRUCTION_KINDS.stall) : [];
  const hasDebugInfo = sections.some(({ name }) => /^\.z?debug_info$/.test(name));
  const places = new Map(
    nameStallPlaces(path, stalls, hasDebugInfo).map((place, index) => [stalls[index]!.offset, place]),
  );
  const interpreter = findInterpreter(sections);
  return [
    ...sites.map(({ offset, kind, length, callee }) => ({ offset, kind, length, callee, place: places.get(offset) })),
    ...(interpreter ? [{ ...interpreter, kind: INSTRUCTION_KINDS.interpreter, length: 0 }] : []),
  ].sort((a, b) => a.offset - b.offset);
}
