/** Every key of the Compose specification must be translated, marked, or known not to affect a run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type KeyTable, SERVICE_KEYS, TOP_LEVEL_KEYS } from '../../../../src/features/services/compose/key-table.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { convertComposeText } from '../../../support/compose-projects.js';

const SPECIFICATION: Record<'topLevel' | 'service' | 'preStart', string[]> = JSON.parse(
  readFileSync(join(PACKAGE_ROOT, 'test/features/services/compose/specification-keys.json'), 'utf8'),
);
const FILES = {
  Dockerfile: 'FROM node:22\nWORKDIR /app\nCOPY . .\nCMD ["node", "server.js"]\n',
  'other/Dockerfile': 'FROM node:22\nWORKDIR /app\nCOPY . .\nCMD ["node", "other.js"]\n',
  'other/other.js': '',
  'server.js': '',
  'a.js': '',
  'b.js': '',
  'a.env': 'A=1',
  'key.txt': '',
  'more.yaml': 'services: {cache: {image: redis}, base: {image: nginx, restart: always}}',
};

interface Parts {
  api?: object;
  db?: object;
  top?: object;
}

/** Converts a small project, whose services and file get these further keys. */
function convert({ api, db, top }: Parts, worker: object = {}) {
  const environment = { DB_HOST: 'database' };
  const services = {
    api: { build: '.', ports: ['3000:3000'], environment, secrets: ['shared'], configs: ['shared'], ...api },
    worker: { build: '.', ...worker },
    db: { image: 'postgres', ...db },
  };
  return convertComposeText(JSON.stringify({ services, ...top }), FILES);
}

const listInert = ({ inert }: KeyTable) => Object.values(inert).flat();
const listAll = (table: KeyTable) => [
  ...new Set([...table.translated, ...Object.keys(table.marked)]),
  ...listInert(table),
];
const PLAIN = convert({});

test('each key of the specification has one place in the tables', () => {
  expect(listAll(TOP_LEVEL_KEYS).sort()).toEqual(SPECIFICATION.topLevel);
  expect(listAll(SERVICE_KEYS).sort()).toEqual([...SPECIFICATION.service, ...SPECIFICATION.preStart].sort());
});

/** An example of each translated key. */
const TRANSLATED: Record<string, Parts> = {
  build: { api: { build: 'other' } },
  command: { api: { command: 'node a.js' } },
  configs: { api: { configs: ['other'] } },
  container_name: { db: { container_name: 'database' } },
  depends_on: { api: { depends_on: ['worker'] } },
  deploy: { api: { deploy: { replicas: 2 } } },
  entrypoint: { api: { entrypoint: 'node a.js' } },
  env_file: { api: { env_file: 'a.env' } },
  environment: { api: { environment: ['A=1'] } },
  expose: { api: { ports: [], expose: [3001] } },
  extends: { api: { extends: { file: 'more.yaml', service: 'base' } } },
  healthcheck: { api: { healthcheck: { test: 'curl -f http://localhost:3000/health' } } },
  hostname: { db: { hostname: 'database' } },
  image: { db: { image: 'mariadb' } },
  links: { api: { links: ['db:database'] } },
  networks: { db: { networks: { default: { aliases: ['database'] } } } },
  ports: { api: { ports: ['3001:3001'] } },
  pre_start: { api: { pre_start: [{ command: 'node a.js' }] } },
  profiles: { db: { profiles: ['other'] } },
  restart: { api: { restart: 'always' } },
  scale: { api: { scale: 2 } },
  secrets: { api: { secrets: ['other'] } },
  stop_signal: { api: { stop_signal: 'SIGINT' } },
  volumes: { db: { volumes: ['./key.txt:/docker-entrypoint-initdb.d/1.sql'] } },
  working_dir: { api: { working_dir: '/app/other' } },
};
const TRANSLATED_AT_TOP: Record<string, unknown> = {
  configs: { shared: { file: 'key.txt' } },
  include: ['more.yaml'],
  name: 'other',
  secrets: { shared: { file: 'key.txt' } },
  services: { db: { image: 'redis' } },
};

