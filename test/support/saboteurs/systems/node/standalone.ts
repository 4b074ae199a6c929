import type { Body, Message } from '../../../../../src/hosts/node-api/message.js';
import type { NodeContext } from '../../../../../src/hosts/node-api/program.js';
import { createFileDisk } from '../../../../../src/hosts/process/file-disk.js';
import type { Blueprint, Fields } from '../blueprint.js';
import type { createProgram } from './program.js';

export type Program = ReturnType<typeof createProgram>;

interface StandaloneOptions {
  id: string;
  peers: string[];
  config: Fields;
  folder: string;
  /** Gets each message and local event. */
  write(line: Fields): void;
}

/** Starts a node without `touchstone/node`, on the timers of Node.js. Returns the function that handles a message. */
export function startStandalone(program: Program, { id, peers, config, folder, write }: StandaloneOptions) {
  let msgId = 0;
  function send(dest: string, body: Body): number {
    write({ src: id, dest, body: { ...body, msg_id: ++msgId } });
    return msgId;
  }
  const node: NodeContext = {
    id,
    peers,
    send,
    reply: ({ src, body }, reply) => void send(src, { ...reply, in_reply_to: body.msg_id! }),
    after(ms, action) {
      const timer = setTimeout(action, ms);
      return { cancel: () => clearTimeout(timer) };
    },
    now: () => Number(process.hrtime.bigint()),
    random: Math.random,
    record: (kind, fields) => write({ kind, ...fields }),
    keep: () => () => {},
    state() {},
    disk: createFileDisk(folder, (action) => action()),
  };
  const handlers = program(node, config);
  return (message: Message): void => {
    const { type } = message.body;
    if (Object.hasOwn(handlers, type)) handlers[type]!(message);
    else node.reply(message, { type: 'error', code: 10 });
  };
}

/** The HTTP status for each error code of a node. */
const STATUSES: Record<number, number> = { 10: 404, 11: 503, 12: 400, 20: 404, 22: 412, 30: 409 };

/** Starts a node as an ordinary service. Returns the function that answers a request for an operation. */
export function startAsService(program: Program, system: Blueprint, folder: string) {
  const waiting = new Map<number, (status: number, reply: Fields) => void>();
  let requests = 0;
  function write({ body: { type, in_reply_to: request, msg_id: _msgId, ...fields } }: Fields): void {
    if (type !== 'error') return waiting.get(request)!(200, fields);
    const status = STATUSES[fields.code]!;
    waiting.get(request)!(status, { error: { status } });
  }
  const handle = startStandalone(program, {
    id: 'n1',
    peers: [],
    config: { balances: system.accounts },
    folder,
    write,
  });
  return (operation: string, text: string, respond: (status: number, reply: Fields) => void): void => {
    waiting.set(++requests, respond);
    const type = system.operations.find(({ name }) => name === operation)?.request ?? operation;
    // The time keeps the IDs of one incarnation from being those of another.
    const src = `client ${performance.timeOrigin}`;
    handle({ src, dest: 'n1', body: { ...JSON.parse(text || '{}'), type, msg_id: requests } });
  };
}
