import { firstExitCode, printedLines, useNodePrograms } from '../../../support/examples/node-programs.js';

const { simulate, printed, runForReal, expectSameAsReal } = useNodePrograms();
const RESTART = { faults: '[{at: 1s, for: 1ms, crash: n1}]' };

describe('timers', () => {
  test('run in the same order as in Node.js', () => {
    const lines = expectSameAsReal(`
      import timers from 'node:timers';
      import { setTimeout as sleep, setInterval as every, scheduler } from 'node:timers/promises';
      import { promisify } from 'node:util';
      await sleep(1);
      await new Promise((done) => setTimeout(() => {
        setImmediate(() => { log('immediate 1'); process.nextTick(log, 'tick'); setImmediate(done); });
        timers.setImmediate(log, 'immediate', 2);
        clearImmediate(setImmediate(log, 'cleared'));
        Promise.resolve().then(() => log('microtask'));
        process.nextTick(log, 'first tick');
      }));
      clearTimeout(Number(setTimeout(log, 1, 'cleared by number')));
      setTimeout(log, 1, 'closed').close().refresh();
      let count = 0;
      await new Promise((done) => setInterval(function () { if (++count === 3) done(clearInterval(this)); }, 1));
      await new Promise((done) => { const timer = setTimeout(() => (++count < 5 ? timer.refresh() : done()), 1); });
      for await (const value of every(1, 'tick')) if (++count === 7) break;
      log(count, await promisify(setTimeout)(1, 'value'), await scheduler.wait(1));
      await sleep(60_000, 0, { signal: AbortSignal.timeout(1) }).catch((error) => log(error.name, error.cause.name));
      log(setTimeout(log, 60_000, 'unreferenced').unref().hasRef());
      process.once('beforeExit', () => setTimeout(log, 1, 'revived'));
      process.on('exit', (code) => log('exit', code));
      process.exitCode = 3;`);
    expect(lines.slice(-2)).toEqual(['revived', 'exit 3']);
  });

  test('advance every clock by virtual time', () => {
    const lines = printed(`
      const read = () => [Date.now(), +new Date(), performance.now(), process.uptime() * 1e3,
        Number(process.hrtime.bigint()) / 1e6, process.hrtime()[0] * 1e3 + process.hrtime()[1] / 1e6];
      await serve();
      const before = read();
      await new Promise((done) => setTimeout(done, 2000));
      log(read().map((time, index) => Math.round(time - before[index])).join());
      class Deadline extends Date {}
      log(new Deadline().getUTCFullYear(), fs.statSync('.').mtime instanceof Date, new Date(0).toISOString());`);
    expect(lines).toEqual(['2000,2000,2000,2000,2000,2000', '2024 true 1970-01-01T00:00:00.000Z']);
  });

  test('advance Temporal, and the time in a UUID', () => {
    const lines = printed(`
      import { randomUUIDv7 } from 'node:crypto';
      await serve();
      await new Promise((done) => setTimeout(done, 2000));
      const { Now } = Temporal;
      const seconds = { smallestUnit: 'second' };
      log(Now.instant().toString(seconds), Now.zonedDateTimeISO('Asia/Tokyo').toString(seconds));
      log(Now.plainDateTimeISO('UTC').toString(seconds), String(Now.plainDateISO('-01:00')), Now.plainTimeISO().second);
      log(Now.instant().epochMilliseconds - Date.now(), parseInt(randomUUIDv7().replace('-', '').slice(0, 12), 16) - Date.now());
      fs.writeFileSync(DATA + '/file', '');
      const { mtimeInstant, atimeInstant, ctimeInstant, birthtimeInstant } = fs.statSync(DATA + '/file');
      log(mtimeInstant.toString(seconds), [atimeInstant, ctimeInstant, birthtimeInstant].every((time) => time.equals(mtimeInstant)));`);
    expect(lines).toEqual([
      '2024-01-01T00:00:02Z 2024-01-01T09:00:02+09:00[Asia/Tokyo]',
      '2024-01-01T00:00:02 2023-12-31 2',
      '0 0',
      '2024-01-01T00:00:02Z true',
    ]);
  });

  test('advance while a program sleeps synchronously, spins on a clock or polls', () => {
    const lines = printed(`
      await serve();
      const start = Date.now();
      log(Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20), Date.now() - start);
      while (Date.now() < start + 25);
      while (Date.now() < start + 30) await new Promise(setImmediate);
      log(Date.now() - start);`);
    expect(lines).toEqual(['timed-out 20', '30']);
  });
});

