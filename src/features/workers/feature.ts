import type { Feature } from '../../feature.js';
import { conformOnWorkers } from './conform-flags.js';
import { exploreOnSeveralMachines } from './explore-flags.js';

export const workersFeature: Feature = {
  name: 'workers',
  commands: [
    {
      name: 'worker',
      position: 160,
      mayIdle: true,
      summary: 'simulate seeds for commands that use --workers',
      load: async () => (await import('./command.js')).addWorkerCommand,
    },
  ],
  commandExtensions: [exploreOnSeveralMachines, conformOnWorkers],
};
