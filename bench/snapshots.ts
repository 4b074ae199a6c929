import { causalDelivery } from '../checkers/causal-order/checker.js';
import { consumptionOf } from '../checkers/evidence/events/consumption.js';
import { vectorClock } from '../checkers/more/vector-clock/checker.js';
import { snapshotConsistency } from '../checkers/snapshot-consistency/checker.js';
import { generateSnapshotBankHistory } from '../test/generators/snapshot-bank-history.js';
import { benchChecking } from './checking.js';

/** Times the snapshot, causal delivery and vector clock checkers on a generated history of 16 nodes. */
export async function benchSnapshots(events: number, beside?: string): Promise<void> {
  await benchChecking({
    bytes: generateSnapshotBankHistory(events),
    events,
    targets: { time: 1, memory: 1024 },
    beside,
    checkers: [snapshotConsistency, causalDelivery, vectorClock],
    shared: { name: 'consumption analysis', read: consumptionOf },
  });
}
