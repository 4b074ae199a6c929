import type { BusyLoopDetector } from './busy-loops.js';
import type { DescriptorTable } from './descriptors.js';
import type { ModuleMemory } from './memory.js';
import type { WasiProgram } from './program.js';
import type { Steps } from './steps.js';

/** The state of one incarnation that all of its imports share. */
export interface Sandbox {
  program: WasiProgram;
  seed: number;
  steps: Steps;
  memory: ModuleMemory;
  descriptors: DescriptorTable;
  busyLoops: BusyLoopDetector;
}

/** Imports by name. An `i64` is a bigint, and an `i32` an unsigned number. No result means 0, which is success. */
export type ModuleImports = Record<string, (...args: never[]) => unknown>;
