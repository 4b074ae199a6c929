import type { Command } from 'commander';
import type { CliConsole } from './console.js';

/** Registers a subcommand. The subcommand's action passes its exit code to `finish`. */
export type AddCommand = (program: Command, console: CliConsole, finish: (code: number) => void) => void;
