import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { startTcpProxy, type TcpProxy } from './tcp-proxy.js';

let server: Server;
let proxy: TcpProxy;
/** Everything that has reached the server, which echoes each complete line. */
let received: string;

beforeEach(async () => {
  received = '';
  server = createServer((socket) => {
    let line = '';
    socket.on('error', () => {});
    socket.setEncoding('latin1').on('data', (text: string) => {
      received += text;
      line += text;
      if (!line.endsWith('\n')) return;
      socket.write(line, 'latin1');
      line = '';
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  proxy = await startTcpProxy(() => ({ host: '127.0.0.1', port }));
});

afterEach(async () => {
  await proxy.close();
  server.close();
});

function open(): Socket {
  return connect(proxy.port, '127.0.0.1')
    .setEncoding('latin1')
    .on('error', () => {});
}

/** Sends a line, and returns the reply, or `closed`. */
function request(socket: Socket, line: string): Promise<string> {
  return new Promise((resolve) => {
    let reply = '';
    socket.removeAllListeners('data').on('data', (text) => (reply += text).endsWith('\n') && resolve(reply.trim()));
    socket.once('close', () => resolve('closed')).write(`${line}\n`, 'latin1');
  });
}

test('forwards megabytes unchanged, and a reply that follows a half close', async () => {
  const line = Array.from({ length: 300_000 }, (_, i) => `\xfe${i}`).join(',');
  const socket = open();
  const reply = request(socket, line);
  socket.end();
  expect((await reply) === line).toBe(true);
});

test('cut resets open and new connections until it ends', async () => {
  const socket = open();
  expect(await request(socket, 'a')).toBe('a');
  const end = proxy.begin({ kind: 'cut', name: 'db' });
  expect([await request(socket, 'b'), await request(open(), 'c')]).toEqual(['closed', 'closed']);
  expect(end()).toBe(2);
  expect(await request(open(), 'd')).toBe('d');
  expect(received).toBe('a\nd\n');
});

test('stall holds data until the last of two overlapping stalls ends', async () => {
  const socket = open();
  await request(socket, 'a');
  const [endFirst, endSecond] = [1, 2].map(() => proxy.begin({ kind: 'stall', name: 'db' }));
  const reply = request(socket, 'b');
  await sleep(20);
  endFirst!();
  await sleep(20);
  expect(received).toBe('a\n');
  expect(endSecond!()).toBe(1);
  expect(await reply).toBe('b');
});

test('lose-reply delivers a matching request, even if it is split, and loses only its reply', async () => {
  const end = proxy.begin({ kind: 'lose-reply', name: 'db', after: 'COMMIT' });
  const socket = open();
  expect(await request(socket, 'BEGIN')).toBe('BEGIN');
  socket.write('COM');
  while (!received.endsWith('COM')) await sleep(1);
  expect(await request(socket, 'MIT')).toBe('closed');
  expect(received).toBe('BEGIN\nCOMMIT\n');
  expect(end()).toBe(1);
  expect(await request(open(), 'COMMIT')).toBe('COMMIT');
});

test('lose-reply with "every" loses the first reply and then every nth', async () => {
  proxy.begin({ kind: 'lose-reply', name: 'db', every: 3 });
  const replies = [];
  for (const line of 'abcde') replies.push(await request(open(), line));
  expect(replies).toEqual(['closed', 'b', 'c', 'closed', 'e']);
});

test('a fault that meets no traffic counts no connection', async () => {
  await request(open(), 'a');
  expect((['stall', 'lose-reply'] as const).map((kind) => proxy.begin({ kind, name: 'db' })())).toEqual([0, 0]);
});

test('closes the connection if the target is down', async () => {
  const orphan = await startTcpProxy(() => undefined);
  const socket = connect(orphan.port, '127.0.0.1').on('error', () => {});
  expect(await request(socket, 'a')).toBe('closed');
  await orphan.close();
});
