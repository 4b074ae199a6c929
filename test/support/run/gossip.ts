import type { Body, Message } from '../../../src/hosts/node-api/message.js';
import type { Handlers, NodeProgram } from '../../../src/hosts/node-api/program.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import type { RunResult } from '../../../src/run/result.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { SingleRequestOperation } from '../../../src/system/clients/operation.js';
import { defineSystem } from '../../../src/system/define-system.js';

/** How the nodes of a small open system behave. They keep a set, and send it to their peers periodically. */
export interface Gossip {
  everyMs?: number;
  n1Setup?: 'error' | 'nothing';
  n2Reads?: 'error' | 'nothing' | 'forwarded' | 'malformed' | 'unknown type';
  /** Called with the type of each message that a node handles, and with `start` for each incarnation. */
  onMessage?(node: string, type: string): void;
}

/** Simulates three nodes that each get two elements. `more` is appended to the scenario. */
export function simulateGossip(gossip: Gossip, more = ''): RunResult {
  const workload = 'workload: {clients: 3, operations: 6, mix: {add: 1}, route: own}';
  const text = `scenario: gossip\nsystem: gossip\nnodes: {count: 3}\n${workload}\n${more}`;
  const systems = { gossip: createSystem(gossip) };
  return runInSimulation(parseScenario(text, 'gossip.yaml', { ...SCENARIO_CONTEXT, systems }));
}

function createSystem(gossip: Gossip) {
  const reply = (answers: string, body: object = {}) =>
    ({ says: '', from: 'node', to: 'client', answers, body }) as const;
  return defineSystem({
    name: 'gossip',
    spec: {
      name: 'gossip',
      open: true,
      observation: 'balance-only',
      messages: { peers_ok: reply('peers'), add_ok: reply('add'), read_ok: reply('read', { required: ['value'] }) },
      events: {},
      background: [],
      tolerates: { loss: true, duplication: true, reordering: true, crashes: true },
      checks: ['protocol', 'progress'],
    },
    operations: {
      peers: operation('peers'),
      add: { ...operation('add'), draw: ({ ordinal }) => ({ element: ordinal }) },
      read: operation('read'),
    },
    setup: (node, _config, nodes) => [{ operation: 'peers', arguments: { peers: nodes.filter((id) => id !== node) } }],
    finalRead: { operations: ['read'] },
    program: createProgram(gossip),
  });
}

function operation(type: string): SingleRequestOperation {
  return {
    says: type,
    arguments: {},
    draw: () => ({}),
    request: (args) => ({ type, ...args }),
    outcome: ({ value }) => ({ result: { result: 'read', ...(value !== undefined && { value }) } }),
  };
}

function createProgram({ everyMs = 100, n1Setup, n2Reads, onMessage }: Gossip): NodeProgram<Record<string, unknown>> {
  return (node) => {
    const elements = new Set<number>();
    const readOk = () => ({ type: 'read_ok', value: [...elements].sort() });
    const sendGossip = (peers: string[]) =>
      node.after(everyMs, () => {
        node.record('gossiped', { share: 0.5 });
        for (const peer of peers) node.send(peer, { elements: [...elements], share: 0.5 } as unknown as Body);
        sendGossip(peers);
      });
    const handlers: Handlers = {
      peers(request) {
        const behavior = node.id === 'n1' ? n1Setup : undefined;
        if (behavior === 'nothing') return;
        node.reply(request, behavior === 'error' ? { type: 'error', code: 10, text: 'no' } : { type: 'peers_ok' });
        sendGossip(request.body.peers as string[]);
      },
      add(request) {
        elements.add(request.body.element as number);
        node.reply(request, { type: 'add_ok' });
      },
      read(request) {
        const behavior = node.id === 'n2' ? n2Reads : undefined;
        if (behavior === 'error') node.reply(request, { type: 'error', code: 11 });
        else if (behavior === 'forwarded') node.send('n1', { type: 'forward', request });
        else if (behavior === 'malformed') node.reply(request, { type: 'read_ok' });
        else if (behavior === 'unknown type') node.reply(request, { ...readOk(), type: 'value' });
        else if (behavior === undefined) node.reply(request, readOk());
      },
      forward: ({ body }) => node.reply(body.request as Message, readOk()),
      // The runtime looks a handler up by the body's type, which gossip does not have.
      undefined({ body }) {
        for (const element of body.elements as number[]) elements.add(element);
      },
    };
    onMessage?.(node.id, 'start');
    return Object.fromEntries(
      Object.entries(handlers).map(([type, handle]) => [
        type,
        (message: Message) => {
          onMessage?.(node.id, type);
          handle(message);
        },
      ]),
    );
  };
}
