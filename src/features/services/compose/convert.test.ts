import { convertComposeText as convert } from '../../../../test/support/compose-projects.js';

const Dockerfile = 'FROM python:3\nWORKDIR /app\nCOPY . .\nEXPOSE 8000\nCMD ["serve"]\n';
/** The programs that the tests run. */
const PROGRAMS = { 'requirements.txt': 'serve\nwork\n' };

test('follows anchors, extends, include, profiles and the long forms', () => {
  const { members, text } = convert(
    `include: [stores/compose.yaml]
x-app: &app {build: ., restart: always}
services:
  worker: {<<: *app, command: work, deploy: {replicas: 2, restart_policy: {condition: none}}}
  api:
    extends: {file: base/common.yaml, service: base}
    ports: [{target: 3000, published: 80}]
    environment: {B: 1.10, C: "\${UNSET:-{name}}", D: $$x}
    depends_on: {worker: {condition: service_started}}
  debug: {<<: *app, profiles: [debug]}
  edge: {image: "traefik:3"}
  mongo: {image: mongo}`,
    {
      Dockerfile,
      ...PROGRAMS,
      'base/common.yaml': 'services: {base: {build: .., restart: on-failure, environment: [A=a=b, B=old]}}',
      'stores/compose.yaml':
        'services: {db: {image: postgres, volumes: ["./b.sql:/docker-entrypoint-initdb.d/2.sql:ro", {type: bind, source: c.sql, target: /docker-entrypoint-initdb.d/1.sql}]}}',
      'stores/b.sql': '',
      'stores/c.sql': '',
    },
  );
  expect(members).toEqual({
    UNFINISHED: expect.stringContaining('mongo (mongo) has no ready-made group'),
    ports: { http: 3000 },
    command: 'cd {folder} && serve',
    supervised: true,
    env: { A: 'a=b', B: '1.10', C: '\\{name}', D: '$x' },
    path: ['./.venv/bin'],
    startOrder: ['worker'],
    groups: {
      db: { use: 'postgres', schema: ['./stores/c.sql', './stores/b.sql'] },
      worker: { count: 2, command: 'cd {folder} && work' },
    },
  });
  expect(text).toMatch(/Left out: debug, which is only in the profile debug.\n# Left out: edge/);
});

test.each([
  ['image: "registry.test:5000/postgis/postgis:16@sha256:00"', { use: 'postgres' }],
  ['image: bitnami/postgresql, environment: [POSTGRESQL_USERNAME=ann]', { use: 'postgres', user: 'ann' }],
  ['image: valkey/valkey, command: valkey-server --requirepass pw', { use: 'redis', password: 'pw' }],
  ['image: redis, environment: [REDIS_PASSWORD=unused]', { use: 'redis' }],
  ['image: mariadb, environment: [MARIADB_ROOT_PASSWORD=pw]', { use: 'mysql', user: 'root', password: 'pw' }],
  ['image: nats, command: -js -p 4333', { use: 'nats', usualPorts: { client: 4333 } }],
])('recognizes %s', (service, group) => {
  expect(convert(`services: {store: {${service}}}`).members.groups.store).toEqual(group);
});

test.each(
  [
    [
      'sh -c "alembic upgrade head && uvicorn a:b --reload --port 80"',
      'uvicorn a:b --port {port.http}',
      'alembic upgrade head',
    ],
    [
      './wait-for-it.sh db:5432 -- python manage.py runserver 0:8000',
      'python3 manage.py runserver --noreload 0:{port.http}',
    ],
    ['npm run dev', 'node dist/main.js', 'prisma migrate deploy'],
    ['nodemon --watch src /app/a.js', 'node {folder}/a.js'],
    ['go run ./cmd/api -v', '{folder}/bin/api -v'],
    ['./api --auto migrate', './api --auto migrate'],
    ['/app/simple.sh serve "a b"', "export A=1 && serve 'a b'", 'export A=1 && python3 manage.py migrate'],
    ['/app/branch.sh serve', 'bash {folder}/branch.sh serve'],
    ['sh -c "a & b"', "sh -c 'a & b'"],
    ['bash -c "while !</dev/tcp/db/5432; do sleep 1; done; uvicorn a:b"', 'uvicorn a:b'],
  ].map(([given, command, migrate]) => ({ given, command, migrate })),
)('converts $given', ({ given, command, migrate }) => {
  const { members } = convert(`services: {api: {build: ., ports: [80], command: ${JSON.stringify(given)}}}`, {
    Dockerfile,
    'a.js': '',
    'package.json': '{"scripts": {"predev": "npx prisma migrate deploy", "dev": "nest start --watch"}}',
    'simple.sh':
      '#!/bin/sh\nset -eu\nexport A=1\nif [ "$DB" ]; then\n until nc -z db 5432; do sleep 1; done\nfi\npython manage.py migrate # now\nexec "$@"',
    'branch.sh': '#!/bin/bash\nif [ "$A" ]; then prepare; fi\nexec "$@"',
  });
  expect([members.command, members.migrate]).toEqual(
    [command, migrate].map((text) => text && `cd {folder} && ${text}`),
  );
});

test.each([
  [
    'FROM python\nWORKDIR /code\nCOPY ./app /code/app\nENTRYPOINT ["run"]\nCMD ["app/main.py"]',
    'cd {folder}/api && run app/main.py',
  ],
  ['FROM python\nCOPY app /srv\nWORKDIR /srv\nCMD run \\\n# why\n  $MODE', 'cd {folder}/api/app && run $MODE'],
  [
    'FROM a AS base\nCMD ["old"]\nFROM base AS chosen\nENTRYPOINT ["new"]\nFROM b\nCMD ["last"]',
    'cd {folder}/api && new',
  ],
  [
    'FROM golang AS b\nARG APP\nWORKDIR /s\nCOPY . .\nRUN go build -ldflags "-s -w" -o /x ./cmd/$APP\nFROM scratch\nCOPY --from=b /x /usr/bin/\nCMD ["x"]',
    'cd {folder}/api && {folder}/api/bin/orders',
  ],
  [
    'FROM golang\nWORKDIR /s\nCOPY go.mod *.go ./\nRUN go build -o /ping\nCMD ["/ping"]',
    'cd {folder}/api && {folder}/api/bin/ping',
  ],
  [
    'FROM node AS b\nWORKDIR /s\nCOPY . .\nFROM node\nWORKDIR /t\nCOPY --from=b /s/dist .\nCMD ["node", "main.js"]',
    'cd {folder}/api/dist && node main.js',
  ],
  [
    'FROM golang AS b\nWORKDIR /s\nCOPY . .\nRUN go build -o /out/ ./cmd/...\nFROM alpine\nCOPY --from=b /out/ /usr/local/bin/\nCMD ["api"]',
    'cd {folder}/api && {folder}/api/bin/api',
  ],
])('reads the Dockerfile %j', (text, command) => {
  const compose = 'services: {api: {build: {context: api, target: chosen, args: [APP=orders]}}}';
  expect(convert(compose, { 'api/Dockerfile': text, 'api/app/main.py': '' }).members.command).toBe(command);
});

test('follows !reset and !override', () => {
  const { members } = convert(
    `include: [base.yaml]
services:
  api: {ports: !override [81], command: !reset null, environment: {A: !reset null, C: !override 3}}
  db: !reset {}`,
    {
      Dockerfile,
      ...PROGRAMS,
      'base.yaml':
        'services: {api: {build: ., ports: [80], command: old, environment: [A=1, B=2]}, db: {image: redis}}',
    },
  );
  expect(members).toEqual({
    ports: { http: 81 },
    command: 'cd {folder} && serve',
    env: { B: '2', C: '3' },
    path: ['./.venv/bin'],
  });
});

test('a second application gets its own libraries, a valid name, and the port that it expects', () => {
  const { members } = convert(
    `services: {api: {build: a, command: serve --port 80}, ${'w'.repeat(40)}: {build: b, environment: [API_HOST=api]}}`,
    { 'a/Dockerfile': Dockerfile, 'a/requirements.txt': '', 'b/Dockerfile': Dockerfile, 'b/requirements.txt': '' },
  );
  expect(members).toMatchObject({
    ports: { http: 80 },
    command: 'cd {folder}/a && serve --port {port.http}',
    groups: { ['w'.repeat(29)]: { command: 'export PATH={folder}/b/.venv/bin:"$PATH" && cd {folder}/b && serve' } },
  });
});

test('a password stands outside the quotes of a command', () => {
  const { members } = convert('services: {api: {build: ., command: serve $DSN}, db: {image: mysql, env_file: .env}}', {
    Dockerfile,
    '.env': 'MYSQL_ROOT_PASSWORD=a&b\nDSN=root:a&b@tcp(db:3306)/app',
  });
  expect(members.command).toContain("serve '{first db:'{user}':'{password}'}@tcp(");
});

test('marks a build only while its result is missing', () => {
  const compose = 'services: {api: {build: ., ports: [80], command: go run ./cmd/api}}';
  expect(convert(compose, { Dockerfile }).members.UNFINISHED).toBe('build api with: go build -o bin/api ./cmd/api');
  expect(convert(compose, { Dockerfile, 'bin/api': '' }).members.UNFINISHED).toBeUndefined();
});

test('migrates a Django project once, even if Compose does not', () => {
  const compose = 'services: {web: {build: .}, worker: {build: ., command: work}, db: {image: postgres}}';
  const { members } = convert(compose, { Dockerfile, 'manage.py': '' });
  expect([members.migrate, members.groups.worker.migrate]).toEqual([
    'cd {folder} && python3 manage.py migrate',
    undefined,
  ]);
});

test('gives Celery no waiver, but advice on its lease', () => {
  const { text } = convert('services: {worker: {build: ., command: celery worker}, queue: {image: redis}}');
  expect(text).toContain('visibility_timeout');
  expect(text).not.toContain('ignore');
});

test('runs jobs in order, with their own variables', () => {
  const { members, preparations } = convert(
    `services:
  api: {build: ., depends_on: {fill: {condition: service_completed_successfully}}}
  fill: {build: ., command: fill, environment: {ROWS: 3}, depends_on: [tables]}
  tables: {image: migrate/migrate, volumes: ["./sql:/m"], command: "-path=/m -database mysql://a:b@tcp(db:3306)/c up"}
  db: {image: mysql}`,
    { Dockerfile, 'sql/1.up.sql': '' },
  );
  expect(members.migrate).toEqual([
    "migrate -path={folder}/sql -database 'mysql://a:b@tcp({first db:{address.sql}})/c' up",
    'export ROWS=3 && cd {folder} && fill',
  ]);
  expect(preparations[0]).toContain('golang-migrate');
});

test('writes placeholders for addresses, and copies no secret', () => {
  const { members, text } = convert(
    `services:
  api: {build: ., env_file: .env, command: serve $PIN, environment: [KEY=$PIN, PW, ONLY_HOST=db, "SAME=postgres://db:1@db/db"]}
  db: {image: postgres, environment: {POSTGRES_PASSWORD: $PW}}`,
    {
      Dockerfile,
      '.env':
        'PW=hidden1\nPIN=4711\nDB_HOST=db\nDB_PORT=5432\nURL=postgres://ann:$PW@db/shop\nOTHER=postgres://bob:hidden2@db/shop\nHOOK=http://api:8000/hidden3\nDATABASE_URL=postgres://db/a?password=hidden4',
    },
  );
  expect(text).not.toMatch(/hidden|4711/);
  expect(members.env).toEqual({
    KEY: '{env:.env:PIN}',
    DB_HOST: '{first db:{host}}',
    DB_PORT: '{first db:{port.sql}}',
    URL: 'postgres://{first db:ann:{password.url}}@{first db:{address.sql}}/shop',
    DATABASE_URL: '{env:.env:DATABASE_URL}',
    ONLY_HOST: 'db',
    SAME: 'postgres://db:1@{first db:{address.sql}}/db',
  });
});

test('rejects aliases that multiply', () => {
  const level = (n: number) =>
    `x-${n}: &a${n} {${Array.from({ length: 60 }, (_, i) => `k${i}: *a${n - 1}`).join(', ')}}`;
  const compose = ['x-0: &a0 {k: v}', ...[1, 2, 3, 4, 5, 6, 7].map(level), 'services: {api: {build: ., labels: *a7}}'];
  expect(() => convert(compose.join('\n'))).toThrow('values once its aliases are expanded');
});

test.each([
  ['a value', `{a: ${'é'.repeat(2 ** 17)}}`],
  ['a key', `{? ${'é'.repeat(2 ** 17)} : a}`],
])('rejects aliases that multiply the bytes of %s', (_, anchored) => {
  const compose = `x-long: &long ${anchored}\nx-copies: [${Array(64).fill('*long')}]\nservices: {api: {build: .}}`;
  expect(() => convert(compose)).toThrow('has over 16 MiB of text once its aliases are expanded');
});

test.each([
  ['services: &all {a: {build: ., labels: *all}}', 'once its aliases are expanded'],
  ['name: x', 'has no "services"'],
  ['services: [', '/shop/compose.yaml:'],
  ['services: {a: {extends: a}}', 'extends itself'],
  ['services: {a: {extends: b}}', '"b" in /shop/compose.yaml is not defined'],
  ['include: [none.yaml]', 'cannot read /shop/none.yaml'],
])('rejects %s', (compose, message) => expect(() => convert(compose)).toThrow(message));

test.each([
  [
    'mysql, command: --transaction-isolation=SERIALIZABLE --datadir /a',
    '[mysqld]\nloose-transaction-isolation = "SERIALIZABLE"',
  ],
  ['mysql, volumes: ["./my.cnf:/etc/mysql/conf.d/my.cnf"]', '[mysqld]\nloose-sql-mode = ""'],
  [
    `postgres, command: postgres -c ssl=on -c 'default_transaction_isolation=repeatable read'`,
    "default_transaction_isolation = 'repeatable read'",
  ],
  ['redis, command: sh -c "redis-server --notify-keyspace-events Ex"', 'notify-keyspace-events "Ex"'],
])('keeps the settings that code may rely on: %s', (service, text) => {
  const { members } = convert(`services: {db: {image: ${service}}}`, {
    'my.cnf': '[mysqld]\nport=1\nsql_mode = "" # lax',
  });
  expect(Object.values(members.groups.db.files)).toEqual([`${text}\n`]);
});

test('names an override file, a variable and a folder of settings that it has not read', () => {
  const { text } = convert(
    'services: {db: {image: mysql, environment: [PASS], volumes: ["./conf:/etc/mysql/conf.d"]}}',
    { 'compose.override.yaml': '', 'conf/a.cnf': '' },
  );
  expect(text).toMatch(/Left out: compose.override.yaml.*does not set PASS.*UNFINISHED: copy the settings of .\/conf/s);
});
