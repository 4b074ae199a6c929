import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyNoNamespaces } from '../../../../src/features/clusters/members/requirements.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const folder = mkdtempSync(join(tmpdir(), 'wire-'));
cpSync(join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/wire'), folder, { recursive: true });
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
skipConfirmations();

const missingLink = probeNativeLink();
const missingBroker = probeProgram('nats-server', folder, 'nats-server', '--version');
const testOnNats = testUnlessMissing(missingLink, missingBroker);

async function touchstone(command: string, file: string, ...flags: string[]): Promise<string> {
  const { out, err } = await runCli([command, join(folder, file), '--out', join(folder, 'out'), ...flags]);
  return (out + err).replace(/\s+/g, ' ');
}

function writeScenario(system: string, fields: object): string {
  const workload = 'steps' in fields ? undefined : { clients: 1, operations: 4, think: '50ms' };
  writeFileSync(join(folder, system, 'test.yaml'), JSON.stringify({ system: './system.yaml', workload, ...fields }));
  return `${system}/test.yaml`;
}

const run = (system: string, fields: object) => touchstone('run', writeScenario(system, fields), '--sim');

function listExchanges(file: string) {
  return checkInSimulation(openScenario(join(folder, file)), Infinity, undefined, { capturesTraffic: true }).traffic!
    .exchanges;
}

const CRASH_AT_ACK = {
  when: { message: '$JS.ACK.>', from: 'n1', to: 'broker', nth: 2, arrived: true },
  for: '100ms',
  crash: 'n1',
};
const LOST_UPDATE_REPLY = { at: '0ms', 'lose-reply': 'broker', to: 'n1', only: { message: '$KV.shop.*' }, nth: 3 };

testOnNats('a crash separates an acknowledgement from the work in the same write', async () => {
  expect(await run('consumer', { config: { bug: 'early-ack' }, faults: [CRASH_AT_ACK] })).toMatch(
    /^FAIL.*order 2 was shipped 0 times.*ACK ORDERS #2 for worker.*KV update shipped at rev 1 \[1,2\] \[never arrives\]/,
  );
});

testOnNats('a lost reply makes a handler repeat its work', async () => {
  expect(await run('consumer', { config: { bug: 'repeat' }, faults: [LOST_UPDATE_REPLY] })).toMatch(
    /^FAIL.*order 3 was shipped 2 times/,
  );
});

testOnNats('a correct consumer passes, and every aimed fault hits', async () => {
  const faults = [
    CRASH_AT_ACK,
    LOST_UPDATE_REPLY,
    { at: '0ms', 'lose-reply': 'broker1', to: 'clients', only: { message: 'orders.*' }, nth: 1 },
    { at: '0ms', 'lose-reply': 'n1', only: { message: 'orders.*' }, nth: 4 },
    { when: { message: 'orders.created', to: 'n1', nth: 7, arrived: true }, for: '10ms', crash: 'receiver' },
    { when: { message: 'orders.created', nth: 3 }, loss: 1 },
    { at: '0ms', delay: '5ms', only: { message: 'KV get' } },
    { at: '0ms', 'lose-request': 'broker', from: 'n1', only: { message: 'KV get' }, nth: 2 },
    { when: { message: 'KV get', replied: true, nth: 5 }, hold: '100ms' },
  ];
  const workload = { clients: 1, operations: 12, think: '500ms' };
  expect(await run('consumer', { workload, faults })).toMatch(/^PASS.* 9 of 9 faults hit/);
});

testOnNats('a request ends a fault, and a step can wait for one', async () => {
  const faults = [
    { at: '0ms', for: '60s', delay: '2s', only: { message: 'KV get', from: 'n1' }, until: { message: 'KV get' } },
  ];
  const order = (id: number) => ({ client: 'c1', at: 'n1', do: { order: { id } } });
  const steps = [order(1), { until: { message: '$JS.ACK.>' } }, order(2)];
  const exchanges = listExchanges(writeScenario('consumer', { steps, faults }));
  const [first, second] = exchanges.filter(({ label }) => label === 'PUB orders.created');
  const reads = exchanges.filter(({ label, from }) => label === 'KV get shipped' && from === 'n1');
  expect(reads.filter(({ start, arrival }) => arrival! - start >= 2e9)).toEqual([reads[0]]);
  expect(second!.start - first!.start).toBeGreaterThan(2e9);
});

testOnNats('a fault that cannot affect the system names one that would', async () => {
  const output = await touchstone('run', 'ledger/subject-faults.yaml', '--sim');
  expect(output).toMatch(/\(duplicate\) of the scenario cannot affect .* use \{lose-reply: broker1, every: 3\}/);
  expect(output).toMatch(/\(partition\) cannot affect .* use \{partition: \[\[n1\], \[broker1\]\]\}/);
  expect(output).toMatch(/^UNKNOWN.* 1 of 3 faults hit/);
});

testOnNats('a trigger that matches nothing leaves the run undecided, and says why', async () => {
  const faults = [{ when: { message: 'orders.created', from: 'clients', to: 'n1' }, crash: 'n1' }];
  expect(await run('consumer', { faults })).toMatch(/^UNKNOWN.*never fired.*Use \{from: broker1, to: n1\}/);
});

test.each([
  [{ at: '0ms', duplicate: 1, only: { message: 'orders.*' } }, /TCP discards duplicates.*lose-reply: all/],
  [{ at: '0ms', 'lose-reply': 'broker', only: { from: 'n1' } }, /takes a "message" and nothing else/],
  [{ at: '0ms', 'lose-request': 'broker', only: { from: 'n1' } }, /lose-request: db1, from: n1/],
  [{ when: { message: 'orders.*', from: 'c1' }, crash: 'n1' }, /no member or group "c1"/],
  [{ at: '0ms', hold: '1s' }, /hold needs a statement, command or subject under "when"/],
  [{ when: { message: 'KV get' }, hold: '1s', for: '1s' }, /hold cannot have "for"/],
  [{ hold: 'KV get' }, /expected the longest time to hold/],
  [{ when: CRASH_AT_ACK.when, partition: [['n1'], ['broker1']] }, /partition needs namespaces.*--sim/],
])('%j is refused', async (fault, expected) => {
  expect(await touchstone('run', writeScenario('consumer', { faults: [fault] }))).toMatch(expected);
});

test('a step with a trigger is taken for a fault, even if its kind is misspelled', async () => {
  const steps = [{ when: { message: 'KV get' }, hodl: '1s' }];
  expect(await run('consumer', { steps })).toMatch(/there is no fault "hodl".*did you mean "?hold/i);
});

testUnlessMissing(missingLink, probeProgram('openssl', folder, 'openssl', 'version'))(
  'the first reply is lost on TLS 1.2, on TLS 1.3, and if it resembles a frame of HTTP/2',
  async () => {
    const args = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout -'.split(' ');
    writeFileSync(join(folder, 'first-bytes/test.pem'), execFileSync('openssl', args, { stdio: 'pipe' }));
    expect(await touchstone('run', 'first-bytes/scenario.yaml', '--sim')).toMatch(
      /^PASS.*2 completed, 3 indeterminate/,
    );
  },
);

// The campaign `simulated-servers` runs this system with gRPC for Go.
testUnlessMissing(missingLink)('a retry after a lost reply on HTTP/2 is applied twice', async () => {
  const system = join(folder, 'grpc-go/system.yaml');
  writeFileSync(system, readFileSync(system, 'utf8').replace('{folder}/srv', 'node {folder}/stand-in.mjs'));
  const faults = [{ at: '0ms', 'lose-reply': 'n1', to: 'clients', every: 3 }];
  expect(await run('grpc-go', { faults })).toMatch(/^FAIL rules\/applied-once.*order 1 was applied twice/);
});

(whyNoNamespaces({}) ? test.skip : test)('the kernel itself gives the answers of both-hosts', async () => {
  expect(await touchstone('run', 'linux/both-hosts.yaml')).toMatch(/^PASS/);
});

for (const file of ['both-hosts', 'simulated'])
  testUnlessMissing(missingLink)(`sockets and files answer as in Linux: ${file}`, async () => {
    expect(await touchstone('run', `linux/${file}.yaml`, '--sim')).toMatch(/^PASS/);
  });
