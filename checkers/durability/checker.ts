import type { ConsensusSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { formatIncarnation, incarnationEndKindsOf, nodeAt } from '../analysis/incarnations.js';
import { excludeIfPeersReport, nodesOmittingEvent } from '../analysis/omitted-events.js';
import { ownershipTimelineOf } from '../analysis/ownership.js';
import { parseBallot, parseInstances } from '../analysis/paxos-fields.js';
import { type ReportedPosting, reportedPostingsOf } from '../analysis/postings.js';
import { transferRequestsOf } from '../analysis/transfer-requests.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings } from '../core/findings.js';
import { firstStateLoss } from '../core/preconditions.js';
import { createArrivals } from './arrivals.js';

/**
 * Checks write-ahead logging: a node must sync a vote or promise before sending it, and must recover it after a restart.
 * Only simulated runs record disk events. A process killed on a real machine keeps everything it wrote, synced or not, so
 * there is nothing to check there. O(events).
 */
export const durability: Checker = {
  name: 'durability',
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
  const disks = createDisks(history, counts);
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
  disks: Disks,
  spec: ConsensusSpec,
  counts: { acknowledged: number },
) {
  const { history } = findings;
  const [send, deliver] = ['send', 'deliver'].map((k) => history.kindOf('relay', k));
  const [vote, promise] = [spec.messages.vote, spec.messages.promise].map(history.typeOf);
  const arrivals = createArrivals(history, spec);

  return (row: number): void => {
    const [kind, type] = [history.kind[row], history.type[row]];
    if (kind === deliver) arrivals.onDeliver(row);
    if (kind !== send || type < 0 || (type !== vote && type !== promise)) return;
    const node = nodeAt(history, row);
    const body = history.body(row);
    const [ballot, instances] = [parseBallot(body.ballot), type === vote ? parseInstances(body.accepted) : []];
    if (ballot === undefined || instances === undefined)
      return findings.unjudged('unsafe', 'unsupported', `event ${row} has no valid ballot or slot list`);
    const arrivedRows =
      type === vote
        ? instances.map(([instance]) => arrivals.ofValue(node, ballot, instance))
        : [arrivals.ofBallot(node, ballot)];
    const receivedRows = arrivedRows.filter(Number.isFinite);
    if (receivedRows.length < arrivedRows.length)
      findings.unjudged('unsafe', 'ambiguous', `${node} acknowledges something that it never received (event ${row})`);
    if (receivedRows.length === 0) return;
    counts.acknowledged++;
    const since = Math.max(...receivedRows);
    const { lastDurable } = disks.diskOf(node);
    if (lastDurable > since) return;
    const unreadable = arrivals.firstUnreadable(node);
    if (lastDurable > unreadable)
      return findings.unjudged('unsafe', 'unsupported', `${node} received an unreadable message (event ${unreadable})`);
    const [reply, request] = type === vote ? ['vote', 'proposal'] : ['promise', 'ballot'];
    findings.lazyViolation('unsafe', () => {
      const { cause, writeStep } = explainUnsynced(node, disks.diskOf(node), since);
      const to = history.participants[history.to[row]];
      return [
        `${node} sent ${to} a ${reply} that was not durable, so a crash at that point would lose it. Cause: ${cause}.`,
        step(`${node} receives the ${request}`, since),
        writeStep,
        step(`${node} sends its ${reply} anyway`, row),
      ];
    });
  };
}

/** Explains why nothing that a node wrote after the event `since` is durable. */
function explainUnsynced(node: string, { unsynced, lost }: Disk, since: number) {
  const [waiting, failed] = [unsynced, lost].map((writes) => writes.map(({ row }) => row).filter((row) => row > since));
  if (waiting.length > 0)
    return {
      cause: 'the write had not been synced',
      writeStep: step(`${node} writes to disk, but no sync completes`, ...waiting),
    };
  if (failed.length > 0)
    return {
      cause: `the sync failed, and ${node} did not repeat the write`,
      writeStep: step(`${node} writes to disk, but the sync fails`, ...failed),
    };
  return { cause: `${node} did not write it to disk`, writeStep: step(`${node} writes nothing to disk`) };
}

/**
 * Returns a per-event check of recovery. Before it replies to `init`, a restarted node reports every balance change that it
 * recovers from disk. Any change that it reported before a synced write must be among them, because the log up to that
 * write, or the checkpoint that replaced it, contains the change. Call this check before `disks.step` for each event.
 */
function createRecoveryCheck(findings: FindingsBuilder, disks: Disks, counts: { recovered: number }) {
  const { history } = findings;
  const [ready, truncate] = [history.kindOf('run', 'ready'), history.kindOf('disk', 'truncate')];
  const ends = incarnationEndKindsOf(history);
  /** The balance changes that each process reports. */
  const posted = history.processes.map((): ReportedPosting[] => []);
  for (const posting of reportedPostingsOf(history).all) posted[posting.process].push(posting);
  /** For each node and account: the latest change that the node's log must contain. */
  const durable = new Map<string, Map<string, ReportedPosting>>();
  const isReady = new Set<number>();
  const { post } = history.header.spec.postings!;
  const silent = excludeIfPeersReport(history, post, nodesOmittingEvent(history, post));
  const wasAppliedBefore = (row: number) =>
    [...transferRequestsOf(history).values()].some(({ applied }) => applied !== undefined && applied < row);

  /** Runs when a restarted node is ready. It must have recovered every durable change, and none twice. */
  function checkRecoveredState(process: number, row: number): void {
    counts.recovered++;
    const { participant } = history.processes[process];
    const name = formatIncarnation(history, process);
    if (silent.has(participant) && wasAppliedBefore(row))
      findings.unjudged(
        ['lost', 'again'],
        'unsupported',
        `${participant} does not report the changes that it recovers`,
      );
    const known = new Map<string, ReportedPosting>();
    for (const posting of posted[process]) {
      if (posting.row > row) break;
      const { account, tx } = posting;
      const before = known.get(`${account} ${tx}`);
      known.set(`${account} ${tx}`, posting).set(account, posting);
      if (before === undefined) continue;
      return findings.lazyViolation('again', () => [
        `${name} applied ${tx} to account ${account} twice while replaying its log.`,
        step(`${name} applies ${tx}`, before.row),
        step(`${name} applies ${tx} again`, posting.row),
      ]);
    }
    for (const [account, { tx, version, row: at }] of durable.get(participant) ?? []) {
      const found = known.get(account);
      const hasMoved = ownershipTimelineOf(history)
        .movesOf(account)
        .some((move) => move.row > at && move.row < row);
      if (hasMoved || !(version > (found?.version ?? 0))) continue;
      return findings.lazyViolation('lost', () => [
        `${name} did not recover ${tx}, which it had applied and synced before the restart.`,
        step(`${participant} applies ${tx}`, at),
        step(`${participant} syncs its log`, disks.diskOf(participant).sync),
        step(`${name} finishes recovery with an older version of account ${account}`, found?.row, row),
      ]);
    }
  }

  /** Recovery may truncate a torn or unsynced tail of the log, but not synced data. */
  function checkTruncation(process: number, row: number): void {
    const { syncedLength, sync } = disks.diskOf(history.processes[process].participant);
    const at = Number(history.body(row).at);
    if (!(at < syncedLength)) return;
    const name = formatIncarnation(history, process);
    findings.lazyViolation('lost', () => [
      `${name} truncated ${syncedLength - at} synced bytes from its log during recovery, losing the records in them.`,
      step(`${history.processes[process].participant} syncs the first ${syncedLength} bytes of its log`, sync),
      step(`${name} truncates the log to ${at} bytes`, row),
    ]);
  }

  return (row: number): void => {
    const [kind, process] = [history.kind[row], history.process[row]];
    const { participant, life } = history.processes[process];
    if (ends.has(kind)) {
      const expected = getOrCreate(durable, participant, () => new Map());
      for (const posting of posted[process]) {
        if (posting.row > disks.diskOf(participant).synced) break;
        if (posting.version > (expected.get(posting.account)?.version ?? 0)) expected.set(posting.account, posting);
      }
    } else if (life > 1 && kind === ready) {
      isReady.add(process);
      checkRecoveredState(process, row);
    } else if (life > 1 && kind === truncate && !isReady.has(process)) checkTruncation(process, row);
  };
}

/** A write to the log file: the file's length afterwards, and the length of the prefix that it left unchanged. */
interface Write {
  row: number;
  length: number;
  preserved: number;
}

/** The state of a node's disk, across all its incarnations. */
interface Disk {
  /** Writes that no sync has covered yet. */
  unsynced: Write[];
  /** Writes that were lost to a failed sync, except those whose data was later truncated or replaced. */
  lost: Write[];
  /** The last write that is durable, because it was synced or survived a crash. */
  lastDurable: number;
  /** The last synced write, and the sync event that covered it. */
  synced: number;
  sync?: number;
  /** The length of the file prefix that contains only synced data. */
  syncedLength: number;
}

type Disks = ReturnType<typeof createDisks>;

/** Tracks every node's disk. Call `step` with each event that belongs to a process. */
function createDisks(history: History, counts: { writes: number }) {
  const disks = new Map<string, Disk>();
  const kinds = history.kinds.map(({ v, k }) => (v === 'disk' ? k : ''));
  const ends = incarnationEndKindsOf(history);
  const diskOf = (node: string): Disk =>
    getOrCreate(disks, node, () => ({
      unsynced: [],
      lost: [],
      lastDurable: Number.NEGATIVE_INFINITY,
      synced: Number.NEGATIVE_INFINITY,
      syncedLength: 0,
    }));

  function write(disk: Disk, row: number, length: number, preserved: number): void {
    counts.writes++;
    disk.unsynced.push({ row, length, preserved });
    disk.syncedLength = Math.min(disk.syncedLength, preserved);
    disk.lost = disk.lost.filter((write) => write.preserved < preserved);
  }

  function step(row: number): void {
    const kind = kinds[history.kind[row]];
    const isIncarnationEnd = ends.has(history.kind[row]);
    if (kind === '' && !isIncarnationEnd) return;
    const disk = diskOf(nodeAt(history, row));
    if (isIncarnationEnd) {
      // Find the last write that the next incarnation can recover. Appends are lost if their sync failed, but a file
      // replacement is not, because the file system's journal records it.
      const replaced = disk.lost.findLast(({ row }) => kinds[history.kind[row]] === 'replace');
      disk.lastDurable = disk.unsynced.at(-1)?.row ?? Math.max(disk.lastDurable, replaced?.row ?? disk.lastDurable);
      disk.unsynced = [];
      return;
    }
    const body = history.body(row);
    const [at, bytes, writes] = [Number(body.at), Number(body.bytes), Number(body.writes)];
    if (kind === 'append') write(disk, row, at + bytes, at);
    else if (kind === 'truncate') write(disk, row, at, at);
    else if (kind === 'replace') write(disk, row, bytes, 0);
    else if (kind === 'lost') disk.unsynced.splice(-writes);
    else if (kind === 'sync') {
      const last = disk.unsynced.splice(0, writes).at(-1);
      if (last === undefined) return;
      disk.lastDurable = disk.synced = last.row;
      disk.sync = row;
      disk.syncedLength = Math.min(last.length, ...[...disk.lost, ...disk.unsynced].map((write) => write.preserved));
    }
    // A failed sync discards its writes only if the event has a `lost` field. Releases that did not record that field
    // kept the writes pending, so a later sync could still make them durable.
    else if (kind === 'failed' && body.lost !== undefined) disk.lost.push(...disk.unsynced.splice(0, writes));
  }

  return { diskOf, step };
}
