import { inheritForMember, inheritForNode } from './inherited-variables.js';

const original = process.env;
afterEach(() => {
  process.env = original;
});

test.each([
  ['DEPLOY_TOKEN', 'a'],
  ['PGPASSWORD', 'a'],
  ['AWS_ACCESS_KEY_ID', 'a'],
  ['SECRET_KEY_BASE', 'a'],
  ['UPSTREAM', 'https://ann:made-up@example.invalid'],
  ['UPSTREAM', 'https://made-up@example.invalid'],
  ['UPSTREAM', 'host=db password=made-up'],
  ['UPSTREAM', `ghp_${'x'.repeat(20)}`],
  ['UPSTREAM', 'redis://127.0.0.1:1'],
  ['UPSTREAM', '{"password":"made-up"}'],
  ['UPSTREAM', 'AccountName=a;AccountKey=made-up'],
  ['JWT_SECRETS', 'a'],
  ['DBPASS', 'a'],
  ['CHAT_WEBHOOK_URL', 'https://example.invalid/made-up'],
  ['ELASTICSEARCH_URL', 'http://example.invalid'],
  ['REDIS_HOST', 'cache'],
  ['NATS_CREDS', 'user.creds'],
  ['GOPROXY', 'https://ann:made-up@example.invalid'],
])('%s=%s is inherited only if it is listed', (name, value) => {
  process.env = { [name]: value };
  for (const inherit of [inheritForNode, inheritForMember])
    expect([inherit()[name], inherit([name])[name]]).toEqual([undefined, value]);
});

test('a node gets ordinary variables, and a member only those of a toolchain', () => {
  const toolchains = { JAVA_HOME: '/a', PYTHONPATH: '/b', GEM_HOME: '/c', PHP_INI_SCAN_DIR: '/d', NODE_PATH: '/e' };
  const ordinary = {
    NODE_ENV: 'production',
    MAX_TOKENS: '9',
    BYPASS: '1',
    API_URL: 'https://example.invalid',
    TOKEN_FILE: '/f',
    PWD: '/g',
  };
  process.env = { ...toolchains, ...ordinary, TOUCHSTONE_NATS_URL: 'a' };
  expect(inheritForNode()).toEqual({ ...toolchains, ...ordinary });
  expect(inheritForMember()).toEqual({ ...toolchains, LANG: expect.stringContaining('UTF-8') });
});
