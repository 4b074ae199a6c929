import type { Feature } from '../../feature.js';
import { listMutations } from './list-mutations.js';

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
  commandExtensions: [listMutations],
};
