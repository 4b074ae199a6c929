import { findModelMismatch } from '../../../test/support/disk/disk-model.js';
import { findLostSave, type SaveStyle } from '../../../test/support/disk/save-by-rename.js';
import { createTestDisk } from '../../../test/support/disk/test-disk.js';
import type { DiskLoss } from './disk.js';
import type { FileSystem } from './disk-mount.js';

const seeds = (count: number) => Array.from({ length: count }, (_, seed) => seed);

type Script = (files: FileSystem, sync: (path: string) => void) => void;

/** Returns every state that a crash after the script leaves, as `path=text` for files and `path/` for folders. */
function crashStatesAfter(script: Script, loss: DiskLoss = 'anything'): string[] {
  const states = seeds(300).map((seed) => {
    const { disk, mount, syncNow, read } = createTestDisk(seed);
    const files = mount();
    script(files, (path) => {
      files.open(9, path);
      syncNow(files, 9);
    });
    disk.end(loss);
    return Object.entries(read()).map(([path, text]) => (text === null ? `${path}/` : `${path}=${text}`));
  });
  return [...new Set(states.map((state) => state.join(' ')))].sort();
}

function put(files: FileSystem, path: string, text: string, at = 0): void {
  files.open(1, path);
  files.write(1, at, Buffer.from(text));
}

test('random calls and crashes agree with a model that keeps every state', () => {
  expect(seeds(150).flatMap((seed) => findModelMismatch(seed) ?? [])).toEqual([]);
});

test('a crash may lose a new file or its data, or leave zeros', () => {
  const script: Script = (files) => put(files, 'log', 'ab');
  expect(crashStatesAfter(script)).toEqual(['', 'log=', 'log=\0\0', 'log=ab']);
});

test("a member's power loss keeps any subset of the pages of a file that it syncs, and nothing of another", () => {
  const script: Script = (files, sync) => {
    put(files, 'a', '.'.repeat(3 * 4096));
    sync('a');
    for (const page of [0, 1, 2]) put(files, 'a', `${page}`, page * 4096);
    put(files, 'b', 'x');
  };
  const states = crashStatesAfter(script, 'data').map((state) => state.replaceAll('.', ''));
  expect(states.sort()).toEqual(['', '0', '01', '012', '02', '1', '12', '2'].map((pages) => `a=${pages} b=`));
});

test('a sync of the whole disk covers an earlier incarnation, and only syncfs can fail', () => {
  const { disk, queue, mount, crash, read } = createTestDisk(1, { keepsCache: true });
  put(mount(), 'a', 'x');
  disk.end('none');
  disk.faults.fail = 1;
  const files = mount();
  const errors = [] as unknown[];
  for (const target of ['sync', 'syncfs'] as const) {
    files.sync(target, (error) => errors.push(error));
    while (queue.step());
  }
  crash();
  expect([errors, read()]).toEqual([[undefined, expect.any(String)], { a: 'x' }]);
});

test('a failed sync is reported once to each handle that was open', () => {
  const { disk, mount, syncNow } = createTestDisk(1);
  const files = mount();
  put(files, 'a', 'x');
  files.open(2, 'a');
  disk.faults.fail = 1;
  expect(syncNow(files, 2)).toBe(false);
  disk.faults.fail = 0;
  files.open(3, 'a');
  expect([3, 2, 1, 1].map((handle) => syncNow(files, handle))).toEqual([true, true, false, true]);
});

test('syncing a new file also makes its name and its new folders durable', () => {
  const states = crashStatesAfter((files, sync) => {
    files.mkdir('wal');
    put(files, 'wal/1', 'ab');
    sync('wal/1');
  });
  expect(states).toEqual(['wal/ wal/1=ab']);
});

test('files lose their unsynced writes independently', () => {
  const states = crashStatesAfter((files, sync) => {
    put(files, 'a', '1');
    put(files, 'b', '2');
    sync('.');
  });
  expect(states).toEqual(['', '\0', '1'].flatMap((a) => ['', '\0', '2'].map((b) => `a=${a} b=${b}`)).sort());
});

test.each<[string, string[], string[], string[]]>([
  ['both syncs', ['tmp'], ['.'], ['state=ab']],
  ['a sync of the file under its new name', [], ['state'], ['state=ab']],
  ['no sync of the folder', ['tmp'], [], ['state=ab', 'state=old tmp=ab']],
  ['no sync of the file', [], ['.'], ['state=', 'state=\0\0', 'state=ab']],
])('replacing a file by a rename, with %s', (_, before, after, expected) => {
  const states = crashStatesAfter((files, sync) => {
    put(files, 'state', 'old');
    sync('state');
    put(files, 'tmp', 'ab');
    before.forEach(sync);
    files.rename('tmp', 'state');
    after.forEach(sync);
  });
  expect(states).toEqual(expected);
});

