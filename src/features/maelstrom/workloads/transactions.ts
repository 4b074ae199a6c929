import { ANOMALY_DESCRIPTIONS } from '../../../../checkers/engines/transactions/anomalies.js';
import { integerIn } from '../../../hosts/node-api/random.js';
import type { GenerationContext } from '../../../system/clients/operation.js';
import { distinctKeys } from '../../../system/final-reads.js';
import type { EndedOperation, SetupRequest } from '../../../system/system.js';
import { CONSISTENCY_MODELS, checkOptionsOfModels } from './consistency-models.js';
import { closedObjectSchema, defineMaelstromSystem, type MaelstromSystem } from './define.js';
import { countSchema, drawKey, drawWrite, KEY_POOL_DEFAULTS, KEY_POOL_FIELDS } from './key-pool.js';

type TxnConfig = { keyCount: number; maxTxnLength: number; maxWritesPerKey: number; consistencyModels: string[] };

const DEFAULTS: TxnConfig = {
  ...KEY_POOL_DEFAULTS,
  maxTxnLength: 4,
  consistencyModels: ['strict-serializable'],
};

const CONFIG_FIELDS = {
  ...KEY_POOL_FIELDS,
  maxTxnLength: countSchema('The most reads and writes in a transaction.', DEFAULTS.maxTxnLength, 1000),
  consistencyModels: {
    description: "The isolation levels that must hold, by Elle's names.",
    type: 'array',
    minItems: 1,
    items: { enum: CONSISTENCY_MODELS },
    default: DEFAULTS.consistencyModels,
  },
};

const MICRO_OPERATIONS = { type: 'array', items: { type: 'array', minItems: 3, maxItems: 3 } };

export const listAppendSystem = defineTransactions('txn-list-append', 'append', 'read and append to lists');
export const readWriteRegisterSystem = defineTransactions('txn-rw-register', 'w', 'read and write registers');

function defineTransactions(name: string, write: string, purpose: string): MaelstromSystem<TxnConfig> {
  const says = `run a transaction, a list of ["r", key, null] and ["${write}", key, value]`;
  return defineMaelstromSystem<TxnConfig>({
    name,
    says: `Maelstrom's transactions that ${purpose}`,
    configSchema: closedObjectSchema(CONFIG_FIELDS, []),
    configure: (given) => ({ ...DEFAULTS, ...given }),
    checkOptionsFor: ({ consistencyModels }) => ({ serializability: checkOptionsOfModels(consistencyModels) }),
    rpcs: { txn: { says, request: { txn: MICRO_OPERATIONS }, reply: { txn: MICRO_OPERATIONS } } },
    operations: {
      // Histories call the list `ops`.
      txn: {
        says,
        arguments: closedObjectSchema({ ops: MICRO_OPERATIONS }),
        draw: (context) => ({ ops: drawTransaction(context, write) }),
        request: ({ ops }) => ({ type: 'txn', txn: ops }),
        outcome: ({ type, txn }) => (type === 'txn_ok' && Array.isArray(txn) ? { result: { ops: txn } } : undefined),
      },
    },
    finalRead: { operations: ['txn'], requestsFor: readAllKeys },
    property: {
      says: 'transactions satisfy the requested consistency models',
      rules: Object.keys(ANOMALY_DESCRIPTIONS).map((rule) => `serializability/${rule}`),
      by: ['txn'],
      evidence: 'the replies showed the order of the writes',
    },
  });
}

/** No transaction is longer than the workload's longest, because a node may support only those. */
function readAllKeys(ended: readonly EndedOperation[]): SetupRequest[] {
  const transactions = ended.flatMap(({ arguments: { ops } }) => (Array.isArray(ops) ? [ops] : []));
  const length = transactions.reduce((longest, ops) => Math.max(longest, ops.length), 1);
  const reads = distinctKeys(transactions.flat().map((step) => step?.[1])).map((key) => ['r', key, null]);
  return Array.from({ length: Math.ceil(reads.length / length) }, (_, i) => ({
    operation: 'txn',
    arguments: { ops: reads.slice(i * length, (i + 1) * length) },
  }));
}

function drawTransaction(context: GenerationContext, write: string): unknown[] {
  const { draw, config } = context;
  const { maxTxnLength } = { ...DEFAULTS, ...config };
  return Array.from({ length: integerIn(draw('length'), 1, maxTxnLength) }, (_, step) => {
    if (draw(`kind ${step}`) < 0.5) return ['r', drawKey(context, `key ${step}`), null];
    const { key, value } = drawWrite(context, `key ${step}`);
    return [write, key, value];
  });
}
