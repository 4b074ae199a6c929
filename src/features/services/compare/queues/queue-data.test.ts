import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkModelTrial } from '../../../../../test/support/history/trial-histories.js';
import type { StoreChange, StoredRow } from '../../../../history/trial-events.js';
import { PACKAGE_ROOT } from '../../../../support/package-root.js';
import { JOB_QUEUES } from './table.js';

/** A correct `pay` credits 5 through a job. Each test adds what a queue has stored to the serial runs or to a trial with a crash. */

const table = (name: string, ...added: StoredRow[]): StoreChange => ({ name, kind: 'table', added, removed: [] });
const key = (name: string, row: StoredRow = { value: '1' }): StoreChange => ({ ...table(name, row), kind: 'key' });
const json = (value: object) => ({ value: JSON.stringify(value) });
const credit = (amount: number): StoreChange => ({ ...table('accounts', { amount }), removed: [{ amount: 0 }] });

function check(inTrial: StoreChange[], inSerialRuns: StoreChange[] = []) {
  const serially = (order: string[]) => ({ changes: order.includes('pay') ? [credit(5), ...inSerialRuns] : [] });
  const { verdict, because, check } = checkModelTrial(serially, { order: ['pay'], changes: inTrial });
  return { verdict, because, ...check.coverage.comparison! };
}

const sidekiqJob = (args: number[], jid = 'a1') => json({ class: 'Remind', args, jid });
const SIDEKIQ_PROCESS = key('worker1:7:0123456789ab', { info: '{}', busy: '0', beat: '1', quiet: 'false' });
const BULL_LOG = { ...key('bull:mail:events', { event: 'added', jobId: '1' }), kind: 'stream' as const };
const BULL_EVENT = { queue: 'accounts', id: 3, event: 'drained', data: {}, created_at_ms: 17 };
const bullJob = (state: string) => ({ queue: 'accounts', state, opts: {}, attempts_made: 1, stalled_count: 0 });
const DRAMATIQ_WORKERS = key('shop:__heartbeats__');
const UUID = '0b0e5b0c-3f0c-4a5e-9d53-0c1f6f2a7b11';
const MD5 = '9e107d9d372bb6826bd81d3542a419d6';
const expiring = (name: string) => key(name, { expires: true, value: '"already active"' });
const expiringList = (name: string): StoreChange => ({ ...expiring(name), isList: true });
const DRAMATIQ_MESSAGES = key('shop:default.msgs', { [UUID]: '{"queue_name":"default","actor_name":"activate"}' });
const LARAVEL_JOB = { queue: 'default', payload: '{}', attempts: 1, reserved_at: 17, available_at: 16 };

