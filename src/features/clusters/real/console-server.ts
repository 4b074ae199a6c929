import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { parseConsoleCall } from '../adapter/api/console-protocol.js';
import type { MemberTerminals } from '../terminal/member-terminals.js';

/** Lets all processes of the adapter reach the consoles through a Unix socket. Returns a function that closes it. */
export async function serveConsoles(path: string, serve: MemberTerminals['serve']): Promise<() => void> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => {}));
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (line) => {
        const call = parseConsoleCall(line);
        if (call !== undefined) serve(call, (reply) => socket.write(`${JSON.stringify(reply)}\n`));
      });
  });
  await once(server.listen(path), 'listening');
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
}
