import { formatAccount } from '../../../src/history/account-names.js';
import { type Explanation, type FindingsBuilder, step } from '../../base/findings.js';
import { type ReportedPosting, reportedPostingsOf } from '../../evidence/bank/postings.js';
import { hasMovedSince } from '../../evidence/bank/transfer-groups.js';
import { transferRequestsOf } from '../../evidence/bank/transfer-requests.js';
import { formatIncarnation, incarnationEndKindsOf, nodeAt } from '../../evidence/events/incarnations.js';
import { excludeIfPeersReport, nodesOmittingEvent } from '../../evidence/events/omitted-events.js';
import { hasCachedChanges, type ObservedDisks, WRITE_KINDS } from './disks.js';

/** The latest balance change of each account. */
type LatestChanges = Map<string, ReportedPosting>;

/** What an incarnation has done before it is ready. */
interface Recovery {
  /** The first message from a peer. The changes that it reports after that may not come from its disk. */
  firstDelivery?: number;
  /** A truncation of a log that discarded synced bytes, unless the incarnation went on to write. */
  truncation?: Explanation | undefined;
  hasWritten?: boolean;
}

/**
 * Returns a per-event check of recovery. Call it before `disks.step` for each event. Before it replies to `init`, a
 * restarted node reports every balance change that it recovers from disk.
 *
 * A built-in node logs a change before it applies it, so it must recover every change that precedes a synced write.
 * Other nodes may log only their votes, and learn again from their peers what was chosen. Such a node is accused only
 * if the history shows that the change was on its disk.
 */
