import type { StoreChange, StoredRow } from '../../../../history/trial-events.js';
import type { JobQueue, JobState } from './job-queue.js';

/**
 * What the known job queues store for themselves, with one row for each library. queue-data.ts applies the rows.
 *
 * A row must never match an application's own data. So a place either has a name or fields that only its library uses, or is marked
 * `isCommon`. Sidekiq's `queue:default` is recognized by the field `jid` of its elements. Its `queues` could be an application's set, and counts
 * only if another place has shown that the service uses Sidekiq.
 */

/** Reads a job's state from one column. */
const byColumn = (column: string, states: Record<string, JobState>) => (row: StoredRow) => states[String(row[column])];

/** Reads a job's state from the column that a worker sets when it takes the job, and from the number of its attempts. */
const byLock = (column: string) => (row: StoredRow) => {
  if (row[column]) return 'taken';
  return Number(row.attempts) > 0 ? 'delayed' : 'waiting';
};

const listRows = ({ added, removed }: StoreChange) => [...added, ...removed];

/** Dramatiq keeps a queue's messages in a hash by their IDs. Each has the name of this field, in JSON or pickled. */
const holdsDramatiqMessages = (change: StoreChange) =>
  listRows(change).every((row) => Object.values(row).every((message) => String(message).includes('actor_name')));

/** Dramatiq stores a result as a list that expires. An application's cache with such a name would be a string or a hash. */
const isDramatiqResult = (change: StoreChange) =>
  change.isList === true && listRows(change).every(({ expires }) => expires);

const PG_BOSS_STATE = byColumn('state', { created: 'waiting', retry: 'delayed', active: 'taken', failed: 'dead' });
const SIDEKIQ_JOB = ['jid', 'class', 'args'];

