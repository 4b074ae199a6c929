import type { Command } from 'commander';
import { RUN_OPTIONS } from '../../../app/options/option-table.js';
import { type CommandExtension, collectFlagValues } from '../../../cli/command-extension.js';
import { isSystemPath } from '../../../scenario/system-file/load.js';
import type { CheckOutputFlags } from './check-output.js';
import type { RunAssignmentFlags } from './run-input.js';

const INPUT_CONFIG_HELP =
  'describe the bank that --input is for: clusters, clusterSize, items or initialBalance, as in clusters=5 (repeatable)';

const PROGRAM_FLAGS = ['sets', 'program', 'programOutput', 'patterns', 'programTimeout'] as const;

const runWithInput: CommandExtension<RunAssignmentFlags> = {
  name: 'run --input',
  command: 'run',
  addFlags(command) {
    command.option(
      '--input <file>',
      'run this assignment input (- for standard input, which is answered as it arrives) and print the assignment output on stdout',
    );
    for (const name of PROGRAM_FLAGS) command.option(RUN_OPTIONS[name].flag, RUN_OPTIONS[name].help);
  },
  applies: (flags, files) =>
    ['input', ...PROGRAM_FLAGS].some((name) => name in flags) || (flags.system !== undefined && files.length === 0),
  run: async (...given) => (await import('./run-input.js')).runAssignment(...given),
};

function addInputFlags(command: Command): void {
  command
    .option('--input <file>', 'the assignment input that the program was given; requires --system')
    .option(RUN_OPTIONS.config.flag, INPUT_CONFIG_HELP, collectFlagValues)
    .option(RUN_OPTIONS.sets.flag, RUN_OPTIONS.sets.help)
    .option('--patterns <file>', 'describes the lines of an assignment output that are not in a usual format');
}

/** A `--system` that is no file names the bank of an assignment. */
function hasInputFlag(flags: CheckOutputFlags): boolean {
  const namesBank = flags.system !== undefined && !isSystemPath(flags.system);
  return namesBank || ['input', 'config', 'sets', 'patterns'].some((name) => name in flags);
}

const checkWithInput: CommandExtension<CheckOutputFlags> = {
  name: 'check --input',
  command: 'check',
  addFlags(command) {
    addInputFlags(command);
    command.option('--output <file...>', 'the files that make up one assignment output; requires --system and --input');
  },
  applies: (flags) => hasInputFlag(flags) || flags.output !== undefined,
  run: async (...given) => (await import('./check-output.js')).checkOutputs(...given),
};

const reportWithInput: CommandExtension<CheckOutputFlags> = {
  name: 'report --input',
  command: 'report',
  addFlags: addInputFlags,
  applies: hasInputFlag,
  run: async (...given) => (await import('./check-output.js')).reportOutputs(...given),
};

export const COURSE_FLAGS = [runWithInput, checkWithInput, reportWithInput];
