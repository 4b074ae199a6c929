import { type GrammarSchema, pairSchema, recordSchema, SHARE_SCHEMA, schemaRef } from './definitions.js';
import { RESHARD_KEYS } from './resharding.js';

export const MAX_SCENARIO_CLIENTS = 1000;

const keyDistribution: GrammarSchema = {
  title: 'key distribution',
  description:
    'How accounts are chosen. With zipf and hotspot, the first of each cluster are the most popular. Default: uniform.',
  anyOf: [
    { type: 'string', enum: ['uniform', 'zipf', 'hotspot', 'clustered'] },
    recordSchema(
      { zipf: { description: 'The nth account has weight 1 / n^exponent.', type: 'number', minimum: 0, default: 1 } },
      ['zipf'],
    ),
    recordSchema(
      {
        hotspot: recordSchema(
          {
            accounts: { ...SHARE_SCHEMA, description: 'The share of the accounts that are hot.', default: '10%' },
            accesses: {
              ...SHARE_SCHEMA,
              description: 'The share of the accesses that go to hot accounts.',
              default: '80%',
            },
          },
          [],
          'The first accounts of each cluster get most of the accesses.',
        ),
      },
      ['hotspot'],
    ),
    recordSchema(
      {
        clustered: recordSchema(
          {
            size: { description: 'The number of accounts in a community.', type: 'integer', minimum: 2, default: 30 },
            locality: {
              ...SHARE_SCHEMA,
              description: "The share of transfers whose receiver is chosen from the sender's community.",
              default: '95%',
            },
          },
          [],
          'The accounts form communities that are spread over the clusters and mostly transact among themselves.',
        ),
      },
      ['clustered'],
    ),
  ],
  examples: ['uniform', 'zipf', '{zipf: 1.2}', 'hotspot', '{hotspot: {accounts: 10%, accesses: 80%}}', 'clustered'],
};

const period = recordSchema(
  {
    at: { ...schemaRef('duration'), description: 'When the period begins, from the start of the workload.' },
    for: { ...schemaRef('duration'), description: 'How long it lasts.' },
    think: { ...schemaRef('span'), description: 'How long a client pauses between operations. Default: no pause.' },
    contend: {
      description:
        'Gives most operations the same keys and values, which are often the lowest or highest of their range.',
      type: 'boolean',
      default: false,
    },
    senders: {
      description: 'Only this many of the first clients send requests. By default, all do.',
      type: 'integer',
      minimum: 1,
    },
    readers: {
      description:
        'This many of the first clients send only reads, if the mix has any, so that they do not get stuck in updates.',
      type: 'integer',
      minimum: 0,
      default: 0,
    },
  },
  ['at', 'for'],
);

const reshard: GrammarSchema = {
  ...recordSchema(
    {
      at: {
        description:
          'When to reshard, counted from the end of the warm-up: a duration, a number of operations, or a percentage of the workload.',
        anyOf: [
          { title: 'number of operations', type: 'integer', minimum: 0 },
          { title: 'duration or percentage', type: 'string' },
        ],
        default: '50%',
        examples: ['50%', '2s', '1000'],
      },
      ...RESHARD_KEYS,
    },
    [],
    'Plans a placement with fewer cross-shard transfers and migrates the accounts, while the clients keep running.',
  ),
  examples: ['{}', '{at: 2s, maxMoves: 100}'],
};

