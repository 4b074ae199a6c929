import { ERROR_CODES } from '../../history/error-codes.js';
import { integerIn } from '../../hosts/node-api/random.js';
import {
  MAX_ACCOUNTS_PER_MIGRATION,
  MIGRATION_FEATURE,
  type MigrationArguments,
} from '../../system/clients/migration.js';
import type { ClientProgram, GenerationContext } from '../../system/clients/operation.js';
import { TX_ARGUMENT } from '../../system/clients/operation-builders.js';
import { withoutEnvelope } from '../common/cluster/operation-arguments.js';
import { requestWithRetries } from './request-routing.js';

/** A workload samples this many accounts, and migrates those that are in the same cluster as the first. */
const SAMPLED_ACCOUNTS = 4;

const cluster = { type: 'string', format: 'cluster' };

export const migrateOperation: ClientProgram = {
  says: 'move accounts from one cluster to another, atomically',
  feature: MIGRATION_FEATURE,
  clusterArgument: 'from',
  arguments: {
    type: 'object',
    additionalProperties: false,
    required: ['accounts', 'from', 'to'],
    properties: {
      accounts: {
        type: 'array',
        minItems: 1,
        maxItems: MAX_ACCOUNTS_PER_MIGRATION,
        items: { type: ['string', 'integer'], format: 'account' },
      },
      from: cluster,
      to: cluster,
      tx: TX_ARGUMENT,
    },
  },
  draw: generateMigration,
  *program(args, client) {
    const { accounts, from, to, tx = client.tx } = args as MigrationArguments;
    const reply = yield* requestWithRetries(client, { accounts }, { type: 'migrate', tx, accounts, from, to });
    if (reply?.type === 'migrate_ok' && reply.result === 'moved') return { result: withoutEnvelope(reply) };
    // Unlike other errors, this one is about the migration and not only about one request.
    if (reply?.type === 'error' && reply.code === ERROR_CODES.abort.code)
      return { never: String(reply.text ?? 'rolled back').slice(0, 200) };
    return undefined;
  },
};

function generateMigration({ accounts, sampler, placement, draw }: GenerationContext): MigrationArguments {
  const sampled = Array.from({ length: SAMPLED_ACCOUNTS }, (_, i) => {
    const drawNth = (purpose: string) => draw(`${purpose}-${i}`);
    return sampler?.one(drawNth) ?? accounts[integerIn(drawNth('account'), 0, accounts.length - 1)]!;
  });
  const from = placement.ownerOf(sampled[0]!)!;
  const others = placement.clusters.filter((name) => name !== from);
  return {
    accounts: [...new Set(sampled)].filter((account) => placement.ownerOf(account) === from),
    from,
    to: others[integerIn(draw('to'), 0, others.length - 1)] ?? from,
  };
}
