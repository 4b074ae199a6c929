import { useNodePrograms } from '../../../support/examples/node-programs.js';

const { printed, runForReal } = useNodePrograms();

const PRELUDE = `
  import fsp from 'node:fs/promises';
  import { once } from 'node:events';
  import { promisify } from 'node:util';
  process.chdir(DATA);
  const entries = () => fs.readdirSync('.', { recursive: true }).sort();
  const list = () => log(entries().map((path) =>
    fs.statSync(path).isFile() ? path + '=' + fs.readFileSync(path, 'latin1').replaceAll('\\0', '_') : path + '/').join(' '));
  const syncAll = () => ['.', ...entries()].forEach((path) => fs.fsyncSync(fs.openSync(path, 'r')));`;

/** Runs `source` in the data folder and crashes the node. The next incarnation prints the files that it finds. */
function crashAfter(source: string, seed = 1): string[] {
  const program = `${PRELUDE} await serve(); if (new Date().getSeconds() === 0) { ${source} } else list();`;
  return printed(program, { faults: '[{at: 2s, for: 1ms, crash: n1}]', seed });
}

test.each([
  [
    'synchronous calls',
    `fs.writeFileSync('a', 'old contents');
     fs.writeFileSync(new URL('file://' + DATA + '/a'), '6869', 'hex');
     fs.appendFileSync(Buffer.from('a'), Uint8Array.of(255, 33));
     const fd = fs.openSync('b', 'wx+');
     log(fs.writeSync(fd, '0123456789'), fs.writeSync(fd, 'x', 2), fs.writeSync(fd, Buffer.from('abcd'), 1, 2));
     fs.writevSync(fd, [Buffer.from('v'), Buffer.from('w')], 14);
     const again = fs.openSync('b', fs.constants.O_RDWR);
     fs.readSync(again, Buffer.alloc(4));
     fs.writeSync(again, Buffer.from('yz'), { length: 1 });
     fs.mkdirSync('c/d e%', { recursive: true });
     fs.copyFileSync('b', 'c/d e%/é');
     fs.truncateSync('c/d e%/é', 3);
     fs.renameSync('b', 'c/b');
     fs.writeSync(fd, 'R');
     fs.mkdirSync('gone/deep', { recursive: true });
     fs.writeFileSync('gone/deep/file', '');
     fs.rmSync('gone', { recursive: true });
     fs.rmSync('missing', { force: true });
     fs.rmdirSync(fs.mkdtempSync('temporary'));
     const temporary = fs.mkstempSync('temporary');
     fs.writeSync(temporary.fd, 'new');
     fs.renameSync(temporary.path, 'replaced');
     fs.readFileSync('created', { flag: 'a+' });
     for (const call of [() => fs.openSync('a', 'wx'), () => fs.unlinkSync('missing'), () => fs.mkdirSync('c'),
       () => fs.rmdirSync('c'), () => fs.rmdirSync('c', { recursive: true }),
       () => fs.writeFileSync('n', 5), () => fs.fsyncSync(999), () => fs.mkdirSync('x/y')])
       try { call(); } catch (error) { log(error.code, error instanceof Error); }`,
  ],
  [
    'callbacks and streams',
    `const fd = await promisify(fs.open)('a', 'w+');
     log(await promisify(fs.write)(fd, 'hello'));
     await new Promise((done) => fs.read(fd, Buffer.alloc(3), 0, 3, 1, (...args) => done(log(...args))));
     await new Promise((done) => fs.fdatasync(fd, () => fs.close(fd, done)));
     await new Promise((done) => fs.readFile('missing', (error) => done(log(error.code))));
     await new Promise((done) => fs.mkstemp('temporary', (_, file) => fs.unlink(file.path, () => done(log(Object.keys(file))))));
     const stream = fs.createWriteStream('a', { flags: 'a', flush: true });
     for (const part of ['1', '2', '3']) stream.write(part);
     await once(stream.end(), 'close');
     await once(fs.createReadStream('a').pipe(fs.createWriteStream('b', { start: 1 })), 'close');`,
  ],
  [
    'promises and file handles',
    `await fsp.mkdir('c');
     await fsp.writeFile('c/temporary', ['one\\n', Buffer.from('two')], { flush: true });
     await fsp.rename('c/temporary', 'c/state');
     const handle = await fsp.open('c/state', 'r+');
     log((await handle.read(Buffer.alloc(2), 0, 2, null)).buffer, (await handle.write('E')).bytesWritten);
     log(await handle.readFile('utf8'), (await handle.stat()).size);
     await handle.appendFile('!');
     await handle.sync();
     await handle.close();
     await handle.sync().catch((error) => log(error.code));
     for await (const line of (await fsp.open('c/state')).readLines()) log(line);
     await once((await fsp.open('stream', 'a')).createWriteStream().end('streamed'), 'close');
     const temporary = await fsp.mkstemp('temporary');
     await temporary.handle.writeFile('new');
     await temporary.handle.close();
     await fsp.rename(temporary.path, 'replaced');
     await fsp.copyFile('stream', 'copy');
     await fsp.unlink('stream');
     await fsp.access('stream').catch((error) => log(error.code));`,
  ],
])('%s have the same effects on the simulated disk as on a real one', (_, source) => {
  const real = runForReal(`${PRELUDE} ${source} list();`);
  expect(real.code).toBe(0);
  expect(crashAfter(`${source} syncAll();`)).toEqual(real.lines);
});