test('randomness depends only on the seed and the incarnation, and hashes are real', () => {
  const program = `
    import { createHash, getRandomValues, randomBytes, randomInt, randomUUID, randomUUIDv7 } from 'node:crypto';
    import { promisify } from 'node:util';
    import { createInbox } from 'nats';
    import { nanoid } from 'nanoid';
    log(randomUUID(), crypto.randomUUID(), Math.random(), randomInt(1e9), randomBytes(8).toString('hex'), nanoid(),
      (await promisify(randomBytes)(8)).toString('hex'), getRandomValues(new Uint32Array(2)).join(), createInbox(), randomUUIDv7());
    const digest = Buffer.from(await crypto.subtle.digest('SHA-256', Buffer.from('abc'))).toString('hex');
    log(digest.slice(0, 8), createHash('sha256').update('abc').digest('hex').slice(0, 8));
    serve();`;
  const [first, hashes, second] = printed(program, RESTART);
  expect(hashes).toBe('ba7816bf ba7816bf');
  expect(first).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12} /);
  expect(first).toMatch(/ [\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(printed(program, RESTART)).toEqual([first, hashes, second, hashes]);
  const values = [first, second, printed(program, { seed: 2 })[0]].flatMap((line) => line!.split(' '));
  expect(new Set(values).size).toBe(30);
});

test('computations that Node.js runs in the background finish', () => {
  const lines = expectSameAsReal(`
    import { argon2, pbkdf2 } from 'node:crypto';
    import { promisify } from 'node:util';
    import { gunzip, gzip, zstdCompress, zstdDecompress } from 'node:zlib';
    log(String(await promisify(gunzip)(await promisify(gzip)('text'))), await promisify(pbkdf2)('a', 'b', 1, 4, 'sha256'));
    log(String(await promisify(zstdDecompress)(await promisify(zstdCompress)('text'))));
    log(await promisify(argon2)('argon2id', { message: 'a', nonce: '12345678', parallelism: 1, tagLength: 4, memory: 8, passes: 1 }));
    await promisify(gunzip)('not gzip').catch((error) => log(error.code));
    log(Object.keys(await WebAssembly.instantiate(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0))).sort());`);
  expect(lines).toHaveLength(5);
});

describe('modules', () => {
  const direct = { command: (entryPoint: string) => [process.execPath, entryPoint] };

  test('load from an ES module as in Node.js', () => {
    const lines = expectSameAsReal(
      {
        'node.js': `#!/usr/bin/env node
          import './first.mjs';
          import legacy, { named, inherited } from './legacy.cjs';
          import { count, increment } from '#counter';
          import data from './data.json' with { type: 'json' };
          import flavor from 'dual';
          import { createRequire } from 'node:module';
          import { fileURLToPath } from 'node:url';
          const require = createRequire(import.meta.url);
          increment();
          console.log(count, named, inherited, data, flavor, require('dual'), require('./legacy.cjs') === legacy);
          console.log(fileURLToPath(import.meta.url) === process.argv[1], import.meta.filename === process.argv[1], import.meta.main);
          const [one, two] = await Promise.all([import('./lazy.js'), import('./lazy.js')]);
          console.log(one === two, one.default, await import('./missing.js').catch((error) => error.code));`,
        'package.json': '{"type": "module", "imports": {"#counter": "./counter.js"}}',
        'first.mjs': "console.log('first');",
        'legacy.cjs': "console.log('legacy'); module.exports = { ...require('./base.cjs') }; module.exports.named = 1;",
        'base.cjs': 'exports.inherited = 2;',
        'counter.js': 'export let count = 0; export const increment = () => count++;',
        'lazy.js': "import { count } from './counter.js'; export default await Promise.resolve(count);",
        'data.json': '[3]',
        'node_modules/dual/package.json': '{"exports": {"import": "./index.mjs", "require": "./index.js"}}',
        'node_modules/dual/index.mjs': "export default 'esm';",
        'node_modules/dual/index.js': "module.exports = 'cjs';",
      },
      direct,
    );
    expect(lines).toContain('1 1 2 [ 3 ] esm cjs true');
  });

  test('load from CommonJS as in Node.js', () => {
    const lines = expectSameAsReal(
      {
        'node.js': `
          exports.early = 1;
          console.log(require.main === module, this === exports, __filename === process.argv[1], require('./lib'));
          console.log(require('./data'), require('js-yaml').load('a: 1'), require('fs') === require('node:fs'));
          try { require('missing'); } catch (error) { console.log(error.code); }
          Promise.resolve().then(() => console.log('microtask'));
          process.nextTick(console.log, 'tick');
          import('./module.mjs').then(({ value }) => console.log(value));`,
        'lib/index.js': "module.exports = [require.main === module, require('../node.js').early];",
        'data.json': '{"a": 1}',
        'module.mjs': 'export const value = 4;',
      },
      direct,
    );
    expect(lines[0]).toBe('true true true [ false, 1 ]');
  });

  test('load with require() from an ES module as in Node.js', () => {
    const lines = expectSameAsReal(
      {
        'node.cjs': `
          const counter = require('./counter.mjs');
          counter.increment();
          console.log(counter.count, counter.default, counter.__esModule, counter === require('./counter.mjs'));
          console.log(Object.keys(require('./plain.mjs')), require('./replaced.mjs'));
          for (const name of ['waits', 'throws', 'throws', 'cycle'])
            try { require('./' + name + '.mjs'); } catch (error) { console.log(error.code ?? error.message); }
          import('./counter.mjs').then(({ count }) => console.log(count));`,
        'counter.mjs': `import { sep } from 'node:path'; import './plain.mjs';
          export let count = 0; export const increment = () => count++; export default sep;`,
        'plain.mjs': "console.log('once'); export const value = 1;",
        'replaced.mjs': "const value = 2; export { value as 'module.exports' };",
        'waits.mjs': 'await 0;',
        'throws.mjs': "throw new Error('thrown');",
        'cycle.mjs': "import { createRequire } from 'node:module'; createRequire(import.meta.url)('./cycle.mjs');",
      },
      direct,
    );
    expect(lines.slice(0, 3)).toEqual(['once', '1 / true true', "[ 'value' ] 2"]);
  });

  test('and global state are fresh in each incarnation', () => {
    const program = {
      'node.mjs': `
        import fs from 'node:fs';
        import counter from './counter.cjs';
        import { serve } from '../kit.cjs';
        console.log(counter.count++, globalThis.leak, [].leak, fs.leak, process.env.LEAK, process.listenerCount('SIGTERM'));
        globalThis.leak = Array.prototype.leak = fs.leak = process.env.LEAK = 'leak';
        process.on('SIGTERM', () => {});
        setTimeout(console.log, 1500, 'timer');
        console.log = () => {};
        serve();`,
      'counter.cjs': 'exports.count = 0;',
    };
    const fresh = '0 undefined undefined undefined undefined 0';
    expect(printed(program, RESTART)).toEqual([fresh, fresh, 'timer']);
  });

  test('and session storage, Temporal and loaded variables are fresh in each incarnation', () => {
    const program = `
      log(sessionStorage.leak, Temporal.Instant.prototype.leak, process.env.LEAK);
      fs.writeFileSync(DATA + '/env', 'LEAK=loaded\\nTOUCHSTONE_IN=replaced');
      process.loadEnvFile(DATA + '/env');
      sessionStorage.leak = Temporal.Instant.prototype.leak = process.env.LEAK;
      log(sessionStorage.leak, process.env.TOUCHSTONE_IN === IN);
      serve();`;
    const lines = ['undefined undefined undefined', 'loaded true'];
    expect(printed(program, RESTART)).toEqual([...lines, ...lines]);
  });

  test('a change that cannot be undone does not reach the next incarnation', () => {
    const program = `log(globalThis.leak); Object.defineProperty(globalThis, 'leak', { value: 1 }); serve();`;
    expect(printed(program, RESTART)).toEqual(['undefined', 'undefined']);
  });
});

