import { listOptionRows } from '../../app/options/option-table.js';
import type { Feature } from '../../feature.js';
import { keptPerformer } from './kept/performer.js';
import { keptSection } from './kept/section.js';
import { SEARCH_OPTIONS } from './options.js';
import { nodeStateExplainer } from './replay/node-states.js';
import { replayExplainer } from './replay/state-command.js';

export const searchFeature: Feature = {
  name: 'search',
  options: listOptionRows(SEARCH_OPTIONS),
  performers: [keptPerformer],
  suites: [
    {
      name: 'generated',
      appliesTo: (_system, { sim }) => sim === true,
      open: async (test) => (await import('./suite/generated-suite.js')).openGeneratedSuite(test),
    },
  ],
  explainers: [replayExplainer, nodeStateExplainer],
  sections: [keptSection],
  commands: [
    {
      name: 'explore',
      position: 50,
      summary: 'search for bugs with many seeds or generated scenarios',
      load: async () => (await import('./commands/explore.js')).addExploreCommand,
    },
    {
      name: 'replay',
      position: 80,
      summary: 'repeat a recorded run, and report the first difference',
      load: async () => (await import('./commands/replay.js')).addReplayCommand,
    },
  ],
};
