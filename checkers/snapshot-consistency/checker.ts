import type { Conditions, SnapshotSpec, TransitSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { runMilestonesOf } from '../analysis/incarnations.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, unsupportedFindings } from '../core/findings.js';
import { formatBrokenAssumption } from '../core/preconditions.js';
import {
  createSnapshotContext,
  mayNotHaveJoined,
  type ObservedSnapshot,
  type SnapshotAnalysis,
  type SnapshotLink,
  type SnapshotNode,
  type SnapshotPart,
  transfersCrossingCut,
} from './analysis.js';
import { checkCollected, checkSnapshotTotal, readCollected } from './collected.js';
import { readSnapshots } from './read-snapshots.js';
import { checkRecordedStates, checkRecordTiming, checkSnapshotCompletes, checkSnapshotLinks } from './recorded.js';
import { checkSnapshotScript, SCRIPT_RULES } from './script.js';

/**
 * K. M. Chandy and L. Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems" (1985). The cut
 * of a node is the place of its `record` event among its own events; what it should have recorded is replayed from the
 * transfers that the relay saw and from the evidence of what was consumed when, never from what nodes say of debits
 * and credits. Which messages are white and which red (sent before or after the record: Lai and Yang 1987) follows from
 * where each node's record stands in its channels, so that a message costs nothing for each snapshot that is under way:
 * O(events + snapshots x channels).
 */
export const snapshotConsistency: Checker = {
  name: 'snapshot-consistency',
  says: 'every snapshot is a consistent cut: true states, the messages in flight, and all the money',
  rules: {
    ...safetyRules({
      cut: "no transfer is in a receiver's recorded state that was sent after its sender had recorded",
      state: 'a node records the balance that its transfers up to that moment make',
      channel: 'a channel is recorded with exactly the transfers that cross the cut, in order',
      closing: "the recording of a channel ends when its sender's marker comes, not before",
      marker: 'after recording and before its next transfer a node sends one marker on each channel',
      once: 'a node records its state once a snapshot, and each of its channels once',
      initiation: 'a snapshot is not older than the request to begin it',
      initiator: 'a node that is asked to begin records before it sends or takes another transfer',
      'first-marker': 'any other node records when its first marker comes, before another transfer',
      told: 'what a client is told of a snapshot is what was recorded',
      total: 'the states and channels of a snapshot hold all the money there is',
    }),
    ...livenessRules({ complete: 'a snapshot that was begun comes to an end' }),
    ...SCRIPT_RULES,
  },
  needs: { snapshots: 'a snapshot that came to its end' },
  check,
};

function check(history: History): Findings {
  const { snapshots, transit, name } = history.header.spec;
  if (snapshots === undefined || transit === undefined) {
    return unsupportedFindings(
      snapshotConsistency,
      `the spec of ${name} does not say which of its messages make a snapshot`,
    );
  }
  // Where no message between nodes was seen, what clients were told of a script must do.
  const findings = createFindings(history);
  const counts = history.kindOf('relay', 'send') < 0 ? checkSnapshotScript(history, findings) : undefined;
  return counts === undefined ? checkSnapshots(history, snapshots, transit) : findings.done({ ...counts });
}

function checkSnapshots(history: History, spec: SnapshotSpec, transit: TransitSpec): Findings {
  const analysis = readSnapshots(history, spec, transit);
  readCollected(analysis);
  const { nodes, snapshots, counts, broken } = analysis;
  const findings = createFindings(history);
  for (const snapshot of snapshots) checkSnapshot(analysis, snapshot, findings);
  if (broken.malformed < Infinity) {
    const why = `event ${broken.malformed} does not have the fields of its part of a snapshot`;
    findings.unjudged(RULES_NEEDING_RECORDS, 'unsupported', why);
  }
  const namesOf = (omits: (node: SnapshotNode) => boolean) =>
    nodes
      .filter(omits)
      .map(({ name }) => name)
      .join(', ');
  for (const [rules, event, names] of [
    [RULES_NEEDING_RECORDS, spec.record, namesOf(({ isSilent }) => isSilent)],
    [RULES_NEEDING_CHANNELS, spec.channel, namesOf(({ omitsChannels: hidesChannels }) => hidesChannels)],
  ] as const)
    if (names !== '') findings.unjudged(rules, 'unsupported', `${names} never reported the local event "${event}"`);
  if (counts.snapshots > 0 && counts.crossed === 0)
    findings.warn('no transfer was in flight across any cut: the recording of channels was not put to the test');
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

function checkSnapshot(analysis: SnapshotAnalysis, snapshot: ObservedSnapshot, findings: FindingsBuilder): void {
  const { counts, history } = analysis;
  const context = createSnapshotContext(analysis, snapshot, findings);
  const { members, links, isComplete, problems, unclear } = context;
  for (const part of snapshot.parts) if (part.record !== undefined) checkRecordTiming(context, part);
  checkSnapshotLinks(context);
  checkRecordedStates(context);
  checkCollected(context);
  if (!isComplete && !members.some((part) => mayHaveEnded(analysis, snapshot, part))) checkSnapshotCompletes(context);
  checkSnapshotTotal(context);
  for (const link of isComplete ? links : [])
    if (link.sent > link.consumed) counts.crossed += transfersCrossingCut(analysis, link).length;

  const { settled } = runMilestonesOf(history);
  const until = isComplete ? snapshot.last : settled < 0 ? history.length : settled;
  for (const { rule, summary, steps } of problems) {
    const brokenAssumption = findBrokenAssumption(analysis, rule, until) ?? unclear;
    if (brokenAssumption === undefined) findings.violation(rule, summary, ...steps);
    else findings.unjudged(rule, 'precondition', brokenAssumption);
  }
}

/** Whether a snapshot may be over at a node, or not be its business, although it does not say so. */
function mayHaveEnded(analysis: SnapshotAnalysis, { links }: ObservedSnapshot, part: SnapshotPart): boolean {
  const { node, record, rejectedAt: denied } = part;
  if (node.isSilent) return true;
  if (record === undefined) return mayNotHaveJoined(analysis, node);
  // Who has all markers, is asked, and has nothing to tell, is not done.
  const isWaiting = ({ from, to, markerArrival: came }: SnapshotLink) =>
    to === part && from !== part && (came < 0 || came > denied);
  return node.omitsChannels && links.some(isWaiting);
}

const CONTENT_RULES = ['cut', 'channel', 'total', 'complete'];

/**
 * What the algorithm takes for granted: links that neither lose nor repeat a message nor let one overtake another, and
 * nodes that live on. `harms`: the rules that may then be broken without any fault of the nodes; absent: all of them.
 */
const ASSUMPTIONS: readonly { condition: keyof Conditions; what: string; affects?: readonly string[] }[] = [
  { condition: 'loss', what: 'a message between nodes was lost', affects: [...CONTENT_RULES, 'closing'] },
  { condition: 'duplication', what: 'a message between nodes came twice' },
  { condition: 'reordering', what: 'a message overtook another one on its link', affects: CONTENT_RULES },
  { condition: 'crashes', what: 'a node ended its life' },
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
