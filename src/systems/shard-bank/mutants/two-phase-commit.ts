import type { MutantDefinition } from '../../mutant.js';

/** What clusters make of a client that coordinates, and of one that has fallen. */
export const SHARD_BANK_COMMIT_BUGS: Record<string, MutantDefinition> = {
  'doubt-taken-for-abort': {
    bug: 'a cluster that is in doubt itself tells the other one that the payment is aborted',
    diff: `
      src/systems/shard-bank/node.ts
      - else if (state === undefined && !log.isInProgress(transfer.tx)) refuse(transfer);
      + else node.send(src, { type: '2PC-ABORT', ...transfer });`,
    kills: ['atomic-commit/decision'],
  },
  'given-up-in-doubt': {
    bug: 'a cluster that has voted and hears nothing gives up its share by itself',
    diff: `
      src/systems/shard-bank/node.ts
      - node.send(other, { type: '2PC-ASK', ...transferFieldsOf(transfer) });
      + if (other !== undefined) decide(transfer, { decision: 'abort' });`,
    kills: ['atomic-commit/unilateral'],
  },
  'vote-before-agreed': {
    bug: 'a contact server votes for its cluster before that has agreed to prepare',
    diff: `
      src/systems/shard-bank/node.ts
      - else if (begin(transfer, isCrossCluster) === 'held') refuse(transfer);
      + else if (begin(transfer, isCrossCluster) === 'held') refuse(transfer);
      + else if (isCrossCluster) {
      +   const [account, change] = isOwn(from) ? [from, -transfer.amount] : [to, transfer.amount];
      +   const { version, balance } = accounts.read(account);
      +   const leg = { account, previous: version, version: version + 1, balance: balance + change };
      +   node.reply(request, { type: '2PC-PREPARED', tx, leg });
      +   waiting.delete(tx);
      + }`,
    kills: ['atomic-commit/phases'],
  },
  'acknowledged-before-agreed': {
    bug: 'a contact server acknowledges a commit as soon as it is told, before its cluster has agreed on it',
    diff: `
      src/systems/shard-bank/node.ts
      - if (type === '2PC-COMMIT') enforceDecision(transfer, 'commit');
      + if (type === '2PC-COMMIT') node.reply(request, { type: '2PC-ACK', tx });
      + if (type === '2PC-COMMIT') enforceDecision(transfer, 'commit');`,
    kills: ['atomic-commit/phases'],
  },
  'commit-unknown-to-old-leader': {
    bug: 'a leader that was replaced, and does not know it, turns a commit away because it has not prepared the payment itself',
    diff: `
      src/systems/shard-bank/node.ts
      - if (known !== undefined && tryReply(request, known)) return;
      + if (known !== undefined && tryReply(request, known)) return;
      + if (known === undefined && type === '2PC-COMMIT')
      +   return node.reply(request, errorBody('preconditionFailed', 'the payment is not prepared'));`,
    kills: ['lock-safety/left'],
  },
  'held-item-read': {
    bug: 'a read tells what an item held before a payment that is in doubt here, and done in the other cluster',
    diff: `
      src/systems/shard-bank/node.ts
      - if (!accounts.held().some((hold) => hold.account === account)) return replyWithBalance();
      + if (account !== '') return replyWithBalance();`,
    kills: ['serializability/G-single-realtime'],
  },
  'copy-told-as-latest': {
    bug: 'a contact server tells its own copy of an item, which may be old, as the latest',
    diff: `
      src/systems/shard-bank/node.ts
      - if (read === 'copy') return replyWithBalance();
      + if (read !== undefined) return replyWithBalance();`,
    kills: ['serializability/G-single-realtime'],
  },
};
