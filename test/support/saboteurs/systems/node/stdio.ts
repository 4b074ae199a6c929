import { createInterface } from 'node:readline';
import type { Message } from '../../../../../src/hosts/node-api/message.js';
import { toRawJson } from '../../../../../src/support/exact-numbers.js';
import type { Blueprint, Fields } from '../blueprint.js';
import { getPath, setPath } from './names.js';
import type { Clock } from './service.js';
import { type Program, startStandalone } from './standalone.js';

/** With large tokens, each count in a session token has this much added, like a time in nanoseconds. */
const TOKEN_BASE = 2n ** 60n;

export function serve(program: Program, system: Blueprint): void {
  const { session, has, seen: seenAt, initDelayMs } = system;
  let seen: number | undefined;
  let handle: (message: Message) => void;

  function write(line: Fields): void {
    const token: Clock | undefined = session && has.largeTokens ? getPath(line, `body.${session}`) : undefined;
    if (token !== undefined) {
      const entries = Object.entries(token).map(([id, count]) => [id, toRawJson(`${TOKEN_BASE + BigInt(count)}`)]);
      setPath(line.body, session!, Object.fromEntries(entries));
    }
    console.log(JSON.stringify({ ...line, seen }));
  }

  function initialize({ src, body }: Fields): void {
    const { node_id: id, node_ids: ids, config } = body;
    const peers = ids.filter((other: string) => other !== id);
    handle = startStandalone(program, { id, peers, config, folder: process.env.TOUCHSTONE_DATA_DIR!, write });
    write({ src: id, dest: src, body: { type: 'init_ok', in_reply_to: body.msg_id } });
  }

  function receive(message: Fields): void {
    if (seenAt === 'before') seen = message.id;
    handle(message as Message);
    if (seenAt === 'after') seen = message.id;
  }

  createInterface({ input: process.stdin }).on('line', (line) => {
    const message = has.largeTokens ? JSON.parse(line, reviveCount) : JSON.parse(line);
    if (message.body.type !== 'init') receive(message);
    else if (initDelayMs > 0) setTimeout(initialize, initDelayMs, message);
    else initialize(message);
  });
}

function reviveCount(_key: string, value: unknown, context?: { source: string }): unknown {
  return typeof value === 'number' && value > 2 ** 59 ? Number(BigInt(context!.source) - TOKEN_BASE) : value;
}
