import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { type JetStreamOptions, MISSING_NATS_SERVER, startJetStream } from '../../support/nats/jetstream.js';

const testWithServer = testUnlessMissing(MISSING_NATS_SERVER);
const out = mkdtempSync(join(tmpdir(), 'touchstone-storage-test-'));
afterAll(() => rmSync(out, { recursive: true }));

const account = (jetstream: object): JetStreamOptions => ({
  config: { accounts: { A: { jetstream, users: [{ user: 'u', password: 'p' }] } }, no_auth_user: 'u' },
});

/** Runs a job whose histories need several hundred kilobytes. */
async function conformOn(options: JetStreamOptions) {
  const servers = await startJetStream(options);
  const controller = new AbortController();
  const worker = runCli(['worker', servers.url, '--jobs', '1'], { interruptible: (work) => work(controller.signal) });
  try {
    const args = ['mutex-ledger', '--sim', '--first', '4', '--seeds', '6', '--out', out, '--workers', servers.url];
    const { code, out: report, err } = await runCli(['conform', ...args, '--verbose']);
    return { code, text: (report + err).replace(/\s+/g, ' ') };
  } finally {
    controller.abort();
    await worker;
    await servers.stop();
  }
}

for (const [limit, options, reason] of [
  ["the account's quota", account({ max_file: 30_000 }), /resource limits exceeded for account.*storage limit/],
  [
    "the server's store",
    { jetstream: { max_file_store: 30_000 } },
    /insufficient resources.*storage limit|store is full/,
  ],
] as const)
  testWithServer(`a job stops with the server's reason when ${limit} is used up`, async () =>
    expect(await conformOn(options)).toEqual({ code: 4, text: expect.stringMatching(reason) }),
  );

testWithServer('a job runs in an account that requires max_bytes and limits its streams', async () => {
  const limits = { disk_max_stream_bytes: 2 ** 24, max_bytes_required: true };
  expect(await conformOn(account(limits))).toMatchObject({ code: 0 });
});
