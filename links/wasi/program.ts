import { readFileSync } from 'node:fs';
import { type GoSources, SOURCES_SECTION } from './go/sources.js';

/** A compiled module, and what all of its incarnations share. */
export interface WasiProgram {
  module: WebAssembly.Module;
  imports: readonly { module: string; name: string }[];
  args: readonly string[];
  /** The variables of the link's process, without those that differ from one process to the next. */
  environment: Readonly<Record<string, string>>;
  isGo: boolean;
  /** Set if Touchstone built the module from Go, with the overlay. */
  sources: GoSources | undefined;
}

export const WASI_IMPORTS = 'wasi_snapshot_preview1';
export const OVERLAY_IMPORTS = 'touchstone';

const REBUILD = 'Build it as a command for WASI preview 1, such as with the target wasm32-wasip1';

/** Returns the program, or a text that completes the sentence "it cannot be simulated:". */
export function loadProgram(path: string, args: readonly string[], variables: NodeJS.ProcessEnv): WasiProgram | string {
  let module: WebAssembly.Module;
  try {
    module = new WebAssembly.Module(readFileSync(path));
  } catch (error) {
    return `it is not a WebAssembly module that Node.js can load (${(error as Error).message}). ${REBUILD}`;
  }
  const imports = WebAssembly.Module.imports(module);
  if (imports.some(({ name }) => name === 'thread-spawn')) return `it was built with threads. ${REBUILD}`;
  const foreign = imports.find(
    (entry) => entry.kind !== 'function' || ![WASI_IMPORTS, OVERLAY_IMPORTS].includes(entry.module),
  );
  if (foreign !== undefined) return `it imports ${foreign.module}.${foreign.name}. ${REBUILD}`;
  const exported = WebAssembly.Module.exports(module).map(({ name }) => name);
  const missing = ['_start', 'memory'].find((name) => !exported.includes(name));
  if (missing !== undefined) return `it does not export ${missing}. ${REBUILD}`;

  const [sources] = WebAssembly.Module.customSections(module, SOURCES_SECTION);
  const inherited = Object.entries(variables).filter(([name]) => !name.startsWith('TOUCHSTONE_'));
  return {
    module,
    imports,
    // The module's real path differs between runs.
    args: ['node', ...args],
    environment: Object.fromEntries(inherited) as Record<string, string>,
    isGo: WebAssembly.Module.customSections(module, 'go:buildid').length > 0 || sources !== undefined,
    sources: sources && JSON.parse(Buffer.from(sources).toString()),
  };
}
