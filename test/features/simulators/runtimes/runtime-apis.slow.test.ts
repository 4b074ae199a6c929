/**
 * A new release of Node.js or Python must not bring a clock, a source of randomness or an asynchronous call that escapes the simulator.
 *
 * A program lists the runtime's API, once in real time and once in the simulator. What differs has been replaced by the link, which
 * simulates or refuses it. Everything else must be in testdata/node.txt or python.txt, on a line `STATUS OWNER: NAME ...`:
 *
 *     safe       It is deterministic, or reaches the outside only through what the link simulates or refuses.
 *     real       It stays real, as docs/reference/portable.md says.
 *     refused    The link refuses to import this module.
 *
 * If this test names something, read its documentation. Then simulate it, refuse it, or add it to the list.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { PYTHON, testWithLanguages } from '../../../support/examples/languages.js';
import { useNodePrograms } from '../../../support/examples/node-programs.js';
import { usePythonPrograms } from '../../../support/examples/python-programs.js';

const read = (name: string) =>
  readFileSync(join(PACKAGE_ROOT, 'test/features/simulators/runtimes/testdata', name), 'utf8');

function readReview(name: string): { status: string; owner: string; names: string[] }[] {
  return Array.from(read(name).matchAll(/^(safe|real|refused) (\S+): (.*)$/gm), ([, status, owner, names]) => ({
    status: status!,
    owner: owner!,
    names: names!.split(' '),
  }));
}

/** `real` and `simulated` are the program's outputs. */
function listUnreviewed(real: string, simulated: string, review: ReturnType<typeof readReview>): string[] {
  const reviewed = new Set(review.flatMap(({ owner, names }) => names.map((name) => `${owner} ${name}`)));
  const inSimulator: Record<string, string> = JSON.parse(simulated);
  const entries = Object.entries<string>(JSON.parse(real));
  expect(entries.length).toBeGreaterThan(500);
  return entries
    .filter(([name, fingerprint]) => inSimulator[name] === fingerprint && !reviewed.has(name))
    .map(([name]) => name);
}

/** Each line is one expression's value. It must repeat in another process, and change with the seed. */
function expectSeeded(print: (seed: number) => string[], count: number): void {
  const first = print(1);
  discardPooledProcesses();
  expect(first).toHaveLength(count);
  expect(print(1)).toEqual(first);
  expect(print(2).filter((line) => first.includes(line))).toEqual([]);
}

