import type { MutantDefinition } from '../../mutant.js';

/** Payments between clusters: what these say to each other, and what they make of it. */
export const PAXOS_BANK_COMMIT_BUGS: Record<string, MutantDefinition> = {
  'vote-before-prepared': {
    bug: 'the participant votes as soon as it is asked, and prepares afterwards',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - else if (!begin(command)) refuse(command);
      + else if (begin(command)) sendToLeader('2PC-PREPARED', command);
      + else refuse(command);`,
    kills: ['atomic-commit/phases', 'protocol/malformed', 'serializability/thin-air'],
  },
  'other-amount-prepared': {
    bug: 'the coordinator asks the other cluster to prepare another amount than its client pays',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - sendToLeader('2PC-PREPARE', command as CrossClusterCommand);
      + sendToLeader('2PC-PREPARE', { ...(command as CrossClusterCommand), amount: Number(command.amount) + 1 });`,
    kills: ['atomic-commit/terms', 'exactly-once/uninvited', 'money-conservation/changed-amount'],
  },
  'abort-told-as-commit': {
    bug: 'the coordinator has the other cluster commit whatever it has decided',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - const type = decision === 'commit' ? '2PC-COMMIT' : '2PC-ABORT';
      + const type = '2PC-COMMIT';`,
    kills: [
      'atomic-commit/decision',
      'atomic-commit/split',
      'exactly-once/ghost',
      'exactly-once/outcome',
      'money-conservation/debit',
    ],
  },
  'aborted-by-participant': {
    bug: 'a participant that has voted to commit waits a while, and aborts by itself',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - if (!isCoordinator(command)) sendToCluster('2PC-PREPARED', command, outcome(command.tx)!.share);
      + if (!isCoordinator(command)) decide(command, { decision: 'abort' });`,
    kills: ['atomic-commit/unilateral'],
  },
  'given-up-past-the-log': {
    bug: 'a coordinator that has waited too long gives up its share without deciding, and commits when the vote comes',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - else if (ticks > maxPrepareAttempts) decide(command, { decision: 'abort' });
      + else if (ticks > maxPrepareAttempts) store.abort(command);`,
    kills: ['atomic-commit/reversal', 'exactly-once/ghost'],
  },
  'decision-told-once': {
    bug: 'the coordinator tells its decision once, and a participant that hears nothing does not ask',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - if (pending.shouldResend) sendToCluster(pending.type, pending.command);

      - if (!isCoordinator(command)) sendToCluster('2PC-PREPARED', command, outcome(command.tx)!.share);
      + if (!isCoordinator(command)) return;`,
    kills: [
      'atomic-commit/half',
      'exactly-once/everywhere',
      'lock-safety/left',
      'money-conservation/balance',
      'money-conservation/credit',
    ],
  },
  'speaker-never-changes': {
    bug: 'whoever speaks to another cluster speaks to its first node, also when that leads no more',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - for (const member of clusters[otherClusterOf(command)]!) node.send(member, { type, command: withoutLogFields(command), share });
      + sendToLeader(type, command, share);

      - leaderHints.set(clusterOf(src), src);`,
    kills: ['money-conservation/balance', 'progress/unsettled'],
  },
  'refused-past-the-log': {
    bug: 'a participant says that it aborts and does not write it into its log: asked again, it votes to commit',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - else if (!begin(command)) refuse(command);
      + else if (!begin(command)) sendToLeader('2PC-ABORT', command);`,
    kills: ['atomic-commit/decision'],
  },
  'unknown-acknowledged': {
    bug: 'a participant keeps what it has prepared out of its log, and acknowledges the commit of what it does not know',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - else if (!begin(command)) refuse(command);
      + else sendToLeader('2PC-PREPARED', command);

      - else if (state === 'commit') sendToLeader('2PC-ACK', command);
      + else sendToLeader('2PC-ACK', command);`,
    kills: [
      'atomic-commit/half',
      'atomic-commit/phases',
      'exactly-once/everywhere',
      'money-conservation/credit',
      'protocol/malformed',
    ],
  },
  'refusal-kept-back': {
    bug: 'a participant that finds its item held says nothing, and the coordinator waits for its vote for ever',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - else if (!begin(command)) refuse(command);
      + else begin(command);

      - else if (ticks > maxPrepareAttempts) decide(command, { decision: 'abort' });`,
    kills: ['progress/unsettled'],
  },
  'aborted-prepared-again': {
    bug: 'a late request to prepare is followed although the payment has been aborted: it holds its item anew',
    diff: `
      src/systems/paxos/two-phase-commit.ts
      - if (state === 'abort') sendToLeader('2PC-ABORT', command);
      + if (state === 'abort') begin(command);

      src/systems/paxos/executor.ts
      - if (results.has(command.tx) || isStale(command)) return;
      + if (isStale(command)) return;`,
    kills: ['lock-safety/two-phase'],
  },
  'old-lock-stolen': {
    bug: 'a lock that is held for long is taken for forgotten, although its payment is still in doubt',
    diff: `
      src/systems/paxos/replicated-log.ts
      - areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + ...{ steal: locks.release },

      src/systems/paxos/two-phase-commit.ts
        if (ticks === 0) return;
      + (log as unknown as { steal(tx: string): void }).steal(command.tx);

      src/systems/paxos/executor.ts
      - if (value !== null && awaitsDecision(value)) return;`,
    kills: ['lock-safety/exclusive'],
  },
  'refusal-keeps-lock': {
    bug: 'a payment that is refused returns before it frees its items, and the next one waits for them for ever',
    diff: `
      src/systems/paxos/executor.ts
      - } else locks.release(command.tx);
      + } else if (command.never === undefined) locks.release(command.tx);

      src/systems/paxos-bank/node.ts
      - if (begin({ tx, from, to, amount, ...clusters })) return;
      - waiting.delete(tx);
      - reply(request, errorBody('txnConflict', \`another payment holds \${from} or \${to}\`));
      + begin({ tx, from, to, amount, ...clusters });`,
    kills: ['progress/unanswered'],
  },
};
