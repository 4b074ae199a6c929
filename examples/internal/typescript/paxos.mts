// Multi-Paxos for paxos-bank and shard-bank: the nodes of a cluster agree on a log and execute it.
//
// The 'entry' phase of a slot holds a transfer. If the entry only prepares the transfer, the 'decision' phase of the
// same slot holds its commit or abort.
import type { BodyOf, Message, NodeContext } from 'touchstone/node';
import type { Log } from './log.mts';
import type {
  AcceptedProposal,
  Ballot,
  Decision,
  Entry,
  Instance,
  PaxosMessages,
  Progress,
  Proposal,
  ReplicaProtocol,
} from './protocol.mts';

export type PaxosBody = BodyOf<ReplicaProtocol, keyof PaxosMessages>;

export type LogRecord =
  { promise: Ballot } | { accept: AcceptedProposal[] } | { choose: string[] } | { client: string; msgId: number };

interface StateMachine {
  /** Receives each chosen transfer, and each prepared one again with its decision. */
  apply(transfer: Entry & Partial<Decision>): void;
  isExecuted(tx: string): boolean;
}

/** Instances per message. A message is limited to 1 MiB. */
const MAX_BATCH = 1000;

const keyOf = ({ number, phase }: Instance) => `${number} ${phase}`;
const isLower = ([a, nodeA]: Ballot, [b, nodeB]: Ballot) => a < b || (a === b && nodeA < nodeB);
const isSame = ([a, nodeA]: Ballot, [b, nodeB]: Ballot) => a === b && nodeA === nodeB;
const withoutBallot = ({ ballot: _, ...proposal }: AcceptedProposal): Proposal => proposal;

