import type { DeliverySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import type { MissedHazard } from '../base/hazards.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import type { ApplicationDeliveries } from './deliveries.js';

/**
 * The order of delivery is at risk only if a message arrives before one that must precede it. Otherwise a node that delivers
 * every message on arrival passes. That cannot be required of members, whose arrivals are not recorded, nor of FIFO order
 * in a system that relies on FIFO links.
 */
export function createOvertakingTracker(
  { at, sent, messageOf }: ApplicationDeliveries,
  history: History,
  order: DeliverySpec['order'],
) {
  const { spec, host } = history.header;
  const showsArrivals = host !== 'import' && traitsOf(spec).recordsPeerMessages;
  let isMissed = showsArrivals && (order === 'causal' || spec.tolerates.reordering);
  /** For each process: when each message first arrived, and the deliveries so far. */
  const arrivals = history.processes.map(() => new Map<number, number>());
  const delivered = history.processes.map((): number[] => []);
  for (const row of isMissed ? rowsOfKind(history, 'relay', 'deliver') : [])
    arrivals[history.process[row]].getOrInsertComputed(messageOf[history.ref[row]], () => row);

  return {
    /** `precedes` returns whether the message of an earlier delivery must precede that of delivery `k`. */
    onDelivery(k: number, precedes: (earlierSend: number) => boolean): void {
      if (!isMissed) return;
      const process = history.process[at[k]];
      const earlier = delivered[process];
      const arrivalOf = (delivery: number) => arrivals[process].get(sent[delivery]) ?? Number.NaN;
      // Only a message that was delivered while this one waited can have arrived after it.
      for (let i = earlier.length - 1; isMissed && i >= 0 && at[earlier[i]] > arrivalOf(k); i--)
        isMissed = !(arrivalOf(earlier[i]) > arrivalOf(k) && precedes(sent[earlier[i]]));
      earlier.push(k);
    },
    findMissedHazard(): MissedHazard | undefined {
      if (!isMissed) return undefined;
      const network = { delay: { uniform: ['0ms', '100ms'] }, ...(spec.tolerates.reordering && { order: 'any' }) };
      return {
        why: 'no message arrived before one that must precede it',
        settings: { nodes: spec.tolerates.reordering ? 2 : 3, workload: {}, network },
      };
    },
  };
}
