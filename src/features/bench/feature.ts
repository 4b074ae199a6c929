import type { Feature } from '../../feature.js';
import type { CounterFlags } from './counters/show-counters.js';

export const benchFeature: Feature = {
  name: 'bench',
  commandExtensions: [
    {
      name: 'show --counters',
      command: 'show',
      addFlags: (command) =>
        command
          .option('--counters', 'print the performance counters of every node, or of the one given with --node')
          .option('--json', 'with --counters, print JSON instead of a table'),
      applies: ({ counters, json }: CounterFlags) => counters === true || json === true,
      run: async ([file], flags: CounterFlags, console) =>
        (await import('./counters/show-counters.js')).showCounters(file, flags, console),
    },
  ],
  commands: [
    {
      name: 'bench',
      position: 120,
      summary: 'measure throughput and latency under load',
      load: async () => (await import('./command.js')).addBenchCommand,
    },
    {
      name: 'reshard',
      position: 130,
      summary: 'plan which accounts to move between clusters',
      load: async () => (await import('./reshard/command.js')).addReshardCommand,
    },
  ],
};
