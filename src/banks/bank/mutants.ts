import type { MutantDefinition } from '../../system/mutant.js';

/** The planted bugs. Each one shows in what clients observe, so no checker needs to understand Raft's messages. */
export const RAFT_BANK_MUTANTS: Record<string, MutantDefinition> = {
  'ack-before-replication': {
    bug: 'the leader commits and acknowledges a transfer as soon as it is on its own disk',
    diff: `
      src/banks/bank/raft.ts
      - const replicated = quorumValue(leadership, 'match');
      + const replicated = leadership.progress.get(node.id)!.match;`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
  'stale-leader-read': {
    bug: 'the leader serves a read without confirming that it is still the leader',
    diff: `
      src/banks/bank/raft.ts
      - const confirmed = quorumValue(state, 'round');
      + const confirmed = Infinity;`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
  'follower-read': {
    bug: 'a follower serves reads from its own ledger instead of forwarding them',
    diff: `
      src/banks/bank/node.ts
        if (leader === node.id) execute(request.body, (reply) => finish(id, reply));
      + else if (request.body.type !== 'transfer') finish(id, readLedger(request.body));`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
  'vote-not-persisted': {
    bug: 'a node recovers its term but not its vote, so it can vote twice in one term',
    diff: `
      src/banks/bank/raft-storage.ts
        for (const record of wal.recovered) replay(record);
      + storage.votedFor = undefined;`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
  'vote-without-log-check': {
    bug: 'a node votes for a candidate whose log is behind its own',
    diff: `
      src/banks/bank/raft.ts
      - const isUpToDate = (lastTerm - termAt(log.length) || lastIndex - log.length) >= 0;
      + const isUpToDate = true;`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
  'earlier-term-committed': {
    bug: 'a new leader commits entries of earlier terms by counting their replicas, without an entry of its own term',
    diff: `
      src/banks/bank/raft.ts
      - appendEntry({ term });
      + progress.get(node.id)!.match = log.length;

      - if (termAt(replicated) === storage.term) commitUpTo(replicated);
      + commitUpTo(replicated);

      - if (termAt(commitIndex) !== storage.term) return;
      + if (commitIndex < log.length) return;`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
  'no-sync': {
    bug: 'a node writes its log but never syncs it',
    diff: `
      src/banks/bank/raft-storage.ts
      - whenDurable: wal.whenDurable,
      + whenDurable: (action: () => void) => action(),`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
  'duplicate-applied': {
    bug: 'the ledger does not remember the transfers that it has seen, so it applies a repeated one again',
    diff: `
      src/banks/bank/ledger.ts
      - if (known !== undefined) return known;`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
  'timeout-as-failure': {
    bug: 'a node that gives up on a transfer returns a definite error, although the transfer may still commit',
    diff: `
      src/banks/bank/node.ts
      - const error = request.body.type === 'transfer' ? 'timeout' : 'temporarilyUnavailable';
      + const error = 'abort';`,
    kills: ['linearizability/no-order', 'linearizability/reported-order'],
  },
};
