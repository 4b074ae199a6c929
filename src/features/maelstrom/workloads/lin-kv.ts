import { integerIn } from '../../../hosts/node-api/random.js';
import type {
  ClientProgram,
  GenerationContext,
  ObservedOperation,
  OperationCoroutine,
} from '../../../system/clients/operation.js';
import { distinctKeys } from '../../../system/final-reads.js';
import { defineMaelstromSystem, rpcOperation } from './define.js';
import { generatorState, nextInSequence } from './generator-state.js';

const KEY_DOES_NOT_EXIST = 20;
const MAX_VALUE = 4;
const CLIENTS_PER_NODE = 2;
/** Every client that times out leaves an operation open forever, so a key is left before its search gets too hard. */
const MAX_SESSIONS_PER_KEY = 20;
/** The next write to a key would hide that the store has lost it. A key that was left keeps the loss for the final reads. */
const MAX_OPERATIONS_PER_KEY = 40;
/** In a large group, a key stays long enough for each client to use it this often. */
const MIN_OPERATIONS_PER_CLIENT = 4;
/** In an adaptive workload, this share of the `cas` expects the last known value. The others test that a wrong one fails. */
const INFORMED_SHARE = 0.7;

const RPCS = {
  read: { says: 'return the value of a key, or error 20', request: { key: {} }, reply: { value: {} } },
  write: { says: 'set the value of a key', request: { key: {}, value: {} } },
  cas: { says: 'replace the value "from" with "to", or return error 20 or 22', request: { key: {}, from: {}, to: {} } },
};

export const linKvSystem = defineMaelstromSystem({
  name: 'lin-kv',
  says: "Maelstrom's key-value store: every key is a linearizable register",
  rpcs: RPCS,
  operations: {
    read: { ...readOperation(), learn: learnValue(({ result }) => result!.value) },
    write: {
      ...rpcOperation('write', RPCS.write, (context) => ({ key: keyOf(context), value: drawValue(context, 'to') })),
      learn: learnValue(({ arguments: { value } }) => value),
    },
    cas: { ...rpcOperation('cas', RPCS.cas, drawCas), learn: learnValue(({ arguments: { to } }) => to) },
  },
  defaultMix: { read: 3, write: 1, cas: 2 },
  standardMix: { read: 'read', others: { write: 1, cas: 2 } },
  defaultClients: (nodeCount) => CLIENTS_PER_NODE * nodeCount,
  finalRead: {
    operations: ['read'],
    requestsFor: (ended) =>
      distinctKeys(ended.map(({ arguments: { key } }) => key)).map((key) => ({
        operation: 'read',
        arguments: { key },
      })),
  },
  checkOptions: { linearizability: { model: 'register' } },
  property: {
    says: 'every key is linearizable',
    rules: ['linearizability/no-order'],
    by: ['write', 'cas'],
    evidence: 'every reply to a read had a value',
  },
});

/** "Key does not exist" is an observation. If the read just failed, a store that loses its keys would pass. */
function readOperation(): ClientProgram {
  const { request, outcome, ...described } = rpcOperation('read', RPCS.read, (context) => ({ key: keyOf(context) }));
  return {
    ...described,
    *program(args, { at, tx, memory }): OperationCoroutine {
      const { body } = (yield { ask: [{ to: at, body: request(args, tx, memory) }] })!;
      return body.type === 'error' && body.code === KEY_DOES_NOT_EXIST
        ? { result: { value: null } }
        : outcome(body, memory);
    },
  };
}

/** What an adaptive workload has seen of a key. */
function knowledgeOf(context: Pick<GenerationContext, 'state'>, key: unknown) {
  return generatorState(context, `key ${key}`, () => ({ value: undefined as unknown, unserved: 0 }));
}

/** `valueAfter` returns what the key holds after a successful operation. */
function learnValue(valueAfter: (operation: ObservedOperation) => unknown): NonNullable<ClientProgram['learn']> {
  return (operation, context) => {
    const known = knowledgeOf(context, operation.arguments.key);
    if (operation.wasUnavailable) known.unserved++;
    if (operation.result !== undefined) known.value = valueAfter(operation);
  };
}

function drawCas(context: GenerationContext) {
  const key = keyOf(context);
  const { value } = knowledgeOf(context, key);
  const isInformed = typeof value === 'number' && context.draw('informed') < INFORMED_SHARE;
  return { key, from: isInformed ? value : drawValue(context, 'from'), to: drawValue(context, 'to') };
}

function drawValue({ draw }: GenerationContext, purpose: string): number {
  return integerIn(draw(purpose), 0, MAX_VALUE);
}

/** Clients work in groups with two clients per node. Each group has one key at a time. */
function keyOf(context: GenerationContext): number {
  const { client, clientIndex = 0, indefinite = 0, nodes } = context;
  const groupSize = CLIENTS_PER_NODE * nodes.length;
  const freshKey = () => ({ key: nextInSequence(context, 'keys'), sessions: new Set<string>(), operations: 0 });
  const group = generatorState(context, `group ${Math.floor(clientIndex / groupSize)}`, freshKey);
  const session = `${client} ${indefinite}`;
  const isFull = group.sessions.size >= Math.max(MAX_SESSIONS_PER_KEY, groupSize);
  const served = group.operations - knowledgeOf(context, group.key).unserved;
  const isUsedUp = served >= Math.max(MAX_OPERATIONS_PER_KEY, MIN_OPERATIONS_PER_CLIENT * groupSize);
  if (isUsedUp || (isFull && !group.sessions.has(session))) Object.assign(group, freshKey());
  group.operations++;
  group.sessions.add(session);
  return group.key;
}
