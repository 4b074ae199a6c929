import { createJobDirectory } from './job-directory.js';
import { decodeQueueMessage, encodeQueueJson, type WorkerStatus } from './messages.js';
import { jobIdOfStream, namesOfJob } from './names.js';
import { createWorkerRoster } from './worker-roster.js';

const ID = '0123456789abcdef-01234567';
const status = (id: string, state: WorkerStatus['state']): WorkerStatus => ({ id, name: id, cores: 4, state });

test('the roster counts the workers that have neither left nor stopped reporting', () => {
  const roster = createWorkerRoster();
  roster.record(status('silent', 'serving'), 0);
  for (const state of ['serving', 'waiting', 'refused'] as const) roster.record(status(state, state), 9000);
  for (const state of ['serving', 'left'] as const) roster.record(status('gone', state), 9000);
  expect(roster.count(10_000)).toEqual({ workers: 1, cores: 4, waiting: 1, refused: 1 });
});

test('the roster reports each refusal once', () => {
  const roster = createWorkerRoster();
  const areNew = ['a', 'a', 'b'].map((refusal) => roster.record({ ...status('w', 'refused'), refusal }, 0));
  expect(areNew).toEqual([true, false, true]);
});

test('a worker takes jobs in turn, examines a refused one again later, and forgets a silent one', () => {
  const directory = createJobDirectory();
  for (const id of ['a', 'b']) directory.record({ id, since: 0, state: 'running' }, 0);
  directory.choose(0)!.visitedAt = 1;
  const refused = Object.assign(directory.choose(1)!, { visitedAt: 0, refusal: 'another node' });
  expect([refused.id, directory.choose(2)?.id, directory.choose(6000)?.id]).toEqual(['b', 'a', 'b']);
  expect(directory.hasOther(directory.choose(2)!, 2)).toBe(false);
  expect(directory.choose(60_000)).toBeUndefined();
});

test.each([
  ['task', { index: -1 }],
  ['task', null],
  ['announcement', { id: 'a.>', since: 0, state: 'running' }],
  ['status', { ...status('w', 'serving'), cores: 1e9 }],
  ['status', { ...status('w', 'serving'), name: 'x'.repeat(101) }],
  ['report', { index: 0, worker: 'w', type: 'done', object: '../checkpoint' }],
] as const)('an invalid %s is ignored: %j', (kind, message) => {
  expect(decodeQueueMessage(kind, encodeQueueJson(message))).toBeUndefined();
});

test("only Touchstone's own streams belong to a job", () => {
  const { taskStream, reportStream, bucketStream } = namesOfJob(ID);
  const streams = [taskStream, reportStream, bucketStream, 'TOUCHSTONE_ORDERS', `${taskStream}_COPY`];
  expect(streams.map(jobIdOfStream)).toEqual([ID, ID, ID, undefined, undefined]);
});
