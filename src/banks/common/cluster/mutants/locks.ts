import type { MutantDefinition } from '../../../../system/mutant.js';

/** Bugs in the locking of accounts. */
export const ACCOUNT_LOCK_BUGS: Record<string, MutantDefinition> = {
  'held-by-two': {
    bug: 'a node does not check whether an account is locked, so two transfers prepare against the same balance',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + areUnlocked: () => true,

      src/banks/common/paxos/locks.ts
      - if (keys.some((key) => (owners.get(key) ?? tx) !== tx)) return false;

      src/banks/common/paxos/executor.ts
      - if (results.has(command.tx) || isStale(command)) return;
      + if (results.has(command.tx)) return;`,
    kills: ['lock-safety/exclusive', 'money-conservation/overdraft', 'protocol/malformed'],
  },
  'release-of-nothing': {
    bug: 'an abort releases the account even if another transfer holds the lock',
    diff: `
      src/banks/common/cluster/accounts.ts
      - if (held.delete(tx)) node.record('release', { tx, account: localChangeOf(command as TransferCommand).account });
      + held.delete(tx);
      + node.record('release', { tx, account: localChangeOf(command as TransferCommand).account });`,
    kills: ['lock-safety/owner'],
  },
  'held-by-client': {
    bug: "a lock belongs to a client instead of a transfer, so the same client's next transfer bypasses it",
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - areUnlocked(keys: readonly string[]): boolean;
      + areUnlocked(keys: readonly string[], tx?: string): boolean;

      - areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + areUnlocked: (keys, tx = '') => keys.every((key) => (locks.owner(key) ?? tx).split('-')[0] === tx.split('-')[0]),

      src/banks/common/paxos/participant.ts
      - if (!log!.areUnlocked(keys)) return 'held';
      + if (!log!.areUnlocked(keys, command.tx)) return 'held';

      src/banks/common/paxos/locks.ts
      - if (keys.some((key) => (owners.get(key) ?? tx) !== tx)) return false;
      + if (keys.some((key) => (owners.get(key) ?? tx).split('-')[0] !== tx.split('-')[0])) return false;

      src/banks/common/paxos/executor.ts
      - if (value !== null && awaitsDecision(value)) return;`,
    kills: ['lock-safety/exclusive'],
  },
  'written-over': {
    bug: 'a cross-cluster transfer commits the balance that it computed when it prepared, overwriting later updates',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + areUnlocked: () => true,

      src/banks/common/paxos/locks.ts
      - if (keys.some((key) => (owners.get(key) ?? tx) !== tx)) return false;

      src/banks/common/paxos/executor.ts
      - if (value !== null && awaitsDecision(value)) return;

      src/banks/common/cluster/accounts.ts
      - held.delete(tx);
      + const seen = held.get(tx)!;
      + held.delete(tx);
      + balances.set(account, seen.balance - change);`,
    kills: [
      'lock-safety/exclusive',
      'money-conservation/balance',
      'serializability/duplicate-version',
      'serializability/thin-air',
    ],
  },
  'aborted-lock-kept': {
    bug: 'an abort does not release the account, so it stays locked forever',
    diff: `
      src/banks/common/cluster/accounts.ts
      - if (held.delete(tx)) node.record('release', { tx, account: localChangeOf(command as TransferCommand).account });`,
    kills: ['lock-safety/left'],
  },
  'freed-twice-fatal': {
    bug: 'a node crashes when it releases a lock that is not held',
    diff: `
      src/banks/common/paxos/locks.ts
      - for (const key of held.get(tx) ?? []) owners.delete(key);
      + if (!held.has(tx)) throw new Error('cannot release a lock that is not held');
      + for (const key of held.get(tx)!) owners.delete(key);`,
    kills: ['progress/silent', 'protocol/died'],
  },
};