/** Returns the schema of `workload`. If `operations` is undefined, `mix` accepts any operation name. */
export function workloadSchema(operations: string[] | undefined): GrammarSchema {
  const weight = { type: 'number', minimum: 0 };
  const keys = recordSchema(
    {
      clients: {
        description: 'The number of clients, which are named c1, c2, ... Default: the number of nodes.',
        type: 'integer',
        minimum: 1,
        maximum: MAX_SCENARIO_CLIENTS,
      },
      operations: {
        description: 'The total number of operations over all clients, after the warm-up.',
        type: 'integer',
        minimum: 1,
        maximum: 10_000_000,
        default: 100,
      },
      duration: {
        ...schemaRef('duration'),
        description: 'How long to run after the warm-up, instead of `operations`.',
      },
      episodes: {
        description:
          'The times at which episodes end, instead of `duration`. At each, the schedule of faults and periods stands still until the system serves requests again. If it does not, the workload ends. The run ends after an episode that has violated an invariant.',
        type: 'array',
        minItems: 1,
        maxItems: 100,
        items: schemaRef('duration'),
        examples: ['[5s, 10s, 15s]'],
      },
      warmup: {
        ...schemaRef('duration'),
        description: 'How long to run first. These operations are checked, but benchmarks do not measure them.',
      },
      rate: {
        description: 'Operations per second over all clients. Default: as fast as replies arrive.',
        type: 'number',
        minimum: 0.001,
        maximum: 10_000_000,
      },
      pace: {
        description:
          'With `rate`. random: each gap between two operations is drawn from the seed, between 0 and 2 / rate seconds, so that some operations overlap. even: all gaps are equal.',
        enum: ['random', 'even'],
        default: 'random',
      },
      reads: { ...SHARE_SCHEMA, description: 'The share of operations that read a balance, instead of `mix`.' },
      crossShard: { ...SHARE_SCHEMA, description: 'The share of all operations that are transfers between clusters.' },
      keys: keyDistribution,
      singleWriterKeys: {
        ...SHARE_SCHEMA,
        description:
          "The share of a store's keys that only one client overwrites, so that no concurrent write can excuse a stale read. Default: 70% if the system lists a session guarantee or causal-order and the workload has no rate, warmup or reads, and otherwise 0%.",
      },
      mix: {
        description:
          "The relative weight of each operation. Default: the system's own mix, or else equal weights for all but `migrate`.",
        type: 'object',
        minProperties: 1,
        ...(operations && {
          additionalProperties: false,
          properties: Object.fromEntries(operations.map((name) => [name, weight])),
        }),
      },
      amount: {
        description: 'The minimum and maximum amount of an operation, in minor units.',
        ...pairSchema({ type: 'integer', minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
        default: [1, 10],
      },
      think: { ...schemaRef('span'), description: 'How long a client pauses between operations. Default: no pause.' },
      periods: {
        description: 'Times with another load. Where they overlap, the first one applies.',
        type: 'array',
        maxItems: 100,
        items: period,
      },
      awaitService: {
        description:
          'Starts the workload and its faults only once the system serves requests. It waits for at most `limits.patience`.',
        type: 'boolean',
        default: false,
      },
      readBack: {
        description:
          'Ends the workload by reading its latest writes, in the session that wrote them and at every node.',
        type: 'boolean',
        default: false,
      },
      calm: {
        description:
          'Adds a calm phase: all faults end, and clients try all kinds of operation, or only reads, on every node until the system works again or `limits.patience` has passed.',
        enum: ['all', 'reads'],
      },
      route: {
        description:
          'own: client i always uses node i. any: each operation goes to a random node. sticky: all clients use one node of each cluster until it stops replying. Default: sticky in a sharded system if the workload has duration, warmup, rate, reads, crossShard or keys, any in branch-bank and in a system with session unless that could make requests time out, and otherwise own.',
        enum: ['own', 'any', 'sticky'],
      },
      redirect: {
        description:
          'If a node is unavailable or does not reply, the client sends an operation of the same kind to the node that last served one, and then to the others.',
        type: 'boolean',
        default: false,
      },
      maxInDoubt: {
        description:
          'Reads take the place of more and more updates as updates end with an unknown outcome, and of all after this many. Each such update makes a check without evidence harder.',
        type: 'integer',
        minimum: 1,
      },
      adaptive: {
        description:
          'Chooses arguments from the results of earlier operations, so that more updates take effect. Only lin-kv makes use of it.',
        type: 'boolean',
        default: false,
      },
      reshard,
    },
    [],
  );
  return { ...keys, examples: ['{clients: 3, operations: 60}'] };
}
