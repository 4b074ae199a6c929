import type { MutantDefinition } from '../../../../system/mutant.js';

/** Bugs in Paxos: elections, voting and view changes. */
export const PAXOS_BUGS: Record<string, MutantDefinition> = {
  'elected-by-half': {
    bug: 'a candidate rounds the quorum size down, so in a cluster of three it becomes leader with only its own promise',
    diff: `
      src/banks/common/paxos/election.ts
      - const quorum = Math.floor(io.members.length / 2) + 1;
      + const quorum = Math.floor(io.members.length / 2);`,
    kills: ['consensus/leader'],
  },
  'chosen-by-half': {
    bug: 'a leader rounds the quorum size down, so in a cluster of three it commits with only its own vote',
    diff: `
      src/banks/common/paxos/leader.ts
      - const quorum = Math.floor(io.members.length / 2) + 1;
      + const quorum = Math.floor(io.members.length / 2);`,
    kills: ['consensus/unchosen'],
  },
  'new-view-of-no-ops': {
    bug: 'a new leader proposes a no-op for every slot instead of the value accepted in the highest ballot',
    diff: `
      src/banks/common/paxos/new-view.ts
      - const safeValue = (number: number, phase: SlotPhase) => highest[phase].get(number)?.value ?? null;
      + const safeValue = (number: number, phase: SlotPhase) => null;`,
    kills: ['consensus/agreement', 'consensus/new-view'],
  },
  'lowest-ballot-wins': {
    bug: 'a new leader re-proposes the value accepted in the lowest ballot instead of the highest',
    diff: `
      src/banks/common/paxos/new-view.ts
      - if (stored === undefined || isBallotBelow(stored.ballot, accepted.ballot))
      + if (stored === undefined || isBallotBelow(accepted.ballot, stored.ballot))`,
    kills: ['consensus/agreement', 'consensus/new-view'],
  },
  'acceptances-concealed': {
    bug: 'an acceptor leaves its accepted values out of its promise',
    diff: `
      src/banks/common/paxos/acceptor.ts
      - const ack = { type: 'ACK', ballot, accepted: log.acceptedAfter(progress) };
      + const ack = { type: 'ACK', ballot, accepted: log.acceptedAfter(progress).slice(0, 0) };`,
    kills: ['consensus/agreement', 'consensus/new-view', 'consensus/promise'],
  },
  'old-leader-obeyed': {
    bug: 'an acceptor ignores its promise and votes for a deposed leader',
    diff: `
      src/banks/common/paxos/election.ts
      - if (isBallotBelow(ballot, acceptor.promised)) {
      + if (false) {`,
    kills: ['consensus/promise'],
  },
  'promise-forgotten': {
    bug: 'a node does not recover its promised ballot after a restart',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - if ('promised' in record) promised = maxBallot(promised, record.promised);
      + if ('promised' in record) continue;`,
    kills: ['consensus/promise'],
  },
  'gaps-passed-over': {
    bug: 'a node executes entries as soon as they are chosen, skipping earlier slots that are not chosen yet',
    diff: `
      src/banks/common/paxos/executor.ts
      - const next = executed + 1;
      + let next = executed + 1;
      + while (!log.isChosen(next, 'entry') && log.find(next + 1, 'entry') !== undefined) next++;`,
    kills: ['consensus/order'],
  },
  'decided-twice': {
    bug: 'a leader that has proposed to abort proposes a second decision when a late vote arrives',
    diff: `
      src/banks/common/paxos/leader.ts
      - if (decided.has(number)) return;`,
    kills: ['consensus/value'],
  },
  'majority-of-three': {
    bug: 'a leader treats two votes as a quorum, whatever the size of the cluster',
    diff: `
      src/banks/common/paxos/leader.ts
      - const quorum = Math.floor(io.members.length / 2) + 1;
      + const quorum = 2;`,
    kills: ['consensus/unchosen'],
  },
  'numbers-used-again': {
    bug: 'a new leader assigns slots starting after the last one it executed, so it reuses slots that are already filled',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - const leader = createPaxosLeader({ io, ballot, view, nextSlot: viewEnd + 1 });
      + const leader = createPaxosLeader({ io, ballot, view, nextSlot: executed + 1 });`,
    kills: ['consensus/value'],
  },
  'gaps-left-open': {
    bug: 'a new leader does not fill empty slots with no-ops, so later entries are never executed',
    diff: `
      src/banks/common/paxos/new-view.ts
      - return [...entries, ...[...highest.decision.keys()].map((number) => proposalFor(number, 'decision'))];
      + const filled = entries.filter(({ number }) => highest.entry.has(number));
      + return [...filled, ...[...highest.decision.keys()].map((number) => proposalFor(number, 'decision'))];

      src/banks/common/paxos/replicated-log.ts
      - if (leadership === undefined || leadership.isServing || executed < leadership.viewEnd) return;
      + if (leadership === undefined || leadership.isServing) return;`,
    kills: ['progress/unanswered'],
  },
  'prepared-as-plain': {
    bug: 'a new leader re-proposes a prepare entry without its prepare flag, so it is executed as a local transfer',
    diff: `
      src/banks/common/paxos/new-view.ts
      - const safeValue = (number: number, phase: SlotPhase) => highest[phase].get(number)?.value ?? null;
      + const safeValue = (number: number, phase: SlotPhase) => {
      +   const { prepares: _prepares, ...value } = highest[phase].get(number)?.value ?? { tx: '' };
      +   return value.tx === '' ? null : value;
      + };`,
    kills: ['consensus/agreement', 'consensus/new-view', 'money-conservation/credit'],
  },
  'window-never-moves': {
    bug: 'a leader still counts a batch as in flight after it is chosen, so it stops proposing after four batches',
    diff: `
      src/banks/common/paxos/leader.ts
      - if (--inFlight.batch.remaining === 0) batchesInFlight--;`,
    kills: ['progress/unanswered'],
  },
  'reads-wait-for-a-payment': {
    bug: 'a new leader does not confirm any read until it has executed a transfer of its own',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - confirmLeadership: (action) => leadership?.heartbeat.confirmLeadership(action),
      + confirmLeadership(action) {
      +   if (leadership !== undefined && executor.progress().executed > leadership.viewEnd) leadership.heartbeat.confirmLeadership(action);
      + },`,
    kills: ['progress/unanswered'],
  },
};
