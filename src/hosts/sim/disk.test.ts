import * as fc from 'fast-check';
import type { DiskFaults } from '../node-api/machine-faults.js';
import { createSimulatedDisk } from './disk.js';
import { createDiskContents } from './disk-contents.js';
import { createEventQueue } from './event-queue.js';

function setup(faults: DiskFaults = {}, seed = 1) {
  const queue = createEventQueue();
  const events: string[] = [];
  const simulated = createSimulatedDisk('n1', seed, queue, (incarnation, kind, fields) =>
    events.push(`${incarnation} ${kind} ${Object.values(fields).join(' ')}`),
  );
  Object.assign(simulated.faults, faults);
  let incarnation = 0;
  const open = () => {
    const number = ++incarnation;
    return simulated.open(
      number,
      () => number === incarnation,
      (action) => number === incarnation && action(),
    );
  };
  const crash = () => {
    incarnation++;
    simulated.end('anything');
  };
  const run = () => {
    while (queue.step());
  };
  return { queue, events, open, crash, run, faults: simulated.faults };
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

test('a crash keeps all synced data and of one sector a prefix of its writes, or zeros in their place', () => {
  const outcomes = new Set<string>();
  for (let seed = 0; seed < 200; seed++) {
    const { open, crash, run } = setup({}, seed);
    const disk = open();
    disk.append(Buffer.from('safe.'));
    disk.sync(() => {});
    run();
    disk.append(Buffer.from('ab'));
    disk.append(Buffer.from('cd'));
    crash();
    outcomes.add(text(open().contents()));
  }
  expect([...outcomes].sort()).toEqual(['safe.', 'safe.\0\0', 'safe.\0\0\0\0', 'safe.ab', 'safe.ab\0\0', 'safe.abcd']);
});

test('syncs take time, and waiting callers share one sync', () => {
  const { queue, events, open, run } = setup({ slow: { constant: 10e6 } });
  const disk = open();
  const done: string[] = [];
  const sync = (name: string) => disk.sync(() => done.push(`${name} at ${Math.floor(queue.now() / 10e6)}0 ms`));
  disk.append(Buffer.from('a'));
  sync('first');
  disk.append(Buffer.from('b'));
  sync('second');
  sync('third');
  run();
  expect(done).toEqual(['first at 10 ms', 'second at 20 ms', 'third at 20 ms']);
  expect(events).toEqual(['1 append 0 1', '1 append 1 1', '1 sync 1', '1 sync 1']);
});

test('a failed sync makes nothing durable', () => {
  const { events, open, run, crash } = setup({ fail: 1, tear: 1 });
  const disk = open();
  const results: (string | undefined)[] = [];
  disk.append(Buffer.from('ab'));
  disk.sync((error) => results.push(error));
  run();
  crash();
  expect(results).toEqual(['the disk reports an error']);
  expect(events).toEqual(['1 append 0 2', '1 failed 1 2']);
  expect(text(open().contents())).toBe('');
});

test('the data of a failed sync is lost even if the next sync succeeds', () => {
  const { disk, crash, open, sync } = afterFailure('ab');
  disk.append(Buffer.from('cd'));
  sync();
  expect(text(disk.contents())).toBe('abcd');
  crash();
  expect(text(open().contents())).toBe('\0\0cd');
});

test('replacing the contents after a failed sync loses nothing', () => {
  const { disk, crash, open, sync } = afterFailure('ab');
  disk.replace(Buffer.from('abc'));
  sync();
  crash();
  expect(text(open().contents())).toBe('abc');
});

test('truncating after a failed sync leaves no hole', () => {
  const { disk, crash, open, sync } = afterFailure('ab');
  disk.truncate(0);
  disk.append(Buffer.from('cd'));
  sync();
  crash();
  expect(text(open().contents())).toBe('cd');
});

/** Returns a disk on which `written` was appended and the sync failed. */
function afterFailure(written: string) {
  const { open, run, crash, faults } = setup({ fail: 1 });
  const disk = open();
  const sync = () => {
    disk.sync(() => {});
    run();
  };
  disk.append(Buffer.from(written));
  sync();
  faults.fail = 0;
  return { disk, crash, open, sync };
}

test('a crash may undo a truncation', () => {
  const seen = new Set<string>();
  for (let seed = 0; seed < 50; seed++) {
    const { open, crash, run } = setup({}, seed);
    const disk = open();
    disk.append(Buffer.from('log'));
    disk.sync(() => {});
    run();
    disk.truncate(1);
    expect(text(disk.contents())).toBe('l');
    crash();
    seen.add(text(open().contents()));
  }
  expect([...seen].sort()).toEqual(['l', 'log']);
});

test('a crash leaves the old or the new contents of a replacement, never a mixture', () => {
  const seen = new Set<string>();
  for (let seed = 0; seed < 100; seed++) {
    const { open, crash, run } = setup({}, seed);
    const disk = open();
    disk.append(Buffer.from('old'));
    disk.sync(() => {});
    run();
    disk.replace(Buffer.from('new'));
    disk.append(Buffer.from('er'));
    expect(text(disk.contents())).toBe('newer');
    crash();
    seen.add(text(open().contents()));
  }
  expect([...seen].sort()).toEqual(['new', 'new\0\0', 'newer', 'old']);
});

test('a crash flips the configured number of bits', () => {
  const { events, open, crash, run } = setup({ flip: 1 });
  const disk = open();
  disk.append(new Uint8Array(4));
  disk.sync(() => {});
  run();
  crash();
  const after = open().contents();
  const ones = [...after].reduce((sum, byte) => sum + byte.toString(2).replaceAll('0', '').length, 0);
  expect(ones).toBe(1);
  expect(events[events.length - 1]).toMatch(/^1 flipped [0-3] [0-7]$/);
});

test('an incarnation that has ended cannot write and gets no sync callback', () => {
  const { events, open, crash, run } = setup();
  const disk = open();
  let notified = false;
  disk.sync(() => {
    notified = true;
  });
  crash();
  disk.append(Buffer.from('late'));
  const next = open();
  run();
  expect({ notified, text: text(next.contents()), events }).toEqual({ notified: false, text: '', events: [] });
});

test('rolling back writes gives the same contents as never making them', async () => {
  const write = fc.oneof(
    fc.record({ append: fc.uint8Array({ minLength: 1, maxLength: 5 }) }),
    fc.record({ truncate: fc.nat(12) }),
    fc.record({ replace: fc.uint8Array({ maxLength: 5 }) }),
  );
  await fc.assert(
    fc.property(fc.array(write, { maxLength: 12 }), fc.nat(12), (writes, keep) => {
      const apply = (some: typeof writes) => {
        const contents = createDiskContents();
        let done = 0;
        for (const each of some) {
          if ('append' in each) contents.write(contents.length(), each.append);
          else if ('replace' in each) contents.replace(each.replace);
          else if (each.truncate < contents.length()) contents.truncate(each.truncate);
          else continue;
          done++;
        }
        return { contents, done };
      };
      const all = apply(writes);
      const whole = Math.min(keep, all.done);
      all.contents.rollBack(all.contents.unsynced.slice(0, whole));
      const effective = (): typeof writes => {
        for (let n = 0; n <= writes.length; n++)
          if (apply(writes.slice(0, n)).done === whole) return writes.slice(0, n);
        return writes;
      };
      expect(all.contents.copy()).toEqual(apply(effective()).contents.copy());
    }),
    { seed: 1, numRuns: 300 },
  );
});
