import type { MutantDefinition } from '../../mutant.js';

/** How a cluster comes to agree: elections, votes, and what a new leader makes of them. */
export const PAXOS_BUGS: Record<string, MutantDefinition> = {
  'elected-by-half': {
    bug: 'half of the cluster is taken for a majority: a node leads with no promise but its own',
    diff: `
      src/systems/paxos/election.ts
      - const quorum = Math.floor(io.members.length / 2) + 1;
      + const quorum = Math.floor(io.members.length / 2);`,
    kills: ['consensus/leader'],
  },
  'chosen-by-half': {
    bug: 'a leader takes half of the cluster for a majority, and declares chosen what it alone has voted for',
    diff: `
      src/systems/paxos/leader.ts
      - const quorum = Math.floor(io.members.length / 2) + 1;
      + const quorum = Math.floor(io.members.length / 2);`,
    kills: ['consensus/unchosen'],
  },
  'new-view-of-no-ops': {
    bug: 'a new leader fills all numbers with no-ops instead of what was accepted in the highest ballot',
    diff: `
      src/systems/paxos/new-view.ts
      - const proposalFor = (number: number, phase: SlotPhase) => ({ number, phase, value: highest[phase].get(number)?.value ?? null });
      + const proposalFor = (number: number, phase: SlotPhase) => ({ number, phase, value: null });`,
    kills: ['consensus/agreement', 'consensus/new-view'],
  },
  'acceptances-concealed': {
    bug: 'an acceptor promises, and does not tell the candidate what it has accepted',
    diff: `
      src/systems/paxos/acceptor.ts
      - const ack = { type: 'ACK', ballot, accepted: log.acceptedAfter(progress) };
      + const ack = { type: 'ACK', ballot, accepted: log.acceptedAfter(progress).slice(0, 0) };`,
    kills: ['consensus/agreement', 'consensus/new-view', 'consensus/promise'],
  },
  'old-leader-obeyed': {
    bug: 'an acceptor does not look at what it has promised, and votes for a leader that was replaced',
    diff: `
      src/systems/paxos/election.ts
      - if (isLowerBallot(ballot, acceptor.promised)) {
      + if (false) {`,
    kills: ['consensus/promise'],
  },
  'promise-forgotten': {
    bug: 'a node that comes back has forgotten what it had promised',
    diff: `
      src/systems/paxos/replicated-log.ts
      - if ('promised' in record) promised = maxBallot(promised, record.promised);
      + if ('promised' in record) continue;`,
    kills: ['consensus/promise'],
  },
  'gaps-passed-over': {
    bug: 'entries are carried out as they come to be chosen: a number that is still on its way is passed over',
    diff: `
      src/systems/paxos/executor.ts
      - const next = executed + 1;
      + let next = executed + 1;
      + while (!log.isChosen(next, 'entry') && log.find(next + 1, 'entry') !== undefined) next++;`,
    kills: ['consensus/order'],
  },
  'decided-twice': {
    bug: 'a leader decides anew when a vote comes after it has decided to abort',
    diff: `
      src/systems/paxos/leader.ts
      - if (decided.has(number)) return;`,
    kills: ['consensus/value'],
  },
  'majority-of-three': {
    bug: 'a leader takes two votes for a majority, however many nodes the cluster has',
    diff: `
      src/systems/paxos/leader.ts
      - const quorum = Math.floor(io.members.length / 2) + 1;
      + const quorum = 2;`,
    kills: ['consensus/unchosen'],
  },
  'numbers-used-again': {
    bug: 'a new leader counts on from what it has carried out itself, and uses numbers again that others have filled',
    diff: `
      src/systems/paxos/replicated-log.ts
      - const leader = createPaxosLeader({ io, ballot, view, nextSlot: viewEnd + 1 });
      + const leader = createPaxosLeader({ io, ballot, view, nextSlot: executed + 1 });`,
    kills: ['consensus/value'],
  },
  'gaps-left-open': {
    bug: 'a new leader leaves numbers free that nobody has an entry for: what comes after them is never carried out',
    diff: `
      src/systems/paxos/new-view.ts
      - return [...entries, ...[...highest.decision.keys()].map((number) => proposalFor(number, 'decision'))];
      + const filled = entries.filter(({ number }) => highest.entry.has(number));
      + return [...filled, ...[...highest.decision.keys()].map((number) => proposalFor(number, 'decision'))];

      src/systems/paxos/replicated-log.ts
      - if (leadership === undefined || leadership.isServing || executed < leadership.viewEnd) return;
      + if (leadership === undefined || leadership.isServing) return;`,
    kills: ['progress/unanswered'],
  },
  'prepared-as-plain': {
    bug: 'NEW-VIEW forgets that an entry only prepares its payment: it is carried out as one within the cluster',
    diff: `
      src/systems/paxos/new-view.ts
      - const proposalFor = (number: number, phase: SlotPhase) => ({ number, phase, value: highest[phase].get(number)?.value ?? null });
      + const proposalFor = (number: number, phase: SlotPhase) => {
      +   const { prepares: _prepares, ...value } = highest[phase].get(number)?.value ?? { tx: '' };
      +   return { number, phase, value: value.tx === '' ? null : value };
      + };`,
    kills: ['consensus/agreement', 'consensus/new-view', 'money-conservation/credit'],
  },
  'window-never-moves': {
    bug: 'a message of proposals goes on counting as being on its way when all is chosen: after four of them nothing is proposed',
    diff: `
      src/systems/paxos/leader.ts
      - if (--inFlight.batch.remaining === 0) batchesInFlight--;`,
    kills: ['progress/unanswered'],
  },
  'reads-wait-for-a-payment': {
    bug: 'a new leader confirms no read before it has carried out a payment of its own',
    diff: `
      src/systems/paxos/replicated-log.ts
      - confirmLeadership: (action) => leadership?.heartbeat.confirmLeadership(action),
      + confirm(action) {
      +   if (leadership !== undefined && executor.progress().executed > leadership.viewEnd) leadership.heartbeat.confirmLeadership(action);
      + },`,
    kills: ['progress/unanswered'],
  },
};
