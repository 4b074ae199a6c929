import type { ConsensusSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { formatIncarnation, incarnationEndKindsOf, nodeAt } from '../analysis/incarnations.js';
import { ownershipTimelineOf } from '../analysis/ownership.js';
import { parseBallot, parseInstances } from '../analysis/paxos-fields.js';
import { type ReportedPosting, reportedPostingsOf } from '../analysis/postings.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings } from '../core/findings.js';
import { firstStateLoss } from '../core/preconditions.js';

/**
 * Append, sync, acknowledge: what a node says that it remembers is on its disk by then, and its next life finds it there.
 * The recorder sees the disks of simulated nodes; a process that is killed on a real machine loses nothing that it has
 * written, so that nothing can be judged there. O(events).
 */
export const durability: Checker = {
  name: 'durability',
  says: 'what a node has acknowledged is synced, and its next life finds all that was synced, once',
  rules: safetyRules({
    unsafe: 'a node votes and promises only when that is safe on its disk',
    lost: 'a new life knows all that had been carried out and synced before it',
    again: 'a new life carries out nothing twice that it reads from its disk',
  }),
  needs: { acknowledged: 'a vote or a promise of a node whose disk the recorder sees, as in simulation' },
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.consensus === undefined || spec.postings === undefined)
    return unsupportedFindings(
      durability,
      `the spec of ${spec.name} does not say which of its messages acknowledge a write`,
    );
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
 * Votes and promises, each of which says that something is on the disk. It was written after the node had first heard of
 * it, so that a write after that has to be safe.
 */
function createAcknowledgmentCheck(
  findings: FindingsBuilder,
  disks: Disks,
  { messages }: ConsensusSpec,
  counts: { acknowledged: number },
) {
  const { history } = findings;
  const [send, deliver] = ['send', 'deliver'].map((k) => history.kindOf('relay', k));
  const [vote, promise] = [messages.vote, messages.promise].map(history.typeOf);
  const proposals = messages.propose.map(history.typeOf);
  /** By node and what it is about: the row at which the node first heard of it. */
  const firstReceived = new Map<string, number>();

  /** What a message is about: its ballot and, where it has any, the instances. */
  function topicsOf(row: number, list: string): string[] {
    const body = history.body(row);
    const ballot = parseBallot(body.ballot);
    const instances = parseInstances(body[list]) ?? [];
    return ballot === undefined ? [] : [ballot.key, ...instances.map(([{ key }]) => `${ballot.key} ${key}`)];
  }

  return (row: number): void => {
    const [kind, type] = [history.kind[row], history.type[row]];
    const node = nodeAt(history, row);
    if (kind === deliver) {
      const sent = history.ref[row];
      for (const topic of topicsOf(sent, proposals.includes(history.type[sent]) ? 'entries' : ''))
        getOrCreate(firstReceived, `${node} ${topic}`, () => row);
    }
    if (kind !== send || (type !== vote && type !== promise)) return;
    const [ballot, ...instances] = topicsOf(row, type === vote ? 'accepted' : '');
    const receivedRows = (type === vote ? instances : [ballot]).flatMap(
      (topic) => firstReceived.get(`${node} ${topic}`) ?? [],
    );
    if (receivedRows.length === 0) return;
    counts.acknowledged++;
    const since = Math.max(...receivedRows);
    if (disks.diskOf(node).lastDurable > since) return;
    const action = `${type === vote ? 'voted for' : 'promised'} what ${history.participants[history.to[row]]} had asked for`;
    findings.tell('unsafe', () => {
      const unsafe = unsyncedWriteStep(disks.diskOf(node), since);
      return [
        `${node} ${action} before that was on its disk (${unsafe.why}): if it falls now, it has forgotten it`,
        step(`${node} is asked`, since),
        unsafe,
        step(`${node} answers all the same`, row),
      ];
    });
  };
}

/** What a node has written since a row that is not on its disk. */
function unsyncedWriteStep({ unsynced: open, lost }: Disk, since: number) {
  const [waiting, failed] = [open, lost].map((writes) => writes.map(({ row }) => row).filter((row) => row > since));
  if (waiting.length > 0) return step('it writes, and no sync has made that safe', ...waiting);
  if (failed.length > 0) return step('it writes, the sync of that fails, and it does not write it again', ...failed);
  return step('it writes nothing after that');
}

/**
 * A new life posts again, before it answers init, what it finds on its disk. Whatever its node had posted before a write
 * that was synced is in the log up to there, or in the checkpoint that has taken its place. Takes in the next row of a process,
 * before `disks` does.
 */
function createRecoveryCheck(findings: FindingsBuilder, disks: Disks, counts: { recovered: number }) {
  const { history } = findings;
  const [ready, truncate] = [history.kindOf('run', 'ready'), history.kindOf('disk', 'truncate')];
  const ends = incarnationEndKindsOf(history);
  /** By process: what it posts. */
  const posted = history.processes.map((): ReportedPosting[] => []);
  for (const posting of reportedPostingsOf(history).all) posted[posting.process].push(posting);
  /** By node and account: the last posting that its log has to hold. */
  const durable = new Map<string, Map<string, ReportedPosting>>();
  const isReady = new Set<number>();

  /** The new life has read its disk: it knows all that was safe, and each thing once. */
  function checkRecoveredState(process: number, row: number): void {
    counts.recovered++;
    const { participant } = history.processes[process];
    const name = formatIncarnation(history, process);
    const known = new Map<string, ReportedPosting>();
    for (const posting of posted[process]) {
      if (posting.row > row) break;
      const { account, tx } = posting;
      const before = known.get(`${account} ${tx}`);
      known.set(`${account} ${tx}`, posting).set(account, posting);
      if (before === undefined) continue;
      return findings.tell('again', () => [
        `when ${name} read its log, it carried out ${tx} twice and changed ${account} once too often`,
        step(`it carries out ${tx}`, before.row),
        step('and once more', posting.row),
      ]);
    }
    for (const [account, { tx, version, row: at }] of durable.get(participant) ?? []) {
      const found = known.get(account);
      const hasMoved = ownershipTimelineOf(history)
        .movesOf(account)
        .some((move) => move.row > at && move.row < row);
      if (hasMoved || !(version > (found?.version ?? 0))) continue;
      return findings.tell('lost', () => [
        `${name} does not know of ${tx} any more, which ${participant} had carried out and synced before it fell`,
        step(`${participant} carries out ${tx}`, at),
        step('what it has written by then is synced', disks.diskOf(participant).sync),
        step(`its next life has read its disk, and ${account} is older`, found?.row, row),
      ]);
    }
  }

  /** What is torn behind the last sync may go, and what was never synced. */
  function checkTruncation(process: number, row: number): void {
    const { syncedLength, sync } = disks.diskOf(history.processes[process].participant);
    const at = Number(history.body(row).at);
    if (!(at < syncedLength)) return;
    findings.tell('lost', () => [
      `${formatIncarnation(history, process)} cut off ${syncedLength - at} bytes of its log that had been synced, and what they say with them`,
      step(`${syncedLength} bytes are safe`, sync),
      step(`the new life keeps ${at} of them`, row),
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

/** A change of a file, with its length after it, and how much of its beginning was kept. */
interface Write {
  row: number;
  length: number;
  preserved: number;
}

/** What the recorder has seen of a node's disk, over all the lives of the node. */
interface Disk {
  /** Writes that no sync has made safe yet. */
  unsynced: Write[];
  /** Those that the disk has given up, because the sync of them failed, unless what they wrote was cut off or replaced. */
  lost: Write[];
  /** The last write that is safe: a sync or a crash has left it there. */
  lastDurable: number;
  /** The last write that a sync has made safe, and that sync. */
  synced: number;
  sync?: number;
  /** So much of the beginning of the file holds nothing but what was synced. */
  syncedLength: number;
}

type Disks = ReturnType<typeof createDisks>;

/** `step` takes in the next row of a process. */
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
      // A failed sync loses what was appended. What was replaced is in the file system's journal, and the next life finds it.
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
    // Older records have no such number: there a later sync made it safe after all.
    else if (kind === 'failed' && body.lost !== undefined) disk.lost.push(...disk.unsynced.splice(0, writes));
  }

  return { diskOf, step };
}
