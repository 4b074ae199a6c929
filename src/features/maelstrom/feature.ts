import type { Feature } from '../../feature.js';
import { FAULTS } from '../../run/faults/registry.js';
import { createNemesisFault } from './nemesis.js';
import { MAELSTROM_SYSTEMS } from './workloads/workloads.js';

export const maelstromFeature: Feature = {
  name: 'maelstrom',
  commands: [
    {
      name: 'maelstrom',
      position: 110,
      summary: 'test a node that was written for Maelstrom',
      load: async () => (await import('./command/command.js')).addMaelstromCommand,
    },
  ],
  systems: Object.values(MAELSTROM_SYSTEMS),
  faults: [createNemesisFault(FAULTS)],
};
