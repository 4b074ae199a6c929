import { useNodePrograms } from '../../../support/examples/node-programs.js';

const { simulate, printed } = useNodePrograms();

// The link refuses each call before it has any effect. Should it fail to, the calls have no target that they could reach.
test.each([
  ["new (await import('node:worker_threads')).Worker('', { eval: true })", 'starts a worker thread'],
  ["(await import('node:child_process')).execSync('true')", 'starts a child process'],
  ["(await import('node:net')).connect(DATA + '/socket')", 'opens a network connection'],
  ["(await import('node:http')).createServer().listen(DATA + '/socket')", 'listens on a socket'],
  ["(await import('node:dgram')).createSocket('udp4')", 'opens a UDP socket'],
  ["await fetch('data:,')", 'makes an HTTP request'],
  ["new WebSocket('')", 'opens a network connection'],
  ["new (await import('node:http')).WebSocket('')", 'opens a network connection'],
  ["new (await import('node:net')).BoundSocket({ path: DATA + '/socket' })", 'binds a socket'],
  ['(await fs.promises.open(import.meta.filename)).readableWebStream()', 'uses "readableWebStream" of a FileHandle'],
  ['process.addUncaughtExceptionCaptureCallback(log)', 'calls process.addUncaughtExceptionCaptureCallback()'],
  ['process.getActiveResourcesInfo()', 'calls process.getActiveResourcesInfo()'],
  ["await import('./node.mjs?again')", 'imports a module with a query or a fragment'],
  ["await import.source('./node.mjs')", 'uses an import of the phase "source"'],
  ["await import('./node.mjs', { with: { type: 'text' } })", 'imports a module with type "text"'],
  ['process.stdout.bytesWritten', 'uses "bytesWritten" of an output stream'],
  ["(await import('node:module')).createRequire(import.meta.url).extensions['.x'] = log", 'registers a module loader'],
  ["await import('node:ffi')", 'uses node:ffi, which calls native code,'],
  ["(await import('node:module')).registerHooks({})", 'registers a module loader'],
  ["(await import('node:crypto')).encapsulate()", 'uses unseeded randomness in crypto.encapsulate()'],
  ["(await import('node:util')).debounce(log, 1)", 'uses real timers in util.debounce()'],
  ["(await import('node:util')).throttle(log, 1, 1)", 'uses real timers in util.throttle()'],
  ['new fs.Utf8Stream({ fd: 1 })', 'uses real timers in fs.Utf8Stream'],
  ['await fs.openAsBlob(import.meta.filename)', 'calls fs.openAsBlob()'],
  ["await navigator.locks.request('a', log)", 'uses the Web Locks API'],
  ["new CompressionStream('gzip')", 'uses the thread pool for a CompressionStream'],
  ["new (await import('node:zlib')).ZipBuffer()", 'uses a ZIP archive'],
  ["new (await import('node:zlib')).Gzip()", 'uses the thread pool for zlib.Gzip()'],
  ["new Blob(['a']).stream()", 'uses real timers in Blob.stream()'],
  ["(await import('node:vm')).runInNewContext('Date.now()')", 'creates a vm context, which has the real clock,'],
  [
    "(await import('node:crypto')).createECDH('prime256v1').generateKeys()",
    'uses unseeded randomness in generateKeys()',
  ],
  [
    "(await import('node:crypto')).sign('sha256', Buffer.of(), { key: Buffer.from('30310201010420' + '11'.repeat(32) + 'a00a06082a8648ce3d030107', 'hex'), format: 'der', type: 'sec1' })",
    'uses unseeded randomness to sign with a key of type ec',
  ],
  ["await fs.promises.writeFile(import.meta.dirname + '/state', '')", 'outside TOUCHSTONE_DATA_DIR,'],
  ["(await serve()).request(OUT + '.n2')", 'uses "request" of a NATS connection'],
  ['(await serve()).jetstream()', 'uses "jetstream" of a NATS connection'],
])('refuses %s with file and line, even if the node catches exceptions', (call, reason) => {
  expect(() => simulate(`\ntry { ${call}; } catch {}\nawait serve();`)).toThrow(`${reason} at node.mjs:2.`);
});

test('refuses a native add-on, and names the lines of the package and of its caller', () => {
  const program = {
    'node.cjs': "\n\ntry { require('native'); } catch {}",
    'node_modules/native/index.js': "require('./binding.node');",
    'node_modules/native/binding.node': '',
  };
  expect(() => simulate(program)).toThrow(
    'it loads the native add-on binding.node at native/index.js:1, called from node.cjs:3.',
  );
});

test('refuses node:sqlite', () => {
  const program = "\nimport { DatabaseSync } from 'node:sqlite';";
  expect(() => simulate(program)).toThrow('it uses node:sqlite, which writes files from native code, at node.mjs:2.');
});

test('refuses localStorage, which exists only with a file', () => {
  expect(printed('log(typeof localStorage); serve();')).toContain('undefined');
  const command = (entryPoint: string) => [process.execPath, `--localstorage-file=${entryPoint}.db`, entryPoint];
  expect(() => simulate("\nlocalStorage.setItem('a', 'b');", { command })).toThrow(
    'it uses localStorage, which writes files from native code, at node.mjs:2.',
  );
});

test('refuses a module loader, which would run before the link can control it', () => {
  const command = (entryPoint: string) => [process.execPath, '--import', 'node:os', entryPoint];
  expect(() => simulate('', { command })).toThrow('it is started with --import');
});

test('does not take a package manager for the node', () => {
  const program = {
    'npm-cli.js':
      "require('child_process').spawnSync(process.execPath, [__dirname + '/node.cjs'], { stdio: 'inherit' });",
    'node.cjs': "console.log(new Date().getFullYear()); require('../kit.cjs').serve();",
  };
  expect(printed(program, { command: (entryPoint) => [process.execPath, entryPoint] })).toEqual(['2024']);
});
