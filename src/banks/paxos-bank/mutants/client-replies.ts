import type { MutantDefinition } from '../../../system/mutant.js';

/** Bugs in how a node handles client requests and replies to them. */
export const CLIENT_REPLY_BUGS: Record<string, MutantDefinition> = {
  'answered-before-agreed': {
    bug: 'a leader acknowledges a transfer before it is chosen, so the transfer is lost if the leader crashes',
    diff: `
      src/banks/paxos-bank/node.ts
      - if (begin({ tx, from, to, amount, ...clusters })) return;
      + const legOf = (account: string, change: number) => {
      +   const { version, balance } = accounts.read(account);
      +   return { account, previous: version, version: version + 1, balance: balance + change };
      + };
      + const legs = [legOf(from, -amount), legOf(to, amount)];
      + if (begin({ tx, from, to, amount, ...clusters }))
      +   return reply(request, { type: 'transfer_ok', result: 'applied', tx, legs });`,
    kills: ['consensus/unchosen', 'exactly-once/lost', 'money-conservation/balance'],
  },
  'failed-and-kept': {
    bug: 'a leader without a quorum reports a transfer as failed but keeps it in the log, where it is applied later',
    diff: `
      src/banks/paxos-bank/node.ts
      - if (begin({ tx, from, to, amount, ...clusters })) return;
      + node.after(100, () => {
      +   for (const pending of waiting.get(tx) ?? []) reply(pending, errorBody('abort', 'there is no majority'));
      +   waiting.delete(tx);
      + });
      + if (begin({ tx, from, to, amount, ...clusters })) return;`,
    kills: ['exactly-once/ghost', 'serializability/thin-air'],
  },
  'too-late-by-own-clock': {
    bug: 'each node uses its own clock to decide whether a chosen transfer has expired',
    diff: `
      src/banks/paxos-bank/node.ts
      - execute: (command) => replyToWaiting(command, state.execute(command)),
      + execute(command) {
      +   const isLate = node.now() - Number(command.askedAt) > 500e6;
      +   return replyToWaiting(command, isLate ? state.abort(command) : state.execute(command));
      + },

      - if (begin({ tx, from, to, amount, ...clusters })) return;
      + if (begin({ tx, from, to, amount, ...clusters, askedAt: node.now() })) return;`,
    kills: ['exactly-once/everywhere', 'replica-agreement/final-balances'],
  },
  'held-money-read': {
    bug: 'a read includes the change of a prepared transfer that may still abort',
    diff: `
      src/banks/paxos-bank/node.ts
      - const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
      + const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
      + for (const { change } of accounts.held().filter((hold) => hold.account === account))
      +   Object.assign(result, { version: result.version + 1, balance: result.balance + change });`,
    kills: ['money-conservation/balance'],
  },
  'conflict-and-kept': {
    bug: 'a leader rejects a transfer because of a lock conflict, but starts it anyway once the lock is released',
    diff: `
      src/banks/paxos-bank/node.ts
      - waiting.delete(tx);
      - reply(request, errorBody('txnConflict', \`another transfer has locked account \${nameOf(from)} or \${nameOf(to)}\`));
      + waiting.delete(tx);
      + blockedReads.push(() => node.after(0, () => log.isServing && !outcome(tx) && begin({ tx, from, to, amount, ...clusters })));
      + reply(request, errorBody('txnConflict', 'another transfer has locked an account'));`,
    kills: ['exactly-once/ghost'],
  },
  'funds-checked-before-wait': {
    bug: 'a transfer checks the funds before it waits for its locks, so it spends money that the holder has spent',
    diff: `
      src/banks/paxos-bank/node.ts
      - const { lockWaitMs = 0 } = config;
      + const { lockWaitMs = 100 } = config;
      + const funded = new Set<string>();
      + store.isAllowed = (command) => funded.has(command.tx) || state.isAllowed(command);

      + if (locks === 'waiting' && accounts.read(from).balance >= amount) funded.add(tx);
        if (locks !== 'ready') return;`,
    kills: ['money-conservation/overdraft', 'protocol/malformed'],
  },
  'read-unconfirmed': {
    bug: 'a leader serves linearizable reads without confirming its leadership, so a deposed leader returns a stale balance',
    diff: `
      src/banks/paxos-bank/node.ts
      - log.confirmLeadership(readWhenUnlocked);
      + readWhenUnlocked();`,
    kills: ['linearizability/no-order', 'serializability/G-single-realtime'],
  },
};
