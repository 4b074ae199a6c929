/**
 * Chooses between two checks of the snapshots of a user's nodes:
 *
 *     the steps    each marker and recording follows Chandy-Lamport; this needs one event for each recording
 *     the totals   each snapshot holds all the money, and is a consistent cut with what is in flight across it, whatever the algorithm
 *
 * The steps are preferred, because they show where a bug is. But they depend on how a node reports. Suppose that n1 reports the
 * channel from n2 in two events, one for each transfer in it. That seems to violate the rule `once`, although the snapshot is right.
 * So the totals decide if the events have another form, and if snapshots are returned in replies.
 */

import type { History } from '../../src/history/history.js';
import type { Findings } from '../base/checker.js';
import { createFindings } from '../base/findings.js';
import type { UnknownReason } from '../base/verdict.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import { listMarkers, snapshotNamesOf } from './names.js';
import { readReportedSnapshots, readReturnedSnapshots } from './shown-snapshots.js';
import { checkShownTotals } from './shown-totals.js';

/** The rules that a correct node seems to violate if it reuses snapshot names, or reports each message of a channel on its own. */
const STYLE_RULES = ['closing', 'once'];
const LACK_OF_EVIDENCE: readonly UnknownReason[] = ['ambiguous', 'bad-evidence'];

export function checkNodeSnapshots(history: History, checkSteps: () => Findings): Findings {
  const returned = readReturnedSnapshots(history);
  // `record` and `channel` are the kinds of event in which a node reports its state and an incoming channel.
  const { record, channel, marker } = history.header.spec.snapshots!;
  if (returned.length > 0) return checkShownTotals(history, returned);
  if (record === undefined) return explainMissingReply(history);
  const checkTotals = () => checkShownTotals(history, readReportedSnapshots(history));
  if (channel === undefined) return checkTotals();
  if (history.kindOf('node', channel) < 0) {
    // Without any channel event, a wrong total may only mean that the nodes do not report them.
    const totals = marker === undefined ? checkTotals() : undefined;
    const isDecided = totals?.counts.snapshots && !totals.violations.some(({ rule }) => rule === 'total');
    return isDecided ? totals : checkSteps();
  }
  if (!showsSteps(history)) return checkTotals();
  return confirmByTotals(checkSteps(), checkTotals);
}

/** Returns the findings about the steps, unless those are doubtful and the totals decide. */
function confirmByTotals(steps: Findings, checkTotals: () => Findings): Findings {
  const { violations, unjudged = [] } = steps;

  // Such a violation stands only if the totals show one too.
  const mayBeStyle = violations.some(({ rule }) => STYLE_RULES.includes(rule));
  if (mayBeStyle) {
    const totals = checkTotals();
    return totals.violations.length > 0 ? steps : totals;
  }
  if (violations.length > 0) return steps;

  // If the events left a rule about the steps unchecked, the totals may still give a verdict.
  const lacksEvidence = unjudged.some(({ reason }) => LACK_OF_EVIDENCE.includes(reason));
  if (!lacksEvidence) return steps;
  const totals = checkTotals();
  const doTotalsDecide = totals.violations.length > 0 || !totals.unjudged?.length;
  return doTotalsDecide ? totals : steps;
}

function explainMissingReply(history: History): Findings {
  const findings = createFindings(history);
  const { begin } = history.header.spec.snapshots!;
  const why = `no reply to "${begin}" had "balances" and "channels", and the section "snapshots" names no events`;
  findings.unjudged('total', 'vacuous', why);
  return findings.done({ snapshots: 0 });
}

/** Whether the nodes seem to run Chandy-Lamport, and report each recording in an event of its own. */
function showsSteps(history: History): boolean {
  const { snapshots, tolerates } = history.header.spec;
  // The algorithm needs reliable FIFO channels, so a system that does without them has steps of its own.
  if (snapshots!.marker === undefined || tolerates.loss || tolerates.reordering) return false;
  const [records, channels] = [snapshots!.record, snapshots!.channel].map((kind) => rowsOfKind(history, 'node', kind));
  const markers = new Set(listMarkers(history));
  const arrived = new Set(rowsOfKind(history, 'relay', 'deliver').map((row) => history.ref[row]));
  /** Whether the field is absent, or names the node that reports the event. */
  const isAboutReporter = (row: number, field: string) =>
    [undefined, nodeAt(history, row)].includes(history.body(row)[field] as string);
  if (snapshotNamesOf(history).isAmbiguous) return false;
  // Each marker that arrives closes one channel, which its receiver then reports.
  const arrivedMarkers = [...markers].filter((row) => arrived.has(row));
  if (channels.length !== arrivedMarkers.length) return false;
  return (
    records.every((row) => isAboutReporter(row, 'account')) &&
    channels.every((row) => isAboutReporter(row, 'to') && 'from' in history.body(row))
  );
}
