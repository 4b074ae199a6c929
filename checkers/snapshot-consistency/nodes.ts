import type { History } from '../../src/history/history.js';
import type { Findings } from '../base/checker.js';
import { createFindings } from '../base/findings.js';
import type { UnknownReason } from '../base/verdict.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import { listMarkers, snapshotNamesOf } from './names.js';
import { readReportedSnapshots, readReturnedSnapshots } from './shown-snapshots.js';
import { checkShownTotals } from './shown-totals.js';

/** The rules that a correct node seems to violate if it reuses names, or reports each message of a channel on its own. */
const STYLE_RULES = ['closing', 'once'];
const LACK_OF_EVIDENCE: readonly UnknownReason[] = ['ambiguous', 'bad-evidence'];

/**
 * Checks the snapshots of a user's nodes. `checkSteps` checks every step of the algorithm, which takes one event for each
 * recording. If the nodes report in another way, or use another algorithm, the totals and the cuts decide, as they do for members.
 */
export function checkNodeSnapshots(history: History, checkSteps: () => Findings): Findings {
  const returned = readReturnedSnapshots(history);
  const { record, channel = '' } = history.header.spec.snapshots!;
  if (returned.length > 0) return checkShownTotals(history, returned);
  if (record === undefined) return explainMissingReply(history);
  const checkTotals = () => checkShownTotals(history, readReportedSnapshots(history));
  // Without any channel event, a wrong total may only mean that the nodes do not report them.
  if (history.kindOf('node', channel) < 0) return checkSteps();
  if (!showsSteps(history)) return checkTotals();
  const steps = checkSteps();
  const { violations, unjudged = [] } = steps;
  if (violations.some(({ rule }) => STYLE_RULES.includes(rule))) {
    const totals = checkTotals();
    return totals.violations.length > 0 ? steps : totals;
  }
  if (violations.length > 0 || !unjudged.some(({ reason }) => LACK_OF_EVIDENCE.includes(reason))) return steps;
  const totals = checkTotals();
  return totals.violations.length > 0 || !totals.unjudged?.length ? totals : steps;
}

function explainMissingReply(history: History): Findings {
  const findings = createFindings(history);
  const { begin } = history.header.spec.snapshots!;
  const why = `no reply to "${begin}" had "balances" and "channels", and the section "snapshots" names no events`;
  findings.unjudged('total', 'vacuous', why);
  return findings.done({ snapshots: 0 });
}

function showsSteps(history: History): boolean {
  const { snapshots, tolerates } = history.header.spec;
  // The algorithm needs reliable FIFO channels, so a system that does without them has steps of its own.
  if (snapshots!.marker === undefined || tolerates.loss || tolerates.reordering) return false;
  const [records, channels] = [snapshots!.record, snapshots!.channel].map((kind) => rowsOfKind(history, 'node', kind));
  const markers = new Set(listMarkers(history));
  const arrived = new Set(rowsOfKind(history, 'relay', 'deliver').map((row) => history.ref[row]));
  const isOwn = (row: number, field: string) =>
    [undefined, nodeAt(history, row)].includes(history.body(row)[field] as string);
  return (
    !snapshotNamesOf(history).isAmbiguous &&
    channels.length === [...markers].filter((row) => arrived.has(row)).length &&
    records.every((row) => isOwn(row, 'account')) &&
    channels.every((row) => isOwn(row, 'to') && 'from' in history.body(row))
  );
}
