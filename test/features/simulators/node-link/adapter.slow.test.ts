import { createHmac, pbkdf2Sync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAdapterLinkCommand } from '../../../../src/features/simulators/lockstep/environment.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import {
  createMachineSimulator,
  type MachineSimulator,
} from '../../../../src/features/simulators/machine-simulator.js';
import type { TcpSegment } from '../../../../src/features/simulators/network/packets.js';
import type { HostListener } from '../../../../src/hosts/host.js';
import { inheritForNode } from '../../../../src/support/processes/inherited-variables.js';

const folder = mkdtempSync(join(tmpdir(), 'adapter-link-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true, force: true });
});

/** One process runs all scripts, as it runs all seeds of a search. */
const ENTRY = join(folder, 'entry.mjs');
writeFileSync(ENTRY, 'process.stdin.resume(); await import(process.env.SCRIPT);');
const PRELUDE = `
  import crypto from 'node:crypto'; import { once } from 'node:events'; import fs from 'node:fs';
  import http from 'node:http'; import net from 'node:net'; import { setTimeout as sleep } from 'node:timers/promises';
  const print = console.log, seconds = () => Math.round(performance.now() / 1000);
  const connect = (options) => net.connect({ host: '192.0.2.1', port: 80, ...options })
    .on('error', (error) => print(error.message, 'after', seconds(), 's'));`;

/** Plays the kernel and the program of the machine `server`. */
type Server = (segment: TcpSegment, send: (...replies: TcpSegment[]) => void, simulator: MachineSimulator) => void;

const data = (text: string): TcpSegment => ({ kind: 'data', bytes: Buffer.from(text) });
const accepting =
  (server: Server = () => {}): Server =>
  (segment, send, simulator) => {
    if (segment.kind === 'connect') send({ kind: 'accepted' });
    server(segment, send, simulator);
  };
const HTTP_SERVER = accepting(({ kind }, send) => {
  if (kind === 'data') send(data('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'));
  if (kind === 'fin') send({ kind });
});

let scriptCount = 0;

/** Returns the lines that the script prints, and the segments that the server gets. */
function simulate(source: string, server: Server = accepting(), seed = 1) {
  const SCRIPT = join(folder, `script${++scriptCount}.mjs`);
  writeFileSync(SCRIPT, `${PRELUDE}\n${source}`);
  const command = createAdapterLinkCommand(
    ['adapter.mjs'],
    { argv: [ENTRY], cwd: folder, variables: { SCRIPT } },
    inheritForNode(),
  );
  command.adapter!.command[0] = process.execPath;
  let printed = '';
  command.server = {
    outputs: ['/run/events'],
    onStdout: (bytes) => void (printed += bytes),
    onOutput: (index, bytes) => void (printed += `output ${index}: ${bytes}`),
  };
  const layout = { addresses: { server: '192.0.2.1', adapter: '192.0.2.2' } };
  const listener: Partial<HostListener> = {
    started() {},
    exited: (_node, _incarnation, { stderrTail }) => void (printed += `exited: ${stderrTail}`),
  };
  const simulator = createMachineSimulator(
    { seed, programs: { adapter: command }, inbox: 0, layout },
    listener as HostListener,
  );
  const received: (TcpSegment & { time: number })[] = [];
  simulator.network.attach('server', (input) => {
    if (!('id' in input)) return;
    received.push({ ...input, time: simulator.now() });
    const send = (...replies: TcpSegment[]) => {
      for (const reply of replies) simulator.network.send('server', { id: input.id, ...reply });
    };
    server(input, send, simulator);
  });
  simulator.start('adapter', 1);
  try {
    simulator.run(() => simulator.now() > 300e9);
    return { lines: printed.trimEnd().split('\n'), received: [...received], kinds: received.map(({ kind }) => kind) };
  } finally {
    simulator.close();
  }
}

