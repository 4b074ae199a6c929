import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { testWithLanguages } from '../../../support/examples/languages.js';
import { usePythonPrograms } from '../../../support/examples/python-programs.js';

const test = testWithLanguages('python without nats-py');
const { folder, run, printed } = usePythonPrograms();

/** Runs `source` in the data folder, crashes the node, and returns the files that its next incarnation finds. */
function survivors(source: string, seed = 1): string[] {
  const program = `
import json, logging, pathlib, pickle, shutil, tempfile
os.chdir(DATA)
if elapsed() < 1:${source}
else:
    for folder, _, names in os.walk('.'):
        for name in names:
            print(os.path.join(folder, name)[2:], pathlib.Path(folder, name).read_bytes())
serve()`;
  return printed(program, { faults: '[{at: 2s, for: 1ms, crash: n1}]', seed });
}

test('keeps what file objects write', async () => {
  const files = survivors(`
    with open('a', 'w') as file: file.write('old contents')
    with open('a', 'w') as file: json.dump([1], file)
    with open('a', 'a') as file: print('é', file=file)
    with open('b', 'xb') as file: file.write(pickle.loads(pickle.dumps(b'0123456789')))
    with open('b', 'r+b') as file: file.seek(2); file.write(b'xy'); file.truncate(6)
    pathlib.Path('c d%').write_text('path')
    pathlib.Path('-').touch()
    with os.fdopen(os.open('e', os.O_WRONLY | os.O_CREAT), 'wb', 0) as file: file.write(memoryview(b'fd'))
    logging.basicConfig(filename='f', format='%(message)s'); logging.warning('log')
    os.sync()`);
  expect(files).toEqual([
    "- b''",
    String.raw`a b'[1]\xc3\xa9\n'`,
    "b b'01xy45'",
    "c d% b'path'",
    "e b'fd'",
    String.raw`f b'log\n'`,
  ]);
});

test('keeps what Path.copy, Path.move and compression.zstd write', async () => {
  const files = survivors(`
    from compression import zstd
    with zstd.open('z', 'wb') as file: file.write(b'text')
    pathlib.Path('a').write_bytes(zstd.decompress(pathlib.Path('z').read_bytes()))
    pathlib.Path('a').copy('b').move('z')
    os.sync()`);
  expect(files).toEqual(["a b'text'", "z b'text'"]);
});

test('keeps what system calls write', async () => {
  const files = survivors(`
    fd = os.open('a', os.O_RDWR | os.O_CREAT)
    os.write(fd, b'abc'); os.pwrite(fd, b'z', 4); os.writev(os.dup(fd), [b'd', b'e', b'f']); os.ftruncate(fd, 7)
    os.fsync(fd)
    for flag in os.O_SYNC, os.O_DSYNC:
        os.write(os.open('b', os.O_WRONLY | os.O_CREAT | os.O_APPEND | flag), b'sync')
    os.truncate('b', 6)
    with open('b') as read_only: os.fsync(read_only)`);
  expect(files).toEqual([String.raw`a b'abcdef\x00'`, "b b'syncsy'"]);
});

test('keeps folders, renames, copies and removals', async () => {
  const files = survivors(`
    os.makedirs('state/old/deep')
    pathlib.Path('state/old/deep/file').write_text('gone')
    with tempfile.NamedTemporaryFile('w', dir='state', delete=False) as file: file.write('saved')
    os.replace(file.name, 'state/current')
    shutil.copy2('state/current', 'copy')
    shutil.move('copy', 'state')
    shutil.rmtree('state/old')
    for make in tempfile.TemporaryFile, tempfile.NamedTemporaryFile:
        with make(dir=DATA) as scratch: scratch.write(b'gone')
    folder = os.open('state', os.O_RDONLY)
    pathlib.Path('state').rename('moved')
    os.rename('copy', 'renamed', src_dir_fd=folder, dst_dir_fd=folder)
    os.sync()`);
  expect(files).toEqual(["moved/current b'saved'", "moved/renamed b'saved'"]);
});

test('always loses unflushed data in a crash, and sometimes unsynced data', async () => {
  const program = `
    file = open('log', 'w')
    file.write('synced'); file.flush(); os.fsync(file.fileno())
    file.write(' flushed'); file.flush()
    file.write(' buffered'); os.fsync(os.open(DATA, os.O_RDONLY))`;
  const outcomes = [1, 2, 3, 4].flatMap((seed) => survivors(program, seed));
  expect(new Set(outcomes).size).toBeGreaterThan(1);
  for (const outcome of outcomes) expect(outcome).toMatch(/^log b'synced( flushed|(\\x00){8})?'$/);
});

test('raises EIO if a sync fails', async () => {
  const program = `
    import errno
    async def main():
        await asyncio.sleep(1)
        try:
            with open(DATA + '/log', 'wb', 0) as file: file.write(b'x'); os.fsync(file)
        except OSError as error:
            print(errno.errorcode[error.errno])
    serve(main)`;
  expect(printed(program, { faults: '[{at: 0s, for: 2s, failed-sync: n1}]' })).toEqual(['EIO']);
});

test('raises ENOSPC for creating and growing while the disk is full', async () => {
  const program = `
    def attempt(call, *args):
        try: call(*args)
        except OSError as error: return error.errno
        return 0
    async def main():
        fd = os.open(DATA + '/a', os.O_CREAT | os.O_RDWR)
        os.write(fd, b'12')
        for _ in range(2):
            await asyncio.sleep(1)
            print(attempt(os.pwrite, fd, b'x', 1), attempt(os.write, fd, b'3'), attempt(os.ftruncate, fd, 9),
                  attempt(open, DATA + '/b', 'w'), attempt(os.mkdir, DATA + '/c'), attempt(os.mkdir, DATA))
    serve(main)`;
  const faults = '[{at: 500ms, for: 1s, disk-full: n1}]';
  expect(printed(program, { faults })).toEqual(['0 28 28 28 28 17', '0 0 0 0 0 17']);
});

for (const [check, verdict] of [
  ['', 'pass'],
  ["assert not os.path.exists(path) or open(path).read() == 'n1'", 'fail'],
])
  test(`a crash can interrupt the first start: ${verdict}`, async () => {
    const program = `
    path = DATA + '/identity'
    ${check}
    with open(path, 'wb', 0) as file: os.fsync(file); file.write(b'n1'); os.fsync(file)
    serve()`;
    const faults = '[{when: {disk: write, startup: true, nth: 1}, for: 10ms, crash: sender}]';
    const { checks, broken, log } = run(program, { faults });
    expect([broken, rowsOfKind(log!, 'run', 'crash').length]).toEqual([undefined, 1]);
    expect(checks[0]).toMatchObject({ checker: 'protocol', verdict });
  });

test('lets `logging` write outside the data folder', async () => {
  const path = join(folder, 'node.log');
  printed(`import logging; logging.basicConfig(filename=${JSON.stringify(path)}); logging.error('kept'); serve()`);
  expect(readFileSync(path, 'utf8')).toBe('ERROR:root:kept\n');
});
