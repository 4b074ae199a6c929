import type { MutantDefinition } from '../../mutant.js';

/** Items that are held for a payment. */
export const ACCOUNT_LOCK_BUGS: Record<string, MutantDefinition> = {
  'held-by-two': {
    bug: 'nobody looks whether an item is held already: two payments prepare on the same balance',
    diff: `
      src/systems/paxos/replicated-log.ts
      - areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + areUnlocked: () => true,

      src/systems/paxos/locks.ts
      - if (keys.some((key) => (owners.get(key) ?? tx) !== tx)) return false;

      src/systems/paxos/executor.ts
      - if (results.has(command.tx) || isStale(command)) return;
      + if (results.has(command.tx)) return;`,
    kills: ['lock-safety/exclusive', 'money-conservation/overdraft', 'protocol/malformed'],
  },
  'release-of-nothing': {
    bug: 'whoever aborts a payment frees its item, also where it was another payment that held it',
    diff: `
      src/systems/cluster-bank/accounts.ts
      - if (held.delete(tx)) node.record('release', { tx, account: localChangeOf(command as TransferCommand).account });
      + held.delete(tx);
      + node.record('release', { tx, account: localChangeOf(command as TransferCommand).account });`,
    kills: ['lock-safety/owner'],
  },
  'held-by-client': {
    bug: 'an item is held for a client, not for a payment: the next payment of the same client passes by the lock',
    diff: `
      src/systems/paxos/replicated-log.ts
      - areUnlocked(keys: readonly string[]): boolean;
      + areFree(keys: readonly string[], tx: string): boolean;

      - areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + areUnlocked: (keys, tx) => keys.every((key) => (locks.owner(key) ?? tx).split('-')[0] === tx.split('-')[0]),

      src/systems/paxos/participant.ts
      - if (!log!.areUnlocked(keys)) return 'held';
      + if (!log!.areUnlocked(keys, command.tx)) return 'held';

      src/systems/paxos/locks.ts
      - if (keys.some((key) => (owners.get(key) ?? tx) !== tx)) return false;
      + if (keys.some((key) => (owners.get(key) ?? tx).split('-')[0] !== tx.split('-')[0])) return false;

      src/systems/paxos/executor.ts
      - if (value !== null && awaitsDecision(value)) return;`,
    kills: ['lock-safety/exclusive'],
  },
  'written-over': {
    bug: 'a payment between clusters writes the balance that it had seen when it prepared, over what others have made of it since',
    diff: `
      src/systems/paxos/replicated-log.ts
      - areUnlocked: (keys) => keys.every((key) => locks.owner(key) === undefined),
      + areUnlocked: () => true,

      src/systems/paxos/locks.ts
      - if (keys.some((key) => (owners.get(key) ?? tx) !== tx)) return false;

      src/systems/paxos/executor.ts
      - if (value !== null && awaitsDecision(value)) return;

      src/systems/cluster-bank/accounts.ts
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
    bug: 'an abort returns before it frees the item: nobody can use that any more',
    diff: `
      src/systems/cluster-bank/accounts.ts
      - if (held.delete(tx)) node.record('release', { tx, account: localChangeOf(command as TransferCommand).account });`,
    kills: ['lock-safety/left'],
  },
  'freed-twice-fatal': {
    bug: 'a node that frees an item which nobody holds goes down',
    diff: `
      src/systems/paxos/locks.ts
      - for (const key of held.get(tx) ?? []) owners.delete(key);
      + if (!held.has(tx)) throw new Error('unlock of an unlocked item');
      + for (const key of held.get(tx)!) owners.delete(key);`,
    kills: ['progress/silent', 'protocol/died'],
  },
};