describe('sockets', () => {
  test('a connection can be refused or unreachable', () => {
    const script = `for (const host of ['server', 'localhost', '192.0.2.9']) { connect({ host }); await sleep(1000); }`;
    expect(simulate(script, (_segment, send) => send({ kind: 'reset' })).lines).toEqual([
      'connect ECONNREFUSED 192.0.2.1:80 after 0 s',
      'connect ECONNREFUSED 127.0.0.1:80 after 1 s',
      expect.stringMatching(/^connect EHOSTUNREACH 192.0.2.9:80.* after 2 s/),
    ]);
  });

  test('a reset follows the data before it', () => {
    const server = accepting(({ kind }, send) => kind === 'data' && send(data('x'), { kind: 'reset' }));
    const script = `const socket = connect().on('data', (bytes) => print(socket.localAddress, socket.remotePort, '' + bytes));
      socket.on('close', print).write('hello');`;
    expect(simulate(script, server).lines).toEqual(['192.0.2.2 80 x', 'read ECONNRESET after 0 s', 'true']);
  });

  test('either side can close first, and still receive', () => {
    const answering = accepting(({ kind }, send) => kind === 'fin' && send(data('answer'), { kind }));
    const asking = simulate(`print((await connect().end('?').toArray()).join(''));`, answering);
    expect(asking).toMatchObject({ lines: ['answer'], kinds: ['connect', 'data', 'fin'] });
    const closing = accepting(({ kind }, send) => kind === 'connect' && send({ kind: 'fin' }));
    const script = `const socket = connect({ allowHalfOpen: true }).resume().on('close', print);
      await once(socket, 'end'); await sleep(1000); socket.end('x');`;
    expect(simulate(script, closing)).toMatchObject({ lines: ['false'], kinds: ['connect', 'data', 'fin'] });
  });

  test('a socket that is closed resets the connection if more data arrives', () => {
    const server = accepting(({ kind }, send) => kind === 'fin' && send(data('x')));
    const script = `const socket = connect().on('connect', () => socket.destroy());`;
    expect(simulate(script, server).kinds).toEqual(['connect', 'fin', 'reset']);
    expect(simulate('connect().resetAndDestroy();').kinds).toEqual(['connect', 'reset']);
  });

  test('a write waits until the peer has read', () => {
    const server = accepting((segment, send, { schedule, now }) => {
      if (segment.kind === 'data') schedule(now() + 2e9, () => send({ kind: 'credit', size: segment.bytes.length }));
    });
    const script = `connect().write(Buffer.alloc(2.5 * 2 ** 20), () => print('written after', seconds(), 's'));`;
    const { lines, received } = simulate(script, server);
    expect(lines).toEqual(['written after 4 s']);
    expect(received.flatMap((one) => (one.kind === 'data' ? one.bytes.length / 2 ** 20 : []))).toEqual([1, 1, 0.5]);
  });

  test('the peer gets no credit until the program reads', () => {
    const server = accepting(({ kind }, send) => kind === 'connect' && send(data('x'.repeat(2 ** 20))));
    const script = `const socket = connect(); await sleep(3000); socket.resume(); await sleep(1); print(socket.bytesRead);`;
    const { lines, received } = simulate(script, server);
    expect(lines).toEqual([String(2 ** 20)]);
    expect(received.slice(1).map(({ kind, time }) => [kind, Math.round(time / 1e9)])).toEqual(
      Array(4).fill(['credit', 3]),
    );
  });

  test('an idle timeout counts virtual time since the last activity', () => {
    const script = `const socket = connect({ timeout: 60_000 }).on('timeout', () => print('idle after', seconds(), 's'));
      await sleep(30_000); socket.write('x');`;
    expect(simulate(script).lines).toEqual(['idle after 90 s']);
  });

  const partitionFor = (duration: number) =>
    accepting(({ kind }, _send, { network, schedule }) => {
      if (kind !== 'connect') return;
      schedule(0.5e9, () => network.cut([['adapter', 'server']]));
      schedule(duration, () => network.cut([]));
    });

  test('a partition holds data, and keepalive ends the connection', () => {
    const { received } = simulate(`const socket = connect(); await sleep(1000); socket.write('x');`, partitionFor(5e9));
    expect(received.map(({ kind, time }) => [kind, time >= 5e9])).toEqual([
      ['connect', false],
      ['data', true],
    ]);
    const script = 'connect({ keepAlive: true, keepAliveInitialDelay: 5000 });';
    expect(simulate(script, partitionFor(200e9)).lines).toEqual(['read ETIMEDOUT after 15 s']);
  });
});

