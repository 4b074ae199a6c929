/** Wherever a secret is declared and whatever it looks like, it reaches no output, or else the run is refused by its name. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { run as runFromLibrary } from '../../../../src/api/run.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { quoteForSh } from '../../../../src/support/processes/quote-for-sh.js';
import { resetSecrets } from '../../../../src/support/secrets/redact.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { unpackPage } from '../../../support/report/unpack-page.js';

const PROGRAM = join(PACKAGE_ROOT, 'test/features/clusters/secrets/testdata/leaky.cjs');
const parent = mkdtempSync(join(tmpdir(), 'secret-sources-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
afterEach(() => {
  for (const name of ['MY_LISTED_TOKEN', 'NAMED_TOKEN']) delete process.env[name];
  resetSecrets();
});

interface Declaration {
  members?: { env?: object; [key: string]: unknown };
  outside?: object;
  files?: Record<string, string>;
  env?: Record<string, string>;
}

const publish = (name: string, value: string) =>
  `printf '%s\\n' ${quoteForSh(`${name}=${value}`)} >> "$TOUCHSTONE_ENV"`;

/** By the name that a refusal gives. Those with `members` can be combined, and so can those with `outside`. */
const MEMBER_SOURCES: Record<string, (value: string) => Declaration> = {
  MY_ENV_TOKEN: (value) => ({ members: { env: { MY_ENV_TOKEN: value } } }),
  MY_URL: (value) => ({ members: { env: { MY_URL: `db://app:${encodeURIComponent(value)}@{host}/x` } } }),
  MY_LISTED_TOKEN: (value) => ({ members: { inheritEnv: ['MY_LISTED_TOKEN'] }, env: { MY_LISTED_TOKEN: value } }),
  MY_FILE_TOKEN: (value) => ({ members: { envFile: './all.env' }, files: { 'all.env': `MY_FILE_TOKEN='${value}'` } }),
  ONE_TOKEN: (value) => ({
    members: { env: { MY_ONE: '{env:one.env:ONE_TOKEN}' } },
    files: { 'one.env': `ONE_TOKEN='${value}'` },
  }),
  FILE_SECRET: (value) => ({ members: { env: { MY_TEXT: '{file:./text.txt}' } }, files: { 'text.txt': value } }),
  'the password of db': (password) => ({
    members: {
      groups: {
        db: {
          command: 'echo x{password}x; echo up; exec sleep 600',
          ready: 'up',
          password,
          exports: { MY_DB: '{password}' },
        },
      },
    },
  }),
};
const OUTSIDE_SOURCES: typeof MEMBER_SOURCES = {
  MY_OUTSIDE_TOKEN: (value) => ({ outside: { environment: { MY_OUTSIDE_TOKEN: value } } }),
  MY_SETUP_TOKEN: (value) => ({
    outside: { setup: '. ./setup.sh' },
    files: { 'setup.sh': `${publish('MY_SETUP_TOKEN', value)}\necho "x$MY_OUTSIDE_TOKEN"` },
  }),
  NAMED_TOKEN: (value) => ({ outside: { teardown: 'echo "x$NAMED_TOKEN"' }, env: { NAMED_TOKEN: value } }),
};

/** Returns a scenario with one request, which fails, so that the reports quote its reply. */
function writeProject(declarations: Declaration[], scenarioKeys: object = {}) {
  const merge = (pick: (one: Declaration) => object | undefined) => Object.assign({}, ...declarations.map(pick));
  const env = { PORT: '{port.http}', HOST: '{host}', ...merge(({ members }) => members?.env) };
  const members = {
    command: `node ${PROGRAM}`,
    ports: ['http'],
    ready: 'listening',
    ...merge((one) => one.members),
    env,
  };
  const node = { command: ['node', PROGRAM], transport: 'stdio' };
  const system = declarations[0].members
    ? { operations: { look: { http: 'GET /look' } }, members }
    : { operations: { look: {} }, node, outside: merge(({ outside }) => outside) };
  const steps = [{ client: 'c1', at: 'n1', do: 'look', expect: { absent: 1 } }];
  const files = {
    'system.yaml': JSON.stringify({ name: 'leaky', ...system }),
    'scenario.yaml': JSON.stringify({ system: './system.yaml', nodes: { count: 1 }, steps, ...scenarioKeys }),
    ...merge((one) => one.files),
  };
  const cwd = mkdtempSync(join(parent, 'project-'));
  for (const [name, text] of Object.entries<string>(files)) writeFileSync(join(cwd, name), text);
  Object.assign(
    process.env,
    merge((one) => one.env),
  );
  return { cwd, scenario: join(cwd, 'scenario.yaml'), runs: join(cwd, 'runs') };
}

