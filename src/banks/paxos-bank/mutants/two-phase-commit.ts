import type { MutantDefinition } from '../../../system/mutant.js';

/** Bugs in two-phase commit between clusters. */
export const PAXOS_BANK_COMMIT_BUGS: Record<string, MutantDefinition> = {
  'vote-before-prepared': {
    bug: 'the participant votes to commit before it has prepared',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
      - else if (!begin(command)) refuse(command);
      + else if (begin(command)) sendToLeader('2PC-PREPARED', command);
      + else refuse(command);`,
    kills: ['atomic-commit/phases', 'protocol/malformed'],
  },
  'other-amount-prepared': {
    bug: 'the coordinator asks the participant to prepare a different amount than the client requested',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
      - sendToLeader('2PC-PREPARE', command as CrossClusterCommand);
      + sendToLeader('2PC-PREPARE', { ...(command as CrossClusterCommand), amount: Number(command.amount) + 1 });`,
    kills: ['atomic-commit/terms', 'exactly-once/uninvited', 'money-conservation/changed-amount'],
  },
  'abort-told-as-commit': {
    bug: 'the coordinator sends 2PC-COMMIT even when it has decided to abort',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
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
    bug: 'a participant that has voted to commit aborts on its own after a timeout',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
      - if (!isCoordinator(command)) sendToCluster('2PC-PREPARED', command, outcome(command.tx)!.share);
      + if (!isCoordinator(command)) decide(command, { decision: 'abort' });`,
    kills: ['atomic-commit/unilateral'],
  },
  'given-up-past-the-log': {
    bug: 'a coordinator that times out releases its account without logging a decision, and commits when the vote arrives',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
      - else if (ticks > maxPrepareAttempts) decide(command, { decision: 'abort' });
      + else if (ticks > maxPrepareAttempts) store.abort(command);`,
    kills: ['atomic-commit/reversal', 'exactly-once/ghost'],
  },
  'decision-told-once': {
    bug: 'the coordinator sends its decision only once, and a participant that misses it never asks for it',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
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
    bug: 'a cluster always sends to the first node of the other cluster, even after that node has lost its leadership',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
      - for (const member of otherNodesOf(command)) node.send(member, body);
      + node.send(otherLeaderOf(command), body);

      - leaderHints.set(clusterOf(src), src);`,
    kills: ['progress/unsettled'],
  },
  'refused-past-the-log': {
    bug: 'a participant votes to abort without logging that vote, so it can vote to commit when it is asked again',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
      - else if (!begin(command)) refuse(command);
      + else if (!begin(command)) sendToLeader('2PC-ABORT', command);`,
    kills: ['atomic-commit/decision'],
  },
  'unknown-acknowledged': {
    bug: 'a participant votes without logging a prepare entry, and acknowledges the commit of a transfer that it does not know',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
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
    bug: 'a participant whose account is locked does not reply, and the coordinator waits for its vote forever',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
      - else if (!begin(command)) refuse(command);
      + else begin(command);

      - else if (ticks > maxPrepareAttempts) decide(command, { decision: 'abort' });`,
    kills: ['progress/unsettled'],
  },
  'aborted-prepared-again': {
    bug: 'a participant handles a late prepare request for an aborted transfer and locks the account again',
    diff: `
      src/banks/common/paxos/two-phase-commit.ts
      - if (state === 'abort') sendToLeader('2PC-ABORT', command);
      + if (state === 'abort') begin(command);

      src/banks/common/paxos/executor.ts
      - if (results.has(command.tx) || isStale(command)) return;
      + if (isStale(command)) return;`,
    kills: ['lock-safety/two-phase'],
  },
  'old-lock-stolen': {
    bug: 'a leader releases a lock after a timeout, although its transfer is still in doubt',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + ...{ steal: locks.release },

      src/banks/common/paxos/two-phase-commit.ts
        if (ticks === 0) return;
      + (log as unknown as { steal(tx: string): void }).steal(command.tx);

      src/banks/common/paxos/executor.ts
      - if (value !== null && awaitsDecision(value)) return;`,
    kills: ['lock-safety/exclusive'],
  },
  'refusal-keeps-lock': {
    bug: 'a refused transfer does not release its locks, so the next transfer waits for them forever',
    diff: `
      src/banks/common/paxos/executor.ts
      - } else locks.release(command.tx);
      + } else if (command.never === undefined) locks.release(command.tx);

      src/banks/paxos-bank/node.ts
      - if (begin({ tx, from, to, amount, ...clusters })) return;
      - waiting.delete(tx);
      - reply(request, errorBody('txnConflict', \`another transfer has locked account \${nameOf(from)} or \${nameOf(to)}\`));
      + begin({ tx, from, to, amount, ...clusters });`,
    kills: ['progress/unanswered'],
  },
};
