import { KNOWN_PROTOCOLS } from '../../../src/features/clusters/capture/live-decoding.js';
import { createStreamNetwork } from '../../../src/features/simulators/network/stream-network.js';
import type { NetworkTap } from '../../../src/features/simulators/network/tap.js';
import { createEventQueue } from '../../../src/hosts/sim/event-queue.js';

/** The machines `a` and `b` on a tapped network. `b` accepts connections to port 7000, and refuses others. Each call takes 5 ms. */
export function createScriptedNetwork(tap: NetworkTap, host = '10.0.0.2') {
  const { now, schedule, step } = createEventQueue();
  const layout = { addresses: { a: '10.0.0.1', b: '10.0.0.2' }, sharesLocalhost: true };
  const network = createStreamNetwork({
    seed: 1,
    protocols: KNOWN_PROTOCOLS,
    now,
    schedule,
    layout,
    onTraffic() {},
    tap,
  });
  const from = { host: host === '10.0.0.2' ? '10.0.0.1' : host, port: 40000 };
  const ids = { a: 0, b: 0 };
  network.attach('a', () => {});
  network.attach('b', (input) => {
    if (input.kind !== 'connect') return;
    ids.b = input.id;
    network.send('b', { kind: input.to.port === 7000 ? 'accepted' : 'reset', id: input.id });
  });
  for (const protocol of ['tcp', 'udp'] as const)
    network.send('b', { kind: 'listen', protocol, at: { host, port: 7000 } });

  function send(...output: Parameters<typeof network.send>): void {
    network.send(...output);
    let isOver = false;
    schedule(now() + 5e6, () => (isOver = true));
    while (!isOver) step();
  }

  return {
    network,
    connect(port = 7000) {
      ids.a += 2;
      send('a', { kind: 'connect', id: ids.a, from, to: { host, port } });
    },
    write: (machine: 'a' | 'b', text: string) =>
      send(machine, { kind: 'data', id: ids[machine], bytes: Buffer.from(text) }),
    end: (machine: 'a' | 'b', kind: 'fin' | 'reset') => send(machine, { kind, id: ids[machine] }),
    sendDatagram: (text: string) =>
      send('a', { kind: 'datagram', from, to: { host, port: 7000 }, bytes: Buffer.from(text) }),
  };
}