async function run(declarations: Declaration[], scenarioKeys?: object) {
  const { cwd, scenario, runs } = writeProject(declarations, scenarioKeys);
  const reports = ['html', 'junit', 'markdown', 'csv'].flatMap((format) => [`--${format}`, `${runs}/report.${format}`]);
  const { code, out, err } = await runCli(['run', scenario, '--verbose', '--out', runs, ...reports]);
  const saved = globSync('runs/**', { cwd, absolute: true }).map((file) => unpackPage(readFileSync(file, 'utf8')));
  return { code, printed: (out + err).replace(/\s+/g, ' '), all: [out, err, ...saved].join('\n') };
}

describe.each([
  ['a member', MEMBER_SOURCES, 7],
  ['an outside system', OUTSIDE_SOURCES, 2],
])('the secrets of %s', (_, sources, recorded) => {
  // Only a plain word shows that a source declares its secret. The sources take turns with the other shapes.
  test.each([[['zeb#']], [['zeb#"', 'zeb# tail', 'Zebulon#']]])('are masked if they look like %j', async (shapes) => {
    const declarations = Object.values(sources).map((declare, i) =>
      declare(shapes[i % shapes.length].replace('#', 'abcdefg'[i])),
    );
    const { code, all } = await run(declarations);
    expect([code, all.match(/.{0,40}zeb[a-gu].{0,40}/gi)]).toEqual([1, null]);
    expect(new Set(all.match(/x(?:db:\/\/app:)?<masked [\w ]+>/g)).size).toBeGreaterThanOrEqual(recorded);
  });

  const UNMASKABLE = [
    ['q~z', 'it is too short'],
    ['47114711', 'it is a number'],
    ['leaky', 'it also occurs'],
  ];
  const cases = Object.keys(sources).map((name, i) => [name, ...UNMASKABLE[i % UNMASKABLE.length]]);
  test.each(cases)('are refused if %s is %s', async (name, value, why) => {
    const { code, printed, all } = await run([sources[name](value)]);
    const place = name === 'FILE_SECRET' ? './text.txt' : name;
    expect(printed).toContain(`the secret in ${place} cannot be masked in histories and reports, because ${why}`);
    expect([code, all.includes(`x${value}`)]).toEqual([2, false]);
  });
});

test('settings and public passwords are not refused', async () => {
  const env = {
    ACCESS_TOKEN_EXPIRE_MINUTES: 30,
    ROUTING_KEY: 'look',
    SKIP_AUTH: true,
    DB_USER: 'app',
    DB_PASSWORD: 'app',
  };
  const { code } = await run([{ members: { env } }, MEMBER_SOURCES['the password of db']('password')]);
  expect(code).toBe(1);
});

test('a name such as ACCESS_TOKEN_SECRET is no setting', async () => {
  const { printed } = await run([{ members: { env: { ACCESS_TOKEN_SECRET: 'q~z' } } }]);
  expect(printed).toContain('the secret in ACCESS_TOKEN_SECRET cannot be masked');
});

test('a call of the library is refused for its own secrets, also the second time, and not for those of earlier calls', async () => {
  const { scenario, runs: out } = writeProject([MEMBER_SOURCES.FILE_SECRET('q~z')]);
  await expect(runFromLibrary(scenario, { out })).rejects.toThrow('cannot be masked');
  const other = { scenario: 'other', system: 'mutex-ledger', workload: { operations: 10 } };
  await expect(runFromLibrary(other, { sim: true, out })).resolves.toHaveProperty('verdict');
  await expect(runFromLibrary(scenario, { out })).rejects.toThrow('cannot be masked');
});

test('a word that a fault declares is refused once the history has it', async () => {
  const outside = { faults: { rotate: { begin: '. ./rotate.sh' } } };
  const { code, printed, all } = await run([{ outside, files: { 'rotate.sh': publish('MY_LATE_TOKEN', 'zebu') } }], {
    faults: [
      { at: '0ms', for: '100ms', command: 'rotate' },
      { at: '1s', for: '100ms', crash: 'n1' },
    ],
    steps: [{ wait: '4s' }, { client: 'c1', at: 'n1', do: 'look' }],
  });
  expect(printed).toContain('the secret in MY_LATE_TOKEN cannot be masked');
  expect([code, all.includes('zebu')]).toEqual([2, false]);
});
