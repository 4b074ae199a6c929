import type { ConsensusSpec } from '../../../src/history/consensus-spec.js';
import type { History } from '../../../src/history/history.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import {
  createFindings,
  type Explanation,
  type FindingsBuilder,
  nameCause,
  step,
  unsupportedFindings,
} from '../../base/findings.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { firstStateLoss } from '../../evidence/faults/preconditions.js';
import { parseBallot, parseInstances, parseVotedValue } from '../../evidence/protocols/paxos-fields.js';
import { createArrivals } from './arrivals.js';
import { hasUnsyncedRename, type ObservedDisk, type ObservedDisks, observeDisks, relyOnWriteAfter } from './disks.js';
import { createRecoveryCheck } from './recovery.js';

/**
 * Checks write-ahead logging: a node must sync a vote or promise before sending it, and must recover it after a restart.
 * Only simulated runs record disk events. A process killed on a real machine keeps everything it wrote, synced or not, so
 * there is nothing to check there. O(events).
 */
export const durability: Checker = {
  name: 'durability',
  assumesStableStorage: true,
  says: 'a node syncs state before acknowledging it, and recovers all synced state exactly once after a restart',
  rules: safetyRules({
    unsafe: 'a node sends a vote or promise only after it is durable on disk',
    lost: 'a restarted node recovers every change that it had applied and synced',
    again: 'a restarted node replays each change in its log at most once',
  }),
  needs: { acknowledged: 'a vote or promise from a node whose disk events are recorded, as in simulation' },
  evidence: 'votes and promises follow the spec, and every node reports the changes that it recovers',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.consensus === undefined || spec.postings === undefined)
    return unsupportedFindings(durability, `the spec of ${spec.name} does not say which messages acknowledge a write`);
  const findings = createFindings(history);
  const counts = { acknowledged: 0, writes: 0, recovered: 0 };
  const disks = observeDisks(history, counts);
  const stepRecovery = createRecoveryCheck(findings, disks, counts);
  const stepAcknowledgment = createAcknowledgmentCheck(findings, disks, spec.consensus, counts);
  const stateLoss = firstStateLoss(history);
  const hasDiskEvents = history.kinds.some(({ v }) => v === 'disk');
  for (let row = 0; hasDiskEvents && row < (stateLoss?.row ?? history.length); row++) {
    if (history.process[row] < 0) continue;
    stepRecovery(row);
    disks.step(row);
    stepAcknowledgment(row);
  }
  if (stateLoss !== undefined) findings.unjudged(Object.keys(durability.rules), 'precondition', stateLoss.why);
  return findings.done(counts);
}

/**
 * Returns a per-event check that votes and promises are durable when they are sent. A node can only log a ballot or a
 * value after first receiving it, so some write after that delivery must be durable.
 */
