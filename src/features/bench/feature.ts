import { listOptionRows } from '../../app/options/option-table.js';
import type { Feature } from '../../feature.js';
import { LOAD_OPTIONS } from './options.js';

export const benchFeature: Feature = {
  name: 'bench',
  options: listOptionRows(LOAD_OPTIONS),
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
