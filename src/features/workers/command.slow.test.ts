import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { testUnlessMissing } from '../../../test/support/external-programs.js';
import { type JetStreamServers, MISSING_NATS_SERVER, startJetStream } from '../../../test/support/nats/jetstream.js';
import { MAX_DELIVERIES } from './queue/limits.js';
import { encodeQueueJson } from './queue/messages.js';
import { ANNOUNCEMENT_SUBJECT, namesOfJob, TASK_CONSUMER } from './queue/names.js';

const testWithServer = testUnlessMissing(MISSING_NATS_SERVER);
const out = mkdtempSync(join(tmpdir(), 'touchstone-worker-test-'));
const EXPLORE = ['explore', 'mutex-ledger/mutant-stale-replies', '--out', out];

let servers: JetStreamServers;
beforeAll(async () => {
  // A failing history does not fit into one message of this size, and neither does a result.
  const options = { credentials: { user: 'ci', password: 'hunter2' }, config: { max_payload: 1400 } };
  if (MISSING_NATS_SERVER === undefined) servers = await startJetStream(options);
});
afterAll(async () => {
  await servers?.stop();
  rmSync(out, { recursive: true });
});

/** Starts a command in this process. */
function start(...args: string[]) {
  const controller = new AbortController();
  const ended = runCli(args, { interruptible: (work) => work(controller.signal) });
  const interrupt = () => {
    controller.abort();
    return ended;
  };
  return { ended, interrupt };
}

/** Starts a coordinator, and returns what a faulty worker needs. */
async function startJob(...flags: string[]) {
  const nats = await servers.connect();
  const announcements = nats.subscribe(ANNOUNCEMENT_SUBJECT, { max: 1 });
  await nats.flush();
  const coordinator = start(...EXPLORE, '--workers', servers.url, ...flags);
  const { value } = await announcements[Symbol.asyncIterator]().next();
  const names = namesOfJob(value.json().id);
  const js = nats.jetstream();
  return {
    ...coordinator,
    takeTask: () => js.pull(names.taskStream, TASK_CONSUMER, 60_000),
    report: (report: object) => js.publish(names.reportSubject, encodeQueueJson({ worker: 'faulty', ...report })),
    countReports: async () => (await (await js.streams.get(names.reportStream)).info()).state.last_seq,
  };
}

const startWorker = () => start('worker', servers.url, '--jobs', '1', '--name', 'w1');
const withoutTimeAndPaths = (json: string) =>
  JSON.parse(json, (key, value) => (key === 'seconds' || key === 'histories' ? 0 : value));

testWithServer('gives the result of one process despite lost tasks and invalid reports, and cleans up', async () => {
  const flags = ['--seeds', '8', '--first-seed', '1', '--json'];
  const job = await startJob(...flags);
  await (await job.takeTask()).ackAck();
  await job.report({ index: 1, type: 'done', result: { first: 3 } });
  await job.report({ index: 99, type: 'done' });
  const worker = startWorker();
  const distributed = await job.ended;
  expect((await worker.interrupt()).code).toBe(130);
  const local = await runCli([...EXPLORE, ...flags, '--jobs', '1']);
  expect([distributed.code, withoutTimeAndPaths(distributed.out)]).toEqual([0, withoutTimeAndPaths(local.out)]);
  expect(distributed.err).toContain('Worker faulty sent an invalid result');
  expect(await servers.listStreams()).toEqual([]);
});

testWithServer('gives up a range that has used up its deliveries, and lists its seeds as not run', async () => {
  const job = await startJob('--seeds', '2', '--first-seed', '1');
  for (let delivery = 0; delivery < MAX_DELIVERIES; delivery++) (await job.takeTask()).nak();
  const worker = startWorker();
  const { code, out } = await job.ended;
  await worker.interrupt();
  expect([code, out]).toEqual([3, expect.stringContaining('seed 2: a range was given up after 6 deliveries')]);
});

testWithServer('resumes an interrupted job with its random first seed', async () => {
  const flags = ['--seeds', '4', '--json'];
  const job = await startJob(...flags);
  // The job cannot end while this task is held.
  const held = await job.takeTask();
  const worker = startWorker();
  while ((await job.countReports()) < 2) await sleep(20);
  const interrupted = await job.interrupt();
  held.nak();
  const resumed = await start(...EXPLORE, '--workers', servers.url, ...flags).ended;
  await worker.interrupt();
  expect([interrupted.code, resumed.code, resumed.err]).toEqual([130, 0, expect.stringContaining('Resuming job')]);
  expect(JSON.parse(resumed.out).firstSeed).toBe(JSON.parse(interrupted.out).firstSeed);
  expect(await servers.listStreams()).toEqual([]);
});

testWithServer('without a worker, the result is undecided', async () => {
  const { code, out, err } = await runCli([...EXPLORE, '--workers', servers.url, '--wait-for-workers', '1ms']);
  expect([code, out]).toEqual([3, expect.stringContaining('no worker was connected')]);
  expect(err).toContain('Start one with "touchstone worker nats://127.0.0.1:');
  expect(out + err).not.toContain('hunter2');
});

testWithServer('distinguishes a wrong password, missing JetStream and an unreachable server', async () => {
  const rejected = await runCli(['worker', servers.url.replace('hunter2', 'hunter3')]);
  expect([rejected.code, rejected.err]).toEqual([2, expect.stringContaining('it rejected the user name, password')]);
  expect(rejected.err).not.toContain('hunter3');
  const plain = await startJetStream({ config: { jetstream: false } });
  const disabled = await runCli(['worker', plain.url]).finally(plain.stop);
  expect([disabled.code, disabled.err]).toEqual([2, expect.stringContaining('JetStream is not enabled')]);
  const unreachable = await runCli(['worker', plain.url]);
  expect([unreachable.code, unreachable.err]).toEqual([4, expect.stringContaining('connection refused')]);
});