export const JOB_QUEUES: readonly JobQueue[] = [
  {
    library: 'Celery',
    places: [
      { name: /(?<prefix>.*)(?:_kombu\.binding|celery-task(?:set)?-meta-).+/ },
      { name: /.*celery\.pidbox.*|.*celeryev\..+|django_celery_(?:results_\w+|beat_periodictasks)/ },
      { name: /(?:\w+\.)?celery_task(?:set)?meta/ },
      { name: /(?<prefix>.*)unacked_index/, jobs: 'taken' },
      { name: /unacked(?:_mutex)?|chord-unlock-.+/, isCommon: true },
      { name: /.+/, fields: ['body', 'content-encoding', 'content-type', 'properties'], jobs: 'waiting' },
    ],
    payload: ['value.headers.task', 'value.headers.argsrepr', 'value.headers.kwargsrepr'],
    leaseSetting: 'broker_transport_options = {"visibility_timeout": 10}',
  },
  {
    library: 'RQ',
    places: [
      { name: /(?<prefix>rq:)(?:queues|workers|clean_registries:.+)/ },
      { name: /(?<prefix>.+:)job:.+/, fields: ['data', 'origin', 'enqueued_at', 'description'] },
      { name: /(?<prefix>.+:)worker:.+/, fields: ['last_heartbeat', 'birth', 'queues'] },
      { name: /(?:wip|ready):.+|queue:.+:intermediate/, isCommon: true, jobs: 'taken' },
      { name: /queue:.+/, isCommon: true, jobs: 'waiting' },
      { name: /(?:scheduled|deferred):.+/, isCommon: true, jobs: 'delayed' },
      { name: /failed:.+/, isCommon: true, jobs: 'dead' },
      { name: /queues|(?:workers?|job|finished|canceled|results|executions?|groups?|rl)(?::.+)?/, isCommon: true },
      { name: /(?:clean_|cron_|scheduler|rl-).+/, isCommon: true },
    ],
    redeliveryMinutes: 30,
    leaseSetting: "the worker's --maintenance-interval",
  },
  {
    library: 'Dramatiq',
    places: [
      { name: /.+:__acks__\..+\.DQ|.+:.+\.DQ/, jobs: 'delayed' },
      { name: /.+:__acks__\..+/, jobs: 'taken' },
      { name: /.+:.+\.XQ/, jobs: 'dead' },
      // Results have a namespace of their own, so the prefix is empty.
      { name: /(?<prefix>).+:__heartbeats__/ },
      { name: /dramatiq:.+\.msgs|dramatiq-results:.+|django_dramatiq_task/ },
      { name: /dramatiq:[^:]+/, jobs: 'waiting' },
      // In another namespace, only its messages show that a key is a queue. The prefix is that key's whole name.
      { name: /(?<prefix>.+:.+)\.msgs/, accepts: holdsDramatiqMessages },
      { name: /(?:)/, isCommon: true, jobs: 'waiting' },
      { name: /[\da-f]{32}|.+:.+:.+:[\da-f-]{36}/, isCommon: true, accepts: isDramatiqResult },
    ],
    redeliveryMinutes: 20,
    leaseSetting: "the broker's heartbeat_timeout, with a higher maintenance_chance",
  },
  {
    library: 'Huey',
    places: [
      { name: /huey\.redis\..+/, jobs: 'waiting' },
      { name: /huey\.schedule\..+/, jobs: 'delayed' },
      { name: /huey\.leases\..+/, jobs: 'taken' },
      { name: /huey\.dlq\..+/, jobs: 'dead' },
      { name: /huey\.(?:results|r|counters|c|errors|notify|wake|lease_items)\..+/ },
      { name: /(?:\w+\.)?huey_task/, jobs: 'waiting' },
      { name: /(?:\w+\.)?huey_schedule/, jobs: 'delayed' },
      { name: /(?:\w+\.)?huey_(?:kv|counter)/ },
    ],
    // An expired lease makes the job dead.
    redeliveryMinutes: 6,
    leaseSetting: 'lease_timeout',
  },
  {
    library: 'arq',
    places: [
      { name: /arq:in-progress:(?!cron:).+/, jobs: 'taken' },
      { name: /arq:(?:(?:job|result|retry|in-progress):.+|abort|.+:health-check)/ },
      { name: /arq:queue(?::.+)?/, jobs: 'delayed' },
    ],
    redeliveryMinutes: 6,
    leaseSetting: 'job_timeout',
  },
  {
    library: 'Procrastinate',
    places: [
      {
        name: /(?:\w+\.)?procrastinate_jobs/,
        jobs: (row) =>
          row.status === 'todo'
            ? byLock('worker_id')(row)
            : byColumn('status', { doing: 'taken', failed: 'dead' })(row),
      },
      { name: /(?:\w+\.)?procrastinate_(?:events|periodic_defers|workers)/ },
    ],
    payload: ['task_name', 'args'],
  },
  {
    library: 'Django Q',
    places: [
      // Scheduled tasks are elsewhere, so a row that stays is leased.
      { name: /django_q_ormq/, jobs: 'taken' },
      { name: /django_q_task/, jobs: ({ success }) => (success ? undefined : 'dead') },
      { name: /django_q:.+:q/, jobs: 'waiting' },
      { name: /.*django_q:.+:cluster.*/ },
    ],
    redeliveryMinutes: 2,
    leaseSetting: 'retry',
  },
  {
    library: 'BullMQ or Bull',
    places: [
      { name: /(?<prefix>.+:)stalled-check/ },
      { name: /(?<prefix>.+:)[^:]+/, fields: ['data', 'opts', 'timestamp', 'delay', 'priority'] },
      { name: /(?<prefix>bull:.+:)events/, fields: ['event'] },
      { name: /wait|paused|prioritized/, isCommon: true, jobs: 'waiting' },
      { name: /delayed|waiting-children/, isCommon: true, jobs: 'delayed' },
      { name: /active/, isCommon: true, jobs: 'taken' },
      { name: /failed/, isCommon: true, jobs: 'dead' },
      { name: /id|events|meta|meta-paused|marker|completed|stalled|limiter|priority|pc/, isCommon: true },
      {
        name: /(?:repeat|de|metrics)(?::.+)?|.+:(?:lock|logs|dependencies|processed|failed|unsuccessful)/,
        isCommon: true,
      },
    ],
    redeliveryMinutes: 2,
    leaseSetting: 'lockDuration and stalledInterval',
  },
  {
    // The common names of its Redis keys must not match an application's tables, so this backend has its own row.
    library: 'BullMQ',
    places: [
      {
        name: /(?<prefix>(?:\w+\.)?)job/,
        fields: ['queue', 'state', 'opts', 'attempts_made', 'stalled_count'],
        jobs: byColumn('state', {
          waiting: 'waiting',
          delayed: 'delayed',
          'waiting-children': 'delayed',
          active: 'taken',
          failed: 'dead',
        }),
      },
      { name: /(?<prefix>(?:\w+\.)?)event/, fields: ['queue', 'id', 'event', 'data', 'created_at_ms'] },
      { name: /bullmq\.\w+/ },
      { name: /meta|metrics|job_log|rate_limit|dedup|dedup_next|scheduler/, fields: ['queue'], isCommon: true },
      { name: /job_dependency/, fields: ['parent_queue'], isCommon: true },
      { name: /relay_(?:node|subscription|inbox|retained)/, fields: ['ns'], isCommon: true },
    ],
    payload: ['queue', 'name', 'data'],
    redeliveryMinutes: 2,
    leaseSetting: 'lockDuration and stalledInterval',
  },
  {
    library: 'pg-boss',
    places: [
      { name: /pgboss\.job/, jobs: PG_BOSS_STATE },
      { name: /(?<prefix>\w+\.)job/, fields: ['state', 'singleton_key', 'keep_until'], jobs: PG_BOSS_STATE },
      { name: /pgboss\.(?!schedule$|subscription$)\w+/ },
      { name: /archive|queue|version/, isCommon: true },
    ],
    payload: ['name', 'data'],
    redeliveryMinutes: 20,
    leaseSetting: 'expireInSeconds',
  },
  {
    library: 'Graphile Worker',
    places: [
      {
        name: /graphile_worker\.jobs|\w+\._private_jobs/,
        jobs: (row) => (!row.locked_at && row.attempts === row.max_attempts ? 'dead' : byLock('locked_at')(row)),
      },
      { name: /graphile_worker\.\w+|\w+\._private_(?:job_queues|tasks|known_crontabs)/ },
    ],
    payload: ['task_identifier', 'task_id', 'payload'],
  },
  {
    library: 'Sidekiq',
    places: [
      { name: /(?<prefix>(?:.+:)?)queue:.+/, fields: SIDEKIQ_JOB, jobs: 'waiting' },
      { name: /(?<prefix>(?:.+:)?)(?:schedule|retry)/, fields: SIDEKIQ_JOB, jobs: 'delayed' },
      { name: /(?<prefix>(?:.+:)?)dead/, fields: SIDEKIQ_JOB, jobs: 'dead' },
      { name: /(?<prefix>(?:.+:)?)[^:]+:\d+:\w+/, fields: ['info', 'busy', 'beat', 'quiet'] },
      {
        name: /queues|processes|stat:(?:processed|failed)(?::[\d-]+)?|[^:]+:\d+:[\da-f]{12}:work(?:ers)?/,
        isCommon: true,
      },
      { name: /it-[\da-f]{24}/, isCommon: true },
      // The last is a job class with the day and the time, as in `Shop::Remind-01-14:5`.
      { name: /process_cleanup|j\|[\d|:]+|h\|.+-[\d:-]+|[A-Z]\w*(?:::\w+)*-\d\d-\d\d:\d\d?/, isCommon: true },
    ],
    payload: ['value.class', 'value.args'],
  },
  {
    library: 'Resque',
    places: [
      { name: /resque:queue:.+/, jobs: 'waiting' },
      { name: /resque:delayed:\d+/, jobs: 'delayed' },
      { name: /resque:failed/, jobs: 'dead' },
      { name: /resque:(?:queues|workers?|stat|timestamps|delayed|pruning_dead_workers)(?:[:_].+)?/ },
    ],
    payload: ['value.class', 'value.args'],
  },
  {
    library: 'GoodJob',
    places: [
      {
        name: /good_jobs/,
        fields: ['serialized_params'],
        jobs(row) {
          if (row.finished_at) return row.error ? 'dead' : undefined;
          if (row.performed_at) return 'taken';
          return row.error ? 'delayed' : 'waiting';
        },
      },
      { name: /good_job_(?:executions|processes|batches)/ },
    ],
    payload: ['serialized_params.job_class', 'serialized_params.arguments'],
  },
  {
    library: 'Solid Queue',
    places: [
      { name: /(?:\w+\.)?solid_queue_ready_executions/, jobs: 'waiting' },
      { name: /(?:\w+\.)?solid_queue_(?:scheduled|blocked)_executions/, jobs: 'delayed' },
      { name: /(?:\w+\.)?solid_queue_claimed_executions/, jobs: 'taken' },
      { name: /(?:\w+\.)?solid_queue_failed_executions/, jobs: 'dead' },
      { name: /(?:\w+\.)?solid_queue_\w+/ },
    ],
    redeliveryMinutes: 11,
    leaseSetting: 'process_alive_threshold',
  },
  {
    library: 'Delayed Job',
    places: [
      {
        name: /delayed_jobs/,
        fields: ['handler', 'run_at', 'locked_by'],
        jobs: (row) => (row.failed_at ? 'dead' : byLock('locked_at')(row)),
      },
    ],
    leaseSetting: 'max_run_time',
  },
  {
    library: 'Asynq',
    places: [
      { name: /asynq:\{.+\}:pending/, jobs: 'waiting' },
      { name: /asynq:\{.+\}:(?:scheduled|retry|g:.+)/, jobs: 'delayed' },
      { name: /asynq:\{.+\}:active/, jobs: 'taken' },
      { name: /asynq:\{.+\}:archived/, jobs: 'dead' },
      { name: /asynq:(?:\{.+\}:|queues|servers|workers|scheduler).*/ },
    ],
    redeliveryMinutes: 5,
  },
  {
    library: 'River',
    places: [
      {
        name: /(?:\w+\.)?river_job/,
        fields: ['kind', 'args', 'max_attempts'],
        jobs: byColumn('state', {
          available: 'waiting',
          pending: 'delayed',
          scheduled: 'delayed',
          retryable: 'delayed',
          running: 'taken',
          discarded: 'dead',
        }),
      },
      { name: /(?:\w+\.)?river_(?:leader|queue|client|client_queue)/ },
    ],
    payload: ['kind', 'args'],
    leaseSetting: 'RescueStuckJobsAfter',
  },
  {
    library: 'Oban',
    places: [
      {
        name: /(?:\w+\.)?oban_jobs/,
        jobs: byColumn('state', {
          available: 'waiting',
          scheduled: 'delayed',
          retryable: 'delayed',
          suspended: 'delayed',
          executing: 'taken',
          discarded: 'dead',
        }),
      },
      { name: /(?:\w+\.)?oban_(?:peers|producers)/ },
    ],
    payload: ['worker', 'args'],
    leaseSetting: 'rescue_after of the Lifeline plugin',
  },
  {
    library: 'Laravel',
    places: [
      {
        name: /.+/,
        fields: ['queue', 'payload', 'attempts', 'reserved_at', 'available_at'],
        jobs: byLock('reserved_at'),
      },
      { name: /.*failed_jobs/, fields: ['connection', 'queue', 'payload', 'exception'], jobs: 'dead' },
      { name: /.*job_batches/, fields: ['total_jobs', 'pending_jobs', 'failed_job_ids'] },
      { name: /.*queues:.+:reserved/, fields: ['displayName', 'maxTries'], jobs: 'taken' },
      { name: /.*queues:.+:delayed/, fields: ['displayName', 'maxTries'], jobs: 'delayed' },
      { name: /.*queues:.+/, fields: ['displayName', 'maxTries'], jobs: 'waiting' },
      { name: /.*queues:[^:]+:notify/ },
    ],
    payload: ['payload.displayName', 'payload.data', 'value.displayName', 'value.data'],
    redeliveryMinutes: 2,
    leaseSetting: 'retry_after',
  },
  {
    library: 'Symfony Messenger',
    places: [
      {
        name: /.+/,
        fields: ['body', 'headers', 'queue_name', 'available_at', 'delivered_at'],
        jobs({ queue_name, delivered_at }) {
          // On MySQL, a message that was handled may stay for a while with this year.
          if (String(delivered_at).startsWith('9999')) return undefined;
          if (queue_name === 'failed') return 'dead';
          return delivered_at ? 'taken' : 'delayed';
        },
      },
    ],
    leaseSetting: 'redeliver_timeout',
  },
  {
    library: 'Quartz',
    places: [{ name: /(?:\w+\.)?qrtz_triggers/i, jobs: 'delayed' }, { name: /(?:\w+\.)?qrtz_\w+/i }],
  },
  {
    library: 'JobRunr',
    places: [
      {
        name: /(?:\w+\.)?jobrunr_jobs/,
        jobs: byColumn('state', {
          ENQUEUED: 'waiting',
          AWAITING: 'delayed',
          SCHEDULED: 'delayed',
          PROCESSING: 'taken',
          FAILED: 'dead',
        }),
      },
      { name: /(?:\w+\.)?jobrunr_(?:backgroundjobservers|metadata|job_counters)/ },
    ],
    payload: ['jobsignature', 'jobSignature'],
    redeliveryMinutes: 3,
  },
  {
    library: 'Hangfire',
    places: [
      {
        name: /hangfire\.job/,
        jobs: byColumn('statename', { Enqueued: 'waiting', Scheduled: 'delayed', Processing: 'taken', Failed: 'dead' }),
      },
      { name: /hangfire\.\w+/ },
    ],
    payload: ['invocationdata', 'arguments'],
    redeliveryMinutes: 31,
    leaseSetting: 'InvisibilityTimeout',
  },
];