function createAcknowledgmentCheck(
  findings: FindingsBuilder,
  disks: ObservedDisks,
  spec: ConsensusSpec,
  counts: { acknowledged: number },
) {
  const { history } = findings;
  const [send, deliver] = ['send', 'deliver'].map((k) => history.kindOf('relay', k));
  const [vote, promise] = [spec.messages.vote, spec.messages.promise].map(history.typeOf);
  const arrivals = createArrivals(history, spec);
  const needsSync = history.header.spec.tolerates.powerLoss !== false;
  const isSafe = (disk: ObservedDisk, since: number) =>
    relyOnWriteAfter(disk, since) || (!needsSync && hasUnsyncedChangeAfter(disk, since));

  return (row: number): void => {
    const kind = history.kind[row];
    const type = history.type[row];
    if (kind === deliver) arrivals.onDeliver(row);
    else if (kind === send) arrivals.onSend(row);
    if (kind !== send || type < 0 || (type !== vote && type !== promise)) return;
    const node = nodeAt(history, row);
    const body = history.body(row);
    const ballot = parseBallot(body.ballot);
    const instances = type === vote ? parseInstances(body.accepted) : [];
    if (ballot === undefined || instances === undefined)
      return findings.unjudged('unsafe', 'unsupported', `event ${row} has no valid ballot or slot list`);
    const arrivedRows =
      type === vote
        ? instances.map(([instance, { tx }]) => arrivals.ofValue(node, ballot, instance, parseVotedValue(tx)))
        : [arrivals.ofBallot(node, ballot)];
    const receivedRows = arrivedRows.filter(Number.isFinite);
    if (receivedRows.length < arrivedRows.length)
      findings.unjudged('unsafe', 'ambiguous', `${node} acknowledges something that it never received (event ${row})`);
    if (receivedRows.length === 0) return;
    counts.acknowledged++;
    const since = Math.max(...receivedRows);
    const disk = disks.diskOf(node);
    if (isSafe(disk, since)) return;
    const unreadable = arrivals.firstUnreadable(node);
    if (isSafe(disk, unreadable))
      return findings.unjudged('unsafe', 'unsupported', `${node} received an unreadable message (event ${unreadable})`);
    // A rename to a new name may be the rotation of a log whose records recovery finds under either name.
    const renamed = findUnsyncedRename(disk, since);
    if (renamed?.rename?.replaces === false) {
      const why = `${node} did not sync the folder after renaming ${renamed.rename.from} (event ${renamed.rename.row})`;
      return findings.unjudged('unsafe', 'ambiguous', `${why}, which is safe only if recovery also reads the old name`);
    }
    const [reply, request] = type === vote ? ['vote', 'proposal'] : ['promise', 'ballot'];
    findings.lazyViolation('unsafe', () => {
      const [cause, ...writeSteps] = explainUnsynced(node, disk, since);
      const to = history.participants[history.to[row]];
      return [
        nameCause(`${node} sent ${to} a ${reply} that was not durable, so a crash at that point would lose it.`, cause),
        step(`${node} receives the ${request}`, since),
        ...writeSteps,
        step(`${node} sends its ${reply} anyway`, row),
      ];
    });
  };
}

/** Without power loss, such a change survives a crash. */
function hasUnsyncedChangeAfter({ files, changes }: ObservedDisk, since: number): boolean {
  const pending = [changes, ...[...files.values()].map(({ unsynced }) => unsynced)];
  return pending.some((list) => list.length > 0 && list.at(-1)!.row > since);
}

/** Explains why nothing that a node wrote after the event `since` is durable. */
function explainUnsynced(node: string, disk: ObservedDisk, since: number): Explanation {
  const renamed = findUnsyncedRename(disk, since);
  if (renamed?.rename !== undefined)
    return [
      `${node} had not synced the folder after renaming ${renamed.rename.from} to ${renamed.path}`,
      step(`${node} writes and syncs ${renamed.rename.from}`, renamed.lastDurable, renamed.sync),
      step(`${node} renames it to ${renamed.path}, but no sync of the folder completes`, renamed.rename.row),
    ];
  const writesIn = (state: 'unsynced' | 'lost') => {
    const files = [...disk.files.values()].filter((file) => file[state].some(({ row }) => row > since));
    const rows = files.flatMap((file) => file[state].map(({ row }) => row).filter((row) => row > since));
    const paths = [...new Set(files.map(({ path }) => path ?? 'disk'))];
    return { rows, target: paths.slice(0, 3).join(' and ') };
  };
  const waiting = writesIn('unsynced');
  const failed = writesIn('lost');
  // An unsynced write to another file, such as a debug log, must not hide a failed sync.
  if (failed.rows.length > 0 && failed.target !== waiting.target)
    return [
      `the sync failed, and ${node} did not repeat the write`,
      step(`${node} writes to ${failed.target}, but the sync fails`, ...failed.rows),
    ];
  const unflushed = [...disk.files.values()].find(
    ({ emptySync = since, unsynced }) => emptySync > since && unsynced.some(({ row }) => row > emptySync),
  );
  if (unflushed?.path !== undefined)
    return [
      `${node} wrote the data only after the sync. Flush a buffered file before syncing it`,
      step(`${node} syncs the file before it has written the data`, unflushed.emptySync),
      step(`${node} writes the data, but no further sync completes`, ...unflushed.unsynced.map(({ row }) => row)),
    ];
  if (waiting.rows.length > 0)
    return [
      'the write had not been synced',
      step(`${node} writes to ${waiting.target}, but no sync completes`, ...waiting.rows),
    ];
  return [`${node} did not write it to disk`, step(`${node} writes nothing to disk`)];
}

/** Finds a new file that has a durable write after the event `since`, but whose rename a crash would undo. */
function findUnsyncedRename({ undecided }: ObservedDisk, since: number) {
  return [...undecided].findLast((file) => file.lastDurable > since && hasUnsyncedRename(file));
}
