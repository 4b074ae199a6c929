import { ADAPTER_NAME } from '../../../history/event.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { StoreChange } from '../../../history/store-changes.js';
import type { WireMessage } from '../../../history/traffic/conversation.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import type { TrialEvent } from '../../../history/trials.js';
import type { UnmovedCounters } from '../../../runtime/members/api/adapter-protocol.js';
import { getOrCreate } from '../../../support/collections.js';
import type { MemberRunPorts } from '../../run/drivers/driver.js';
import type { OperationStep } from '../../scenario/scenario.js';
import type { RowRange } from './excerpt.js';
import type { LoneTrace } from './trial-plans.js';

/** What the trials of one run have in common, even if they belong to several scenarios. */
export interface TrialLedger {
  trialCount: number;
  faultCount: number;
  /** Equal requests get the same number. */
  idOf(step: OperationStep): number;
  traffic: TrialTraffic;
  /** Set while the stores have a saved state that trials can start from. */
  saved?: SavedState | undefined;
  /** For how many ns fresh members must run before they serve requests, if they have been seen to need that. */
  warmUpTime?: number;
  /** See moved-counters.ts. */
  unmoved?: UnmovedCounters | undefined;
  /** What the idle members have changed and sent in their longest watch, and how many ns that lasted. */
  timers?: { changes: StoreChange[]; trace: LoneTrace; span: number };
  /** The serial runs from `saved` that the current scenario has used, which its excerpt must include. */
  used: RecordedSerialRun[];
}

export interface SavedState {
  omissions: string[];
  /** The first serial runs from this state, by the IDs of their requests. A later scenario need not repeat them. */
  serialRuns: Map<string, RecordedSerialRun[]>;
}

export interface RecordedSerialRun {
  event: TrialEvent;
  trace: LoneTrace;
  rows: RowRange;
}

interface TrialTraffic {
  /** The exchanges of the current trial. */
  sent: TrafficExchange[];
  /** See `keepRecentExchanges`. */
  earlier: TrafficExchange[];
  /** Gets each message before any fault acts on it. */
  onMessage?: ((message: WireMessage) => void) | undefined;
  beginTrial(): void;
}

export function createTrialLedger({ run, members }: MemberRunPorts): TrialLedger {
  const ids = new Map<string, number>();
  const traffic: TrialTraffic = {
    sent: [],
    earlier: [],
    beginTrial() {
      traffic.earlier = keepRecentExchanges([...traffic.earlier, ...traffic.sent]);
      traffic.sent = [];
    },
  };
  members.wire.watch((message) => {
    if (!message.isReply) traffic.sent.push(message.exchange);
    traffic.onMessage?.(message);
  });
  return {
    trialCount: 0,
    faultCount: run.scenario.faults.length,
    idOf: ({ operation, arguments: args }) => getOrCreate(ids, canonicalJson([operation, args]), () => ids.size + 1),
    traffic,
    used: [],
  };
}

const MAX_RECENT_EXCHANGES = 500;

/** The members' traffic from before a request shows when the next poll is due, and which blocking reads are open. */
export function keepRecentExchanges(exchanges: readonly TrafficExchange[]): TrafficExchange[] {
  const own = exchanges.filter(({ from }) => from !== ADAPTER_NAME);
  return own.filter(({ outcome }, i) => outcome === 'unanswered' || i >= own.length - MAX_RECENT_EXCHANGES);
}

/**
 * Returns the exchanges of a trace. They are copies, because the decoders go on changing them, as when a later request wakes a
 * blocking read. A trace without requests defines what is routine, so it must not include the work of earlier ones.
 */
export function copyExchanges(
  earlier: readonly TrafficExchange[],
  sent: readonly TrafficExchange[],
  hasRequests: boolean,
): TrafficExchange[] {
  const before = hasRequests ? earlier : earlier.filter(({ outcome }) => outcome === 'unanswered');
  return [...before, ...sent].map((one) => ({ ...one }));
}
