import type { Body } from '../../hosts/node-api/message.js';
import type { Handlers, NodeContext, Timer } from '../../hosts/node-api/program.js';
import type { RaftEntry, RaftStorage } from './raft-storage.js';

/** One member of a Raft cluster with fixed membership. */
export interface Raft<Command, Result> {
  /** The leader of the current term, if this node knows it. */
  leader(): string | undefined;
  /** Leader only. Calls `done` once the command is applied, or never if the node loses the leadership first. */
  propose(command: Command, done: (result: Result) => void): void;
  /** Leader only. Calls `read` once the applied state is known to include every command committed before this call. */
  confirmRead(read: () => void): void;
  handlers: Handlers;
}

const HEARTBEAT_MS = 50;
/** A node starts an election after one to two times this long without a leader. */
const ELECTION_TIMEOUT_MS = 250;
/** Keeps a message far below the size limit. */
const MAX_ENTRIES_PER_MESSAGE = 200;

type VoteRequest = { term: number; lastIndex: number; lastTerm: number };
type Vote = { term: number; granted: boolean };
type Append<Command> = {
  term: number;
  prevIndex: number;
  prevTerm: number;
  entries: RaftEntry<Command>[];
  commit: number;
  round: number;
};
/** `index` is the last entry that matches the leader's log or, without success, the one after which to try again. */
type AppendReply = { term: number; success: boolean; index: number; round: number };

/** What a leader knows about a member, including itself. */
interface Progress {
  /** The next entry to send. */
  next: number;
  /** The member has this many of the leader's entries on disk. */
  match: number;
  /** The latest read round in which the member still accepted this leader. */
  round: number;
}

/** The state that a leader discards when it steps down. */
interface Leadership<Result> {
  progress: Map<string, Progress>;
  /** Callbacks of proposals, by log index. */
  proposals: Map<number, (result: Result) => void>;
  /** Waiting reads, in the order of their rounds. */
  reads: { round: number; read: () => void }[];
}

