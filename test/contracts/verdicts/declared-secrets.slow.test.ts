/** A secret that a node inherits reaches no output, whatever it looks like, or else the run is refused. The clusters feature tests the other sources. */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { resetSecrets } from '../../../src/support/secrets/redact.js';
import { runCli } from '../../support/cli/run-cli.js';
import { inProject, type Project, runProject } from '../../support/verdicts/project.js';

afterEach(resetSecrets);

const NODE = join(PACKAGE_ROOT, 'test/contracts/verdicts/testdata/login-node.mjs');

const withPassword = (password: string): Project => ({
  system: {
    name: 'logins',
    node: { command: ['node', NODE], transport: 'stdio', inheritEnv: ['DB_PASSWORD'] },
    operations: { greet: {} },
    checks: ['./rules.mjs'],
  },
  scenario: { host: 'sim', workload: { operations: 5 } },
  rules: { 'rules.mjs': "export const always = { quotes: ({ result }) => assert.equal(result.login, 'other') };" },
  env: { DB_PASSWORD: password },
});

test.each(['bluewhale', 'Otter', 'blue whale', 'x9!z', 'bluewhale42'])('the password %s is masked', (password) =>
  inProject(withPassword(password), async ({ run }) => {
    const { code, history, junit } = await run();
    const folder = dirname(history);
    const files = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
    const texts = [junit, ...files.map(({ name }) => readFileSync(join(folder, name), 'utf8'))];
    expect([code, texts.filter((text) => text.includes(password))]).toEqual([1, []]);
    expect(readFileSync(history, 'utf8')).toContain('app/<masked DB_PASSWORD>');
  }),
);

test.each([
  ['abc', 'it is too short'],
  ['123456', 'it is a number'],
  ['greet', 'it also occurs'],
  ['deliver', 'it also occurs'],
  ['equal', 'it also occurs in rules'],
])('the password %s is refused', async (password, why) => {
  await expect(runProject(withPassword(password))).rejects.toThrow(
    new RegExp(`exited with 2: .*the secret in DB_PASSWORD cannot be masked .* because ${why}`),
  );
});

test('a password that a file of --checker mentions is refused', async () => {
  const project = withPassword('auditor');
  const rule = "export const always = { roles: ({ result }) => assert.notEqual(result.role, 'auditor') };";
  const rules = { ...project.rules, 'roles.mjs': rule };
  await expect(runProject({ ...project, rules, checkers: ['roles.mjs'] })).rejects.toThrow('also occurs in roles.mjs');
});

test('a password in the command of a node is masked', () => {
  const project = withPassword('');
  const node = { command: ['node', NODE, '--password', 'marmalade'], transport: 'stdio' };
  return inProject({ ...project, system: { ...project.system, node } }, async ({ run }) => {
    const history = readFileSync((await run()).history, 'utf8');
    expect(history).toContain('app/<masked a command>');
    expect(history).not.toContain('marmalade');
  });
});

test('replay gets a password of the scenario back from the command in the system file', () => {
  const project = withPassword('');
  const node = { command: ['node', NODE, '--password', 'marmalade'], transport: 'stdio' };
  const system = { ...project.system, node, operations: { greet: { args: { login: { const: 'nobody' } } } } };
  const scenario = { steps: [{ client: 'c1', at: 'n1', do: { greet: { login: 'marmalade' } } }] };
  return inProject({ ...project, system, scenario }, async ({ run, paths }) => {
    const { history } = await run();
    resetSecrets();
    const { out, err } = await runCli(['replay', history, '--system', paths.system, '--out', paths.out]);
    expect(out + err).toContain('The violation is reproduced');
  });
});

test('a long password of digits is refused once a node has made a number of it', async () => {
  await expect(runProject(withPassword('481516234299'))).rejects.toThrow('a program has reported it as a number');
});
