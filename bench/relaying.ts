import type { Broker } from '../src/nats/broker.js';
import { findNatsServer } from '../src/nats/find-server.js';
import { openBroker } from '../src/nats/open-broker.js';
import { createForwardingRig, createRelayRig, type RelayRig, RIG_NODES, RIG_RUN_ID } from './relaying/rigs.js';

const MESSAGES = 64 * 1024;
const ROUNDS = 3;

/** The relays to compare, in output order. The first is the baseline. */
const RIGS: readonly (readonly [string, (broker: Broker) => Promise<RelayRig>])[] = [
  ['forwarding-only baseline', createForwardingRig],
  ['relay', (broker) => createRelayRig(broker, false)],
  ['relay, recording to a file', (broker) => createRelayRig(broker, true)],
];

/**
 * Measures messages per second between two node processes on each broker, with 150 bytes of JSON per message. The rigs
 * are interleaved, so that other load on the machine affects them equally. Prints each rig's best rate.
 */
export async function benchRelaying(): Promise<void> {
  const kinds = findNatsServer() === undefined ? (['embedded'] as const) : (['embedded', 'server'] as const);
  for (const kind of kinds) {
    const best = RIGS.map(() => 0);
    for (let round = 0; round < ROUNDS; round++) {
      for (const [i, [, build]] of RIGS.entries()) best[i] = Math.max(best[i]!, await measure(kind, build));
    }
    console.log(`messages/s between two node processes, ${kind === 'server' ? 'nats-server' : 'embedded broker'}`);
    for (const [i, [name]] of RIGS.entries()) {
      const before = i === 0 ? '' : `  ${formatPercent(best[i]! / best[0]!)} of the baseline`;
      const step = i === 2 ? `, ${formatPercent(best[2]! / best[1]!)} of the rate without recording` : '';
      console.log(`  ${name.padEnd(28)}${Math.round(best[i]!).toString().padStart(8)}${before}${step}`);
    }
  }
  console.log('  target: the relay is within 20% of the baseline, and recording costs at most 15% more');
}

async function measure(kind: 'embedded' | 'server', build: (broker: Broker) => Promise<RelayRig>): Promise<number> {
  const broker = await openBroker(kind, { run: RIG_RUN_ID, nodes: RIG_NODES });
  const rig = await build(broker);
  try {
    await rig.request('n1', { type: 'reset' });
    await rig.request('n2', { type: 'reset' });
    await rig.request('n1', { type: 'go', count: MESSAGES / 4 });
    await rig.request('n2', { type: 'reset' });
    const startedAt = performance.now();
    await rig.request('n1', { type: 'go', count: MESSAGES });
    return (MESSAGES * 1000) / (performance.now() - startedAt);
  } finally {
    await rig.close();
    await broker.stop();
  }
}

function formatPercent(fraction: number): string {
  return `${(fraction * 100).toFixed(0)}%`;
}
