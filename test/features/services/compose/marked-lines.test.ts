/** Each line that `init --compose` writes must be right for the checkout, or else marked. */
import { convertComposeText } from '../../../support/compose-projects.js';

const Dockerfile = 'FROM base\nWORKDIR /app\nCOPY . .\nCMD ["node", "a.js"]\n';
const CHECKOUT = {
  Dockerfile,
  'a.js': '',
  'a.py': '',
  'sub/b.js': '',
  'conf/docker.yaml': '',
  'requirements.txt': 'gunicorn uvicorn hypercorn celery uwsgi',
  Gemfile: '',
};

/** `keys` are further keys of the only service. */
function convertService(keys: object, files: Record<string, string> = {}, top: object = {}) {
  const compose = { services: { api: { build: '.', ports: [80], ...keys } }, ...top };
  return convertComposeText(JSON.stringify(compose), { ...CHECKOUT, ...files });
}

test.each([
  [{ command: 'node b.js' }, './b.js is missing'],
  [{ command: 'sh -c "node a.js & node b.js"' }, 'was kept as it is'],
  [{ command: 'node a.js --config=/etc/shop.yaml' }, '/etc/shop.yaml exists only in the container'],
  [{ command: '/vendor/server' }, '/vendor/server exists only in the container'],
  [{ working_dir: '/app/gone', command: 'node .' }, './gone is missing'],
  [{ command: 'uvicorn shop.main:app' }, 'no module shop.main'],
  [{ command: 'python -m shop.jobs' }, 'no module shop.jobs'],
  [{ command: 'supervisord' }, 'install supervisord'],
  [{ command: 'npm run start -w api' }, 'package.json has no script'],
  [{ command: 'sh -c "cp a.js a.py && node a.js"' }, 'cp writes'],
  [{ command: 'java shop.Main' }, 'the class path of api'],
  [{ environment: { STORE: 'sqlite:////data/shop.db' } }, 'STORE names a path of the container'],
  [{ environment: { DB: 'host.docker.internal:5432' } }, 'DB names the host of the containers'],
  [{ environment: { KEY: '$KEY', PIN: '$PIN' } }, 'set KEY, PIN in .env'],
  [{ env_file: 'prod.env' }, 'create ./prod.env'],
  [{ volumes: ['./conf/docker.yaml:/app/shop.yaml'] }, '/app/shop.yaml will be absent'],
  [{ build: { dockerfile_inline: `${Dockerfile}COPY conf/docker.yaml shop.yaml` } }, '/app/shop.yaml will be absent'],
  [{ build: { dockerfile_inline: `${Dockerfile}RUN npm run build -- /opt/out` } }, 'the build of api uses /opt/out'],
  [{ ports: [] }, 'write the port'],
])('marks %j', (keys, mark) => {
  expect(convertService(keys).marks).toEqual([expect.stringContaining(mark)]);
});

test.each([
  { command: 'sh -c "cd sub && node b.js"' },
  { command: 'uvicorn a:app --root-path /v1 --log-config /dev/null' },
  { entrypoint: 'docker-entrypoint.sh', command: 'node a' },
  { environment: { API_PREFIX: '/app', CACHE: '/tmp/a', SITE: 'http://example.test/app', CONFIG: '/app/conf' } },
  { volumes: ['.:/app', './conf:/app/conf', './logs:/var/log/shop', '/etc/localtime:/etc/localtime'] },
  { volumes: ['./conf/docker.yaml:/etc/shop.yaml'], command: 'node a.js /etc/shop.yaml' },
])('does not mark %j', (keys) => expect(convertService(keys).marks).toEqual([]));

test.each([
  ['uvicorn a:app --workers=4', 'uvicorn a:app --workers=1', undefined],
  ['hypercorn a:app -w 4', 'hypercorn a:app -w 1', undefined],
  ['bundle exec puma -w 3', 'bundle exec puma -w 1', undefined],
  ['gunicorn a:app -w4 -k gevent', 'gunicorn a:app -w1 -k gevent', undefined],
  ['sh -c "gunicorn a:app --workers $$(nproc)"', 'gunicorn a:app --workers 1', 2],
  ['gunicorn a:app -c a.py', 'gunicorn --workers 1 a:app -c a.py', 2],
  ['gunicorn a:app', 'gunicorn a:app', undefined],
  ['celery worker -c 8', 'celery worker -c 1', 2],
  ['celery worker -P gevent -c 8', 'celery worker -P gevent -c 8', undefined],
])('runs one worker process for %s', (given, command, count) => {
  const { members } = convertService({ command: given });
  expect([members.command, members.count]).toEqual([`cd {folder} && ${command}`, count]);
});

