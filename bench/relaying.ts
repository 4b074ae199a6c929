import type { Broker } from '../src/nats/broker.js';
import { findNatsServer } from '../src/nats/find-server.js';
import { openBroker } from '../src/nats/open-broker.js';
import { createForwardingRig, createRelayRig, type RelayRig, RIG_NODES, RIG_RUN_ID } from './relaying/rigs.js';

const MESSAGES = 64 * 1024;
const ROUNDS = 3;

/** What stands between the two nodes, in the order of the table. */
const RIGS: readonly (readonly [string, (broker: Broker) => Promise<RelayRig>])[] = [
  ['a relay that only forwards', createForwardingRig],
  ['ours', (broker) => createRelayRig(broker, false)],
  ['ours, recording to a file', (broker) => createRelayRig(broker, true)],
];

/**
 * Messages a second from one node process to another, 150 bytes of JSON each, over each broker: all rigs take turns,
 * so that what else the machine does strikes them alike. Prints the best of each and what it is of the bare one.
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
      const before = i === 0 ? '' : `  ${formatPercent(best[i]! / best[0]!)} of the bare one`;
      const step = i === 2 ? `, ${formatPercent(best[2]! / best[1]!)} of not recording` : '';
      console.log(`  ${name.padEnd(28)}${Math.round(best[i]!).toString().padStart(8)}${before}${step}`);
    }
  }
  console.log('  aim: ours within 20% of the bare one, recording within a further 15%');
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
