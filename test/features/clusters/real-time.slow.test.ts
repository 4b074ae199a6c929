import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { payFrom, useServices, WALLET } from '../../support/examples/compared-services.js';
import { testMessageFaults } from '../../support/examples/message-faults.js';

const services = useServices('real time');
const { out, testWith, touchstone, runOnWallet } = services;

testMessageFaults(services);

testWith(WALLET)('a serial run that times out once is repeated with the same members', async () => {
  const trials = { races: [[payFrom('c1'), payFrom('c2')]], wait: '100ms' };
  const [code, text] = await runOnWallet('hangs-once', { trials, limits: { patience: '1s' } }, '--json');
  expect([code, text]).toEqual([0, expect.stringContaining('timed out, and were repeated')]);
  expect(text).not.toContain('fresh members');
});

testWith(WALLET)('a trigger counts from an earlier request, and a missed one leaves the run undecided', async () => {
  const when = { message: 'GET total', replied: true, nth: 1, following: { message: 'SET total' } };
  const faults = [
    { when, for: '10ms', crash: 'sender' },
    { at: '0ms', 'lose-reply': 'store', only: { message: 'SET total' }, nth: 2 },
  ];
  const [code, text] = await runOnWallet('lost-update', { faults, steps: [payFrom('c1'), payFrom('c1')] });
  expect([code, text]).toEqual([3, expect.stringContaining('Open: fault 2 (lose-reply) reaches its request')]);
  const { out: traffic } = await runCli(['show', /\S+history\.jsonl/.exec(text)![0], '--traffic']);
  expect(traffic.match(/[GS]ET total/g)).toEqual(['GET total', 'SET total', 'GET total']);
});

/** Returns the system file of a copy of the wallet whose source has `url` in place of REDIS_URL. */
function writeVariant(url: string, members: object, store: object, keys: object = {}): string {
  const folder = mkdtempSync(join(out, 'variant-'));
  const source = readFileSync(join(WALLET, '../app.cjs'), 'utf8');
  writeFileSync(join(folder, 'app.cjs'), source.replace('(REDIS_URL,', `(${url},`));
  const command = `NODE_PATH='${PACKAGE_ROOT}/node_modules' MODE={config.mode} exec node {folder}/app.cjs`;
  const groups = { store: { use: 'redis', ...store } };
  const system = {
    name: 'wallet',
    adapter: join(WALLET, '../adapter.mjs'),
    config: { mode: 'atomic' },
    operations: { pay: {} },
    tolerates: { crashes: false, loss: false },
    members: { ports: ['http'], env: { PORT: '{port.http}' }, command, groups, ...members },
    ...keys,
  };
  writeFileSync(join(folder, 'system.yaml'), JSON.stringify(system));
  return join(folder, 'system.yaml');
}

function runVariant(url: string, members: object, store: object = {}, fields: object = {}) {
  const system = writeVariant(url, members, store);
  const trials = { races: [[payFrom('c1'), payFrom('c2')]], wait: '100ms' };
  return runOnWallet('atomic', { system, trials, limits: { patience: '1s' }, ...fields });
}

describe('beside a server that is not ours', () => {
  let port = 0;
  let connections = 0;
  const decoy = createServer((socket) => {
    connections++;
    socket.on('error', () => {}).resume();
  });
  beforeEach(async () => {
    await once(decoy.listen(0, '127.0.0.1'), 'listening');
    [port, connections] = [(decoy.address() as AddressInfo).port, 0];
  });
  afterEach(() => void decoy.close());
  const usual = () => ({ usualPorts: { client: port } });
  const broken = (text: string) => [4, expect.stringContaining(text)];

  testWith(WALLET)('a run that could reach it is refused without a connection', async () => {
    const url = `redis://localhost:${port}`;
    expect(await runVariant(`'${url}'`, {}, usual())).toEqual(broken('app.cjs:6 has that address built in'));
    expect(await runVariant('REDIS_URL', { env: { CACHE: url } }, usual())).toEqual(broken('"CACHE" of n1 names'));
    expect(await runVariant('REDIS_URL', {}, { url })).toEqual([2, expect.stringContaining('store.url does not lead')]);
    expect(await runVariant('REDIS_URL', { ports: { http: port }, env: {} })).toEqual(
      broken('another program listens'),
    );
    expect(connections).toBe(0);
  });

  testWith(WALLET)('a service that takes its addresses passes', async () => {
    const url = `process.env.REDIS_URL ?? 'redis://localhost:${port}'`;
    expect(await runVariant(url, { ports: { http: port } }, usual())).toEqual([0, expect.stringMatching(/^PASS/)]);
    expect(connections).toBe(0);
  });

  testWith(WALLET)('a member that computes its address is killed', async () => {
    expect(await runVariant(`${port - 1} + 1`, {}, usual())).toEqual(broken(`n1 connected to localhost:${port}`));
  });

  testWith(WALLET)('a suite starts that member again only in namespaces', async () => {
    const system = writeVariant(`${port - 1} + 1`, {}, usual(), { limits: { patience: '1s' } });
    const [, text] = await touchstone('conform', system, '--verbose', '--jobs', '1');
    expect(text).toMatch(/Fix next: (nothing was started|no scenario failed).*may have changed that server's data/);
  });
});

const DIRECT_PORT = `Number(/port (.*)/.exec(require('fs').readFileSync('../store1/redis.conf'))[1])`;

testWith(WALLET)('a bypassed proxy leaves even a faulty service undecided, also under check', async () => {
  const undecided = [3, expect.stringContaining('n1 connected to store1 without its proxy')];
  const result = await runVariant(DIRECT_PORT, {}, { password: '' }, { config: { mode: 'lost-update' } });
  expect(result).toEqual(undecided);
  const checked = await runCli(['check', /\S+history\.jsonl/.exec(result[1])![0]]);
  expect([checked.code, checked.out.replace(/\s+/g, ' ')]).toEqual(undecided);
});