test('runs one worker process where a file sets the number', () => {
  const fromFile = convertService({ env_file: '.env' }, { '.env': 'WEB_CONCURRENCY=4' });
  expect(fromFile.members.env).toEqual({ WEB_CONCURRENCY: '1' });
  const puma = convertService({ command: 'bundle exec puma' }, { 'config/puma.rb': 'workers ENV["WEB_CONCURRENCY"]' });
  expect(puma.members.env).toEqual({ WEB_CONCURRENCY: '1' });
  const script = convertService({ command: './run.sh' }, { 'run.sh': 'if [ "$A" ]; then\ngunicorn a:app -w 4\nfi' });
  expect(script.marks).toEqual([expect.stringContaining('./run.sh may start several worker processes')]);
});

test.each([
  ['curl -fsS http://localhost/', '/'],
  ['curl http://127.0.0.1:$$PORT/health?full=1 || exit 1', '/health?full=1'],
  ['wget --no-verbose --tries=1 --spider http://0.0.0.0:80/ping', '/ping'],
  [`python -c "import requests; requests.get('http://localhost:80/a').raise_for_status()"`, '/a'],
  [`node -e "require('http').get('http://localhost/a', (r) => process.exit(r.statusCode - 200))"`, '/a'],
  ['curl http://localhost/', undefined],
  ['curl -f http://localhost:9090/health', undefined],
  ['curl -fk https://localhost/health', undefined],
  ['curl -f -H "Key: a" http://localhost/health', undefined],
  ['nc -z localhost 80', undefined],
])('takes "ready" from the health check %s', (test, path) => {
  const { members } = convertService({ healthcheck: { test }, environment: { PORT: 80 } });
  expect(members.ready).toEqual(path && { http: path });
});

test('marks a secret or a config unless a variable leads to its file', () => {
  const top = { secrets: { key: { file: 'key.txt' } }, configs: { inline: { content: 'a' } } };
  const keys = { secrets: ['key'], environment: { KEY_FILE: '/run/secrets/key' } };
  expect(convertService(keys, { 'key.txt': 'hidden' }, top).marks).toEqual([]);
  expect(convertService(keys, {}, top).marks).toContainEqual(expect.stringContaining('create ./key.txt'));
  expect(convertService({ configs: ['inline'] }, {}, top).marks).toEqual([
    expect.stringContaining('/inline will be absent'),
  ]);
});

test("the shell's profiles override those of .env, and a store that is left out but named is marked", () => {
  const compose = `services:
  api: {build: ., ports: [80], environment: {DB_HOST: pg}}
  pg: {image: postgres, profiles: [pg]}
  maria: {image: mariadb, profiles: [maria]}`;
  const files = { ...CHECKOUT, '.env': 'COMPOSE_PROFILES=pg' };
  expect(convertComposeText(compose, files).marks).toEqual([]);
  const { members, marks } = convertComposeText(compose, files, 'maria');
  expect(Object.keys(members.groups)).toEqual(['maria']);
  expect(marks).toEqual([expect.stringContaining('api has the address of pg')]);
});

test("runs the jar of Spring Boot that has the libraries, and builds it with the repository's paths", () => {
  const { members, marks, preparations } = convertService(
    {},
    {
      Dockerfile: 'FROM gradle\nCOPY . /src\nWORKDIR /src\nRUN gradle -p /src build\nCMD java -jar build/libs/a.jar',
      'build.gradle': 'org.springframework.boot',
      gradlew: '',
      'build/libs/a-plain.jar': '',
      'build/libs/a.jar': '',
    },
  );
  expect([members.command, marks]).toEqual([
    'cd {folder} && java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -jar {folder}/build/libs/a.jar',
    [],
  ]);
  expect(preparations).toContain('./gradlew -p . bootJar');
});
