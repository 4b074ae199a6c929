import type { PromiseSpec } from '../../../history/header.js';
import type { SingleRequestOperation } from '../../../system/clients/operation.js';
import { hasAllElements, serializeElements } from '../../../system/final-reads.js';
import type { FinalRead } from '../../../system/system.js';
import { closedObjectSchema, defineMaelstromSystem, type MaelstromRpc, rpcOperation } from './define.js';
import { nextInSequence } from './generator-state.js';
import { buildTopology, TOPOLOGY_NAMES, type TopologyName } from './topology.js';

/** Maelstrom takes null for an empty list, and Go encodes an empty slice as null. */
const ELEMENTS = { type: ['array', 'null'] };

const NEIGHBORS = { type: 'object', additionalProperties: { type: 'array', items: { type: 'string' } } };

const BROADCAST_RPCS = {
  topology: { says: 'suggest neighbors to a node', request: { topology: NEIGHBORS } },
  broadcast: { says: 'send a message to all nodes, through one of them', request: { message: {} } },
  read: { says: 'return all messages that the node has', reply: { messages: ELEMENTS } },
};

export const broadcastSystem = defineMaelstromSystem<{ topology: TopologyName }>({
  name: 'broadcast',
  says: "Maelstrom's broadcast: every message reaches every node",
  configSchema: closedObjectSchema(
    {
      topology: {
        description: 'The neighbors that are suggested to the nodes.',
        enum: TOPOLOGY_NAMES,
        default: 'grid',
      },
    },
    [],
  ),
  configure: (config) => ({ topology: 'grid', ...config }),
  rpcs: BROADCAST_RPCS,
  operations: {
    topology: rpcOperation('topology', BROADCAST_RPCS.topology, ({ nodes, config }) => ({
      topology: buildTopology(config!.topology as TopologyName, nodes),
    })),
    broadcast: rpcOperation('broadcast', BROADCAST_RPCS.broadcast, (context) => ({
      message: nextInSequence(context, 'messages'),
    })),
    read: readOperation(BROADCAST_RPCS.read, 'messages'),
  },
  defaultMix: { broadcast: 1, read: 1 },
  standardMix: { read: 'read', others: { broadcast: 1 } },
  setup: (_node, { topology }, nodes) => [
    { operation: 'topology', arguments: { topology: buildTopology(topology, nodes) } },
  ],
  finalRead: finalSetRead('messages'),
  property: setProperty('every node ends with every acknowledged message, and with no invented one', 'broadcast'),
});

const SET_RPCS = {
  add: { says: 'add an element to the set', request: { element: {} } },
  read: { says: 'return all elements that the node has', reply: { value: ELEMENTS } },
};

export const growOnlySetSystem = defineMaelstromSystem({
  name: 'g-set',
  says: "Maelstrom's grow-only set: every element reaches every node",
  rpcs: SET_RPCS,
  operations: {
    add: rpcOperation('add', SET_RPCS.add, (context) => ({ element: nextInSequence(context, 'elements') })),
    read: readOperation(SET_RPCS.read, 'value'),
  },
  standardMix: { read: 'read', others: { add: 1 } },
  finalRead: finalSetRead('value'),
  property: setProperty('every node ends with every acknowledged element, and with no invented one', 'add'),
});

function readOperation(rpc: MaelstromRpc, field: string): SingleRequestOperation {
  const read = rpcOperation('read', rpc);
  return {
    ...read,
    outcome: (reply, memory) => read.outcome(reply[field] === null ? { ...reply, [field]: [] } : reply, memory),
  };
}

function finalSetRead(field: string): FinalRead {
  return {
    operations: ['read'],
    comparable: (result) => serializeElements(result[field]).sort(),
    isComplete: (result, ended) => hasAllElements(result[field], ended),
  };
}

function setProperty(says: string, add: string): PromiseSpec {
  return {
    says,
    rules: ['lost', 'diverged', 'unexpected', 'failed-add', 'duplicate'].map((rule) => `set/${rule}`),
    by: [add],
    evidence: 'every node replied to the final read',
  };
}
