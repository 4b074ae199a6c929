import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { type LostReply, readLostReply } from '../../../history/lost-replies.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { ALL_CLIENTS } from '../../clusters/faults/lose-reply.js';
import type { PlannedOperation } from './candidate.js';
import { timeFault } from './pinned-faults.js';
import type { FailureTimeline, TimedFault } from './timeline.js';

/** One of the replies that a run has lost. */
export interface SingleLoss {
  /** Each loses only that reply. The first begins with its operation, and so tolerates other timing. The last is exact. */
  faults: TimedFault[];
  /** The operations that were open at that time, or else the last ones before it, and those that the violation cites. */
  operations: PlannedOperation[];
}

/** Each guess costs a run. */
const MAX_GUESSES = 4;
/** In another run, a background job may make its request later. */
const SLACK = 1e9;
const RECENT_OPERATIONS = 3;
/** A request with one of these words has no lasting effect yet, so it is harmless to repeat. */
const HARMLESS_VERB = /^(GET|SELECT|BEGIN|ROLLBACK)\b/i;
const COMMITTING_VERB = /^(COMMIT|EXEC|POST)\b/i;

/** Returns the lost replies that are likeliest to have caused the violation, the likeliest first. */
export function guessSingleLosses(
  { operations, end }: Pick<FailureTimeline, 'operations' | 'end'>,
  log: History,
): SingleLoss[] {
  const start = workloadStartTime(log);
  const losses = Array.from(rowsOfKind(log, 'run', 'lost-reply'), (row) => {
    const reply = readLostReply(log, row);
    const since = reply.since - start;
    const time = log.time[row]! - start;
    const open = operations.filter(({ period }) => period !== undefined && period.from <= since && time <= period.to);
    const verb = reply.verb ?? reply.message ?? '';
    const rank =
      2 * Number(open.some(({ isWitness }) => isWitness)) +
      Number(COMMITTING_VERB.test(verb)) -
      3 * Number(HARMLESS_VERB.test(verb));
    return { reply, since, time, open, rank };
  });
  return losses
    .filter(({ time }) => time <= end)
    .sort((a, b) => b.rank - a.rank)
    .slice(0, MAX_GUESSES)
    .map(({ reply, since, time, open }) => {
      const recent = operations.filter(({ planned }, i) => i === 0 || planned.after <= since).slice(-RECENT_OPERATIONS);
      const nearby = open.length > 0 ? open : recent;
      const from = Math.min(since, nearby.at(-1)!.planned.after);
      return {
        faults: [from, since].map((begin) => coverRequest(formatSingleLoss(reply), begin, time)),
        operations: operations.flatMap((one) => (one.isWitness || nearby.includes(one) ? one.planned : [])),
      };
    });
}

function formatSingleLoss({ member, to, verb, message, isRequest }: LostReply): ScenarioFields {
  const request = { ...(verb && { after: verb }), ...(message && { only: { message } }) };
  const requester = to === ADAPTER_NAME ? ALL_CLIENTS : to;
  const ends = isRequest ? { 'lose-request': member, from: requester } : { 'lose-reply': member, to: requester };
  return { ...ends, ...request, nth: 1 };
}

/** The fault lasts whole seconds, and at least half a second beyond `end`. */
function coverRequest(entry: ScenarioFields, begin: number, end: number): TimedFault {
  const from = Math.floor(begin / 1e6) * 1e6;
  return timeFault(entry, from, from + Math.ceil((end - from) / SLACK + 0.5) * SLACK);
}
