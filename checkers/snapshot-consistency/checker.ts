import type { Conditions, TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { listAllMembers } from '../../src/history/member-lists.js';
import type { SnapshotSpec } from '../../src/history/snapshot-spec.js';
import { traitsOf } from '../../src/history/traits.js';
import { type Checker, type Findings, livenessRules, safetyRules, type TimeBudget } from '../base/checker.js';
import { createFindings, type FindingsBuilder, unsupportedFindings } from '../base/findings.js';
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
import { areReadsSnapshots, checkBankReads } from './bank-reads.js';
import { checkCollected, checkSnapshotTotal, readCollected } from './collected.js';
import { checkSnapshotCompletes, isOvertaken } from './completion.js';
import { checkMemberSnapshots, setAsideUncertainProblems } from './members.js';
import { checkNodeSnapshots } from './nodes.js';
import { readSnapshots } from './read-snapshots.js';
import { checkChannelStates, checkRecordedStates, checkRecordTiming } from './recorded.js';
import { checkSnapshotScript, SCRIPT_RULES } from './script.js';
import { mayBeInterrupted } from './self-started.js';
import { BUSY_CHANNELS, noteEmptyChannels } from './shown-totals.js';

/**
 * Checks snapshots taken with the algorithm of Chandy and Lamport, "Distributed Snapshots: Determining Global States of
 * Distributed Systems" (1985).
 *
 * A node's cut is the position of its `record` event. The expected state is replayed from the transfers that the relay
 * saw and from when nodes consumed them, never from the debits and credits that nodes report.
 *
 * Whether a message was sent before or after the cut (white or red in Lai and Yang 1987) follows from the cut's
 * position in its channel. Concurrent snapshots therefore add no cost per message: O(events + snapshots x channels).
 */
export const snapshotConsistency: Checker = {
  name: 'snapshot-consistency',
  says: 'every snapshot is a consistent cut with correct states, exactly the messages in flight, and all the money',
  rules: {
    ...safetyRules({
      cut: "a receiver's recorded state contains no transfer that was sent after the sender recorded",
      state: 'a node records the balance that results from its transfers up to that moment',
      channel: "a channel's recording contains exactly the transfers that cross the cut, in order",
      closing: "a node stops recording a channel only after the sender's marker arrives",
      marker: 'after recording its state, a node sends exactly one marker on each channel before any further transfer',
      once: 'a node records its state and each incoming channel only once per snapshot',
      initiation: 'no node records its state before a client requests the snapshot',
      initiator: 'the node that is asked to begin records its state before it sends or consumes another transfer',
      'first-marker':
        'every other node records its state when its first marker arrives, before it sends or consumes another transfer',
      told: 'the snapshot that a node returns to a client matches what the node recorded',
      total: 'the states and channels of a snapshot add up to the initial total',
      'torn-read':
        'in a bank without snapshot messages, a read of all accounts shows them at one point between transfers',
    }),
    ...livenessRules({ complete: 'every snapshot that begins eventually completes' }),
    ...SCRIPT_RULES,
  },
  needs: { snapshots: 'a completed snapshot' },
  check,
};

function check(history: History, _options: unknown, timeLimit?: TimeBudget): Findings {
  if (areReadsSnapshots(history.header)) return checkBankReads(history, timeLimit);
  const { snapshots, transit, name } = history.header.spec;
  if (snapshots === undefined || transit === undefined) {
    return unsupportedFindings(snapshotConsistency, `the spec of ${name} does not define snapshot messages`);
  }
  if (listAllMembers(history.header).length > 0)
    return checkMemberSnapshots(history, () => checkSnapshots(history, snapshots, transit));
  if (!traitsOf(history.header.spec).prescribesProtocol && history.kindOf('relay', 'send') >= 0)
    return checkNodeSnapshots(history, () => checkSnapshots(history, snapshots, transit));
  // Without message events, as in an assignment output, only the results of a script's commands can be checked.
  const findings = createFindings(history);
  const counts = history.kindOf('relay', 'send') < 0 ? checkSnapshotScript(history, findings) : undefined;
  if (counts === undefined) return checkSnapshots(history, snapshots, transit);
  // A script that lacks a snapshot reports for itself whether that leaves it unchecked.
  return { ...findings.done({ ...counts }), needs: { commands: 'a script command' } };
}

function checkSnapshots(history: History, spec: SnapshotSpec, transit: TransitSpec): Findings {
  const analysis = readSnapshots(history, spec, transit);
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
