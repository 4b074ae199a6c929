import { listOptionRows } from '../../app/options/option-table.js';
import type { CommandExtension } from '../../cli/command-extension.js';
import type { Feature } from '../../feature.js';
import { COURSE_FLAGS } from './command/flags.js';
import type { CounterFlags } from './counters/show-counters.js';
import { finalStateExplainer, outputExplainer } from './explainers.js';
import { wholeProgramBuilder } from './inputs/program-options.js';
import { COURSE_OPTIONS } from './options.js';
import { programTestbed } from './program/program-testbed.js';
import { programSection } from './program/section.js';

const COUNTERS_FLAG: CommandExtension<CounterFlags> = {
  name: 'show --counters',
  command: 'show',
  addFlags: (command) =>
    command
      .option('--counters', 'print the performance counters of every node, or of the one given with --node')
      .option('--json', 'with --counters, print JSON instead of a table'),
  applies: ({ counters, json }) => counters === true || json === true,
  run: async ([file], flags, console) =>
    (await import('./counters/show-counters.js')).showCounters(file, flags, console),
};

export const coursesFeature: Feature = {
  name: 'courses',
  options: listOptionRows(COURSE_OPTIONS),
  explainers: [finalStateExplainer, outputExplainer],
  sections: [programSection],
  testbeds: [programTestbed],
  scenarioBuilders: [wholeProgramBuilder],
  commandExtensions: [...COURSE_FLAGS, COUNTERS_FLAG],
};
