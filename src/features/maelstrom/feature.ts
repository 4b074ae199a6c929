import { EXIT } from '../../app/exit-code.js';
import type { Feature } from '../../feature.js';
import { FAULTS } from '../../system/faults/registry.js';
import { createNemesisFault } from './nemesis.js';
import { MAELSTROM_EXAMPLES } from './starter.js';
import { MAELSTROM_SYSTEMS } from './workloads/workloads.js';

export const maelstromFeature: Feature = {
  name: 'maelstrom',
  commands: [
    {
      name: 'maelstrom',
      position: 110,
      summary: 'test a node that was written for Maelstrom',
      load: async () => (await import('./command/command.js')).addMaelstromCommand,
      exitCodes: { [EXIT.undecided]: 2, [EXIT.badInput]: 254, [EXIT.broken]: 255 },
    },
  ],
  systems: Object.values(MAELSTROM_SYSTEMS),
  faults: [createNemesisFault(FAULTS)],
  nodeExamples: [MAELSTROM_EXAMPLES],
};
