import { banksAndQueuesCampaign } from './banks-and-queues.js';
import { brokerCampaign } from './broker.js';
import { bugWitnessesCampaign } from './bug-witnesses.js';
import type { Campaign } from './campaign.js';
import { checkerMutantsCampaign } from './checker-mutants/campaign.js';
import { comparisonLawsCampaign } from './comparison-laws.js';
import { corruptedHistoriesCampaign } from './corrupted-histories.js';
import { crashPointsCampaign } from './crash-points.js';
import { diskCampaign } from './disk.js';
import { distributedCampaign } from './distributed/campaign.js';
import { exampleMutantsCampaign } from './example-mutants.js';
import { examplesCampaign } from './examples.js';
import { exploreCampaign } from './explore.js';
import { generatedCampaign } from './generated.js';
import { installationsCampaign } from './installations.js';
import { changedMutantsCampaign, irrelevantChangesCampaign } from './irrelevant-changes.js';
import { keptFailuresCampaign } from './kept-failures.js';
import { linearizabilityCampaign } from './linearizability.js';
import { malformedNodesCampaign } from './malformed-nodes.js';
import { migrationCampaign } from './migration.js';
import { mutantSearchCampaign } from './mutant-search.js';
import { mutantsCampaign } from './mutants.js';
import { nativeNodesCampaign } from './native-nodes.js';
import { openBanksCampaign } from './open-banks.js';
import { outputsCampaign } from './outputs.js';
import { plantedBugsCampaign, simulatedPlantedBugsCampaign } from './planted-bugs/campaign.js';
import { powerLossesCampaign } from './power-losses.js';
import { printFormatsCampaign } from './print-formats.js';
import { randomFaultsCampaign } from './random-faults.js';
import { realBugsCampaign } from './real-bugs.js';
import { registerSearchCampaign } from './register-search.js';
import { replayCampaign } from './replay.js';
import { reshardPlannerCampaign } from './reshard-planner.js';
import { saboteursCampaign } from './saboteurs.js';
import { scenariosCampaign } from './scenarios.js';
import { simulatedServersCampaign } from './simulated-servers.js';
import { stacksCampaign } from './stacks/campaign.js';
import { starterBugsCampaign } from './starter-bugs.js';
import { transactionsCampaign } from './transactions/campaign.js';

/** All campaigns, keyed by the name given to `npm run campaign -- NAME`. */
export const CAMPAIGNS: Readonly<Record<string, Campaign>> = {
  'banks-and-queues': banksAndQueuesCampaign,
  broker: brokerCampaign,
  'bug-witnesses': bugWitnessesCampaign,
  'changed-mutants': changedMutantsCampaign,
  'checker-mutants': checkerMutantsCampaign,
  'comparison-laws': comparisonLawsCampaign,
  'corrupted-histories': corruptedHistoriesCampaign,
  'crash-points': crashPointsCampaign,
  disk: diskCampaign,
  distributed: distributedCampaign,
  'example-mutants': exampleMutantsCampaign,
  examples: examplesCampaign,
  explore: exploreCampaign,
  generated: generatedCampaign,
  installations: installationsCampaign,
  'irrelevant-changes': irrelevantChangesCampaign,
  'kept-failures': keptFailuresCampaign,
  linearizability: linearizabilityCampaign,
  'malformed-nodes': malformedNodesCampaign,
  migration: migrationCampaign,
  'mutant-search': mutantSearchCampaign,
  mutants: mutantsCampaign,
  'native-nodes': nativeNodesCampaign,
  'open-banks': openBanksCampaign,
  outputs: outputsCampaign,
  'print-formats': printFormatsCampaign,
  'planted-bugs': plantedBugsCampaign,
  'planted-bugs-sim': simulatedPlantedBugsCampaign,
  'power-losses': powerLossesCampaign,
  'random-faults': randomFaultsCampaign,
  'real-bugs': realBugsCampaign,
  'register-search': registerSearchCampaign,
  replay: replayCampaign,
  'reshard-planner': reshardPlannerCampaign,
  saboteurs: saboteursCampaign,
  scenarios: scenariosCampaign,
  'simulated-servers': simulatedServersCampaign,
  stacks: stacksCampaign,
  'starter-bugs': starterBugsCampaign,
  transactions: transactionsCampaign,
};