/** For each library, what it stores after a retry, and a job that it holds for a crashed worker or for a further attempt. */
const LIBRARIES: [library: string, records: StoreChange[], held: StoreChange][] = [
  ['Celery', [key('_kombu.binding.celery'), key('celery-task-meta-7'), key('unacked')], key('unacked_index')],
  ['RQ', [key('rq:queues'), key('rq:job:7'), key('rq:results:7'), key('rq:finished:default')], key('rq:wip:default')],
  ['Dramatiq', [key('dramatiq:__heartbeats__'), key('dramatiq:default.msgs')], key('dramatiq:__acks__.7.default')],
  ['Celery', [table('celery_taskmeta', { id: 1 }), table('celery_tasksetmeta', { id: 1 })], key('unacked_index')],
  ['RQ', [key('rq:queues')], key('rq:ready:default')],
  [
    'Dramatiq',
    [DRAMATIQ_WORKERS, DRAMATIQ_MESSAGES, expiringList(MD5), expiringList(`out:default:activate:${UUID}`)],
    key('shop:__acks__.7.default'),
  ],
  ['Huey', [key('huey.results.shop')], key('huey.schedule.shop')],
  ['Huey', [key('huey.counters.shop'), key('huey.c.shop.rate')], key('huey.leases.shop')],
  ['Huey', ['huey_kv', 'huey_counter'].map((name) => table(name, { id: 1 })), table('huey_schedule', { id: 1 })],
  ...['bullmq.', 'work.', ''].map((schema): (typeof LIBRARIES)[number] => [
    'BullMQ',
    [
      table(`${schema}event`, BULL_EVENT),
      table(`${schema}meta`, { queue: 'accounts' }),
      table(`${schema}job`, bullJob('completed')),
    ],
    table(`${schema}job`, bullJob('active')),
  ]),
  ['Sidekiq', [SIDEKIQ_PROCESS, key(`it-${MD5.slice(8)}`)], key('retry', sidekiqJob([1]))],
  [
    'Laravel',
    [table('job_batches', { total_jobs: 1, pending_jobs: 0, failed_job_ids: '[]' })],
    table('jobs', LARAVEL_JOB),
  ],
  ['Oban', [], table('oban_jobs', { state: 'suspended' })],
  ['JobRunr', [], table('jobrunr_jobs', { state: 'AWAITING' })],
  ['arq', [key('arq:result:7'), key('arq:queue:health-check')], key('arq:in-progress:7')],
  [
    'Procrastinate',
    [table('procrastinate_events', { type: 'started' })],
    table('procrastinate_jobs', { status: 'doing' }),
  ],
  ['Django Q', [table('django_q_task', { success: true })], table('django_q_ormq', { key: 'shop' })],
  ['BullMQ or Bull', [BULL_LOG, key('bull:mail:id'), key('bull:mail:completed')], key('bull:mail:active')],
  ['BullMQ or Bull', [key('{shop}:mail:stalled-check'), key('{shop}:mail:7:lock')], key('{shop}:mail:delayed')],
  ['pg-boss', [table('pgboss.job', { state: 'completed' })], table('pgboss.job', { state: 'active' })],
  [
    'Graphile Worker',
    [table('graphile_worker._private_tasks', { id: 1 })],
    table('graphile_worker._private_jobs', { locked_at: 1 }),
  ],
  ['Sidekiq', [SIDEKIQ_PROCESS, key('queues'), key('stat:processed:2026-01-01')], key('retry', sidekiqJob([1]))],
  ['Sidekiq', [SIDEKIQ_PROCESS, key('Shop::Remind-01-14:5')], key('schedule', sidekiqJob([1]))],
  ['Resque', [key('resque:stat:processed'), key('resque:workers:heartbeat')], key('resque:delayed:1700000000')],
  [
    'GoodJob',
    [table('good_job_executions', { id: 1 })],
    table('good_jobs', { serialized_params: {}, performed_at: 1 }),
  ],
  ['Solid Queue', [table('solid_queue_jobs', { id: 1 })], table('solid_queue_claimed_executions', { job_id: 1 })],
  ['Delayed Job', [], table('delayed_jobs', { handler: '', run_at: 1, locked_by: 'w', locked_at: 1 })],
  ['Asynq', [key('asynq:{default}:processed'), key('asynq:servers')], key('asynq:{default}:active')],
  [
    'River',
    [table('river_leader', { id: 1 })],
    table('river_job', { kind: '', args: {}, max_attempts: 3, state: 'running' }),
  ],
  ['Oban', [table('oban_jobs', { state: 'completed' })], table('oban_jobs', { state: 'retryable' })],
  ['Laravel', [key('shop_database_queues:default:notify')], table('jobs', LARAVEL_JOB)],
  [
    'Symfony Messenger',
    [],
    table('messenger_messages', { body: '', headers: '', queue_name: 'default', available_at: 1, delivered_at: 1 }),
  ],
  ['Quartz', [table('QRTZ_SCHEDULER_STATE', { id: 1 })], table('qrtz_triggers', { trigger_state: 'ACQUIRED' })],
  ['JobRunr', [table('jobrunr_jobs', { state: 'SUCCEEDED' })], table('jobrunr_jobs', { state: 'PROCESSING' })],
  ['Hangfire', [table('hangfire.state', { id: 1 })], table('hangfire.job', { statename: 'Processing' })],
];

test('each library has a case here, and is named in the reference', () => {
  const page = readFileSync(join(PACKAGE_ROOT, 'docs/reference/comparison.md'), 'utf8');
  const isCovered = (library: string) => page.includes(library) && LIBRARIES.some(([name]) => name === library);
  expect(JOB_QUEUES.map(({ library }) => library).filter((library) => !isCovered(library))).toEqual([]);
});

describe.each(LIBRARIES)('%s', (library, records, held) => {
  test('its records are listed and not compared, and a job that it still holds gives a note', () => {
    expect(check([credit(5), ...records, held])).toMatchObject({
      verdict: 'pass',
      jobQueues: [{ library }],
      notes: { 'left-job': [expect.stringMatching(/^pay \+ fault in .* \((taken|delayed)\)$/)] },
    });
  });

  test('a lost or repeated job is found, unless the queue may still deliver it', () => {
    expect([check(records).verdict, check([credit(10), ...records]).verdict]).toEqual(['fail', 'fail']);
    expect(check([...records, held])).toMatchObject({ verdict: 'unknown', because: expect.stringContaining(library) });
  });
});

