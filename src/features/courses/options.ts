import type { OptionSpec } from '../../app/options/option-table.js';
import { OPTION_VALUES as VALUES } from '../../app/options/option-values.js';

/** The options that describe a whole program and its input. */
export const COURSE_OPTIONS = {
  program: {
    flag: '--program <command>',
    help: 'run this whole program on --input, and check what it prints; {input} is the file, which otherwise arrives on stdin',
    value: VALUES.command,
  },
  input: {
    flag: '--input <file>',
    help: 'the assignment input for --program (default for snapshot-bank: each seed generates one)',
    value: VALUES.text,
  },
  sets: { flag: '--sets <list>', help: 'use only these sets of --input, such as 1-9 or 1,3,5-7', value: VALUES.text },
  programOutput: {
    flag: '--program-output <file>',
    help: 'check this file, which --program writes, instead of what it prints',
    value: VALUES.text,
  },
  patterns: {
    flag: '--patterns <file>',
    help: 'describes the lines that --program prints in no usual format',
    value: VALUES.text,
  },
  programTimeout: {
    flag: '--program-timeout <duration>',
    help: 'how long --program may run, in virtual time if it is simulated (default: 2m)',
    value: VALUES.timeout,
  },
} as const satisfies Record<string, OptionSpec>;

declare module '../../app/options/option-table.js' {
  interface OptionTable extends Readonly<typeof COURSE_OPTIONS> {}
}

export const WHOLE_PROGRAM_OPTIONS = Object.keys(COURSE_OPTIONS) as (keyof typeof COURSE_OPTIONS)[];
