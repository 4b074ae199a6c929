import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { probeProgram, testUnlessMissing } from '../../../../../test/support/external-programs.js';
import { startStoreServer } from '../../../../../test/support/run/store-servers.js';
import { forwardTo, useStoreSystems } from '../../../../../test/support/run/store-systems.js';
import type { ServerEnd } from '../../stores/server-probe.js';
import { listHeldSockets, listWithLsof } from './held-sockets.js';
import { type HeldSocket, whyServerIsForeign } from './server-ownership.js';

const at = (port: number, host = '127.0.0.1') => ({ host, port });
const VISIBLE = { isHidden: async () => false };
const HIDDEN = { isHidden: async () => true };
const OWN = { ...VISIBLE, member: 'db1' };
const listener = (holder: typeof VISIBLE) => ({ ...holder, isListening: true, local: at(5432) });
const accepted = (holder: typeof VISIBLE, peer = 40112) => ({
  ...holder,
  isListening: false,
  local: at(5432),
  peer: at(peer),
});
const outgoing = (peer = at(22, '192.0.2.1')) => ({ ...OWN, isListening: false, local: at(40500), peer });
const EXACT = { port: 5432, peerPort: 40112 };
const FOREIGN = /in a process that no member has started/;
const FORWARDS = /db1 is connected to/;
const SERVER = [listener(OWN), accepted(OWN)];

test.each<[string, ServerEnd, HeldSocket[], RegExp | undefined, HeldSocket[]?]>([
  ['its own server', EXACT, SERVER, undefined],
  ['its own server, which calls another machine', EXACT, [...SERVER, outgoing()], undefined],
  ['another process', EXACT, [accepted(VISIBLE)], FOREIGN],
  ['another machine or a container', EXACT, [], FOREIGN],
  ["a tunnel with its server's port", EXACT, [listener(OWN), accepted(OWN, 40999), outgoing()], FOREIGN],
  ['the same without a peer port', { port: 5432 }, [...SERVER, outgoing()], FORWARDS],
  ['the same on loopback', { port: 5432 }, [...SERVER, outgoing(at(5432, '127.0.0.2'))], FORWARDS],
  ['a route to another member', { port: 5432 }, [...SERVER, outgoing(at(6222))], undefined],
  ['a forwarder whose server refuses the login', { ...EXACT, isAssumed: true }, [...SERVER, outgoing()], FORWARDS],
  ["another user's new server", EXACT, [accepted(HIDDEN)], undefined],
  ["another user's server from before the run", EXACT, [accepted(HIDDEN)], FOREIGN, [listener(HIDDEN)]],
  ['another Unix socket', { socketName: 'a' }, [{ ...OWN, isListening: false, name: 'b' }, ...SERVER], FOREIGN],
])('ownership of %s', async (...[, end, sockets, why, earlier = []]) => {
  const evidence = { member: 'db1', sockets, earlier, addresses: [at(6222)], randomPorts: [] };
  expect(await whyServerIsForeign(end, evidence)).toEqual(why && expect.stringMatching(why));
});

for (const [name, list, missing] of [
  ['this platform', listHeldSockets, undefined],
  ['lsof', listWithLsof, probeProgram('lsof', '.', 'sh', '-c', 'command -v lsof')],
] as const)
  testUnlessMissing(missing)(`${name} shows which member holds both ends of a connection`, async () => {
    const program = `const server = net.createServer(({ localPort, remotePort }) => console.log(localPort, remotePort + ''))
      .listen(0, '127.0.0.1', () => net.connect(server.address().port, '127.0.0.1'));
      process.stdin.on('end', process.exit).resume()`;
    const child = spawn('sh', ['-c', '"$0" -e "$1"; exit', process.execPath, program], { env: {} });
    const [port, peerPort] = String((await once(child.stdout, 'data'))[0])
      .split(' ')
      .map(Number);
    const member = { name: 'db1', dir: '/missing', mark: -1, listRoots: () => [child.pid!] };
    const sockets = await list([member]).finally(() => child.stdin.end());
    const held = sockets.filter(({ local }) => local?.port === port);
    expect(held).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ member: 'db1', isListening: true }),
        expect.objectContaining({ member: 'db1', isListening: false, peer: at(peerPort!) }),
      ]),
    );
  });

const { writeSystem, writeTrials, touchstone } = useStoreSystems();

const testRedis = testUnlessMissing(probeProgram('Redis', '.', 'redis-server', '--version'));

/** Returns the port of a Redis that no member has started, and the result of a run whose member forwards to it. */
async function runBehindForwarder() {
  const { port, stop } = await startStoreServer('exec redis-server --bind 127.0.0.1 --port $PORT --save ""');
  const system = writeSystem({ state: 'redis', url: 'redis://{address.db}', command: forwardTo(port) });
  return { port, result: await touchstone('run', writeTrials(system)).finally(stop) };
}

testRedis('a run refuses a forwarder', async () => {
  const { port, result } = await runBehindForwarder();
  expect(result).toEqual([2, expect.stringContaining(`listens on port ${port}, in a process that no member`)]);
});

testRedis('a run accepts it if the user has named its group as disposable', async () => {
  process.env.TOUCHSTONE_DISPOSABLE_GROUPS = 'cache,db';
  const { result } = await runBehindForwarder().finally(() => delete process.env.TOUCHSTONE_DISPOSABLE_GROUPS);
  expect(result).toEqual([0, expect.stringContaining('PASS')]);
});
