import type { History } from '../../src/history/history.js';
import { nameCause, step } from '../base/findings.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { NOT_SETTLED } from '../evidence/faults/preconditions.js';
import { hasOutlastedSettleLimit, warnStillActive } from '../evidence/members/member-order.js';
import type { ObservedSnapshot, SnapshotAnalysis, SnapshotContext } from './analysis.js';

const isFullyRecorded = ({ parts }: ObservedSnapshot) => parts.every(({ completedAt }) => completedAt >= 0);

/** Whether another snapshot has begun and completed since the last event of this one. */
export function isOvertaken({ snapshots }: SnapshotAnalysis, { last }: ObservedSnapshot): boolean {
  return snapshots.some((other) => other.first > last && isFullyRecorded(other));
}

/** Describes an incomplete snapshot whose last event is `row`, if the run has waited for it as long as it may. */
export function describeOverdueSnapshot(history: History, title: string, row: number): string | undefined {
  if (!hasOutlastedSettleLimit(history, row)) return undefined;
  return `${title} made no progress for all of limits.settle, while members stayed active. If it may take so long, raise limits.settle`;
}

/** Rule `complete`: a snapshot that began must be complete by the time the system settles. */
export function checkSnapshotCompletes({
  analysis,
  snapshot,
  members,
  channelStates,
  findings,
  problems,
  report,
}: SnapshotContext): void {
  const { name, parts, begun, first } = snapshot;
  // A user's system may know the snapshot that a client requested by another name, or merge it with one in progress.
  const mustHaveBegun = snapshot.isAccepted && !analysis.isOwn;
  if (parts.every(({ record }) => record === undefined) && !mustHaveBegun) return;
  const { settled } = runMilestonesOf(analysis.history);
  if (settled < 0) {
    const why = `snapshot ${name} did not complete, and ${NOT_SETTLED}`;
    return findings.unjudged('complete', 'incomplete-history', why);
  }
  const warning = warnStillActive(analysis.history, settled, `snapshot ${name} was incomplete`);
  if (warning !== undefined) {
    const overdue = describeOverdueSnapshot(analysis.history, `snapshot ${name}`, Math.max(first, snapshot.last));
    if (overdue !== undefined) return findings.unjudged('complete', 'incomplete-history', overdue, 'unfinished');
    return isOvertaken(analysis, snapshot)
      ? findings.unjudged('complete', 'incomplete-history', warning, 'unfinished')
      : findings.qualify(warning);
  }
  // A marker violation already explains why a channel's recording never ended.
  if (problems.some(({ rule }) => rule === 'marker')) return;
  // A node may leave messages waiting until a client commands it to consume them.
  const waiting = snapshot.channelStates.find(
    ({ marker, markerArrival, to }) => analysis.delivered[marker] === 1 && markerArrival < 0 && to.node.defersMessages,
  );
  if (waiting !== undefined) {
    const { from, to } = waiting.channel;
    const why = `${from.name}'s marker for snapshot ${name} is waiting at ${to.name}, which got no command to consume it`;
    return findings.unjudged('complete', 'precondition', why);
  }
  const unsure = analysis.history.header.config.manual === true && members.find(({ node }) => !node.isExact);
  if (unsure) {
    const why = `${unsure.node.name} does not report which messages it has consumed, so a marker for snapshot ${name} may still be waiting`;
    return findings.unjudged('complete', 'ambiguous', why);
  }
  const idle = members.find(({ record }) => record === undefined);
  const unclosed = channelStates.filter(({ closed }) => closed < 0);
  // Once the marker has arrived, only a refusal to return the snapshot shows that the node is still recording.
  const open = unclosed.find(({ markerArrival, to }) => markerArrival < 0 || markerArrival < to.rejectedAt);
  if (idle === undefined && open === undefined) {
    const { from, to, markerArrival } = unclosed[0];
    const why = `an event is missing: ${to.node.name} received ${from.node.name}'s marker for snapshot ${name} (event ${markerArrival}), but did not report the "${analysis.spec.channel}" event for it`;
    return findings.unjudged(['channel', 'total', 'complete'], 'bad-evidence', why);
  }
  const missing =
    idle !== undefined
      ? `${idle.node.name} never recorded its state`
      : `${open!.to.node.name} never finished recording the channel from ${open!.from.node.name}`;
  const summary = nameCause(`snapshot ${name} began but never completed.`, missing);
  report(
    'complete',
    summary,
    step(`snapshot ${name} begins`, begun < 0 ? first : begun),
    step('the system settles', settled),
  );
}