describe('the process', () => {
  test('passes exceptions, rejections and signals to its listeners', () => {
    const lines = expectSameAsReal(`
      const event = (name) => new Promise((done) => process.once(name, (...args) => done(args)));
      setTimeout(() => { throw new Error('timer'); });
      log(String(await event('uncaughtException')));
      process.nextTick(() => { throw new Error('tick'); });
      log(String(await event('uncaughtException')));
      Promise.reject(new Error('promise'));
      log(String(await event('uncaughtException')));
      Promise.reject(new Error('handled'));
      log(String(await event('unhandledRejection')));
      setTimeout(() => process.kill(process.pid, 'SIGTERM'));
      setInterval(() => {}, 1000);
      log(String(await event('SIGTERM')));
      process.stdout.write('partial ');
      fs.writeSync(1, 'line\\n');
      try { process.exit(4); } finally { log('unreachable'); }`);
    expect(lines).toHaveLength(6);
  });

  test.each([
    ['an exception', '\nsetTimeout(() => null.field);', 1, /^TypeError: Cannot read .* at node\.mjs:2$/],
    ['a rejection', "\n\n(async () => { throw new RangeError('late'); })();", 1, /^RangeError: late at node\.mjs:3$/],
    [
      'an error in a package',
      "import { load } from 'js-yaml';\nload('[');",
      1,
      / at js-yaml\/\S+, called from node\.mjs:2$/,
    ],
    ['a syntax error', { 'node.cjs': '\nlet let;' }, 1, /^SyntaxError: .* at node\.cjs:2$/],
    ['a syntax error in an ES module', '\n\nlet let;', 1, /^SyntaxError: .* at node\.mjs:3/],
    ['an await that never finishes', 'await new Promise(() => {});', 13, /top-level await/],
  ])('ends with %s, and says where', (_, program, code, lastLine) => {
    const result = simulate(program);
    expect([firstExitCode(result), runForReal(program).code]).toEqual([code, code]);
    expect(printedLines(result).at(-1)).toMatch(lastLine);
  });

  test('ends even if the program retries process.exit() forever', () => {
    expect(firstExitCode(simulate('for (;;) try { process.exit(5); } catch {}'))).toBe(5);
  });

  test('shows where it hangs', () => {
    process.env.TOUCHSTONE_STEP_LIMIT = '1';
    try {
      const { hung, broken } = simulate('\nfunction spin() { for (;;); }\nspin();');
      expect([hung, broken]).toEqual([true, expect.stringMatching(/at spin \(.*node\.mjs:2/)]);
    } finally {
      delete process.env.TOUCHSTONE_STEP_LIMIT;
    }
  });
});
