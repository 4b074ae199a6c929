import type { Performer } from '../../../../app/run/performer.js';
import { trialsOf } from '../../definition/trials.js';
import type { TrialSharing } from './trial-hooks.js';

const load = () => import('./perform-trials.js');
let loaded: ReturnType<typeof load> | undefined;

const sharesMembers = (sharing: TrialSharing) => sharing.sharesMembers === true;

/** Runs trials on shared members, and confirms their findings on new ones. Another scenario of the same suite may have to stop the shared members. */
export const trialsPerformer: Performer = {
  name: 'trials',
  appliesTo: ({ scenario, hooks }) => trialsOf(scenario) !== undefined || sharesMembers(hooks),
  perform: async (...call) => (await (loaded ??= load())).performTrials(...call),
  confirm: async (...call) => (await (loaded ??= load())).confirmTrials(...call),
  close: async () => (await loaded)?.closeWorkerSessions(),
};
