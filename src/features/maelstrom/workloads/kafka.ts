import { DEFAULT_LOG_RULES } from '../../../../checkers/more/message-log/checker.js';
import type { ClientContext, ClientProgram, OperationCoroutine } from '../../../system/clients/operation.js';
import { closedObjectSchema, defineMaelstromSystem, type MaelstromRpc, rpcOperation } from './define.js';
import { createFinalPoller, highestOffsetsOf, type Offsets } from './kafka-polls.js';
import { drawKey, drawWrite, KEY_POOL_DEFAULTS, KEY_POOL_FIELDS, keysInUse } from './key-pool.js';

const OFFSETS = { type: 'object', additionalProperties: { type: 'integer' } };
const KEYS = { type: 'array', items: { type: 'string' } };
// Go writes null for an empty slice or map.
const ENTRIES = { type: ['array', 'null'], items: { type: 'array', minItems: 2, maxItems: 2 } };

const RPCS = {
  send: {
    says: 'append a message to the log of a key, and return its offset',
    request: { key: { type: 'string' }, msg: {} },
    reply: { offset: { type: 'integer' } },
  },
  poll: {
    says: 'return consecutive messages of each key from the given offset, as [offset, message] pairs',
    request: { offsets: OFFSETS },
    reply: { msgs: { type: ['object', 'null'], additionalProperties: ENTRIES } },
  },
  commit_offsets: {
    says: 'record that the messages of each key up to the given offset have been processed',
    request: { offsets: OFFSETS },
  },
  list_committed_offsets: {
    says: 'return the committed offsets of these keys',
    request: { keys: KEYS },
    reply: { offsets: { ...OFFSETS, type: ['object', 'null'] } },
  },
} satisfies Record<string, MaelstromRpc>;

/** The next offset that a client polls, for each key that is assigned to it. A new session has no keys. */
const positionsOf = ({ memory }: ClientContext) => (memory.positions ?? {}) as Offsets;

/** As in Maelstrom, the client does not use the committed offsets: it goes on at its own position, or at 0. */
const assign: ClientProgram = {
  says: 'list the committed offsets of these keys, and poll these keys from now on',
  arguments: closedObjectSchema({ keys: KEYS }),
  draw: (context) => ({ keys: keysInUse(context).map(String) }),
  *program({ keys }, client): OperationCoroutine {
    const reply = yield { ask: [{ to: client.at, body: { type: 'list_committed_offsets', keys } }] };
    if (reply!.body.type !== 'list_committed_offsets_ok') return undefined;
    const before = new Map(Object.entries(positionsOf(client)));
    client.memory.positions = Object.fromEntries((keys as string[]).map((key) => [key, before.get(key) ?? 0]));
    return { result: { offsets: reply!.body.offsets ?? null } };
  },
};

const poll: ClientProgram = {
  says: 'poll the assigned keys and commit what arrived; with offsets, only poll from those',
  arguments: closedObjectSchema({ offsets: OFFSETS }, []),
  draw: () => ({}),
  *program(args, client): OperationCoroutine {
    const offsets = (args.offsets as Offsets | undefined) ?? positionsOf(client);
    const reply = yield { ask: [{ to: client.at, body: { type: 'poll', offsets } }] };
    if (reply!.body.type !== 'poll_ok') return undefined;
    const msgs = reply!.body.msgs ?? null;
    if (args.offsets !== undefined) return { result: { msgs } };

    const highest = highestOffsetsOf(msgs);
    if (highest.size === 0) return { result: { offsets, msgs } };
    const advanced = Object.entries(offsets).map(([key, from]) => [key, Math.max(from, (highest.get(key) ?? -1) + 1)]);
    client.memory.positions = Object.fromEntries(advanced);
    const committed = Object.fromEntries(highest);
    const commit = yield { ask: [{ to: client.at, body: { type: 'commit_offsets', offsets: committed } }] };
    return commit!.body.type === 'commit_offsets_ok' ? { result: { offsets, msgs, committed } } : undefined;
  },
};

export const kafkaSystem = defineMaelstromSystem({
  name: 'kafka',
  says: "Maelstrom's Kafka-style logs, with offsets, polls and commits",
  configSchema: closedObjectSchema(KEY_POOL_FIELDS, []),
  configure: (given) => ({ ...KEY_POOL_DEFAULTS, ...given }),
  rpcs: RPCS,
  operations: {
    send: rpcOperation('send', RPCS.send, (context) => {
      const { key, value } = drawWrite(context, 'key');
      return { key: String(key), msg: value };
    }),
    poll,
    assign,
    commit_offsets: rpcOperation('commit_offsets', RPCS.commit_offsets, () => ({ offsets: {} })),
    list_committed_offsets: rpcOperation('list_committed_offsets', RPCS.list_committed_offsets, (context) => ({
      keys: [String(drawKey(context, 'key'))],
    })),
  },
  // One operation in 64 is an assignment.
  defaultMix: { send: 63, poll: 63, assign: 2 },
  finalRead: { operations: ['poll', 'list_committed_offsets'], createCatchUpReader: createFinalPoller },
  property: {
    says: 'every acknowledged message keeps its offset, and polls return all messages in order',
    rules: Object.keys(DEFAULT_LOG_RULES).map((rule) => `message-log/${rule}`),
    by: ['send'],
    evidence: 'the final polls reached the last message of every key',
  },
});