test.each([
  table('jobs', { id: 1, queue: 'mail', payload: '{}', attempts: 0, state: 'active' }),
  table('job', { state: 'created' }),
  table('hiring.job', { state: 'created' }),
  table('delayed_jobs', { run_at: 1 }),
  table('failed_jobs', { error: 'timeout' }),
  table('good_jobs', { title: 'baker' }),
  table('event', { id: 1, event: 'signup', data: {} }),
  table('job_batches', { size: 3 }),
  key('chat:lobby.msgs', { [UUID]: 'hello' }),
  expiringList(MD5),
  ...['queue:tickets', 'queues', 'retry', 'schedule', 'processes', 'celery', 'unacked'].map((name) => key(name)),
  ...['rq:queue:7', 'bull:7:bids', 'orders:id', 'orders:active', 'stat:processed'].map((name) => key(name)),
  key('queue:tickets', json({ class: 'first', args: [] })),
  key('import:events', { event: 'added', jobId: '1' }),
])("the application's own $name is compared", (change) => {
  expect(check([credit(5), change])).toMatchObject({ verdict: 'fail', jobQueues: [] });
});

test("so is one that resembles the keys of the service's queue", () => {
  expect(check([credit(5), SIDEKIQ_PROCESS, key('queue:tickets')]).verdict).toBe('fail');
  expect(check([credit(5), SIDEKIQ_PROCESS, table('queues', { title: 'support' })]).verdict).toBe('fail');
  expect(check([credit(5), SIDEKIQ_PROCESS, key('visits:2026-01-01:14')]).verdict).toBe('fail');
  expect(check([credit(5), BULL_LOG, key('bull:mail:subscribers')]).verdict).toBe('fail');
  expect(check([credit(5), BULL_LOG, key('orders:active')]).verdict).toBe('fail');
  for (const own of [expiring(MD5), key('shop:orders', { value: UUID })])
    expect(check([credit(5), DRAMATIQ_WORKERS, DRAMATIQ_MESSAGES, own]).verdict).toBe('fail');
  for (const name of ['events', 'metrics', 'active'])
    expect(check([credit(5), table('event', BULL_EVENT), table(name, { id: 1 })]).verdict).toBe('fail');
});

test.each([
  ['lease_timeout', key('huey.leases.shop')],
  ['retry', table('django_q_ormq', { key: 'shop' })],
])('the advice on a leased job names the setting %s', (setting, held) => {
  expect(check([held]).because).toContain(`shorten its lease (${setting})`);
});

test.each([[[DRAMATIQ_MESSAGES, key('shop:default', { value: UUID })]], [[table('huey_task', { id: 1 })]]])(
  'a waiting job is no data of the service (%#)',
  (changes) => {
    expect(check([credit(5), ...changes]).notes).toEqual({
      'left-job': [`pay + fault in ${changes.at(-1)!.name} (waiting)`],
    });
  },
);

test('two tasks of Graphile Worker differ although their payloads are equal', () => {
  const job = (id: number) =>
    table('graphile_worker._private_jobs', { task_id: id, payload: {}, attempts: 0, max_attempts: 25 });
  expect([1, 2].map((id) => check([credit(5), job(id)], [job(1)]).verdict)).toEqual(['pass', 'fail']);
});

test("a waiver for a queue's records still counts as used", () => {
  const serially = (order: string[]) => ({ changes: order.includes('pay') ? [credit(5), BULL_LOG] : [] });
  const settings = { ignore: ['bull:*', 'bull:mail:events.jobId', 'rq:*'] };
  const { check } = checkModelTrial(serially, { order: ['pay'], changes: [credit(5)] }, { settings });
  expect(check.coverage.comparison!.usedWaivers).toEqual(settings.ignore.slice(0, 2));
});

test('jobs that serial runs leave queued are compared by their number and their payload', () => {
  const scheduled = (...jobs: StoredRow[]) => ({ ...key('schedule'), added: jobs });
  const verdictOf = (...jobs: StoredRow[]) =>
    check([credit(5), ...(jobs.length > 0 ? [scheduled(...jobs)] : [])], [scheduled(sidekiqJob([1]))]).verdict;
  expect(verdictOf(sidekiqJob([1], 'b2'))).toBe('pass');
  expect([verdictOf(), verdictOf(sidekiqJob([2])), verdictOf(sidekiqJob([1]), sidekiqJob([1], 'b2'))]).toEqual([
    'fail',
    'fail',
    'fail',
  ]);
});

test.each([
  ['dead', 'dead'],
  ['queue:default', 'waiting'],
])('a job in %s does not excuse missing work, and is named if the work was done', (name, state) => {
  const job = key(name, sidekiqJob([1]));
  expect(check([job]).verdict).toBe('fail');
  expect(check([credit(5), job])).toMatchObject({
    verdict: 'pass',
    notes: { 'left-job': [`pay + fault in ${name} (${state})`] },
  });
});
