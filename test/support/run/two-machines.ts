import { KNOWN_PROTOCOLS } from '../../../src/features/clusters/capture/live-decoding.js';
import type { SocketInput, TcpTimeouts } from '../../../src/features/simulators/network/packets.js';
import {
  createStreamNetwork,
  type StreamNetworkOptions,
} from '../../../src/features/simulators/network/stream-network.js';
import type { RouteTraffic } from '../../../src/history/traffic-events.js';
import { createEventQueue } from '../../../src/hosts/sim/event-queue.js';

export const addresses = { a: '10.0.0.1', b: '10.0.0.2' };
export const from = { host: addresses.a, port: 40000 };
export const to = { host: addresses.b, port: 80 };

/** Machine `a` is the client. Machine `b` accepts connections to the port of `to`. */
export function setUp(options: Partial<StreamNetworkOptions> = {}) {
  const { now, schedule, step } = createEventQueue();
  const traffic: RouteTraffic[] = [];
  const onTraffic = (routes: RouteTraffic[]) => traffic.push(...routes);
  const network = createStreamNetwork({
    seed: 1,
    protocols: KNOWN_PROTOCOLS,
    now,
    schedule,
    layout: { addresses },
    onTraffic,
    ...options,
  });
  const inputs = { a: [] as SocketInput[], b: [] as SocketInput[] };
  function start(machine: 'a' | 'b'): void {
    network.attach(machine, (input) => {
      inputs[machine].push(input);
      if (input.kind === 'connect')
        network.send(machine, { kind: input.to.port === to.port ? 'accepted' : 'reset', id: input.id });
    });
  }
  function wait(seconds: number): void {
    let isOver = false;
    schedule(now() + seconds * 1e9, () => (isOver = true));
    while (!isOver) step();
  }
  start('a');
  start('b');
  network.send('b', { kind: 'listen', protocol: 'tcp', at: to, options: { backlog: 8, reuse: 2 } });
  return {
    network,
    traffic,
    start,
    wait,
    connect: (address = to) => network.send('a', { kind: 'connect', id: 2, from, to: address }),
    write: (text: string) => network.send('a', { kind: 'data', id: 2, bytes: Buffer.from(text) }),
    configure: (timeouts: TcpTimeouts) => network.send('a', { kind: 'timeouts', id: 2, timeouts }),
    take(machine: 'a' | 'b', seconds = 1): string[] {
      wait(seconds);
      return inputs[machine].splice(0).map(describeInput);
    },
  };
}

function describeInput(input: SocketInput): string {
  if ('bytes' in input) return input.bytes.toString();
  return (input.kind === 'reset' && input.reason) || input.kind;
}

export function setUpConnected(options?: Partial<StreamNetworkOptions>) {
  const world = setUp(options);
  world.connect();
  expect([world.take('a'), world.take('b', 0)]).toEqual([['accepted'], ['connect']]);
  return world;
}