/** Starts a member. `apply` is called for each committed command, in log order, and from the start after a restart. */
export function startRaft<Command, Result>(
  node: NodeContext,
  storage: RaftStorage<Command>,
  apply: (command: Command) => Result,
): Raft<Command, Result> {
  const { log } = storage;
  const members = [node.id, ...node.peers];
  const quorum = Math.floor(members.length / 2) + 1;
  const termAt = (index: number) => log[index - 1]?.term ?? 0;
  let leader: string | undefined;
  /** Set while this node is a candidate. */
  let votes: Set<string> | undefined;
  /** Set while this node is the leader. */
  let leadership: Leadership<Result> | undefined;
  let commitIndex = 0;
  /** The election timer, or the heartbeat timer of a leader. */
  let timer: Timer | undefined;

  /** Every message waits for the disk, so that a crash cannot undo what a message has claimed. */
  function send(dest: string, body: Body): void {
    const message = { ...body, term: storage.term };
    storage.whenDurable(() => node.send(dest, message));
  }

  function resetElectionTimer(): void {
    timer?.cancel();
    timer = node.after(ELECTION_TIMEOUT_MS * (1 + node.random()), startElection);
  }

  /** Follows a newer term. Returns false if the message is from an older one. */
  function observeTerm(term: number): boolean {
    if (term > storage.term) {
      if (leadership !== undefined) {
        node.record('resign', { term });
        resetElectionTimer();
      }
      storage.setTerm(term, undefined);
      leader = votes = leadership = undefined;
    }
    return term === storage.term;
  }

  function startElection(): void {
    const term = storage.term + 1;
    storage.setTerm(term, node.id);
    leader = undefined;
    votes = new Set();
    resetElectionTimer();
    for (const peer of node.peers)
      send(peer, { type: 'request_vote', lastIndex: log.length, lastTerm: termAt(log.length) });
    storage.whenDurable(() => onVote(node.id, { term, granted: true }));
  }

  function onVoteRequest(candidate: string, { term, lastIndex, lastTerm }: VoteRequest): void {
    // A committed entry is on a majority, so this comparison keeps a candidate that lacks it from winning.
    const isUpToDate = (lastTerm - termAt(log.length) || lastIndex - log.length) >= 0;
    const granted = observeTerm(term) && (storage.votedFor ?? candidate) === candidate && isUpToDate;
    if (granted) {
      storage.setTerm(term, candidate);
      resetElectionTimer();
    }
    send(candidate, { type: 'vote', granted });
  }

  function onVote(voter: string, { term, granted }: Vote): void {
    if (!observeTerm(term) || !granted || votes === undefined) return;
    votes.add(voter);
    if (votes.size >= quorum) becomeLeader();
  }

  function becomeLeader(): void {
    const { term } = storage;
    votes = undefined;
    leader = node.id;
    const progress = new Map(members.map((id) => [id, { next: log.length + 1, match: 0, round: 0 }]));
    leadership = { progress, proposals: new Map(), reads: [] };
    node.record('lead', { term });
    // Committing this entry commits all earlier ones, and tells the leader how far the log is committed.
    appendEntry({ term });
    sendHeartbeats();
  }

  function sendHeartbeats(): void {
    timer?.cancel();
    timer = node.after(HEARTBEAT_MS, sendHeartbeats);
    for (const peer of node.peers) replicateTo(peer);
  }

  function appendEntry(entry: RaftEntry<Command>): void {
    const index = log.length + 1;
    storage.put(index, entry);
    storage.whenDurable(() => onAppendReply(node.id, { term: entry.term, success: true, index, round: 0 }));
  }

  /** Assumes that the entries will arrive. If they are lost, the follower rejects the next message. */
  function replicateTo(peer: string): void {
    if (leadership === undefined) return;
    const progress = leadership.progress.get(peer)!;
    const prevIndex = progress.next - 1;
    const entries = log.slice(prevIndex, prevIndex + MAX_ENTRIES_PER_MESSAGE);
    const { round } = leadership.progress.get(node.id)!;
    progress.next += entries.length;
    send(peer, { type: 'append', prevIndex, prevTerm: termAt(prevIndex), entries, commit: commitIndex, round });
  }

  function onAppend(sender: string, { term, prevIndex, prevTerm, entries, commit, round }: Append<Command>): void {
    // The reply carries the newer term, which deposes the sender.
    if (!observeTerm(term)) return send(sender, { type: 'append_ok', success: false, index: commitIndex, round: 0 });
    leader = sender;
    votes = undefined;
    resetElectionTimer();
    if (termAt(prevIndex) !== prevTerm) {
      const index = prevIndex > log.length ? log.length : Math.min(commitIndex, prevIndex - 1);
      return send(sender, { type: 'append_ok', success: false, index, round });
    }
    // Only a conflict truncates the log. A delayed message must not remove the entries that followed it.
    for (const [i, entry] of entries.entries())
      if (termAt(prevIndex + i + 1) !== entry.term) storage.put(prevIndex + i + 1, entry);
    const index = prevIndex + entries.length;
    commitUpTo(Math.min(commit, index));
    send(sender, { type: 'append_ok', success: true, index, round });
  }

  function onAppendReply(member: string, { term, success, index, round }: AppendReply): void {
    if (!observeTerm(term) || leadership === undefined) return;
    const progress = leadership.progress.get(member)!;
    progress.round = Math.max(progress.round, round);
    if (success) progress.match = Math.max(progress.match, index);
    else progress.next = Math.min(progress.next, index + 1);
    if (member !== node.id && progress.next <= log.length) replicateTo(member);
    // An entry of an earlier term can be overwritten even if a majority has it (figure 8 of the Raft paper).
    const replicated = quorumValue(leadership, 'match');
    if (termAt(replicated) === storage.term) commitUpTo(replicated);
    serveReads(leadership);
  }

  /** Returns the highest value that a majority has reached. */
  function quorumValue({ progress }: Leadership<Result>, field: 'match' | 'round'): number {
    return [...progress.values()].map((member) => member[field]).sort((a, b) => b - a)[quorum - 1]!;
  }

  function commitUpTo(index: number): void {
    while (commitIndex < index) {
      const { command } = log[commitIndex++]!;
      if (command === undefined) continue;
      const result = apply(command);
      leadership?.proposals.get(commitIndex)?.(result);
      leadership?.proposals.delete(commitIndex);
    }
  }

  function serveReads(state: Leadership<Result>): void {
    // A new leader may not yet know of everything that its predecessor committed.
    if (termAt(commitIndex) !== storage.term) return;
    const confirmed = quorumValue(state, 'round');
    while (state.reads.length > 0 && state.reads[0]!.round <= confirmed) state.reads.shift()!.read();
  }

  resetElectionTimer();
  return {
    leader: () => leader,
    propose(command, done) {
      leadership!.proposals.set(log.length + 1, done);
      appendEntry({ term: storage.term, command });
      sendHeartbeats();
    },
    // If a majority accepts a heartbeat that was sent after the read arrived, no newer leader had committed anything.
    confirmRead(read) {
      const state = leadership!;
      state.reads.push({ round: ++state.progress.get(node.id)!.round, read });
      sendHeartbeats();
      serveReads(state);
    },
    handlers: {
      request_vote: ({ src, body }) => onVoteRequest(src, body as Body & VoteRequest),
      vote: ({ src, body }) => onVote(src, body as Body & Vote),
      append: ({ src, body }) => onAppend(src, body as Body & Append<Command>),
      append_ok: ({ src, body }) => onAppendReply(src, body as Body & AppendReply),
    },
  };
}
