import { ERROR_CODES } from '../../../src/history/error-codes.js';
import type { Body, Message } from '../../../src/hosts/node-api/message.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import type { System } from '../../../src/system/system.js';
import { createReliableBroadcast } from './reliable-broadcast.js';

// biome-ignore lint/suspicious/noExplicitAny: the fields of a request differ per workload.
type Fields = Record<string, any>;

/** The sequential specification of a workload. A handler returns the fields of the reply, or those of an error. */
type StateMachine = () => Record<string, (request: Fields) => Fields | undefined>;

/** Returns the reference implementation of a system, or else a correct node for its workload, if there is one. */
export function correctNodeOf({ name, program }: System): NodeProgram<never> | undefined {
  const machine = STATE_MACHINES[name];
  return program ?? (machine && servedByPrimary(machine));
}

/** The first node holds all state, and the others forward their requests to it. */
function servedByPrimary(createMachine: StateMachine): NodeProgram<never> {
  return (node) => {
    const machine = createMachine();
    const [primary] = [node.id, ...node.peers].sort();
    const execute = ({ body }: Message): Body => ({ type: `${body.type}_ok`, ...machine[body.type]!(body) });
    const serve = (request: Message) =>
      node.id === primary ? node.reply(request, execute(request)) : node.send(primary!, { type: 'forward', request });
    return {
      ...Object.fromEntries(Object.keys(machine).map((type) => [type, serve])),
      topology: (request) => node.reply(request, { type: 'topology_ok' }),
      forward: ({ src, body: { request } }) =>
        node.send(src, { type: 'forwarded', request, reply: execute(request as Message) }),
      forwarded: ({ body }) => node.reply(body.request as Message, body.reply as Body),
    };
  };
}

/** Like `correctNodeOf`, but the node has timers, replicates its state and recovers from every fault. */
export function replicatedNodeOf({ name, program }: System): NodeProgram<never> {
  return program ?? replicate(STATE_MACHINES[name]!, !COMMUTATIVE.includes(name));
}

const COMMUTATIVE = ['echo', 'broadcast', 'g-set', 'g-counter', 'pn-counter'];

/**
 * Every node executes every request. If their order matters, the first node decides it by publishing the others' requests
 * again. Otherwise a node replies on its own, and the others hear of the request at its next tick.
 */
function replicate(createMachine: StateMachine, needsOrder: boolean): NodeProgram<never> {
  return (node) => {
    const machine = createMachine();
    const [sequencer] = [node.id, ...node.peers].sort();
    const idOf = ({ src, body }: Message) => `${src} ${body.msg_id}`;
    const execute = ({ body }: Message): Body => ({ type: `${body.type}_ok`, ...machine[body.type]!(body) });
    const unanswered = new Set<string>();
    const { handlers, publish, recovered } = createReliableBroadcast(node, { isLazy: !needsOrder, deliver });
    const ordered = new Set(recovered.filter(([origin]) => origin === sequencer).map(([, request]) => idOf(request)));

    function deliver(origin: string, request: Message): void {
      if (!needsOrder || origin === sequencer) {
        const reply = execute(request);
        if (unanswered.delete(idOf(request))) node.reply(request, reply);
      } else if (node.id === sequencer && !ordered.has(idOf(request))) publish(request);
    }

    function serve(request: Message): void {
      if (!needsOrder && request.body.type === 'read') return node.reply(request, execute(request));
      unanswered.add(idOf(request));
      publish(request);
    }
    return {
      ...handlers,
      ...Object.fromEntries(Object.keys(machine).map((type) => [type, serve])),
      topology: (request) => node.reply(request, { type: 'topology_ok' }),
    };
  };
}

function createSet(add: string, argument: string, field: string): ReturnType<StateMachine> {
  const elements = new Set();
  return { [add]: (request) => void elements.add(request[argument]), read: () => ({ [field]: [...elements] }) };
}

const counter: StateMachine = () => {
  let value = 0;
  return { add: ({ delta }) => void (value += delta), read: () => ({ value }) };
};

const registers: StateMachine = () => {
  const values = new Map();
  const missing = { type: 'error', code: ERROR_CODES.keyDoesNotExist.code };
  return {
    read: ({ key }) => (values.has(key) ? { value: values.get(key) } : missing),
    write: ({ key, value }) => void values.set(key, value),
    cas({ key, from, to }) {
      if (!values.has(key)) return missing;
      if (values.get(key) !== from) return { type: 'error', code: ERROR_CODES.preconditionFailed.code };
      return void values.set(key, to);
    },
  };
};

const logs: StateMachine = () => {
  const entries: Record<string, unknown[][]> = {};
  const committed: Record<string, number> = {};
  return {
    send({ key, msg }) {
      const log = (entries[key] ??= []);
      return { offset: log.push([log.length, msg]) - 1 };
    },
    poll: ({ offsets }) => ({
      msgs: Object.fromEntries(Object.keys(offsets).map((key) => [key, entries[key]?.slice(offsets[key]) ?? []])),
    }),
    commit_offsets({ offsets }) {
      for (const key of Object.keys(offsets)) committed[key] = Math.max(committed[key] ?? 0, offsets[key]);
      return {};
    },
    list_committed_offsets: ({ keys }) => ({
      offsets: Object.fromEntries(Object.entries(committed).filter(([key]) => keys.includes(key))),
    }),
  };
};

const transactions: StateMachine = () => {
  const values = new Map();
  function execute([f, key, value]: unknown[]): unknown[] {
    if (f === 'r') return [f, key, values.get(key) ?? null];
    values.set(key, f === 'append' ? [...(values.get(key) ?? []), value] : value);
    return [f, key, value];
  }
  return { txn: ({ txn }) => ({ txn: txn.map(execute) }) };
};

export const STATE_MACHINES: Readonly<Record<string, StateMachine>> = {
  echo: () => ({ echo: ({ echo }) => ({ echo }) }),
  'unique-ids': () => {
    let next = 0;
    return { generate: () => ({ id: next++ }) };
  },
  broadcast: () => createSet('broadcast', 'message', 'messages'),
  'g-set': () => createSet('add', 'element', 'value'),
  'g-counter': counter,
  'pn-counter': counter,
  'lin-kv': registers,
  kafka: logs,
  'txn-list-append': transactions,
  'txn-rw-register': transactions,
};
