import type { Bug } from '../../mutant.js';

/** How a cluster comes to agree: elections, votes, and what a new leader makes of them. */
export const AGREEMENT_BUGS: Record<string, Bug> = {
  'elected-by-half': {
    bug: 'half of the cluster is taken for a majority: a node leads with no promise but its own',
    diff: `
      src/replicated/election.ts
      - const majority = Math.floor(edge.members.length / 2) + 1;
      + const majority = Math.floor(edge.members.length / 2);`,
    kills: ['consensus/leader'],
  },
  'chosen-by-half': {
    bug: 'a leader takes half of the cluster for a majority, and declares chosen what it alone has voted for',
    diff: `
      src/replicated/leader.ts
      - const majority = Math.floor(edge.members.length / 2) + 1;
      + const majority = Math.floor(edge.members.length / 2);`,
    kills: ['consensus/unchosen'],
  },
  'new-view-of-no-ops': {
    bug: 'a new leader fills all numbers with no-ops instead of what was accepted in the highest ballot',
    diff: `
      src/replicated/new-view.ts
      - const propose = (number: number, phase: Phase) => ({ number, phase, value: found[phase].get(number)?.value ?? null });
      + const propose = (number: number, phase: Phase) => ({ number, phase, value: null });`,
    kills: ['consensus/agreement', 'consensus/new-view'],
  },
  'acceptances-concealed': {
    bug: 'an acceptor promises, and does not tell the candidate what it has accepted',
    diff: `
      src/replicated/acceptor.ts
      - const ack = { type: 'ACK', ballot, accepted: log.beyond(progress) };
      + const ack = { type: 'ACK', ballot, accepted: log.beyond(progress).slice(0, 0) };`,
    kills: ['consensus/agreement', 'consensus/new-view', 'consensus/promise'],
  },
  'old-leader-obeyed': {
    bug: 'an acceptor does not look at what it has promised, and votes for a leader that was replaced',
    diff: `
      src/replicated/election.ts
      - if (isBelow(ballot, acceptor.promised)) {
      + if (false) {`,
    kills: ['consensus/promise'],
  },
  'promise-forgotten': {
    bug: 'a node that comes back has forgotten what it had promised',
    diff: `
      src/replicated/replicated-log.ts
      - if ('promised' in record) promised = highest(promised, record.promised);
      + if ('promised' in record) continue;`,
    kills: ['consensus/promise'],
  },
  'gaps-passed-over': {
    bug: 'entries are carried out as they come to be chosen: a number that is still on its way is passed over',
    diff: `
      src/replicated/execution.ts
      - const next = executed + 1;
      + let next = executed + 1;
      + while (!log.isChosen(next, 'entry') && log.find(next + 1, 'entry') !== undefined) next++;`,
    kills: ['consensus/order'],
  },
  'decided-twice': {
    bug: 'a leader decides anew when a vote comes after it has decided to abort',
    diff: `
      src/replicated/leader.ts
      - if (decided.has(number)) return;`,
    kills: ['consensus/value'],
  },
  'majority-of-three': {
    bug: 'a leader takes two votes for a majority, however many nodes the cluster has',
    diff: `
      src/replicated/leader.ts
      - const majority = Math.floor(edge.members.length / 2) + 1;
      + const majority = 2;`,
    kills: ['consensus/unchosen'],
  },
  'numbers-used-again': {
    bug: 'a new leader counts on from what it has carried out itself, and uses numbers again that others have filled',
    diff: `
      src/replicated/replicated-log.ts
      - const leader = createLeader({ edge, ballot, view, next: viewEnd + 1 });
      + const leader = createLeader({ edge, ballot, view, next: executed + 1 });`,
    kills: ['consensus/value'],
  },
  'gaps-left-open': {
    bug: 'a new leader leaves numbers free that nobody has an entry for: what comes after them is never carried out',
    diff: `
      src/replicated/new-view.ts
      - return [...entries, ...[...found.decision.keys()].map((number) => propose(number, 'decision'))];
      + const filled = entries.filter(({ number }) => found.entry.has(number));
      + return [...filled, ...[...found.decision.keys()].map((number) => propose(number, 'decision'))];

      src/replicated/replicated-log.ts
      - if (leading === undefined || leading.serves || executed < leading.viewEnd) return;
      + if (leading === undefined || leading.serves) return;`,
    kills: ['progress/unanswered'],
  },
  'prepared-as-plain': {
    bug: 'NEW-VIEW forgets that an entry only prepares its payment: it is carried out as one within the cluster',
    diff: `
      src/replicated/new-view.ts
      - const propose = (number: number, phase: Phase) => ({ number, phase, value: found[phase].get(number)?.value ?? null });
      + const propose = (number: number, phase: Phase) => {
      +   const { prepares: _prepares, ...value } = found[phase].get(number)?.value ?? { tx: '' };
      +   return { number, phase, value: value.tx === '' ? null : value };
      + };`,
    kills: ['consensus/agreement', 'consensus/new-view', 'money-conservation/credit'],
  },
  'window-never-moves': {
    bug: 'a message of proposals goes on counting as being on its way when all is chosen: after four of them nothing is proposed',
    diff: `
      src/replicated/leader.ts
      - if (--one.batch.left === 0) batches--;`,
    kills: ['progress/unanswered'],
  },
  'reads-wait-for-a-payment': {
    bug: 'a new leader confirms no read before it has carried out a payment of its own',
    diff: `
      src/replicated/replicated-log.ts
      - confirm: (action) => leading?.heartbeat.confirm(action),
      + confirm(action) {
      +   if (leading !== undefined && execution.progress().executed > leading.viewEnd) leading.heartbeat.confirm(action);
      + },`,
    kills: ['progress/unanswered'],
  },
};
