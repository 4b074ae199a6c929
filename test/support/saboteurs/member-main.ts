import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import type { Body } from '../../../src/hosts/node-api/message.js';
import { STATE_MACHINES } from './correct-nodes.js';
import { SABOTEURS, type Saboteur } from './saboteurs.js';

/** A member of a cluster behind a saboteur: member-main.js HOST PORT WORKLOAD OPERATIONS [SABOTEUR]. */

const [host, port, workload, operations, name] = process.argv.slice(2);
const saboteur: Saboteur = name ? SABOTEURS[name as keyof typeof SABOTEURS] : () => (request) => request.execute();
const intercept = saboteur(Number(operations));
let machine = STATE_MACHINES[workload!]!();
let requests = 0;

function serve(body: Body, reply: (body: Body) => void): void {
  const isRead = body.type === 'read';
  const execute = (): Body => structuredClone({ type: `${body.type}_ok`, ...machine[body.type]!(body) });
  // The first request is the harness's probe, and its final reads follow the workload.
  const ordinal = requests++;
  intercept({
    body,
    ordinal: ordinal > Number(operations) ? 0 : ordinal,
    isRead,
    readKey: isRead ? JSON.stringify(body) : undefined,
    execute: (onReply = reply) => onReply(execute()),
    executeAgain: execute,
    reply,
    wipeCluster: () => void (machine = STATE_MACHINES[workload!]!()),
  });
}

createServer((socket) =>
  createInterface({ input: socket }).on('line', (line) => {
    const body = JSON.parse(line);
    if (body.type === undefined) socket.end('{}');
    else
      serve(body, ({ type, ...fields }) =>
        socket.end(JSON.stringify(type === 'error' ? { error: fields.code } : fields)),
      );
  }),
).listen(Number(port), host);