test('a crash may bring back a removed file', () => {
  const states = crashStatesAfter((files, sync) => {
    put(files, 'old', 'x');
    sync('old');
    files.remove('old');
  });
  expect(states).toEqual(['', 'old=x']);
});

test('hard links share their data, and a crash may lose a link of either kind', () => {
  const states = crashStatesAfter((files, sync) => {
    put(files, 'a', 'x');
    sync('a');
    files.link('a', 'b');
    files.rename('a', 'b');
    put(files, 'b', 'y');
    files.remove('a');
    files.symlink('c', 'b');
  });
  expect(states).toEqual(['a=x', 'a=x b=x', 'a=y', 'a=y b=y', 'b=x', 'b=x c=b', 'b=y', 'b=y c=b']);
});

test('an overwrite tears only between sectors', () => {
  const states = crashStatesAfter((files, sync) => {
    put(files, 'f', '.'.repeat(516));
    sync('f');
    put(files, 'f', 'abcdef', 509);
  });
  expect(states.map((state) => state.slice(-7))).toEqual(['.......', '...def.', 'abc....', 'abcdef.']);
});

test('a failed sync of an overwrite leaves the old data on disk, and keeps a rename pending', () => {
  const { disk, mount, crash, syncNow, read } = createTestDisk(1);
  const files = mount();
  put(files, 'a', 'old');
  syncNow(files, 1);
  put(files, 'a', 'new');
  files.rename('a', 'b');
  disk.faults.fail = 1;
  expect(syncNow(files, 1)).toBe(false);
  disk.faults.fail = 0;
  expect(syncNow(files, 1)).toBe(true);
  expect(read()).toEqual({ b: 'new' });
  crash();
  expect(read()).toEqual({ b: 'old' });
});

test('a sync covers neither writes nor renames that are made while it runs', () => {
  const { queue, events, mount } = createTestDisk(1);
  const files = mount();
  put(files, 'a', 'x');
  files.sync(1, () => {});
  put(files, 'a', 'y');
  put(files, 'b', '');
  files.rename('a', 'b');
  while (queue.step());
  expect(events).toEqual([
    { kind: 'create', file: 'a', inode: 2 },
    { kind: 'append', file: 'a', inode: 2, at: 0, bytes: 1 },
    { kind: 'overwrite', file: 'a', inode: 2, at: 0, bytes: 1 },
    { kind: 'create', file: 'b', inode: 3 },
    { kind: 'rename', file: 'b', inode: 2, from: 'a', replaces: 3 },
    { kind: 'sync', file: 'b', inode: 2, writes: 1, changes: 1 },
  ]);
});

test('a process that exits loses nothing, and a bit can flip in any file', () => {
  const damaged = seeds(20).map((seed) => {
    const { disk, mount, crash, read, events } = createTestDisk(seed);
    const files = mount();
    put(files, 'a', 'xx');
    put(files, 'b', 'xx');
    disk.end('none', 'exit');
    disk.faults.flip = 1;
    crash();
    const changed = Object.keys(read()).filter((path) => read()[path] !== 'xx');
    expect([Object.keys(read()), changed]).toEqual([['a', 'b'], [events.at(-1)!.file]]);
    return changed[0];
  });
  expect(new Set(damaged)).toEqual(new Set(['a', 'b']));
});

test.each<[string, (files: FileSystem) => void]>([
  ['expected a normalized path inside the data folder', (files) => files.open(1, '../x')],
  ['expected a normalized path inside the data folder', (files) => files.mkdir('/tmp')],
  ['cannot create wal/1: there is no folder wal', (files) => files.open(1, 'wal/1')],
  ['cannot remove .: it is the data folder', (files) => files.remove('.')],
  ['cannot rename a to b: it does not exist', (files) => files.rename('a', 'b')],
  ['the file handle 7 was never opened', (files) => files.sync(7, () => {})],
  ['-1 is not a valid offset', (files) => put(files, 'a', 'x', -1)],
  ['cannot write to a: a simulated file is at most 1 TiB long', (files) => put(files, 'a', 'x', 2 ** 40)],
  [
    'a simulated file holds at most 256 MiB',
    (files) => {
      files.open(1, 'a');
      files.write(1, 0, new Uint8Array(2 ** 28 + 1));
    },
  ],
  [
    'cannot create up/x: there is no folder up',
    (files) => {
      files.symlink('up', '..');
      files.open(1, 'up/x');
    },
  ],
])('refuses an impossible call: %s', (message, call) => {
  expect(() => call(createTestDisk(1).mount())).toThrow(message);
});

test('saving by rename loses acknowledged data only if a sync is missing', () => {
  const losesData = (style: SaveStyle) => seeds(200).some((seed) => findLostSave(style, seed) !== undefined);
  expect(losesData('renames')).toBe(false);
  expect(losesData('renames-without-file-sync')).toBe(true);
  expect(losesData('renames-without-folder-sync')).toBe(true);
});
