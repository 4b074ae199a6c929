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
