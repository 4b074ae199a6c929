// Multi-Paxos for paxos-bank and shard-bank: the nodes of a cluster agree on a log and execute it.
//
// A Paxos instance is identified by a slot (`number` in messages) and a phase. The 'entry' phase holds a transfer. If
// the entry only prepares the transfer, the 'decision' phase of the same slot holds its commit or abort.
import { event, id, send } from './link.mjs';

const MAX_BATCH = 1000; // instances per message; a message is limited to 1 MiB
const keyOf = ({ number, phase }) => `${number} ${phase}`;
const isLowerBallot = ([a, nodeA], [b, nodeB]) => a < b || (a === b && nodeA < nodeB);
const isSameBallot = ([a, nodeA], [b, nodeB]) => a === b && nodeA === nodeB;

/**
 * Starts Paxos on this node. `recovered` holds the records written before a restart, which are replayed first.
 * `write` persists a record. `apply` receives each chosen transfer or decision. `isExecuted` returns whether a
 * transaction has already been executed.
 */
export function createPaxos(members, { heartbeatMs, patienceMs }, { recovered, write, apply, isExecuted }) {
  const quorum = Math.floor(members.length / 2) + 1;
  // Acceptor state: the promised ballot [number, node], the accepted proposals, their highest slot, and what is chosen.
  /** @type {[number, string]} */
  let promised = [0, ''];
  const accepted = new Map();
  let lastSlot = 0;
  const chosen = new Set();
  // Execution state: the last executed slot, the undecided prepared transfers, and the last slot to change each account.
  let executed = 0;
  const open = new Map();
  const changedBy = new Map();
  // Candidate and leader state. It belongs to the promised ballot; promising a higher ballot ends either role.
  let acks;
  let isLeader = false;
  let viewEnd = 0;
  let votes = new Map();
  let round = 0;
  let rounds = new Map();
  let deadline = 0;
  /** @type {(kind: string, record: unknown) => void} */
  let persist = () => {};

  const sendTo = (dest, type, body) => (dest === id ? handle(dest, { type, ...body }) : send(dest, { type, ...body }));
  function broadcast(type, body) {
    for (const member of members) sendTo(member, type, body);
  }

  const HANDLERS = {
    NACK: (_, { ballot }) => promise(ballot),
    PREPARE: (src, { ballot, progress: theirs }) => {
      if (theirs.executed + MAX_BATCH < executed) return catchUp(src, theirs); // too far behind for one ACK
      follow(src, ballot);
      sendTo(src, 'ACK', { ballot, accepted: acceptedAfter(theirs) });
    },
    ACK: (src, { accepted: theirs }) => acks?.set(src, theirs).size === quorum && becomeLeader(),
    'NEW-VIEW': onAccept,
    ACCEPT: onAccept,
    ACCEPTED: (src, { accepted: theirs }) => isLeader && onAccepted(src, theirs),
    // A value accepted here in this ballot or a later one is the chosen value. One from an earlier ballot may differ.
    COMMIT: (_, { ballot, committed }) =>
      choose(
        committed.map(keyOf).filter((key) => accepted.has(key) && !isLowerBallot(accepted.get(key).ballot, ballot)),
      ),
    'CATCH-UP': (_, { chosen: theirs }) => {
      accept(theirs);
      choose(theirs.map(keyOf));
    },
    HEARTBEAT: (src, { ballot, round }) => {
      follow(src, ballot);
      sendTo(src, 'HEARTBEAT_OK', { ballot, round, progress: progress() });
    },
    HEARTBEAT_OK: (src, { round, progress: theirs }) => isLeader && onHeartbeatOk(src, round, theirs),
    CHECKPOINT() {}, // this example does not install checkpoints
  };
  function handle(src, body) {
    const { type, ballot } = body;
    if (['PREPARE', 'NEW-VIEW', 'ACCEPT', 'HEARTBEAT'].includes(type) && isLowerBallot(ballot, promised))
      sendTo(src, 'NACK', { ballot: promised });
    else if (!['ACK', 'ACCEPTED', 'HEARTBEAT_OK'].includes(type) || isSameBallot(ballot, promised))
      HANDLERS[type](src, body);
  }

  // Phase 1: a candidate collects promises and learns which values have been accepted.
  function campaign() {
    promise([promised[0] + 1, id]);
    resetDeadline();
    acks = new Map();
    broadcast('PREPARE', { ballot: promised, progress: progress() });
  }
  function follow(leader, ballot) {
    promise(ballot);
    if (leader !== id) resetDeadline(); // a leader that hears only itself must time out
  }
  function promise(ballot) {
    if (!isLowerBallot(promised, ballot)) return;
    if (isLeader) event('resign');
    promised = ballot;
    acks = undefined;
    isLeader = false;
    persist('promise', ballot);
  }

  /** Re-proposes every value that may have been chosen, and fills slots without an entry with no-ops. */
  function becomeLeader() {
    const reported = [...acks.values()].flat().sort((a, b) => (isLowerBallot(a.ballot, b.ballot) ? -1 : 1));
    const values = new Map(reported.map((proposal) => [keyOf(proposal), proposal])); // the highest ballot wins
    viewEnd = Math.max(executed, ...reported.map(({ number }) => number));
    for (let number = executed + 1; number <= viewEnd; number++)
      if (!values.has(`${number} entry`)) values.set(`${number} entry`, { number, phase: 'entry', value: null });
    acks = undefined;
    isLeader = true;
    votes = new Map();
    rounds = new Map();
    event('lead', { ballot: promised });
    propose('NEW-VIEW', [...values.values()]);
  }

  // Phase 2: the leader proposes, the acceptors vote, and a value accepted by a quorum is chosen.
  function propose(type, instances) {
    for (const proposal of instances) if (!votes.has(keyOf(proposal))) votes.set(keyOf(proposal), new Set());
    const entries = instances.map(({ number, phase, value }) => ({ number, phase, value }));
    broadcast(type, { ballot: promised, entries });
  }
  function onAccept(src, { ballot, entries }) {
    follow(src, ballot);
    accept(entries.map((entry) => ({ ...entry, ballot })));
    const vote = {
      ballot,
      accepted: entries.map(({ number, phase, value }) => ({ number, phase, tx: value?.tx ?? null })),
    };
    if (src === id) event('accepted', vote); // the leader's own vote is not a message, so report it
    sendTo(src, 'ACCEPTED', vote);
  }
  function accept(proposals) {
    const isNew = (proposal) => !isSameBallot(accepted.get(keyOf(proposal))?.ballot ?? [], proposal.ballot);
    const added = proposals.filter(isNew);
    if (added.length === 0) return;
    for (const proposal of added) accepted.set(keyOf(proposal), proposal);
    lastSlot = Math.max(lastSlot, ...added.map(({ number }) => number));
    persist('accept', added);
  }
  function onAccepted(src, theirs) {
    for (const proposal of theirs) votes.get(keyOf(proposal))?.add(src);
    const withQuorum = [...votes.keys()].filter((key) => votes.get(key).size >= quorum);
    if (withQuorum.length === 0) return;
    for (const key of withQuorum) votes.delete(key);
    const committed = withQuorum.map((key) => accepted.get(key)).map(({ number, phase }) => ({ number, phase }));
    broadcast('COMMIT', { ballot: promised, committed });
  }

  // Heartbeats, and catch-up for lagging nodes.
  function resetDeadline() {
    deadline = performance.now() + patienceMs * (1 + Math.random()); // a leader resets it when a quorum replies
  }
  function tick() {
    if (performance.now() > deadline) return campaign();
    if (!isLeader) return;
    confirmLeadership(resetDeadline);
    const undecided = [...votes.keys()].map((key) => accepted.get(key));
    if (undecided.length > 0) propose('ACCEPT', undecided); // a proposal or a vote may have been lost
  }
  /** Runs `action` once a quorum confirms that it still follows this leader, so that no other leader exists yet. */
  function confirmLeadership(action) {
    round++;
    rounds.set(round, { followers: new Set(), action });
    broadcast('HEARTBEAT', { ballot: promised, round });
  }
  function onHeartbeatOk(src, round, theirs) {
    catchUp(src, theirs);
    const pending = rounds.get(round);
    if (pending === undefined) return;
    pending.followers.add(src);
    if (pending.followers.size < quorum) return;
    rounds.delete(round);
    pending.action();
  }
  const progress = () => ({ executed, open: [...open.keys()] });
  /** Returns the proposals accepted here that a node with the given progress may lack. */
  function acceptedAfter(theirs) {
    const laterSlots = slotsAfter(theirs.executed);
    const entries = laterSlots.map((slot) => `${slot} entry`);
    const decisions = [...theirs.open, ...laterSlots].map((slot) => `${slot} decision`);
    return [...entries, ...decisions].filter((key) => accepted.has(key)).map((key) => accepted.get(key));
  }
  function slotsAfter(slot) {
    return Array.from({ length: Math.max(0, lastSlot - slot) }, (_, index) => slot + 1 + index);
  }
  function catchUp(dest, theirs) {
    const missing = acceptedAfter(theirs).filter((proposal) => chosen.has(keyOf(proposal)));
    if (missing.length > 0) sendTo(dest, 'CATCH-UP', { chosen: missing.slice(0, MAX_BATCH) });
  }

  // Execution: chosen entries run in slot order, and chosen decisions run immediately.
  function choose(keys) {
    const added = keys.filter((key) => !chosen.has(key));
    if (added.length === 0) return;
    for (const key of added) chosen.add(key);
    persist('choose', added);
    for (let next = nextInstance(); next !== undefined; next = nextInstance()) execute(next);
  }
  function nextInstance() {
    const decided = [...open.keys()].find((number) => chosen.has(`${number} decision`));
    if (decided !== undefined) return accepted.get(`${decided} decision`);
    const entry = chosen.has(`${executed + 1} entry`) ? accepted.get(`${executed + 1} entry`) : undefined;
    // An entry that depends on an undecided slot waits for that decision.
    return Object.values(entry?.value?.on ?? {}).some((number) => open.has(number)) ? undefined : entry;
  }
  function execute({ number, phase, value }) {
    let transfer = value;
    if (phase === 'decision') {
      transfer = { ...open.get(number), ...value };
      open.delete(number);
    } else {
      executed = number;
      // Skip a no-op, a duplicate, and an entry from a deposed leader whose accounts have changed since.
      if (value === null || isExecuted(value.tx)) return;
      if (Object.entries(value.on).some(([account, before]) => (changedBy.get(account) ?? 0) !== before)) return;
      for (const account of Object.keys(value.on)) changedBy.set(account, number);
      if (value.prepares) open.set(number, value);
    }
    event('execute', { number, phase, tx: value.tx });
    apply(transfer);
  }

  const lastRequests = new Map(); // the highest forwarded msg_id, by client
  /** Logs a forwarded request. Returns false if this node has seen it, or a later one of its client. */
  function recordRequest({ client, msgId }) {
    if (msgId <= (lastRequests.get(client) ?? -1)) return false;
    lastRequests.set(client, msgId);
    persist('recordRequest', { client, msgId });
    return true;
  }

  const REPLAY = { promise, accept, choose, recordRequest };
  for (const [kind, record] of recovered) REPLAY[kind](record); // recover the state from before the restart
  persist = write;
  resetDeadline();
  setInterval(tick, heartbeatMs);

  return {
    canHandle: (type) => Object.hasOwn(HANDLERS, type),
    handle,
    campaign,
    confirmLeadership,
    recordRequest,
    /** The promised ballot, which belongs to the current leader or candidate. */
    ballot: () => promised,
    isLeaderOrCandidate: () => isLeader || acks !== undefined,
    /** Whether this node is the leader and has executed everything that earlier leaders may have committed. */
    isServing: () => isLeader && executed >= viewEnd,
    /** The transfers that are prepared but not decided. */
    open: () => [...open.values()],
    /** The open transfers, plus those that are proposed but not yet executed. */
    inProgress() {
      const proposed = slotsAfter(executed).map((slot) => accepted.get(`${slot} entry`).value);
      return [...open.values(), ...proposed];
    },
    // Call the following only while this node is serving.
    submit(transfer, accounts) {
      const on = Object.fromEntries(accounts.map((account) => [account, changedBy.get(account) ?? 0]));
      propose('ACCEPT', [{ number: lastSlot + 1, phase: 'entry', value: { ...transfer, on } }]);
    },
    decide(tx, decision) {
      const [number] = [...open].find(([, transfer]) => transfer.tx === tx);
      // A leader may propose only one value per instance in a ballot.
      if (!votes.has(`${number} decision`))
        propose('ACCEPT', [{ number, phase: 'decision', value: { tx, ...decision } }]);
    },
  };
}