/** Values for the keys of which only some values are marked. */
const MARKED: Record<string, unknown> = {
  deploy: { resources: { reservations: { devices: [{ capabilities: ['gpu'] }] } } },
  ipc: 'host',
  network_mode: 'service:db',
  networks: { default: { ipv4_address: '172.20.0.2' } },
  pid: 'service:db',
  volumes: { data: { external: true } },
};

describe('the key of a service', () => {
  test.each(SERVICE_KEYS.translated)('%s changes the system file', (key) => {
    expect(convert(TRANSLATED[key]).text).not.toBe(PLAIN.text);
  });

  test.each([...Object.keys(SERVICE_KEYS.marked), 'novelty', 'constructor'])('%s is marked', (key) => {
    const { marks, text } = convert({ api: { [key]: Object.hasOwn(MARKED, key) ? MARKED[key] : 'hidden' } });
    expect(marks).toContainEqual(expect.stringContaining(`translate ${key} of api.`));
    expect(text).not.toContain('hidden');
  });

  test.each([...listInert(SERVICE_KEYS), 'x-own'])('%s changes nothing', (key) => {
    expect(convert({ api: { [key]: 'value' } }).text).toBe(PLAIN.text);
  });

  test('is not marked if its value is harmless, if it only suits the container of a store, or if its service is left out', () => {
    const api = {
      privileged: false,
      tmpfs: '/tmp',
      network_mode: 'bridge',
      extra_hosts: ['host.docker.internal:host-gateway'],
    };
    expect(convert({ api, db: { sysctls: { a: 1 }, tmpfs: '/data' } }).text).toBe(PLAIN.text);
    expect(convert({}, { scale: 0, post_start: [{ command: 'a' }], pre_start: [{ command: 'b' }] }).marks).toEqual(
      PLAIN.marks,
    );
  });

  test.each(['pre_start', 'post_start', 'novelty'])('%s is marked on a store', (key) => {
    const { marks, members } = convert({ db: { [key]: [{ command: 'chown 999 /data' }] } });
    expect(marks).toContainEqual(expect.stringContaining(`translate ${key} of db.`));
    expect(members.migrate).toBeUndefined();
  });
});

describe('the key of a file', () => {
  test.each(TOP_LEVEL_KEYS.translated)('%s changes the system file', (key) => {
    expect(TRANSLATED_AT_TOP).toHaveProperty(key);
    expect(convert({ top: { [key]: TRANSLATED_AT_TOP[key] } }).text).not.toBe(PLAIN.text);
  });

  test.each([...Object.keys(TOP_LEVEL_KEYS.marked), 'novelty'])('%s is marked', (key) => {
    const { marks } = convert({ top: { [key]: MARKED[key] ?? { one: {} } } });
    expect(marks).toContainEqual(expect.stringContaining(`translate ${key} of compose.yaml.`));
  });

  test.each([...listInert(TOP_LEVEL_KEYS), 'x-own'])('%s changes nothing', (key) => {
    expect(convert({ top: { [key]: { one: {} } } }).text).toBe(PLAIN.text);
  });
});

test('the steps of pre_start run in order, each with its own variables', () => {
  const steps = [
    { command: 'node b.js', environment: { STEP: '1' } },
    { command: 'node a.js', novelty: 1 },
  ];
  const { members, marks } = convert({ api: { pre_start: steps } });
  expect(members.migrate).toEqual(['export STEP=1 && cd {folder} && node b.js', 'cd {folder} && node a.js']);
  expect(marks).toContainEqual(expect.stringContaining('translate novelty of api.pre_start.2.'));
});

test('a link is marked if its name stands for another service too', () => {
  const { marks } = convert({ api: { links: ['db:worker'] } });
  expect(marks).toContainEqual(expect.stringContaining('translate links of api. Here worker stands for worker'));
});
