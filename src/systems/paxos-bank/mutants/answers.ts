import type { Bug } from '../../mutant.js';

/** What clients are told, and what is made of their questions. */
export const ANSWER_BUGS: Record<string, Bug> = {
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
      +   return answer(question, { type: 'transfer_ok', result: 'applied', tx, legs });`,
    kills: ['exactly-once/lost', 'money-conservation/balance'],
  },
  'failed-and-kept': {
    bug: 'a payment that finds no majority is told as failed, and stays in the log: the next leader carries it out',
    diff: `
      src/systems/paxos-bank/node.ts
      - if (begin({ tx, from, to, amount, ...clusters })) return;
      + node.after(100, () => {
      +   for (const one of waiting.get(tx) ?? []) answer(one, errorBody('abort', 'there is no majority'));
      +   waiting.delete(tx);
      + });
      + if (begin({ tx, from, to, amount, ...clusters })) return;`,
    kills: ['exactly-once/ghost', 'serializability/thin-air'],
  },
  'too-late-by-own-clock': {
    bug: 'each node looks at its own clock whether an agreed payment has come too late to be carried out',
    diff: `
      src/systems/paxos-bank/node.ts
      - execute: (command) => tell(command, accounts.execute(command)),
      + execute(command) {
      +   const isLate = node.now() - Number(command.askedAt) > 500e6;
      +   return tell(command, isLate ? accounts.abort(command) : accounts.execute(command));
      + },

      - if (begin({ tx, from, to, amount, ...clusters })) return;
      + if (begin({ tx, from, to, amount, ...clusters, askedAt: node.now() })) return;`,
    kills: ['exactly-once/everywhere', 'replica-agreement/final-balances'],
  },
  'held-money-read': {
    bug: 'a read tells an item as a prepared payment would leave it, which may still be aborted',
    diff: `
      src/systems/paxos-bank/node.ts
      - const told = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
      + const told = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
      + for (const { change } of accounts.held().filter((one) => one.account === account))
      +   Object.assign(told, { version: told.version + 1, balance: told.balance + change });`,
    kills: ['money-conservation/balance'],
  },
  'conflict-and-kept': {
    bug: 'a payment that finds its item held is told so, for good, and is begun all the same when the item is free',
    diff: `
      src/systems/paxos-bank/node.ts
      - waiting.delete(tx);
      - answer(question, errorBody('txnConflict', \`another payment holds \${from} or \${to}\`));
      + waiting.delete(tx);
      + readers.push(() => node.after(0, () => log.serves && !outcome(tx) && begin({ tx, from, to, amount, ...clusters })));
      + answer(question, errorBody('txnConflict', 'another payment holds an item'));`,
    kills: ['exactly-once/ghost'],
  },
  'read-unconfirmed': {
    bug: 'a leader answers reads without asking whether it still leads: one that was replaced tells an old balance',
    diff: `
      src/systems/paxos-bank/node.ts
      - log.confirm(readWhenFree);
      + readWhenFree();`,
    kills: ['linearizability/no-order', 'serializability/G-single-realtime'],
  },
};