/** Replays the log, and starts Paxos on this node. */
export function createPaxos(
  node: NodeContext<ReplicaProtocol>,
  { heartbeatMs, patienceMs }: ReplicaProtocol['config'],
  members: readonly string[],
  log: Log<LogRecord>,
  machine: StateMachine,
) {
  const quorum = Math.floor(members.length / 2) + 1;

  // The acceptor's state.
  let promised: Ballot = [0, ''];
  const accepted = new Map<string, AcceptedProposal>();
  let lastSlot = 0;
  const chosen = new Set<string>();

  // The state of execution.
  let executed = 0;
  /** The prepared transfers that have no decision yet, by slot. */
  const open = new Map<number, Entry>();
  /** The last slot to change each account. */
  const changedBy = new Map<string, number>();

  // The state of a candidate or leader. It belongs to the promised ballot, and a higher promise ends either role.
  let acks: Map<string, AcceptedProposal[]> | undefined;
  let isLeader = false;
  /** The last slot that an earlier leader may have used. */
  let viewEnd = 0;
  /** The voters, by instance. */
  const votes = new Map<string, Set<string>>();
  let round = 0;
  const unconfirmedRounds = new Map<number, { followers: Set<string>; action(): void }>();

  /** The highest forwarded msg_id, by client. */
  const lastRequests = new Map<string, number>();
  let electionDeadline = 0;

  function send(dest: string, body: PaxosBody): void {
    if (dest === node.id) handle({ src: dest, dest, body });
    else log.whenDurable(() => node.send(dest, body));
  }

  function broadcast(body: PaxosBody): void {
    for (const member of members) send(member, body);
  }

  function handle({ src, body }: Message<PaxosBody>): void {
    // This example does not install checkpoints.
    if (body.type === 'CHECKPOINT') return;
    if (body.type === 'CATCH-UP') {
      accept(body.chosen);
      choose(body.chosen.map(keyOf));
      return;
    }
    const { ballot } = body;
    const claimsLeadership = ['PREPARE', 'NEW-VIEW', 'ACCEPT', 'HEARTBEAT'].includes(body.type);
    if (claimsLeadership && isLower(ballot, promised)) {
      send(src, { type: 'NACK', ballot: promised });
      return;
    }
    const isCurrent = isSame(ballot, promised);
    switch (body.type) {
      case 'NACK':
        promise(ballot);
        break;
      case 'PREPARE':
        onPrepare(src, ballot, body.progress);
        break;
      case 'ACK':
        if (isCurrent) onAck(src, body.accepted);
        break;
      case 'NEW-VIEW':
      case 'ACCEPT':
        onAccept(src, ballot, body.entries);
        break;
      case 'ACCEPTED':
        if (isCurrent && isLeader) onAccepted(src, body.accepted);
        break;
      case 'COMMIT':
        onCommit(ballot, body.committed);
        break;
      case 'HEARTBEAT':
        follow(src, ballot);
        send(src, { type: 'HEARTBEAT_OK', ballot, round: body.round, progress: getProgress() });
        break;
      case 'HEARTBEAT_OK':
        if (isCurrent && isLeader) onHeartbeatOk(src, body.round, body.progress);
        break;
    }
  }

  // Phase 1: a candidate collects promises, and learns which values have been accepted.

  function campaign(): void {
    promise([promised[0] + 1, node.id]);
    resetDeadline();
    acks = new Map();
    broadcast({ type: 'PREPARE', ballot: promised, progress: getProgress() });
  }

  function promise(ballot: Ballot): void {
    if (!isLower(promised, ballot)) return;
    if (isLeader) log.whenDurable(() => node.record('resign'));
    promised = ballot;
    acks = undefined;
    isLeader = false;
    log.write({ promise: ballot });
  }

  function follow(leader: string, ballot: Ballot): void {
    promise(ballot);
    // A leader that hears only itself must time out.
    if (leader !== node.id) resetDeadline();
  }

  function onPrepare(src: string, ballot: Ballot, progress: Progress): void {
    // The candidate is too far behind for one ACK.
    if (progress.executed + MAX_BATCH < executed) {
      catchUp(src, progress);
      return;
    }
    follow(src, ballot);
    send(src, { type: 'ACK', ballot, accepted: listAcceptedAfter(progress) });
  }

  function onAck(src: string, reported: AcceptedProposal[]): void {
    if (acks === undefined) return;
    acks.set(src, reported);
    if (acks.size === quorum) becomeLeader([...acks.values()].flat());
  }

  /** Re-proposes every value that may have been chosen, and fills slots without an entry with no-ops. */
  function becomeLeader(reported: AcceptedProposal[]): void {
    const proposals = new Map<string, Proposal>();
    // The highest ballot comes last, and wins.
    reported.sort((a, b) => (isLower(a.ballot, b.ballot) ? -1 : 1));
    for (const proposal of reported) proposals.set(keyOf(proposal), withoutBallot(proposal));
    viewEnd = Math.max(executed, ...reported.map(({ number }) => number));
    for (let number = executed + 1; number <= viewEnd; number++) {
      const noOp: Proposal = { number, phase: 'entry', value: null };
      if (!proposals.has(keyOf(noOp))) proposals.set(keyOf(noOp), noOp);
    }
    acks = undefined;
    isLeader = true;
    votes.clear();
    unconfirmedRounds.clear();
    const ballot = promised;
    log.whenDurable(() => node.record('lead', { ballot }));
    propose('NEW-VIEW', [...proposals.values()]);
  }

  // Phase 2: the leader proposes, the acceptors vote, and a value that a quorum has accepted is chosen.

  function propose(type: 'NEW-VIEW' | 'ACCEPT', entries: Proposal[]): void {
    for (const key of entries.map(keyOf)) {
      if (!votes.has(key)) votes.set(key, new Set());
    }
    broadcast({ type, ballot: promised, entries });
  }

  function onAccept(src: string, ballot: Ballot, entries: Proposal[]): void {
    follow(src, ballot);
    accept(entries.map((entry) => ({ ...entry, ballot })));
    const instances = entries.map(({ number, phase, value }) => ({ number, phase, tx: value?.tx ?? null }));
    // The leader's own vote is not a message, so it is reported.
    if (src === node.id) log.whenDurable(() => node.record('accepted', { ballot, accepted: instances }));
    send(src, { type: 'ACCEPTED', ballot, accepted: instances });
  }

  function accept(proposals: AcceptedProposal[]): void {
    const added = proposals.filter((proposal) => {
      const earlier = accepted.get(keyOf(proposal));
      return earlier === undefined || !isSame(earlier.ballot, proposal.ballot);
    });
    for (const proposal of added) {
      accepted.set(keyOf(proposal), proposal);
      lastSlot = Math.max(lastSlot, proposal.number);
    }
    if (added.length > 0) log.write({ accept: added });
  }

  function onAccepted(src: string, instances: Instance[]): void {
    const committed: Instance[] = [];
    for (const { number, phase } of instances) {
      const key = keyOf({ number, phase });
      const voters = votes.get(key);
      if (voters === undefined) continue;
      voters.add(src);
      if (voters.size < quorum) continue;
      votes.delete(key);
      committed.push({ number, phase });
    }
    if (committed.length > 0) broadcast({ type: 'COMMIT', ballot: promised, committed });
  }

  /** A value accepted here in this ballot or a later one is the chosen value. One from an earlier ballot may differ. */
  function onCommit(ballot: Ballot, instances: Instance[]): void {
    const known = instances.map(keyOf).filter((key) => accepted.has(key));
    choose(known.filter((key) => !isLower(accepted.get(key)!.ballot, ballot)));
  }

  // Heartbeats, and catch-up for nodes that lag.

  /** A follower calls this on a message from the leader, and a leader when a quorum replies. */
  function resetDeadline(): void {
    electionDeadline = node.now() + patienceMs * (1 + node.random()) * 1e6;
  }

  function tick(): void {
    node.after(heartbeatMs, tick);
    if (node.now() > electionDeadline) {
      campaign();
    } else if (isLeader) {
      confirmLeadership(resetDeadline);
      // A proposal or a vote may have been lost.
      const undecided = [...votes.keys()].map((key) => withoutBallot(accepted.get(key)!));
      if (undecided.length > 0) propose('ACCEPT', undecided);
    }
  }

  /** Runs `action` once a quorum confirms that it still follows this leader, so that no other leader exists yet. */
  function confirmLeadership(action: () => void): void {
    round += 1;
    unconfirmedRounds.set(round, { followers: new Set(), action });
    broadcast({ type: 'HEARTBEAT', ballot: promised, round });
  }

  function onHeartbeatOk(src: string, answeredRound: number, progress: Progress): void {
    catchUp(src, progress);
    const pending = unconfirmedRounds.get(answeredRound);
    if (pending === undefined) return;
    pending.followers.add(src);
    if (pending.followers.size < quorum) return;
    unconfirmedRounds.delete(answeredRound);
    pending.action();
  }

  function getProgress(): Progress {
    return { executed, open: [...open.keys()] };
  }

  function listSlotsAfter(slot: number): number[] {
    return Array.from({ length: Math.max(0, lastSlot - slot) }, (_, index) => slot + 1 + index);
  }

  /** Returns the proposals accepted here that a node with the given progress may lack. */
  function listAcceptedAfter(progress: Progress): AcceptedProposal[] {
    const laterSlots = listSlotsAfter(progress.executed);
    const entries = laterSlots.map((slot) => `${slot} entry`);
    const decisions = [...progress.open, ...laterSlots].map((slot) => `${slot} decision`);
    return [...entries, ...decisions].flatMap((key) => accepted.get(key) ?? []);
  }

  function catchUp(dest: string, progress: Progress): void {
    const missing = listAcceptedAfter(progress).filter((proposal) => chosen.has(keyOf(proposal)));
    if (missing.length > 0) send(dest, { type: 'CATCH-UP', chosen: missing.slice(0, MAX_BATCH) });
  }

  // Execution: chosen entries run in the order of their slots, and chosen decisions run at once.

  function choose(keys: string[]): void {
    const added = keys.filter((key) => !chosen.has(key));
    if (added.length === 0) return;
    for (const key of added) chosen.add(key);
    log.write({ choose: added });
    for (let next = findExecutable(); next !== undefined; next = findExecutable()) execute(next);
  }

  function findExecutable(): Proposal | undefined {
    const decidedSlot = [...open.keys()].find((slot) => chosen.has(`${slot} decision`));
    if (decidedSlot !== undefined) return accepted.get(`${decidedSlot} decision`);
    const slot = executed + 1;
    if (!chosen.has(`${slot} entry`)) return undefined;
    const waitsForDecision = Object.values(findEntry(slot)?.on ?? {}).some((earlier) => open.has(earlier));
    return waitsForDecision ? undefined : accepted.get(`${slot} entry`);
  }

  function findEntry(slot: number): Entry | undefined {
    const proposal = accepted.get(`${slot} entry`);
    return proposal?.phase === 'entry' ? (proposal.value ?? undefined) : undefined;
  }

  function execute({ number, phase, value }: Proposal): void {
    let transfer: Entry & Partial<Decision>;
    if (phase === 'decision') {
      transfer = { ...open.get(number)!, ...value };
      open.delete(number);
    } else {
      executed = number;
      // Skip a no-op, a duplicate, and an entry from a deposed leader whose accounts have changed since.
      if (value === null || machine.isExecuted(value.tx)) return;
      if (Object.entries(value.on).some(([account, slot]) => (changedBy.get(account) ?? 0) !== slot)) return;
      for (const account of Object.keys(value.on)) changedBy.set(account, number);
      if (value.prepares) open.set(number, value);
      transfer = value;
    }
    log.whenDurable(() => node.record('execute', { number, phase, tx: transfer.tx }));
    machine.apply(transfer);
  }

  /** Logs a forwarded request. Returns false if this node has seen it, or a later one of its client. */
  function recordRequest(client: string, msgId: number): boolean {
    if (msgId <= (lastRequests.get(client) ?? -1)) return false;
    lastRequests.set(client, msgId);
    log.write({ client, msgId });
    return true;
  }

  log.replay((record) => {
    if ('promise' in record) promise(record.promise);
    else if ('accept' in record) accept(record.accept);
    else if ('choose' in record) choose(record.choose);
    else recordRequest(record.client, record.msgId);
  });
  resetDeadline();
  node.after(heartbeatMs, tick);

  return {
    handle,
    campaign,
    confirmLeadership,
    recordRequest,
    /** Returns the promised ballot, which belongs to the current leader or candidate. */
    getBallot: () => promised,
    isLeaderOrCandidate: () => isLeader || acks !== undefined,
    /** Whether this node leads, and has executed everything that earlier leaders may have committed. */
    isServing: () => isLeader && executed >= viewEnd,
    /** Returns the transfers that are prepared but not decided. */
    listOpen: () => [...open.values()],
    /** Returns the open transfers, and those that are proposed but not executed yet. */
    listInProgress: () => [...open.values(), ...listSlotsAfter(executed).flatMap((slot) => findEntry(slot) ?? [])],

    // Call the following only while this node is serving.
    submit(transfer: Omit<Entry, 'on'>, accounts: string[]): void {
      const on = Object.fromEntries(accounts.map((account) => [account, changedBy.get(account) ?? 0]));
      propose('ACCEPT', [{ number: lastSlot + 1, phase: 'entry', value: { ...transfer, on } }]);
    },
    decide(value: Decision): void {
      const [number] = [...open].find(([, { tx }]) => tx === value.tx)!;
      // A leader may propose only one value for an instance in a ballot.
      if (!votes.has(`${number} decision`)) propose('ACCEPT', [{ number, phase: 'decision', value }]);
    },
  };
}
