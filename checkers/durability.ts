import type { ConsensusSpec } from '../src/history/header.js';
import type { History } from '../src/history/history.js';
import { holdersIn } from './evidence/holders.js';
import { kept } from './evidence/kept.js';
import { lifeEnds, nameOf, nodeAt } from './evidence/lives.js';
import { ballotOf, instancesOf } from './evidence/paxos-words.js';
import { type Posting, postingsOf } from './evidence/postings.js';
import { type Checker, type Findings, safety } from './verdict/checker.js';
import { createFindings, type FindingsBuilder, step, unsupported } from './verdict/findings.js';
import { firstForgetting } from './verdict/preconditions.js';

/**
 * Append, sync, acknowledge: what a node says that it remembers is on its disk by then, and its next life finds it there.
 * The recorder sees the disks of simulated nodes; a process that is killed on a real machine loses nothing that it has
 * written, so that nothing can be judged there. O(events).
 */
export const durability: Checker = {
  name: 'durability',
  says: 'what a node has acknowledged is synced, and its next life finds all that was synced, once',
  rules: safety({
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
    return unsupported(durability, `the spec of ${spec.name} does not say which of its messages acknowledge a write`);
  const findings = createFindings(history);
  const counts = { acknowledged: 0, writes: 0, recovered: 0 };
  const disks = createDisks(history, counts);
  const judgeRecovery = createRecoveries(findings, disks, counts);
  const judgeAcknowledgement = createAcknowledgements(findings, disks, spec.consensus, counts);
  const forgetting = firstForgetting(history);
  const isSeen = history.kinds.some(({ v }) => v === 'disk');
  for (let row = 0; isSeen && row < (forgetting?.row ?? history.length); row++) {
    if (history.process[row] < 0) continue;
    judgeRecovery(row);
    disks.step(row);
    judgeAcknowledgement(row);
  }
  if (forgetting !== undefined) findings.unjudged(Object.keys(durability.rules), 'precondition', forgetting.why);
  return findings.done(counts);
}

/**
 * Votes and promises, each of which says that something is on the disk. It was written after the node had first heard of
 * it, so that a write after that has to be safe.
 */
function createAcknowledgements(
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
  const heard = new Map<string, number>();

  /** What a message is about: its ballot and, where it has any, the instances. */
  function topicsOf(row: number, list: string): string[] {
    const body = history.body(row);
    const ballot = ballotOf(body.ballot);
    const instances = instancesOf(body[list]) ?? [];
    return ballot === undefined ? [] : [ballot.key, ...instances.map(([{ key }]) => `${ballot.key} ${key}`)];
  }

  return (row: number): void => {
    const [kind, type] = [history.kind[row], history.type[row]];
    const node = nodeAt(history, row);
    if (kind === deliver) {
      const sent = history.ref[row];
      for (const topic of topicsOf(sent, proposals.includes(history.type[sent]) ? 'entries' : ''))
        kept(heard, `${node} ${topic}`, () => row);
    }
    if (kind !== send || (type !== vote && type !== promise)) return;
    const [ballot, ...instances] = topicsOf(row, type === vote ? 'accepted' : '');
    const asked = (type === vote ? instances : [ballot]).flatMap((topic) => heard.get(`${node} ${topic}`) ?? []);
    if (asked.length === 0) return;
    counts.acknowledged++;
    const since = Math.max(...asked);
    if (disks.of(node).safe > since) return;
    const did = `${type === vote ? 'voted for' : 'promised'} what ${history.participants[history.to[row]]} had asked for`;
    findings.tell('unsafe', () => {
      const unsafe = unsafeOn(disks.of(node), since);
      return [
        `${node} ${did} before that was on its disk (${unsafe.why}): if it falls now, it has forgotten it`,
        step(`${node} is asked`, since),
        unsafe,
        step(`${node} answers all the same`, row),
      ];
    });
  };
}

/** What a node has written since a row that is not on its disk. */
function unsafeOn({ open, lost }: Disk, since: number) {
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
function createRecoveries(findings: FindingsBuilder, disks: Disks, counts: { recovered: number }) {
  const { history } = findings;
  const [ready, truncate] = [history.kindOf('run', 'ready'), history.kindOf('disk', 'truncate')];
  const ends = lifeEnds(history);
  /** By process: what it posts. */
  const posted = history.processes.map((): Posting[] => []);
  for (const posting of postingsOf(history).all) posted[posting.process].push(posting);
  /** By node and account: the last posting that its log has to hold. */
  const owed = new Map<string, Map<string, Posting>>();
  const isReady = new Set<number>();

  /** The new life has read its disk: it knows all that was safe, and each thing once. */
  function judge(process: number, row: number): void {
    counts.recovered++;
    const { participant } = history.processes[process];
    const name = nameOf(history, process);
    const known = new Map<string, Posting>();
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
    for (const [account, { tx, version, row: at }] of owed.get(participant) ?? []) {
      const found = known.get(account);
      const hasLeft = holdersIn(history)
        .movesOf(account)
        .some((move) => move.row > at && move.row < row);
      if (hasLeft || !(version > (found?.version ?? 0))) continue;
      return findings.tell('lost', () => [
        `${name} does not know of ${tx} any more, which ${participant} had carried out and synced before it fell`,
        step(`${participant} carries out ${tx}`, at),
        step('what it has written by then is synced', disks.of(participant).sync),
        step(`its next life has read its disk, and ${account} is older`, found?.row, row),
      ]);
    }
  }

  /** What is torn behind the last sync may go, and what was never synced. */
  function judgeCut(process: number, row: number): void {
    const { syncedLength, sync } = disks.of(history.processes[process].participant);
    const at = Number(history.body(row).at);
    if (!(at < syncedLength)) return;
    findings.tell('lost', () => [
      `${nameOf(history, process)} cut off ${syncedLength - at} bytes of its log that had been synced, and what they say with them`,
      step(`${syncedLength} bytes are safe`, sync),
      step(`the new life keeps ${at} of them`, row),
    ]);
  }

  return (row: number): void => {
    const [kind, process] = [history.kind[row], history.process[row]];
    const { participant, life } = history.processes[process];
    if (ends.has(kind)) {
      const due = kept(owed, participant, () => new Map());
      for (const posting of posted[process]) {
        if (posting.row > disks.of(participant).synced) break;
        if (posting.version > (due.get(posting.account)?.version ?? 0)) due.set(posting.account, posting);
      }
    } else if (life > 1 && kind === ready) {
      isReady.add(process);
      judge(process, row);
    } else if (life > 1 && kind === truncate && !isReady.has(process)) judgeCut(process, row);
  };
}

/** A change of a file, with its length after it, and how much of its beginning was kept. */
interface Write {
  row: number;
  length: number;
  kept: number;
}

/** What the recorder has seen of a node's disk, over all the lives of the node. */
interface Disk {
  /** Writes that no sync has made safe yet. */
  open: Write[];
  /** Those that the disk has given up, because the sync of them failed, unless what they wrote was cut off or replaced. */
  lost: Write[];
  /** The last write that is safe: a sync or a crash has left it there. */
  safe: number;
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
  const ends = lifeEnds(history);
  const of = (node: string): Disk =>
    kept(disks, node, () => ({
      open: [],
      lost: [],
      safe: Number.NEGATIVE_INFINITY,
      synced: Number.NEGATIVE_INFINITY,
      syncedLength: 0,
    }));

  function write(disk: Disk, row: number, length: number, kept: number): void {
    counts.writes++;
    disk.open.push({ row, length, kept });
    disk.syncedLength = Math.min(disk.syncedLength, kept);
    disk.lost = disk.lost.filter((write) => write.kept < kept);
  }

  function step(row: number): void {
    const kind = kinds[history.kind[row]];
    const isOver = ends.has(history.kind[row]);
    if (kind === '' && !isOver) return;
    const disk = of(nodeAt(history, row));
    if (isOver) {
      // A failed sync loses what was appended. What was replaced is in the file system's journal, and the next life finds it.
      const replaced = disk.lost.findLast(({ row }) => kinds[history.kind[row]] === 'replace');
      disk.safe = disk.open.at(-1)?.row ?? Math.max(disk.safe, replaced?.row ?? disk.safe);
      disk.open = [];
      return;
    }
    const body = history.body(row);
    const [at, bytes, writes] = [Number(body.at), Number(body.bytes), Number(body.writes)];
    if (kind === 'append') write(disk, row, at + bytes, at);
    else if (kind === 'truncate') write(disk, row, at, at);
    else if (kind === 'replace') write(disk, row, bytes, 0);
    else if (kind === 'lost') disk.open.splice(-writes);
    else if (kind === 'sync') {
      const last = disk.open.splice(0, writes).at(-1);
      if (last === undefined) return;
      disk.safe = disk.synced = last.row;
      disk.sync = row;
      disk.syncedLength = Math.min(last.length, ...[...disk.lost, ...disk.open].map((write) => write.kept));
    }
    // Older records have no such number: there a later sync made it safe after all.
    else if (kind === 'failed' && body.lost !== undefined) disk.lost.push(...disk.open.splice(0, writes));
  }

  return { of, step };
}
