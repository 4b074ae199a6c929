/** A run must not write to a store that it has not started, and must accept every way in which a member starts its own. */

import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'nats';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { findFreePorts } from '../../../support/nats/jetstream.js';
import { type StoreServer, startStoreServer } from '../../../support/run/store-servers.js';
import { forwardTo, useStoreSystems, VISIT_SERVICE } from '../../../support/run/store-systems.js';

const { writeSystem, writeSteps, writeTrials, touchstone } = useStoreSystems();
const SEARCH = 'for bin in /usr/lib/postgresql/*/bin /usr/pgsql-*/bin; do PATH=$bin:$PATH; done';
const INITDB = `${SEARCH}; initdb -D data -U postgres -A trust -N >/dev/null`;
const shell = (script: string, env = {}) =>
  execFileSync('sh', ['-c', script], { encoding: 'utf8', env: { ...process.env, ...env } });

/** Each `start` runs a server on $PORT, and on a Unix socket in the folder $SOCKETS if it can. */
const STORES = [
  {
    state: 'postgres',
    version: `${SEARCH}; initdb -V`,
    start: `${INITDB} && exec postgres -D data -F -k $SOCKETS -h 127.0.0.1 -p $PORT`,
    socket: (port: number | string) => `.s.PGSQL.${port}`,
    url: (address: string) => `postgresql://postgres@${address}/postgres`,
    dump: (port: number) => shell(`${SEARCH}; pg_dumpall -U postgres -h 127.0.0.1 -p ${port} | grep -v 'restrict '`),
  },
  {
    state: 'mysql',
    version: 'mariadbd --no-defaults --version',
    start: `mkdir -p data/app; exec mariadbd --no-defaults --datadir=$PWD/data --tmpdir=$PWD --socket=$SOCKETS/mysql.sock \
      --skip-grant-tables --bind-address=127.0.0.1 --port=$PORT --innodb-log-file-size=8M`,
    socket: () => 'mysql.sock',
    url: (address: string) => `mysql://root@${address}/app`,
    dump: (port: number) =>
      shell(`mariadb-dump --no-defaults --skip-ssl --skip-comments -h 127.0.0.1 -P ${port} -B app`),
  },
  {
    state: 'redis',
    version: 'redis-server --version',
    start:
      'exec redis-server --bind 127.0.0.1 --port $PORT --unixsocket $SOCKETS/redis.sock --unixsocketperm 777 --save ""',
    socket: () => 'redis.sock',
    url: (address: string) => `redis://${address}`,
    dump: (port: number) =>
      shell(`r() { redis-cli -p ${port} "$@"; }; r KEYS '*'; r GET visits; r INFO persistence | grep changes_since`),
  },
  {
    state: 'jetstream',
    version: 'nats-server --version',
    start: 'exec nats-server -js -sd . -a 127.0.0.1 -p $PORT',
    url: (address: string) => `nats://${address}`,
    async dump(port: number) {
      const client = await connect({ port });
      const streams = await (await client.jetstreamManager()).streams.list().next();
      await client.close();
      return JSON.stringify(streams.map(({ config, state }) => [config, state]));
    },
  },
];

const REFUSED = [2, expect.stringMatching(/members\.groups\.db does not run the server .* start the server itself/)];
const PASSED = [0, expect.stringContaining('PASS')];

