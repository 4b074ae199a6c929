// The node protocol: one JSON object per line on stdin and stdout. Log with console.error.
import { createInterface } from 'node:readline';

export type Request = { type: 'submit'; msg_id: number; job: number } | { type: 'list'; msg_id: number };

export type Body =
  | Request
  | { type: 'init'; msg_id: number }
  | { type: 'forward'; client: string; request: Request }
  | { type: 'poll' }
  | { type: 'lease'; job: number; token: number }
  | { type: 'finish'; job: number; token: number; result: string };

export const self = process.env.TOUCHSTONE_NODE;

function print(line: object): void {
  console.log(JSON.stringify(line));
}

export function send(dest: string, body: Body): void {
  print({ src: self, dest, body });
}

export function reply(dest: string, request: { type: string; msg_id: number }, fields: object = {}): void {
  print({ src: self, dest, body: { type: `${request.type}_ok`, in_reply_to: request.msg_id, ...fields } });
}

/** States an invariant: every report of this key, by any node at any time, must have the same value. */
export function agree(key: string, value: unknown): void {
  print({ kind: 'agree', key, value });
}

export function serve(handle: (src: string, body: Body) => void): void {
  createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, body } = JSON.parse(line);
    handle(src, body);
  });
}
