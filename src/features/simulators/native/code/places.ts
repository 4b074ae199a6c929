import { spawnSync } from 'node:child_process';
import { basename } from 'node:path';
import type { ElfFunction } from './elf.js';

/** Where a stall happens, as a report and a scenario name it. It has no folder, which would differ between machines. */
export interface StallPlace {
  at: string;
  isLibrary: boolean;
}

interface CodeAddress {
  address: number;
  owner: ElfFunction;
}

interface SourceLine {
  function: string;
  /** As `path:line`. */
  line: string;
}

const SYSTEM_FILE = /\.so(\.\d+)*$|^\/usr\/(s?bin|lib)\/|\/bin\/(node|python|ruby)[\d.]*$/;
const LIBRARY_SOURCE =
  /^\/usr\/(local\/)?(include|lib|go|share)\/|^\/rustc?\/|\/rustlib\/|cargo\/(registry|git)\/|\/include\/c\+\+\/|@v\d|\/vendor\//;
const LIBRARY_FUNCTION =
  /^<?(std|core|alloc|tokio|mio|parking_lot\w*|crossbeam\w*|__gnu_cxx|boost)::|^__gthread|^(sync|os|time|context|syscall|reflect|log|fmt|io|net|encoding|math|crypto|internal)[./]/;
/** The program's closures and tasks are inlined into these library functions. */
const CLOSURE_CALLER = /__rust_begin_short_backtrace|call_once|::poll$|_M_run|_M_invoke/;
const MAX_FUNCTION_LENGTH = 80;

/** Names each instruction by the program's innermost source line, or else by an offset in its function or file. */
export function nameStallPlaces(
  path: string,
  instructions: readonly CodeAddress[],
  hasDebugInfo: boolean,
): StallPlace[] {
  const isSystemFile = SYSTEM_FILE.test(path);
  const stacks = hasDebugInfo ? readInlineStacks(path, instructions) : [];
  const readable = demangle([
    ...instructions.map(({ owner }) => owner.name),
    ...stacks.flat().map((entry) => entry.function),
  ]);
  return instructions.map(({ address, owner }, index) => {
    const stack = stacks[index] ?? [];
    const own = stack.find(
      (entry) => !LIBRARY_SOURCE.test(entry.line) && !LIBRARY_FUNCTION.test(readable(entry.function)),
    );
    const name = readable(owner.name);
    const looksOwn = stack.length === 0 && (!LIBRARY_FUNCTION.test(name) || CLOSURE_CALLER.test(name));
    const isLibrary = isSystemFile || (own === undefined && !looksOwn);
    if (own !== undefined) return { at: `${basename(own.line)} in ${shorten(readable(own.function))}`, isLibrary };
    const [base, offset] = name === '' ? [basename(path), address] : [shorten(name), address - owner.address];
    return { at: `${base}+0x${offset.toString(16)}`, isLibrary };
  });
}

/** Each is asked about the instructions that have no line yet. GNU addr2line 2.40 finds none in the code of Go 1.26. */
export const SOURCE_LINE_TOOLS = ['addr2line', 'llvm-addr2line'];

/** Returns the lines of each instruction, from the innermost inlined function outwards. */
function readInlineStacks(path: string, instructions: readonly CodeAddress[]): SourceLine[][] {
  const stacks = new Map<CodeAddress, SourceLine[]>();
  for (const tool of SOURCE_LINE_TOOLS) {
    const missing = instructions.filter((instruction) => !stacks.get(instruction)?.length);
    for (const [index, stack] of readStacksWith(tool, path, missing).entries()) stacks.set(missing[index]!, stack);
  }
  return instructions.map((instruction) => stacks.get(instruction) ?? []);
}

function readStacksWith(tool: string, path: string, instructions: readonly CodeAddress[]): SourceLine[][] {
  const addresses = instructions.map(({ address }) => `0x${address.toString(16)}`);
  const output = filterLines(tool, ['-a', '-f', '-i', '-e', path], addresses) ?? '';
  return output
    .split(/^0x[0-9a-f]+\n/m)
    .slice(1)
    .map((text) =>
      Array.from(text.matchAll(/^(.+)\n([^?\n]+:[1-9]\d*)(?: \(.*)?$/gm), ([, name, line]) => ({
        function: name!,
        line: line!,
      })),
    );
}

function demangle(names: readonly string[]): (name: string) => string {
  const mangled = [...new Set(names)].filter((name) => /^_[ZR]\S+$/.test(name));
  const lines = filterLines('c++filt', ['--no-params', '--no-verbose'], mangled)?.split('\n');
  const readable = new Map(mangled.map((name, index) => [name, lines?.[index]]));
  return (name) => readable.get(name) ?? name;
}

/** Returns undefined if the tool is missing or fails. Names are then less helpful, but still identify their places. */
function filterLines(tool: string, args: readonly string[], lines: readonly string[]): string | undefined {
  if (lines.length === 0) return undefined;
  const { status, stdout } = spawnSync(tool, args, {
    input: `${lines.join('\n')}\n`,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  return status === 0 ? stdout : undefined;
}

function shorten(name: string): string {
  const half = MAX_FUNCTION_LENGTH / 2;
  return name.length <= MAX_FUNCTION_LENGTH ? name : `${name.slice(0, half)}...${name.slice(-half)}`;
}
