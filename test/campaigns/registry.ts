import { brokerCampaign } from './broker.js';
import type { Campaign } from './campaign.js';
import { checkerMutationCampaign } from './checker-mutation.js';
import { consensusCampaign } from './consensus.js';
import { corruptedHistoriesCampaign } from './corrupted-histories.js';
import { crashPointsCampaign } from './crash-points.js';
import { diskCampaign } from './disk.js';
import { exploreCampaign } from './explore.js';
import { mutantSearchCampaign } from './mutant-search.js';
import { mutantsCampaign } from './mutants.js';
import { outputsCampaign } from './outputs.js';
import { randomFaultsCampaign } from './random-faults.js';
import { referenceCampaign } from './reference.js';
import { replayCampaign } from './replay.js';
import { scenariosCampaign } from './scenarios.js';
import { transactionsCampaign } from './transactions/campaign.js';

/** Every campaign, by the name that `npm run campaign -- NAME` takes. */
export const CAMPAIGNS: Readonly<Record<string, Campaign>> = {
  broker: brokerCampaign,
  checkers: checkerMutationCampaign,
  consensus: consensusCampaign,
  damage: corruptedHistoriesCampaign,
  disk: diskCampaign,
  explore: exploreCampaign,
  falls: crashPointsCampaign,
  hunt: mutantSearchCampaign,
  mutants: mutantsCampaign,
  outputs: outputsCampaign,
  reference: referenceCampaign,
  replay: replayCampaign,
  scenarios: scenariosCampaign,
  transactions: transactionsCampaign,
  weather: randomFaultsCampaign,
};
