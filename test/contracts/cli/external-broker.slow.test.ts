import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findNatsServer } from '../../../src/nats/find-server.js';
import { compiledEntry, PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { startContractEmbedded, startContractServer } from '../../support/nats/brokers.js';

/** Runs on a broker that the user names by URL: its secrets stay out of every output, and its certificate is checked. */
const folder = mkdtempSync(join(tmpdir(), 'external-broker-'));
afterAll(() => rmSync(folder, { recursive: true }));

const SCENARIO = join(folder, 'five.yaml');
writeFileSync(SCENARIO, '{scenario: five, system: mutex-ledger, nodes: {count: 2}, workload: {operations: 5}}');

/** Runs the scenario, and returns its exit code and everything that it printed or wrote. */
async function runAndCollect(args: readonly string[], env: Record<string, string> = {}) {
  const to = mkdtempSync(join(folder, 'run-'));
  const files = ['junit', 'html', 'csv', 'markdown'].flatMap((format) => [`--${format}`, join(to, format)]);
  const { code, out, err } = await runCli(['run', SCENARIO, '--json', '--out', to, ...files, ...args], { env });
  const written = readdirSync(to, { recursive: true, encoding: 'utf8' })
    .map((name) => join(to, name))
    .filter((path) => statSync(path).isFile());
  return { code, text: [out, err, ...written.map((path) => readFileSync(path, 'utf8'))].join('\n') };
}

test('a password with a slash, a comma and an @ works and appears in no output', async () => {
  const password = 'SECRET/SECRET,SECRET@SECRET';
  const broker = await startContractEmbedded({ users: [{ user: 'u', password }] });
  const { code, text } = await runAndCollect(['--nats', broker.url.replace('//', `//u:${password}@`)]);
  await broker.stop();
  expect([code, text.includes(`on ${broker.url}`), text.match(/.*SECRET.*/)]).toEqual([0, true, null]);
});

test('a token appears in no output, even if a node prints it or its command contains it', async () => {
  const broker = await startContractEmbedded({});
  const url = broker.url.replace('//', '//SECRET%2F1@');
  const node = `sh -c 'echo "$TOUCHSTONE_NATS_URL"; echo "cannot reach $0" >&2; exit 1' ${url}`;
  const { text } = await runAndCollect(['--node', node], { TOUCHSTONE_NATS_URL: url });
  await broker.stop();
  expect([text.includes('cannot reach nats://***@127.0.0.1'), text.match(/.*SECRET.*/)]).toEqual([true, null]);
});

test.each([
  [['--nats', 'u:SECRET@127.0.0.1:4222']],
  [['--nats', 'nats:/u:SECRET@127.0.0.1']],
  [['--nats', 'nats://u:SECRET']],
  [['--nats', 'nats://u:SECRET%40127.0.0.1:4222']],
  [['--nats', 'nats://127.0.0.1?token=SECRET']],
  [['--nats', 'http://u:SE/CRET@127.0.0.1']],
  [['--nat=nats://u:SECRET@127.0.0.1']],
  [['nats://u:SECRET@127.0.0.1:4222']],
  [['nats://SECRET@127.0.0.1']],
  [['--seed', 'nats://u:SECRET @127.0.0.1']],
])('the error for %j does not repeat the secret', async (args) => {
  const { code, text } = await runAndCollect(args);
  expect([code, text.match(/.*CRET.*/)]).toEqual([2, null]);
});

const testWithServer = findNatsServer() === undefined && process.env.CI !== 'true' ? test.skip : test;

/** Runs the scenario on a TLS server at 127.0.0.1 whose trusted certificate is for `name`. */
async function runWithCertificate(name: string, scheme: string, ...args: string[]): Promise<string> {
  const keys = mkdtempSync(join(folder, 'tls-'));
  const cert = join(keys, 'cert.pem');
  const key = join(keys, 'key.pem');
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=broker'.split(' ');
  execFileSync('openssl', [...request, '-keyout', key, '-out', cert, '-addext', `subjectAltName=${name}`], {
    stdio: 'ignore',
  });
  const server = await startContractServer({ tls: { cert, key } });
  const url = `${scheme}://127.0.0.1:${server.port}`;
  // Node.js reads NODE_EXTRA_CA_CERTS only when it starts, so this needs a new process.
  const out = await new Promise<string>((resolve) =>
    execFile(
      process.execPath,
      [compiledEntry('src/cli/main.ts'), 'run', SCENARIO, '--nats', url, '--out', keys, ...args],
      { env: { ...process.env, NODE_EXTRA_CA_CERTS: cert } },
      (_, stdout) => resolve(stdout),
    ),
  );
  await server.stop();
  return out;
}

testWithServer('accepts a certificate for the IP address in the URL, also in an example node', async () => {
  const node = `node ${join(PACKAGE_ROOT, 'examples/mutex-ledger/javascript/node.mjs')}`;
  expect(await runWithCertificate('IP:127.0.0.1', 'tls', '--node', node)).toMatch(/^PASS/);
});

testWithServer.each(['tls', 'nats'])('rejects a certificate for localhost at %s://127.0.0.1', async (scheme) => {
  expect(await runWithCertificate('DNS:localhost', scheme)).toMatch(/^BROKEN .*IP: 127\.0\.0\.1 is not in the cert/);
});
