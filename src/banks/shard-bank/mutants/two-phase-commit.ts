import type { MutantDefinition } from '../../../system/mutant.js';

/** Bugs in two-phase commit with a client as coordinator, including the handling of a crashed client. */
export const SHARD_BANK_COMMIT_BUGS: Record<string, MutantDefinition> = {
  'doubt-taken-for-abort': {
    bug: 'a cluster that is in doubt itself replies to the other cluster that the transfer is aborted',
    diff: `
      src/banks/shard-bank/node.ts
      - else if (state === undefined && !log.isInProgress(transfer.tx)) refuse(transfer);
      + else node.send(src, { type: '2PC-ABORT', ...transfer });`,
    kills: ['atomic-commit/decision'],
  },
  'given-up-in-doubt': {
    bug: 'a cluster that has voted to commit aborts on its own when no decision arrives',
    diff: `
      src/banks/shard-bank/node.ts
      - node.send(other, { type: '2PC-ASK', ...transferFieldsOf(transfer) });
      + if (other !== undefined) decide(transfer, { decision: 'abort' });`,
    kills: ['atomic-commit/unilateral'],
  },
  'vote-before-agreed': {
    bug: 'a contact server votes to commit before its cluster has chosen the prepare entry',
    diff: `
      src/banks/shard-bank/node.ts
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
    bug: 'a contact server acknowledges a commit before its cluster has chosen the decision',
    diff: `
      src/banks/shard-bank/node.ts
      - if (type === '2PC-COMMIT') enforceDecision(transfer, 'commit');
      + if (type === '2PC-COMMIT') node.reply(request, { type: '2PC-ACK', tx });
      + if (type === '2PC-COMMIT') enforceDecision(transfer, 'commit');`,
    kills: ['atomic-commit/phases'],
  },
  'commit-unknown-to-old-leader': {
    bug: 'a contact server that does not know it was deposed rejects a commit because it has no record of the transfer',
    diff: `
      src/banks/shard-bank/node.ts
      - if (known !== undefined && tryReply(request, known)) return;
      + if (known !== undefined && tryReply(request, known)) return;
      + if (known === undefined && type === '2PC-COMMIT')
      +   return node.reply(request, errorBody('preconditionFailed', 'the transfer is not prepared'));`,
    kills: ['lock-safety/left'],
  },
  'proposed-after-abort': {
    bug: 'a contact server rejects a transfer for lack of a quorum, but still proposes it when the quorum returns',
    diff: `
      src/banks/shard-bank/node.ts
      - isRejected = true;
      + isRejected = false;`,
    kills: ['exactly-once/ghost', 'protocol/contradiction', 'serializability/thin-air'],
  },
  'held-item-read': {
    bug: 'a read returns the old balance of an account locked by an in-doubt transfer that the other cluster has committed',
    diff: `
      src/banks/shard-bank/node.ts
      - if (!accounts.held().some((hold) => hold.account === account)) return replyWithBalance();
      + if (account !== '') return replyWithBalance();`,
    kills: ['serializability/G-single-realtime'],
  },
  'copy-told-as-latest': {
    bug: 'a contact server serves a read of the latest balance from its own replica, which may be stale',
    diff: `
      src/banks/shard-bank/node.ts
      - if (read === 'copy') return replyWithBalance();
      + if (read !== undefined) return replyWithBalance();`,
    kills: ['serializability/G-single-realtime'],
  },
};
