import type { Command } from 'commander';
import type { CliConsole } from './console.js';

/** Adds a command to the program. Its action hands the exit code to `finish`. */
export type AddCommand = (program: Command, console: CliConsole, finish: (code: number) => void) => void;