export function createRecoveryCheck(findings: FindingsBuilder, disks: ObservedDisks, counts: { recovered: number }) {
  const { history } = findings;
  const ready = history.kindOf('run', 'ready');
  const deliver = history.kindOf('relay', 'deliver');
  const ends = incarnationEndKindsOf(history);
  /** The balance changes that each process reports. */
  const posted = history.processes.map((): ReportedPosting[] => []);
  /** For each node: the changes that precede a synced write, and those that it has read from disk. */
  const [beforeSync, recovered] = [0, 1].map(() => {
    const byNode = new Map<string, LatestChanges>();
    return (node: string) => byNode.getOrInsertComputed(node, (): LatestChanges => new Map());
  });
  for (const posting of reportedPostingsOf(history).all) posted[posting.process].push(posting);
  const recoveries = history.processes.map(({ life }): Recovery | undefined => (life > 1 ? {} : undefined));
  const { post } = history.header.spec.postings!;
  const silent = excludeIfPeersReport(history, post, nodesOmittingEvent(history, post));
  const wasAppliedBefore = (row: number) =>
    [...transferRequestsOf(history).values()].some(({ applied }) => applied !== undefined && applied < row);

  /** Runs when a restarted node is ready. It must have recovered every durable change, and none twice. */
  function checkRecoveredState(process: number, recovery: Recovery, row: number): void {
    counts.recovered++;
    const { participant } = history.processes[process];
    const name = formatIncarnation(history, process);
    if (silent.has(participant) && wasAppliedBefore(row))
      findings.unjudged(
        ['lost', 'again'],
        'unsupported',
        `${participant} does not report the changes that it recovers`,
      );
    const known: LatestChanges = new Map();
    const applied = new Map<string, ReportedPosting>();
    for (const posting of posted[process]) {
      if (posting.row > row) break;
      const { account, tx } = posting;
      const before = applied.get(`${account} ${tx}`);
      applied.set(`${account} ${tx}`, posting);
      known.set(account, posting);
      if (before === undefined) continue;
      return findings.lazyViolation('again', () => [
        `${name} applied ${tx} to account ${formatAccount(history, account)} twice while replaying its log.`,
        step(`${name} applies ${tx}`, before.row),
        step(`${name} applies ${tx} again`, posting.row),
      ]);
    }
    checkMissingChanges(process, recovery, known, row);
    // What it has read only from the cache, a power loss may still take.
    if (!hasCachedChanges(disks.diskOf(participant)))
      keepLatest(recovered(participant), posted[process], recovery.firstDelivery ?? row);
  }

  /**
   * `known` is what the node has recovered. A change that it lacks is lost if it was certainly on the disk, which takes one of
   * three proofs: the node is built in and synced after the change, it has truncated synced bytes, or an earlier incarnation read
   * the change from disk. A change does not count if its account has moved to another cluster since.
   */
  function checkMissingChanges(process: number, { truncation }: Recovery, known: LatestChanges, row: number): void {
    const { participant } = history.processes[process];
    const name = formatIncarnation(history, process);
    const disk = disks.diskOf(participant);
    const missingFrom = (found: LatestChanges, expected: LatestChanges, until: number) =>
      [...expected.values()].find(
        ({ tx, account, version }) =>
          version > (found.get(account)?.version ?? 0) && !hasMovedSince(history, tx, account, until),
      );
    const finishStep = ({ account }: ReportedPosting) =>
      step(
        `${name} finishes recovery with an older version of account ${formatAccount(history, account)}`,
        known.get(account)?.row,
        row,
      );
    const unsure = (why: string) => findings.unjudged('lost', 'ambiguous', why);

    const missing = missingFrom(known, beforeSync(participant), row);
    const isBuiltIn = disk.files.has(undefined);
    if (isBuiltIn) {
      if (missing === undefined) return;
      return findings.lazyViolation('lost', () => [
        `${name} did not recover ${missing.tx}, which it had applied and synced before the restart.`,
        step(`${participant} applies ${missing.tx}`, missing.row),
        step(`${participant} syncs its log`, disk.sync),
        finishStep(missing),
      ]);
    }
    if (missing !== undefined && truncation !== undefined) return findings.lazyViolation('lost', () => truncation);

    const forgotten = missingFrom(known, recovered(participant), row);
    const unsynced = [...disk.wasSynced].find(([, wasSynced]) => !wasSynced)?.[0];
    if (forgotten !== undefined && unsynced === undefined)
      return findings.lazyViolation('lost', () => [
        `${name} did not recover ${forgotten.tx}, although an earlier incarnation had read it from disk.`,
        step(`${formatIncarnation(history, forgotten.process)} recovers ${forgotten.tx}`, forgotten.row),
        finishStep(forgotten),
      ]);
    if (forgotten !== undefined)
      return unsure(`${name} did not recover ${forgotten.tx}, which may have been in the unsynced file ${unsynced}`);

    // A node that has not caught up by the end of the run may have needed what it did not recover.
    if (missing === undefined || hasSuccessor(process)) return;
    const final = keepLatest(new Map(), posted[process], history.length);
    const neverRelearned = missingFrom(final, beforeSync(participant), history.length);
    if (neverRelearned !== undefined)
      unsure(`${name} neither recovered nor relearned ${neverRelearned.tx}, which may not have been on its disk`);
  }

  function hasSuccessor(process: number): boolean {
    const { participant, life } = history.processes[process];
    return history.processes.some((other) => other.participant === participant && other.life > life);
  }

  /** Recovery may truncate a torn or unsynced tail of a log, but not synced data. */
  function onWrite(process: number, recovery: Recovery, row: number): void {
    const { path, syncedLength, sync, isWrittenInPlace } = disks.fileAt(row);
    const at = Number(history.body(row).at);
    if (history.kinds[history.kind[row]].k !== 'truncate') {
      if (disks.diskOf(nodeAt(history, row)).wasSynced.get(path)) recovery.hasWritten = true;
      if (recovery.hasWritten) recovery.truncation = undefined;
      return;
    }
    if (!(at < syncedLength)) return;
    const name = formatIncarnation(history, process);
    const truncation: Explanation = [
      `${name} truncated ${syncedLength - at} synced bytes from ${path ?? 'its log'} during recovery, losing the records in them.`,
      step(`${nodeAt(history, row)} syncs the first ${syncedLength} bytes of ${path ?? 'its log'}`, sync),
      step(`${name} truncates ${path ?? 'the log'} to ${at} bytes`, row),
    ];
    if (path === undefined) findings.lazyViolation('lost', () => truncation);
    // A node may empty an obsolete file, or move its records elsewhere.
    else if (at > 0 && !isWrittenInPlace && !recovery.hasWritten) recovery.truncation = truncation;
  }

  return (row: number): void => {
    const kind = history.kind[row];
    const process = history.process[row];
    const { participant } = history.processes[process];
    const recovery = recoveries[process];
    if (ends.has(kind)) keepLatest(beforeSync(participant), posted[process], disks.diskOf(participant).synced);
    else if (recovery === undefined) return;
    else if (kind === ready) {
      recoveries[process] = undefined;
      checkRecoveredState(process, recovery, row);
    } else if (kind === deliver) {
      if (history.processes[history.process[history.ref[row]]]?.role === 'node') recovery.firstDelivery ??= row;
    } else if (history.kinds[kind].v === 'disk' && WRITE_KINDS.has(history.kinds[kind].k))
      onWrite(process, recovery, row);
  };
}

/** Adds the changes that were reported up to the event `until`, unless a later version of their account is known. */
function keepLatest(latest: LatestChanges, postings: readonly ReportedPosting[], until: number): LatestChanges {
  for (const posting of postings) {
    if (posting.row > until) break;
    if (posting.version > (latest.get(posting.account)?.version ?? 0)) latest.set(posting.account, posting);
  }
  return latest;
}
