import type { Feature } from '../../feature.js';
import { exploreOnSeveralMachines } from './explore-flags.js';

export const workersFeature: Feature = {
  name: 'workers',
  commands: [
    {
      name: 'worker',
      position: 160,
      summary: 'simulate seeds for commands that use --workers',
      load: async () => (await import('./command.js')).addWorkerCommand,
    },
  ],
  commandExtensions: [exploreOnSeveralMachines],
};
