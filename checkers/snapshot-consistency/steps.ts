import type { Conditions } from '../../src/history/fault-classes.js';
import type { History } from '../../src/history/history.js';
import type { Findings } from '../base/checker.js';
import { createFindings, type FindingsBuilder } from '../base/findings.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { formatBrokenAssumption } from '../evidence/faults/preconditions.js';
import {
  type ChannelState,
  createSnapshotContext,
  mayNotHaveJoined,
  type ObservedSnapshot,
  type SnapshotAnalysis,
  type SnapshotNode,
  type SnapshotPart,
  transfersCrossingCut,
} from './analysis.js';
import { checkCollected, checkSnapshotTotal, readCollected } from './collected.js';
import { checkSnapshotCompletes, isOvertaken } from './completion.js';
import { setAsideUncertainProblems } from './members.js';
import { readSnapshots } from './read-snapshots.js';
import { checkChannelStates, checkRecordedStates, checkRecordTiming } from './recorded.js';
import { mayBeInterrupted } from './self-started.js';
import { BUSY_CHANNELS, noteEmptyChannels } from './shown-totals.js';

/**
 * Checks every step of snapshots taken with the algorithm of Chandy and Lamport, "Distributed Snapshots: Determining Global
 * States of Distributed Systems" (1985). The spec must have the sections `snapshots` and `transit`.
 *
 * A node's cut is the position of its `record` event. The expected state is replayed from the transfers that the relay
 * saw and from when nodes consumed them, never from the debits and credits that nodes report.
 *
 * Whether a message was sent before or after the cut (white or red in Lai and Yang 1987) follows from the cut's
 * position in its channel. Concurrent snapshots therefore add no cost per message: O(events + snapshots x channels).
 */
export function checkSnapshotSteps(history: History): Findings {
  const spec = history.header.spec.snapshots!;
  const analysis = readSnapshots(history, spec, history.header.spec.transit!);
  readCollected(analysis);
  const { nodes, snapshots, counts, broken } = analysis;
  const findings = createFindings(history);
  for (const snapshot of snapshots) checkSnapshot(analysis, snapshot, findings);
  if (broken.malformed < Infinity) {
    const why = `event ${broken.malformed} lacks a valid snapshot name or channel sender`;
    findings.unjudged(RULES_NEEDING_RECORDS, 'unsupported', why);
  }
  const namesOf = (omits: (node: SnapshotNode) => boolean) =>
    nodes
      .filter(omits)
      .map(({ name }) => name)
      .join(', ');
  // A node has nothing to report in a run that shows no sign of a snapshot.
  const hasBegun = analysis.begin >= 0 || snapshots.length > 0 || nodes.some(({ isSilent }) => !isSilent);
  for (const [rules, event, names] of [
    [RULES_NEEDING_RECORDS, spec.record, namesOf(({ isSilent }) => isSilent && hasBegun)],
    [RULES_NEEDING_CHANNELS, spec.channel, namesOf(({ omitsChannels }) => omitsChannels)],
    [RULES_NEEDING_JOINS, spec.join, spec.join === undefined ? '' : namesOf(({ omitsJoin }) => omitsJoin)],
  ] as const)
    if (names !== '') findings.lacksEvent(rules, event!, `${names} never reported the local event "${event}"`);
  if (counts.snapshots === 0) findings.miss({ why: 'no snapshot was completed', settings: BUSY_CHANNELS });
  else if (counts.crossed === 0) noteEmptyChannels(findings);
  return findings.done({ ...counts });
}

const RULES_NEEDING_RECORDS = [
  'cut',
  'state',
  'channel',
  'closing',
  'once',
  'initiation',
  'initiator',
  'first-marker',
  'told',
];
const RULES_NEEDING_CHANNELS = ['channel', 'closing', 'once', 'told', 'complete'];
const RULES_NEEDING_JOINS = ['marker', 'complete'];

function checkSnapshot(analysis: SnapshotAnalysis, snapshot: ObservedSnapshot, findings: FindingsBuilder): void {
  const { counts, history } = analysis;
  const context = createSnapshotContext(analysis, snapshot, findings);
  const { members, channelStates, isComplete, problems, unclear } = context;
  const last = Math.max(snapshot.first, snapshot.last);
  if (!isComplete && mayBeInterrupted(history, last, isOvertaken(analysis, snapshot))) return;
  for (const part of snapshot.parts) if (part.record !== undefined) checkRecordTiming(context, part);
  checkChannelStates(context);
  checkRecordedStates(context);
  checkCollected(context);
  setAsideUncertainProblems(context);
  if (!isComplete && !members.some((part) => mayHaveEnded(analysis, snapshot, part))) checkSnapshotCompletes(context);
  // A node that does not report joining counts as a member, so a snapshot from before it joined never looks complete.
  const unplaced = members.find(({ node, record }) => node.omitsJoin && record === undefined)?.node;
  if (unplaced !== undefined && analysis.spec.join !== undefined)
    findings.lacksEvent(
      'total',
      analysis.spec.join,
      `${unplaced.name} never reported the local event "${analysis.spec.join}"`,
    );
  checkSnapshotTotal(context);
  for (const channelState of isComplete ? channelStates : [])
    if (channelState.sent > channelState.consumed)
      counts.crossed += transfersCrossingCut(analysis, channelState).length;

  const { settled } = runMilestonesOf(history);
  const until = isComplete ? snapshot.last : settled < 0 ? history.length : settled;
  for (const { rule, explain } of problems) {
    const brokenAssumption = findBrokenAssumption(analysis, rule, until) ?? unclear;
    if (brokenAssumption === undefined) findings.lazyViolation(rule, explain);
    else findings.unjudged(rule, 'precondition', brokenAssumption);
  }
}

/** Returns true if the node may have completed the snapshot without reporting it, or may not be a member. */
function mayHaveEnded(analysis: SnapshotAnalysis, { channelStates }: ObservedSnapshot, part: SnapshotPart): boolean {
  const { node, record, rejectedAt } = part;
  if (node.isSilent) return true;
  if (record === undefined) return mayNotHaveJoined(analysis, node);
  // A node that rejects a collect request after all its markers have arrived has provably not completed.
  const isWaiting = ({ from, to, markerArrival }: ChannelState) =>
    to === part && from !== part && (markerArrival < 0 || markerArrival > rejectedAt);
  return node.omitsChannels && channelStates.some(isWaiting);
}

const CONTENT_RULES = ['cut', 'channel', 'total', 'complete'];

/**
 * The algorithm assumes reliable FIFO channels and no crashes. `affects` lists the rules that correct nodes may violate
 * once the assumption is broken. If it is absent, that applies to all rules.
 */
const ASSUMPTIONS: readonly { condition: keyof Conditions; what: string; affects?: readonly string[] }[] = [
  { condition: 'loss', what: 'a message between nodes was lost', affects: [...CONTENT_RULES, 'closing'] },
  { condition: 'duplication', what: 'a message between nodes was delivered twice' },
  { condition: 'reordering', what: 'messages on one channel were reordered', affects: CONTENT_RULES },
  { condition: 'crashes', what: 'a node stopped' },
];

function findBrokenAssumption(
  { history: { header }, broken }: SnapshotAnalysis,
  rule: string,
  row: number,
): string | undefined {
  const brokenAssumption = ASSUMPTIONS.find(
    ({ condition, affects = [rule] }) =>
      broken[condition] <= row && !header.spec.tolerates[condition] && affects.includes(rule),
  );
  return brokenAssumption && formatBrokenAssumption(header, brokenAssumption.what, broken[brokenAssumption.condition]);
}
