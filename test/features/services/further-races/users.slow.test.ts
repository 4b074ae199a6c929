import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../../../support/cli/run-cli.js';
import { withoutRepetitions } from '../../../support/examples/compared-services.js';
import { listFindings, TESTDATA, useServiceRuns } from './run-service.js';

// Two users want one seat. The server exits if a request has another user's ticket.

const { conformWith, createScratchFolder, testWithServers } = useServiceRuns();

function describeSeats() {
  const user = ['ann', 'bob'];
  return {
    name: 'seats',
    operations: {
      login: { http: 'POST /login', body: { name: '{user}', password: 'secret-of-{user}' }, weight: 0 },
      book: { http: 'POST /book', args: { seat: { int: [1, 3] } }, user },
      release: { http: 'POST /release', args: { ticket: { from: 'book.body.data.ticket' } }, user },
    },
    given: [{ login: {}, user }],
    requests: { headers: { Authorization: 'Bearer {login.body.token}' } },
    errorsIn: ['userErrors'],
    tolerates: { crashes: false, loss: false },
    limits: { patience: '2s' },
    members: {
      command: `node ${join(TESTDATA, 'seats/server.cjs')}`,
      ports: ['http'],
      env: { PORT: '{port.http}' },
      groups: { redis: { use: 'redis' } },
    },
  };
}

const BUGGY = describeSeats();
const testIfInstalled = testWithServers(BUGGY);
const FINDING = /book by \w+ and book by \w+ ran concurrently.*both succeeded/;

testIfInstalled('a seat that is granted to both fails, as do its kept failure and its history', async () => {
  const failures = createScratchFolder();
  const output = await conformWith(BUGGY, ['--sim', '--only', 'book + book, between', '--save-failures', failures]);
  expect([output.code, listFindings(output)]).toEqual([1, [expect.stringMatching(FINDING)]]);
  expect(output.out).toContain('login (given, bob)');
  expect(output.out).not.toMatch(/secret-of|sid=[\da-f]{8}/);

  const [history] = output.out.match(/\S+history\.jsonl/)!;
  expect(await runCli(['check', history])).toMatchObject({ code: 1, out: expect.stringContaining('book by bob') });
  const kept = join(failures, readdirSync(failures)[0]);
  expect((await withoutRepetitions(() => runCli(['run', kept, '--out', createScratchFolder()]))).code).toBe(1);
});
