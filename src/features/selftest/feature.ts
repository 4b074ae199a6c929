import type { Feature } from '../../feature.js';
import { listMutations } from './list-mutations.js';

export const selftestFeature: Feature = {
  name: 'selftest',
  commands: [
    {
      name: 'selftest',
      position: 150,
      summary: 'test a suite or the checkers with planted bugs',
      load: async () => (await import('./command.js')).addSelftestCommand,
    },
  ],
  commandExtensions: [listMutations],
};