test('a crash keeps what was synced, and can lose the rest', () => {
  const source = `
    fs.writeFileSync('flush', '1', { flush: true });
    fs.writeSync(fs.openSync('o-sync', 'as'), '2');
    await fsp.appendFile('promise', '3', { flag: 'as' });
    fs.writeFileSync('unsynced', '4');`;
  const outcomes = [1, 2, 3, 4, 5, 6].map((seed) => crashAfter(source, seed)[0]!);
  expect(outcomes.filter((files) => !files.startsWith('flush=1 o-sync=2 promise=3'))).toEqual([]);
  expect(outcomes.some((files) => !files.endsWith('unsynced=4'))).toBe(true);
});

test('a failed sync is EIO', () => {
  const program = `${PRELUDE}
    await serve();
    await new Promise((done) => setTimeout(done, 1500));
    try { fs.writeFileSync('a', '1', { flush: true }); } catch (error) { log(error.code, error.syscall); }
    const handle = await fsp.open('a', 'a');
    await handle.write('2');
    await handle.datasync().catch((error) => log(error.code, error.syscall));`;
  const faults = '[{at: 1s, for: 1s, failed-sync: n1}]';
  expect(printed(program, { faults })).toEqual(['EIO fsync', 'EIO fdatasync']);
});

test('creating and growing are ENOSPC while the disk is full', () => {
  const program = `${PRELUDE}
    await serve();
    const handle = await fsp.open('a', 'w');
    await handle.write('12');
    const attempt = (promise) => promise.then(() => 'ok', (error) => error.code);
    for (const round of [1, 2]) {
      await new Promise((done) => setTimeout(done, 1000));
      log(await attempt(handle.write('x', 1)), await attempt(handle.write('3')), await attempt(handle.truncate(9)),
        await attempt(fsp.writeFile('b', '')), await attempt(fsp.mkdir('c')));
    }`;
  const faults = '[{at: 500ms, for: 1s, disk-full: n1}]';
  expect(printed(program, { faults })).toEqual(['ok ENOSPC ENOSPC ENOSPC ENOSPC', 'ok ok ok ok ok']);
});

test('other callbacks run during an asynchronous sync, but not during a synchronous one', () => {
  const lines = printed(`${PRELUDE}
    await serve();
    const handle = await fsp.open('a', 'a');
    setImmediate(log, 'immediate');
    fs.writeFileSync(handle.fd, '1', { flush: true });
    log('synchronous');
    await handle.sync();
    log('asynchronous');`);
  expect(lines).toEqual(['synchronous', 'immediate', 'asynchronous']);
});
