import type { MutantDefinition } from '../../mutant.js';

/** What clients are told, and what is made of their questions. */
export const CLIENT_REPLY_BUGS: Record<string, MutantDefinition> = {
  'answered-before-agreed': {
    bug: 'a payment is told as done while the cluster has not agreed on it: if its leader falls, it is gone',
    diff: `
      src/systems/paxos-bank/node.ts
      - if (begin({ tx, from, to, amount, ...clusters })) return;
      + const legOf = (account: string, change: number) => {
      +   const { version, balance } = accounts.read(account);
      +   return { account, previous: version, version: version + 1, balance: balance + change };
      + };
      + const legs = [legOf(from, -amount), legOf(to, amount)];
      + if (begin({ tx, from, to, amount, ...clusters }))
      +   return reply(request, { type: 'transfer_ok', result: 'applied', tx, legs });`,
    kills: ['exactly-once/lost', 'money-conservation/balance'],
  },
  'failed-and-kept': {
    bug: 'a payment that finds no majority is told as failed, and stays in the log: the next leader carries it out',
    diff: `
      src/systems/paxos-bank/node.ts
      - if (begin({ tx, from, to, amount, ...clusters })) return;
      + node.dependencies(100, () => {
      +   for (const hold of waiting.get(tx) ?? []) reply(hold, errorBody('abort', 'there is no majority'));
      +   waiting.delete(tx);
      + });
      + if (begin({ tx, from, to, amount, ...clusters })) return;`,
    kills: ['exactly-once/ghost', 'serializability/thin-air'],
  },
  'too-late-by-own-clock': {
    bug: 'each node looks at its own clock whether an agreed payment has come too late to be carried out',
    diff: `
      src/systems/paxos-bank/node.ts
      - execute: (command) => replyToWaiting(command, accounts.execute(command)),
      + execute(command) {
      +   const isLate = node.now() - Number(command.askedAt) > 500e6;
      +   return replyToWaiting(command, isLate ? accounts.abort(command) : accounts.execute(command));
      + },

      - if (begin({ tx, from, to, amount, ...clusters })) return;
      + if (begin({ tx, from, to, amount, ...clusters, askedAt: node.now() })) return;`,
    kills: ['exactly-once/everywhere', 'replica-agreement/final-balances'],
  },
  'held-money-read': {
    bug: 'a read tells an item as a prepared payment would leave it, which may still be aborted',
    diff: `
      src/systems/paxos-bank/node.ts
      - const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
      + const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
      + for (const { change } of accounts.held().filter((hold) => hold.account === account))
      +   Object.assign(result, { version: result.version + 1, balance: result.balance + change });`,
    kills: ['money-conservation/balance'],
  },
  'conflict-and-kept': {
    bug: 'a payment that finds its item held is told so, for good, and is begun all the same when the item is free',
    diff: `
      src/systems/paxos-bank/node.ts
      - waiting.delete(tx);
      - reply(request, errorBody('txnConflict', \`another payment holds \${from} or \${to}\`));
      + waiting.delete(tx);
      + blockedReads.push(() => node.dependencies(0, () => log.isServing && !outcome(tx) && begin({ tx, from, to, amount, ...clusters })));
      + reply(request, errorBody('txnConflict', 'another payment holds an item'));`,
    kills: ['exactly-once/ghost'],
  },
  'read-unconfirmed': {
    bug: 'a leader answers reads without asking whether it still leads: one that was replaced tells an old balance',
    diff: `
      src/systems/paxos-bank/node.ts
      - log.confirmLeadership(readWhenUnlocked);
      + readWhenUnlocked();`,
    kills: ['linearizability/no-order', 'serializability/G-single-realtime'],
  },
};
