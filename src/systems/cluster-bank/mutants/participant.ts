import type { MutantDefinition } from '../../mutant.js';

/** A cluster's own share of a payment between clusters. */
export const PARTICIPANT_BUGS: Record<string, MutantDefinition> = {
  'abort-on-leader-only': {
    bug: 'an aborted payment is undone by the leader alone, and its backups hold the item for ever',
    diff: `
      src/systems/paxos/participant.ts
      - const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);
      + const result = state === 'commit' ? store.commit(prepared, share) : log?.isServing ? store.abort(prepared) : undefined;`,
    kills: ['lock-safety/left'],
  },
  'commit-on-leader-only': {
    bug: 'a payment between clusters is carried out by the leaders alone, and never by their backups',
    diff: `
      src/systems/paxos/participant.ts
      - const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);
      + const result = state === 'abort' ? store.abort(prepared) : log?.isServing ? store.commit(prepared, share) : undefined;`,
    kills: ['exactly-once/everywhere', 'lock-safety/left', 'replica-agreement/final-balances'],
  },
  'twice-on-backups': {
    bug: 'a backup carries out its share of a payment between clusters twice when that is committed',
    diff: `
      src/systems/paxos/participant.ts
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
    bug: 'the decision gets a number of its own, and nobody finds it where the payment was prepared',
    diff: `
      src/systems/paxos/leader.ts
      - enqueue(number, 'decision', value);
      + enqueue(nextSlot++, 'decision', value);`,
    kills: ['progress/unanswered', 'progress/unsettled'],
  },
  'credited-when-asked': {
    bug: "the receiver's cluster credits as soon as it is asked to prepare, whatever becomes of the debit",
    diff: `
      src/systems/paxos/participant.ts
      - const share = store.prepare(command);
      + const share = store.prepare(command);
      + if (store.keys(command)[0] === command.to) store.commit(command, undefined);

      - const result = state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);
      + const isDone = store.keys(prepared)[0] === prepared.to;
      + const result = isDone ? undefined : state === 'commit' ? store.commit(prepared, share) : store.abort(prepared);`,
    kills: ['atomic-commit/phases'],
  },
  'refused-by-old-balance': {
    bug: 'a new leader answers before it has carried out what was agreed before it, and refuses payments that are covered',
    diff: `
      src/systems/paxos/replicated-log.ts
      - if (leadership === undefined || leadership.isServing || executed < leadership.viewEnd) return;
      + if (leadership === undefined || leadership.isServing) return;

      src/systems/paxos/participant.ts
      - if (!isAllowed) log!.propose({ ...command, never: 'allowed' }, keys);
      + if (!isAllowed) store.refuse(command);`,
    kills: ['money-conservation/refusal', 'serializability/G-single-realtime'],
  },
  'exact-balance-refused': {
    bug: 'a payment of all that an item holds is refused: more is compared where as much would do',
    diff: `
      src/systems/cluster-bank/accounts.ts
      - return !own.has(from) || read(from).balance >= amount;
      + return !own.has(from) || read(from).balance > amount;`,
    kills: ['money-conservation/refusal'],
  },
};