describe.each(STORES)('$state', ({ state, version, start, socket, url, dump }) => {
  const missing = probeProgram(state, '.', 'sh', '-c', version);
  const testStore = testUnlessMissing(missing);
  const db = { state, url: url('{address.db}') };
  const sockets = mkdtempSync(join(tmpdir(), 'sockets-'));
  let foreign: StoreServer | undefined;
  afterAll(async () => {
    await foreign?.stop();
    rmSync(sockets, { recursive: true });
  });

  /** Runs `attempt` beside a server with data, which must stay as it is. */
  async function expectUnchanged(attempt: (port: number) => Promise<void>): Promise<void> {
    if (foreign === undefined) {
      chmodSync(sockets, 0o777);
      foreign = await startStoreServer(`SOCKETS=${sockets}; ${start}`, state === 'mysql' ? 'SIGKILL' : 'SIGINT');
      shell(`${VISIT_SERVICE} migrate`, { STORE_URL: url(`127.0.0.1:${foreign.port}`) });
    }
    const before = await dump(foreign.port);
    expect(before).toContain('visits');
    await attempt(foreign.port);
    expect(await dump(foreign.port)).toBe(before);
  }

  testStore('a forwarder to a foreign server is refused before any write', () =>
    expectUnchanged(async (port) => {
      const migrated = writeSystem({ ...db, command: forwardTo(port) }, { migrate: `${VISIT_SERVICE} migrate` });
      expect(await touchstone('conform', migrated, '--dry-run')).toEqual(REFUSED);
    }),
  );

  // These do not depend on the kind of store.
  if (state === 'redis') {
    testStore('so is one in a suite, and one that starts after the service', () =>
      expectUnchanged(async (port) => {
        const forwarder = { ...db, command: forwardTo(port) };
        expect(await touchstone('conform', writeSystem(forwarder))).toEqual(REFUSED);
        const serviceFirst = writeSystem(forwarder, { startOrder: ['members', 'db'] });
        expect(await touchstone('run', writeTrials(serviceFirst))).toEqual(REFUSED);
      }),
    );

    testStore('so is one that never prints that it is ready', () =>
      expectUnchanged(async (port) => {
        const system = writeSystem({ ...db, command: forwardTo(port), ready: 'ready to accept' });
        expect(await touchstone('run', writeTrials(system))).toEqual(REFUSED);
      }),
    );

    testStore("so is a foreign server on the group's fixed port", () =>
      expectUnchanged(async (port) => {
        const system = writeSystem({ ...db, command: 'sleep 1000', ports: { db: port } });
        expect(await touchstone('conform', system)).toEqual(REFUSED);
      }),
    );
  }

  if (socket !== undefined) {
    // A namespace cuts a member off from this machine's ports, but not from its Unix sockets.
    const writeUnixSteps = (port: number) =>
      writeSteps(writeSystem({ ...db, command: forwardTo(join(sockets, socket(port))) }));

    testStore('so is one to its Unix socket, in a run without trials', () =>
      expectUnchanged(async (port) => expect(await touchstone('run', writeUnixSteps(port))).toEqual(REFUSED)),
    );

    if (state === 'redis')
      testUnlessMissing(missing, probeNativeLink())('the simulator keeps a member from that socket', () =>
        expectUnchanged(async (port) => {
          const result = await touchstone('run', writeUnixSteps(port), '--sim');
          expect(result).toEqual([3, expect.stringContaining('no operation succeeded')]);
        }),
      );
  }

  testStore(`the member's own server works behind its forwarder to a ${socket ? 'Unix socket' : 'port'}`, async () => {
    const target = socket?.('{port.inner}') ?? '{port.inner}';
    const command = `(PORT={port.inner} SOCKETS=$PWD; ${start}) & ${forwardTo(target)}`;
    const system = writeSystem({ ...db, command, ports: ['db', 'inner'], nonRoot: true });
    expect(await touchstone('run', writeTrials(system))).toEqual(PASSED);
  });
});

describe('a daemon', () => {
  const testPostgres = testUnlessMissing(probeProgram('PostgreSQL', '.', 'sh', '-c', STORES[0]!.version));
  const testRedis = testUnlessMissing(probeProgram('Redis', '.', 'redis-server', '--version'));
  const stayUntilStopped = (stop: string) => `trap '${stop}; exit' TERM; while sleep 0.1; do :; done`;

  testPostgres('of pg_ctl works, also if a migration has yet to create its database', async () => {
    const command = `${SEARCH}; pg_ctl -D data -o "-F -k '' -p {port.db}" start; ${stayUntilStopped('pg_ctl -D data stop')}`;
    const url = 'postgresql://postgres@{address.db}/later';
    const db = { state: 'postgres', url, install: INITDB, command, nonRoot: true, stopSignal: 'SIGTERM' };
    const migrate = `${SEARCH}; createdb -U postgres -h 127.0.0.1 -p {first db:{port.db}} later`;
    expect(await touchstone('run', writeTrials(writeSystem(db, { migrate })))).toEqual(PASSED);
  });

  testRedis("of Redis works, even outside the member's folder", async () => {
    const start = 'redis-server --bind 127.0.0.1 --port {port.db} --daemonize yes --dir / --save "" --pidfile $PWD/pid';
    const command = `${start}; ${stayUntilStopped('kill $(cat pid)')}`;
    const db = { state: 'redis', url: 'redis://{address.db}', command, stopSignal: 'SIGTERM' };
    expect(await touchstone('run', writeTrials(writeSystem(db)))).toEqual(PASSED);
  });
});

// Only Linux has all of 127.0.0.0/8.
testUnlessMissing(
  probeProgram('NATS', '.', 'nats-server', '--version'),
  process.platform === 'linux' ? undefined : 'Linux',
)('a tunnel that has the port of its foreign server is refused', async () => {
  const [port] = await findFreePorts(1);
  for (const { state, start, url } of STORES.slice(2)) {
    const script = `PORT=${port} SOCKETS=.; ${start.replace('127.0.0.1', '127.0.0.2')}`;
    const foreign = await startStoreServer(script);
    const command = `sed -i s/127.0.0.1/127.0.0.2/ forward.cjs; ${forwardTo(port!, `127.0.0.1:${port}`)}`;
    const system = writeSystem({ state, url: url('{address.db}'), ports: { db: port }, command });
    expect(await touchstone('run', writeTrials(system)).finally(foreign.stop)).toEqual(REFUSED);
  }
});
