import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HostListener } from '../host.js';
import { MAX_LOG_BYTES } from './bounded-log.js';
import { launchStdioNode, MAX_UNREAD_INPUT_BYTES } from './stdio-connection.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-stdio-'));
afterAll(() => rmSync(folder, { recursive: true }));

function launch(script: string, listener: Partial<HostListener> = {}) {
  const ignore = () => {};
  return launchStdioNode(
    {
      node: 'n1',
      incarnation: 1,
      command: ['sh', '-c', script],
      folder,
      extras: { environment: { PATH: process.env.PATH! } },
    },
    { started: ignore, published: ignore, reported: ignore, exited: ignore, broken: ignore, ...listener },
  );
}

const LARGE_EVENT = Buffer.from(`{"kind":"${'x'.repeat(2 ** 19)}"}`);

test('input waits for a paused node, and stays in order', async () => {
  const ids: number[] = [];
  const node = launch('head -n 8', { reported: (_, __, payload) => ids.push(JSON.parse(`${payload}`).id) });
  node.pause(true);
  for (let id = 1; id <= 8; id++) node.deliver(id, LARGE_EVENT);
  node.pause(false);
  await node.ended;
  expect(ids).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
});

test('the input that waits for a node is bounded', async () => {
  const problems: string[] = [];
  const node = launch('sleep 60', { broken: (problem) => problems.push(problem) });
  for (let id = 1; id <= MAX_UNREAD_INPUT_BYTES / 2 ** 19 + 16; id++) node.deliver(id, LARGE_EVENT);
  node.end('kill');
  await node.ended;
  expect(problems).toEqual([
    'more than 64 MiB of messages are waiting for n1, which reads its stdin too slowly or not at all',
  ]);
});

test('a long stderr keeps its beginning and its end', async () => {
  await launch(`{ echo first; head -c ${MAX_LOG_BYTES} /dev/zero; echo last; } >&2`).ended;
  const log = readFileSync(join(folder, 'n1.1.err.log'), 'latin1');
  expect(log.replace(/\0+/g, '.')).toBe('first\n.\n[touchstone omitted 11 bytes of this log]\n.last\n');
});
