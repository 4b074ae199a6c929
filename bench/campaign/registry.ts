import { broker } from './broker.js';
import type { Campaign } from './campaign.js';
import { checkers } from './checkers.js';
import { consensus } from './consensus.js';
import { damage } from './damage.js';
import { disk } from './disk.js';
import { explore } from './explore.js';
import { falls } from './falls.js';
import { hunt } from './hunt.js';
import { mutants } from './mutants.js';
import { outputs } from './outputs.js';
import { reference } from './reference.js';
import { replay } from './replay.js';
import { scenarios } from './scenarios.js';
import { transactions } from './transactions.js';
import { weather } from './weather.js';

/** Every campaign, by the name that `npm run campaign -- NAME` takes. */
export const CAMPAIGNS: Readonly<Record<string, Campaign>> = {
  broker,
  checkers,
  consensus,
  damage,
  disk,
  explore,
  falls,
  hunt,
  mutants,
  outputs,
  reference,
  replay,
  scenarios,
  transactions,
  weather,
};
