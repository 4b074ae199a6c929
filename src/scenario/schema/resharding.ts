import { DEFAULT_IMBALANCE, DEFAULT_RESHARD_WINDOW } from '../../system/resharding.js';
import { type GrammarSchema, listSchema, recordSchema, SHARE_SCHEMA } from './definitions.js';

const notifyClients: GrammarSchema = {
  description: 'Gives all clients the new owners after each migration. Otherwise they learn them from redirects.',
  type: 'boolean',
  default: false,
};

/** The keys of `reshard`, both in a step and in a workload. */
export const RESHARD_KEYS: Record<string, GrammarSchema> = {
  last: {
    description: 'The plan is based on this many of the most recent transfers.',
    type: 'integer',
    minimum: 1,
    default: DEFAULT_RESHARD_WINDOW,
  },
  imbalance: {
    ...SHARE_SCHEMA,
    description: 'A cluster may hold (1 + imbalance) times the average number of accounts.',
    default: DEFAULT_IMBALANCE,
  },
  maxMoves: { description: 'The maximum number of accounts to move. Default: no limit.', type: 'integer', minimum: 0 },
  minGain: {
    description: 'The number of cross-shard transfers that a move must save.',
    type: 'integer',
    minimum: 0,
    default: 0,
  },
  planOnly: { description: 'Records the plan in the history, but moves nothing.', type: 'boolean', default: false },
  notifyClients,
};

const stepKeys: Record<string, GrammarSchema> = {
  background: {
    description: 'Starts the next step without waiting for this one. A later move or reshard does wait for it.',
    type: 'boolean',
  },
  expect: { description: 'ok: every account must have moved when the step ends.', title: 'outcome', enum: ['ok'] },
};

export const MOVE_STEP = recordSchema(
  {
    move: {
      ...recordSchema(
        {
          accounts: {
            ...listSchema({ title: 'account', type: ['string', 'integer'] }),
            description: 'The accounts to move. They may be in different clusters.',
          },
          to: { title: 'cluster', type: 'string', description: 'The target cluster, such as g2.' },
          notifyClients,
        },
        ['accounts', 'to'],
      ),
      examples: ['{accounts: [7, 12], to: g2}'],
    },
    ...stepKeys,
  },
  ['move'],
  'Migrates accounts to a cluster, from wherever they are.',
);

export const RESHARD_STEP = recordSchema(
  { reshard: { ...recordSchema(RESHARD_KEYS, []), examples: ['{}', '{maxMoves: 100}'] }, ...stepKeys },
  ['reshard'],
  "Plans a placement with fewer cross-shard transfers from the run's transfers so far, and migrates the accounts.",
);
