// Accepts jobs and works on them, with any version of pg-boss from 5 on. It speaks the protocol of ../adapter.mjs.
const { appendFileSync } = require('node:fs');
const { createServer } = require('node:net');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const library = require('pg-boss');

const PgBoss = library.PgBoss ?? library;
const major = Number.parseInt(require('pg-boss/package.json').version, 10);
const [SEND, WORK] = major < 7 ? ['publish', 'subscribe'] : ['send', 'work'];
// Without these, the driver waits on a dead connection for as long as TCP does.
const TIMEOUTS = { connectionTimeoutMillis: 5000, query_timeout: 5000 };
const logError = (error) => console.error(error.message);
let activeBatches = 0;

async function work() {
  activeBatches++;
  await sleep(500);
  activeBatches--;
}

async function start() {
  for (;;) {
    const boss = new PgBoss({ connectionString: process.env.DATABASE_URL, ...TIMEOUTS }).on('error', logError);
    try {
      await boss.start();
      if (major >= 10) await boss.createQueue('jobs');
      await boss[WORK]('jobs', major < 10 ? { teamSize: 100, teamConcurrency: 100 } : { batchSize: 100 }, work);
      return boss;
    } catch (error) {
      logError(error);
      await boss.stop({ graceful: false }).catch(logError);
      await sleep(1000);
    }
  }
}

async function stop(boss) {
  // These versions document that the promise resolves at once, and that an event follows.
  const stopped = major >= 6 && major < 10 && new Promise((resolve) => boss.once('stopped', resolve));
  await Promise.all([boss.stop(), stopped]).catch(logError);
  const event = { kind: 'assert', name: 'stop waits for active jobs', ok: activeBatches === 0 };
  appendFileSync(process.env.TOUCHSTONE_EVENTS, `${JSON.stringify(event)}\n`);
  process.exit();
}

async function handle(boss, { type, id }) {
  if (type === 'send') return { job: await boss[SEND]('jobs', { id }, { retryLimit: 100, expireInSeconds: 10 }) };
  const db = major < 10 ? boss.db : boss.getDb();
  const { rows } = await db.executeSql("SELECT data, state FROM pgboss.job WHERE name = 'jobs'");
  return { states: Object.fromEntries(rows.map(({ data, state }) => [data.id, state])) };
}

start().then((boss) => {
  process.once('SIGTERM', () => stop(boss));
  createServer((socket) => {
    socket.on('error', () => {});
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', async (line) => {
        const reply = await handle(boss, JSON.parse(line)).catch(({ message }) => ({
          error: 'unknown',
          text: message,
        }));
        socket.write(`${JSON.stringify(reply)}\n`);
      });
  }).listen(process.argv[2], process.argv[3]);
});
