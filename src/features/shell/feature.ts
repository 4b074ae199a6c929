import type { Feature } from '../../feature.js';

export const shellFeature: Feature = {
  name: 'shell',
  commands: [
    {
      name: 'shell',
      position: 100,
      mayIdle: true,
      summary: 'run commands and faults on a cluster, line by line',
      load: async () => (await import('./command.js')).addShellCommand,
    },
  ],
};