describe('Node.js', () => {
  const { printed, runForReal, simulate } = useNodePrograms();
  const review = readReview('node.txt');
  const refused = review.filter(({ status }) => status === 'refused').flatMap(({ names }) => names);

  test('every global and export is simulated, refused or reviewed', () => {
    const program = { 'node.mjs': `${read('list-api.mjs')}\nprintApi(${JSON.stringify(refused)});` };
    const simulated = printed(program).find((line) => line.startsWith('{'))!;
    expect(listUnreviewed(runForReal(program).lines[0]!, simulated, review)).toEqual([]);
  });

  test('the objects that the link builds have every member of the real ones, or refuse it', () => {
    const objects = `
      import fs from 'node:fs'; import { DATA, log, serve } from '../kit.cjs';
      const require = (await import('node:module')).createRequire(import.meta.url);
      const objects = {
        handle: await fs.promises.open(import.meta.filename), timeout: setTimeout(() => {}), immediate: setImmediate(() => {}),
        meta: import.meta, require, module: require('./module.cjs'), console, stats: fs.statSync(DATA),
        stdin: process.stdin, stdout: process.stdout,
      };`;
    const withProgram = (source: string) => ({
      'node.mjs': objects + source,
      'module.cjs': 'module.exports = module;',
    });
    const listMembers = `
      const list = (one) => one === null ? [] : [...Object.getOwnPropertyNames(one), ...list(Object.getPrototypeOf(one))];
      log(JSON.stringify(Object.entries(objects).flatMap(([name, one]) => list(one).map((key) => name + '.' + key))));`;
    const real: string[] = JSON.parse(runForReal(withProgram(`${listMembers} process.exit();`)).lines[0]!);
    const simulated: string[] = JSON.parse(printed(withProgram(`${listMembers} serve();`))[0]!);
    const isRefused = (member: string) => {
      try {
        simulate(withProgram(`objects.${member}; serve();`));
        return false;
      } catch (error) {
        return String(error).includes(`uses "${member.split('.')[1]}" of`);
      }
    };
    // A pipe has only one direction. Node.js tells streams apart by the members of the other, so those must stay undefined.
    const isOfOtherDirection = (member: string) => member.startsWith('std') && member.split('.')[1]! in new Duplex();
    const ignored = /\._|^std.*\.(connecting|server)$/;
    const missing = real.filter(
      (member) => !ignored.test(member) && !simulated.includes(member) && !isOfOtherDirection(member),
    );
    expect(missing.filter((member) => !isRefused(member))).toEqual([]);
  });

  test('refuses to import WebAssembly', () => {
    const program = { 'node.mjs': "import './empty.wasm';", 'empty.wasm': '\0asm\x01\0\0\0' };
    expect(() => simulate(program)).toThrow('it imports the WebAssembly module empty.wasm');
  });

  test('a file handle emits its events, and can back a stream', () => {
    const program = `
      const handle = await fs.promises.open(DATA + '/log', 'w');
      handle.on('close', () => log('closed'));
      await new Promise((resolve) => fs.createWriteStream(null, { fd: handle }).on('close', resolve).end('text'));
      log(fs.readFileSync(DATA + '/log', 'utf8'));
      serve();`;
    expect(printed(program)).toEqual(['closed', 'text']);
  });

  test.each(refused)('refuses node:%s', (name) => {
    expect(() => simulate(`import 'node:${name}';`)).toThrow(`it uses node:${name}, which`);
  });

  test('randomness is seeded', () => {
    const sources = [
      'randomUUIDv7()',
      'rng(8).toHex()',
      'pseudoRandomBytes(8).toHex()',
      'getRandomValues(new Uint32Array(2)).join()',
    ];
    const program = `import crypto from 'node:crypto'; ${sources.map((source) => `log(crypto.${source});`).join('')} serve();`;
    expectSeeded((seed) => printed(program, { seed }), sources.length);
  });

  test('time is virtual, and asynchronous computations finish in it', () => {
    const lines = printed(`
      import crypto from 'node:crypto'; import zlib from 'node:zlib'; import { promisify } from 'node:util';
      import { text } from 'node:stream/consumers';
      await serve();
      log(new Date(Number.parseInt(crypto.randomUUIDv7().replace('-', '').slice(0, 12), 16)).getFullYear());
      log(globalThis.Temporal?.Now.plainDateISO().year ?? 2024);
      log(String(await promisify(zlib.zstdDecompress)(await promisify(zlib.zstdCompress)('zstd'))));
      log(await new Blob(['bl', 'ob']).text(), await text(ReadableStream.from(['stream'])), await new Response('body').text());
      const key = Buffer.from('302e020100300506032b657004220420'.padEnd(96, '1'), 'hex');
      log(crypto.sign(null, key, { key, format: 'der', type: 'pkcs8' }).length, performance.now() < 100);`);
    expect(lines).toEqual(['2024', '2024', 'zstd', 'blob stream body', '64 true']);
  });
});

describe('Python', () => {
  const test = testWithLanguages('python without nats-py');
  const { printed } = usePythonPrograms();

  test('every module and function is simulated, refused or reviewed', async () => {
    const script = read('list-api.py');
    const real = execFileSync(PYTHON, ['-c', script], { encoding: 'utf8' });
    const simulated = printed(`${script}\nserve()`).find((line) => line.startsWith('{'))!;
    expect(listUnreviewed(real, simulated, readReview('python.txt'))).toEqual([]);
  });

  test('randomness is seeded', async () => {
    const sources = [
      'uuid.uuid6()',
      'uuid.uuid7()',
      'uuid.uuid8()',
      'ssl.RAND_bytes(8).hex()',
      'threading.get_native_id()',
    ];
    const program = `import ssl, threading, uuid\n${sources.map((source) => `print(${source})\n`).join('')}serve()`;
    expectSeeded((seed) => printed(program, { seed }), sources.length);
  });

  test('time is virtual, also for a node on NATS that waits with a selector', async () => {
    const lines = printed(`
      import select, selectors, uuid
      print(time.gmtime(uuid.uuid7().time / 1000).tm_year)
      select.poll().poll(1000)
      selectors.DefaultSelector().select(1)
      print(round(elapsed()))
      serve()`);
    expect(lines).toEqual(['2024', '2']);
  });
});