test('a run of HTTP clients does not depend on earlier runs in its process', () => {
  const script = `
    for (const pause of [10, 10, 20_000, 0]) {
      const path = 'http://server/' + [Math.random(), crypto.randomUUID(), Date.now(), performance.now()];
      const response = await fetch(new Request(path));
      const [other] = await once(http.get(path), 'response');
      print(response instanceof Response, await response.text(), '' + (await other.toArray()));
      await sleep(pause);
    }`;
  discardPooledProcesses();
  const first = simulate(script, HTTP_SERVER);
  expect(first.lines).toEqual(Array(4).fill('true ok ok'));
  // Each client keeps its connection, except through the long pause.
  expect(first.kinds.filter((kind) => kind === 'connect')).toHaveLength(4);
  expect(simulate(script, HTTP_SERVER, 2).received).not.toEqual(first.received);
  simulate(`fetch('http://server/'); http.get('http://server/'); await sleep(2000); process.exit();`);
  expect(simulate(script, HTTP_SERVER)).toEqual(first);
  // This leaves an idle connection in the pool of `fetch`.
  simulate(`await (await fetch('http://server/')).text(); await sleep(10); process.exit();`, HTTP_SERVER);
  expect(simulate(script, HTTP_SERVER)).toEqual(first);
});

test('a driver can compute a SCRAM proof', () => {
  const script = `const { subtle } = crypto.webcrypto, hash = 'SHA-256', salt = Buffer.from('salt');
    const password = await subtle.importKey('raw', Buffer.from('secret'), 'PBKDF2', false, ['deriveBits']);
    const salted = await subtle.deriveBits({ name: 'PBKDF2', hash, salt, iterations: 9 }, password, 256);
    const key = await subtle.importKey('raw', salted, { name: 'HMAC', hash }, false, ['sign']);
    print(Buffer.from(await subtle.sign('HMAC', key, salt)).toString('hex'));`;
  const salted = pbkdf2Sync('secret', 'salt', 9, 32, 'sha256');
  expect(simulate(script).lines).toEqual([createHmac('sha256', salted).update('salt').digest('hex')]);
});

test('an event file becomes an output', () => {
  const script = `fs.appendFileSync('/run/events', 'a\\n'); fs.createWriteStream('/run/events', { flags: 'a' }).write('b\\n');`;
  expect(simulate(script).lines).toEqual(['output 0: a', 'output 0: b']);
});

const REFUSED: [reason: string, script: string][] = [
  ['opens a TLS connection', `(await import('node:tls')).connect(80, 'server')`],
  ['uses HTTP/2', `(await import('node:http2')).connect('http://server')`],
  ['listens on a socket', 'net.createServer().listen(0)'],
  ['binds a socket', `connect({ localAddress: '192.0.2.2' })`],
  ['uses a Unix socket', `net.connect('absent.sock')`],
  ['looks up the host localhost', `connect({ host: 'localhost', family: 6 })`],
  ['uses the thread pool for zlib', `new (await import('node:zlib')).Gzip().end('x')`],
  ['starts a child process', `(await import('node:child_process')).execSync('true')`],
  ['writes', `try { fs.writeFileSync('file', '') } catch {}`],
];

for (const [reason, script] of REFUSED)
  test(`an adapter that ${reason} needs the native link`, () => {
    // Only a LinkLimitError has a reason.
    expect(() => simulate(script)).toThrow(expect.objectContaining({ reason: expect.stringContaining(reason) }));
  });
