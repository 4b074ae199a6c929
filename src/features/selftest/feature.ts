import type { Feature } from '../../feature.js';

export const selftestFeature: Feature = {
  name: 'selftest',
  commands: [
    {
      name: 'selftest',
      position: 150,
      summary: 'test the checkers with mutants or mutated histories',
      load: async () => (await import('./command.js')).addSelftestCommand,
    },
  ],
};
