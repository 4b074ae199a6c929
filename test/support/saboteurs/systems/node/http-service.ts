import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Blueprint } from '../blueprint.js';
import { type Program, startAsService } from './standalone.js';

/** The command's arguments are the member's folder, host and port. */
export function serve(program: Program, system: Blueprint): void {
  const [folder, host, port] = process.argv.slice(2);
  const answer = startAsService(program, system, folder!);
  createServer((request, response) => {
    const respond = (status: number, reply: object) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(reply));
    text(request).then(
      (body) => answer(request.url!.slice(1), body, respond),
      () => response.destroy(),
    );
  }).listen(Number(port), host);
}
