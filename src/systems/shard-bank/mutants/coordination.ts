import type { Bug } from '../../mutant.js';

/** What clusters make of a client that coordinates, and of one that has fallen. */
export const COORDINATION_BUGS: Record<string, Bug> = {
  'doubt-taken-for-abort': {
    bug: 'a cluster that is in doubt itself tells the other one that the payment is aborted',
    diff: `
      src/systems/shard-bank/node.ts
      - else if (state === undefined && !log.isOnItsWay(payment.tx)) refuse(payment);
      + else node.send(src, { type: '2PC-ABORT', ...payment });`,
    kills: ['atomic-commit/decision'],
  },
  'given-up-in-doubt': {
    bug: 'a cluster that has voted and hears nothing gives up its share by itself',
    diff: `
      src/systems/shard-bank/node.ts
      - node.send(other, { type: '2PC-ASK', ...paymentIn(payment) });
      + if (other !== undefined) decide(payment, { decision: 'abort' });`,
    kills: ['atomic-commit/unilateral'],
  },
  'vote-before-agreed': {
    bug: 'a contact server votes for its cluster before that has agreed to prepare',
    diff: `
      src/systems/shard-bank/node.ts
      - else if (begin(payment, isShare) === 'held') refuse(payment);
      + else if (begin(payment, isShare) === 'held') refuse(payment);
      + else if (isShare) {
      +   const [account, change] = isOwn(from) ? [from, -payment.amount] : [to, payment.amount];
      +   const { version, balance } = accounts.read(account);
      +   const leg = { account, previous: version, version: version + 1, balance: balance + change };
      +   node.reply(question, { type: '2PC-PREPARED', tx, leg });
      +   waiting.delete(tx);
      + }`,
    kills: ['atomic-commit/phases'],
  },
  'acknowledged-before-agreed': {
    bug: 'a contact server acknowledges a commit as soon as it is told, before its cluster has agreed on it',
    diff: `
      src/systems/shard-bank/node.ts
      - if (type === '2PC-COMMIT') insist(payment, 'commit');
      + if (type === '2PC-COMMIT') node.reply(question, { type: '2PC-ACK', tx });
      + if (type === '2PC-COMMIT') insist(payment, 'commit');`,
    kills: ['atomic-commit/phases'],
  },
  'commit-unknown-to-old-leader': {
    bug: 'a leader that was replaced, and does not know it, turns a commit away because it has not prepared the payment itself',
    diff: `
      src/systems/shard-bank/node.ts
      - if (known !== undefined && answer(question, known)) return;
      + if (known !== undefined && answer(question, known)) return;
      + if (known === undefined && type === '2PC-COMMIT')
      +   return node.reply(question, errorBody('preconditionFailed', 'the payment is not prepared'));`,
    kills: ['lock-safety/left'],
  },
  'held-item-read': {
    bug: 'a read tells what an item held before a payment that is in doubt here, and done in the other cluster',
    diff: `
      src/systems/shard-bank/node.ts
      - if (!accounts.held().some((one) => one.account === account)) return tellBalance();
      + if (account !== '') return tellBalance();`,
    kills: ['serializability/G-single-realtime'],
  },
  'copy-told-as-latest': {
    bug: 'a contact server tells its own copy of an item, which may be old, as the latest',
    diff: `
      src/systems/shard-bank/node.ts
      - if (read === 'copy') return tellBalance();
      + if (read !== undefined) return tellBalance();`,
    kills: ['serializability/G-single-realtime'],
  },
};
