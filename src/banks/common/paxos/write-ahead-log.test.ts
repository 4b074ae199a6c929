import type { Disk } from '../../../hosts/node-api/disk.js';
import { createMemoryDisk } from '../../../hosts/node-api/memory-disk.js';
import { createWriteAheadLog, type WalRecord } from './write-ahead-log.js';

const promised = (number: number): WalRecord => ({ promised: [number, 'n1'] });

/** Creates a disk whose syncs complete only when the test calls them. */
function createManualDisk() {
  const syncs: ((error?: string) => void)[] = [];
  return { disk: createMemoryDisk((done) => void syncs.push(done)), syncs };
}

const recover = (disk: Disk) => createWriteAheadLog(disk, () => []).recovered;

test('truncates a torn tail, so that later records are recovered', () => {
  const { disk } = createManualDisk();
  const first = createWriteAheadLog(disk, () => []);
  for (const number of [1, 2, 3]) first.append(promised(number));
  disk.truncate(disk.contents().length - 1);
  const second = createWriteAheadLog(disk, () => []);
  expect(second.recovered).toEqual([promised(1), promised(2)]);
  second.append(promised(4));
  expect(recover(disk)).toEqual([promised(1), promised(2), promised(4)]);
});

test('stops recovery at a corrupt record and at a run of zeros', () => {
  const { disk } = createManualDisk();
  const log = createWriteAheadLog(disk, () => []);
  log.append(promised(1));
  const { length } = disk.contents();
  log.append(promised(2));
  const bytes = disk.contents();
  bytes[length + 12]! ^= 1;
  disk.replace(bytes);
  expect(recover(disk)).toEqual([promised(1)]);
  disk.append(new Uint8Array(20));
  expect(recover(disk)).toEqual([promised(1)]);
  expect(disk.contents()).toHaveLength(length);
});

test('runs callbacks once all earlier writes are durable, and batches them into one sync', () => {
  const { disk, syncs } = createManualDisk();
  const log = createWriteAheadLog(disk, () => []);
  const done: string[] = [];
  log.append(promised(1));
  log.whenDurable(() => done.push('first'));
  log.append(promised(2));
  log.whenDurable(() => done.push('second'));
  log.whenDurable(() => done.push('third'));
  expect({ done: [...done], syncs: syncs.length }).toEqual({ done: [], syncs: 1 });
  syncs.shift()!();
  expect({ done: [...done], syncs: syncs.length }).toEqual({ done: ['first'], syncs: 1 });
  syncs.shift()!();
  log.whenDurable(() => done.push('at once'));
  expect({ done, syncs: syncs.length }).toEqual({ done: ['first', 'second', 'third', 'at once'], syncs: 0 });
});

test('rewrites the log after a failed sync, and runs callbacks only once the rewrite is durable', () => {
  const { disk, syncs } = createManualDisk();
  const log = createWriteAheadLog(disk, () => [promised(7)]);
  let isCalled = false;
  log.append(promised(1));
  log.whenDurable(() => {
    isCalled = true;
  });
  syncs.shift()!('the disk reports an error');
  expect({ isCalled, recovered: recover(disk) }).toEqual({ isCalled: false, recovered: [promised(7)] });
  syncs.shift()!();
  expect(isCalled).toBe(true);
});
