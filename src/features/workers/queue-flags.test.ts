import { runCli } from '../../../test/support/cli/run-cli.js';
import type { CliConsole } from '../../cli/console.js';
import { takeQueueAddress } from './queue-flags.js';

const take = (url: string | undefined, env: CliConsole['env']) => takeQueueAddress(url, {}, { env } as CliConsole);

test.each([
  ['nats://u:p@a:1,nats://b:2', { NATS_TOKEN: 't' }, { user: 'u', password: 'p' }],
  ['a:1,b:2', { NATS_USER: 'u', NATS_PASSWORD: 'p' }, { user: 'u', password: 'p' }],
  [undefined, { NATS_URL: 'nats://a:1,b:2', NATS_TOKEN: 't' }, { user: 't' }],
])('reads the login from %s and %j', (url, env, credentials) => {
  expect(take(url, env)).toMatchObject({ servers: ['nats://a:1', 'nats://b:2'], credentials });
});

test('removes the login from the environment that nodes inherit', () => {
  const url = 'nats://u:hunter2@a:1';
  Object.assign(process.env, { NATS_PASSWORD: 'hunter2', COPIED_COMMAND: `touchstone worker ${url}` });
  take(url, process.env);
  expect(JSON.stringify(process.env)).not.toContain('hunter2');
});

const EXPLORE = ['explore', 'mutex-ledger/reference-contention'];

test.each([
  [['worker'], 'no NATS server was given'],
  [['worker', 'http://u:hunter2@a'], 'invalid URL'],
  [['worker', 'nats://a', '--creds', 'hunter2'], 'cannot read the file that --creds names (ENOENT)'],
  [['explore', '--workers', 's.yaml'], '--workers took the next word as its URL'],
  [[...EXPLORE, '--wait-for-workers', '1s'], '--wait-for-workers requires --workers'],
  [[...EXPLORE, '--workers', 'nats://a', '--wait-for-workers', 'soon'], 'must be a positive duration'],
  [[...EXPLORE, '--workers', 'nats://a', '--jobs', '2'], '--jobs has no effect with --workers'],
])('%j is a usage error', async (args, message) => {
  const { code, err } = await runCli(args);
  expect([code, err]).toEqual([2, expect.stringContaining(message)]);
  expect(err).not.toContain('hunter2');
});

test('conform refuses --workers with --dry-run', async () => {
  const { code, err } = await runCli(['conform', 'mutex-ledger', '--dry-run', '--workers']);
  expect([code, err]).toEqual([2, expect.stringMatching(/--workers cannot be combined with .*--dry-run/)]);
});
