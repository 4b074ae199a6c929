import type { MutantDefinition } from '../../../../system/mutant.js';

/** Bugs in how a cluster handles its own side of a transfer. */
export const PARTICIPANT_BUGS: Record<string, MutantDefinition> = {
  'abort-on-leader-only': {
    bug: 'only the leader applies an abort, so the followers keep the account locked forever',
    diff: `
      src/banks/common/paxos/participant.ts
      - const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);
      + const result = state === 'commit' ? store.commit(prepared, share) : log?.isServing ? store.abort(prepared) : undefined;`,
    kills: ['lock-safety/left'],
  },
  'commit-on-leader-only': {
    bug: 'only the leaders apply a committed cross-cluster transfer; the followers never do',
    diff: `
      src/banks/common/paxos/participant.ts
      - const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);
      + const result = state === 'abort' ? store.abort(prepared) : log?.isServing ? store.commit(prepared, share) : undefined;`,
    kills: ['exactly-once/everywhere', 'lock-safety/left', 'replica-agreement/final-balances'],
  },
  'twice-on-backups': {
    bug: 'a follower applies its side of a committed cross-cluster transfer twice',
    diff: `
      src/banks/common/paxos/participant.ts
      - const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);
      + if (state === 'commit' && !log?.isServing) store.commit(prepared, share);
      + const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);`,
    kills: [
      'exactly-once/twice',
      'money-conservation/credit',
      'money-conservation/debit',
      'replica-agreement/final-balances',
      'serializability/thin-air',
    ],
  },
  'decision-under-a-new-number': {
    bug: "a leader proposes the decision in a new slot instead of the prepare entry's slot, so it is never executed",
    diff: `
      src/banks/common/paxos/leader.ts
      - enqueue(number, 'decision', value);
      + enqueue(nextSlot++, 'decision', value);`,
    kills: ['progress/unanswered', 'progress/unsettled'],
  },
  'credited-when-asked': {
    bug: "the receiver's cluster applies the credit when it prepares, whether or not the transfer commits",
    diff: `
      src/banks/common/paxos/participant.ts
      - const share = store.prepare(command);
      + const share = store.prepare(command);
      + if (store.keys(command)[0] === command.to) store.commit(command, undefined);

      - const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);
      + const isDone = store.keys(prepared)[0] === prepared.to;
      + const result = isDone ? undefined : state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);`,
    kills: ['atomic-commit/phases'],
  },
  'refused-by-old-balance': {
    bug: 'a new leader serves before it has executed earlier entries, so it refuses transfers that have sufficient funds',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - if (leadership === undefined || leadership.isServing || executed < leadership.viewEnd) return;
      + if (leadership === undefined || leadership.isServing) return;

      src/banks/common/paxos/participant.ts
      - if (!isAllowed) log!.propose({ ...command, never: 'allowed' }, keys);
      + if (!isAllowed) store.refuse(command);`,
    kills: ['money-conservation/refusal', 'serializability/G-single-realtime'],
  },
  'exact-balance-refused': {
    bug: 'the funds check uses > instead of >=, so a transfer of the entire balance is refused',
    diff: `
      src/banks/common/cluster/accounts.ts
      - return !isSender(command) || read(from).balance >= amount;
      + return !isSender(command) || read(from).balance > amount;`,
    kills: ['money-conservation/refusal'],
  },
};
