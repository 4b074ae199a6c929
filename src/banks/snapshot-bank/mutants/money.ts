import type { MutantDefinition } from '../../../system/mutant.js';

/** Mutants with bugs in transfers and in the channels that carry them. */
export const SNAPSHOT_TRANSFER_MUTANTS: Record<string, MutantDefinition> = {
  'drained-once': {
    bug: 'receiveAll stops as soon as the channels are empty, so messages that arrive later are never consumed',
    diff: `
      src/banks/snapshot-bank/channels.ts
        function finish(): void {
      +   isDraining = false;`,
    kills: ['progress/unanswered'],
  },
  'node-zero-unknown': {
    bug: 'the node labeled 0 is mistaken for the master, because both get their numbers from the same range',
    diff: `
      src/banks/snapshot-bank/node.ts
        if (!isNew(message)) return false;
      + if (config.labels[message.src] === 0) return true;`,
    kills: ['money-conservation/credit'],
  },
  'master-among-senders': {
    bug: 'a random receive can pick the observer, which has no channel',
    diff: `
      src/banks/snapshot-bank/channels.ts
      - const chosen = from ?? pickRandom(nonEmptyChannels());
      + const chosen = from ?? pickRandom([...nonEmptyChannels(), 'observer']);`,
    kills: ['progress/silent', 'progress/unanswered', 'protocol/died'],
  },
  'token-jumps-queue': {
    bug: 'a marker is consumed before the transfers that are ahead of it in its channel',
    diff: `
      src/banks/snapshot-bank/channels.ts
      - const message = channels.get(chosen)!.shift();
      + const channel = channels.get(chosen)!;
      + const token = channel.findIndex(({ body }) => body.type === 'SnapshotToken');
      + const [message] = channel.splice(Math.max(token, 0), 1);`,
    kills: ['causal-delivery/fifo', 'snapshot-consistency/channel'],
  },
  'latest-first': {
    bug: 'a channel is a stack, so the newest message is consumed first',
    diff: `
      src/banks/snapshot-bank/channels.ts
      - const message = channels.get(chosen)!.shift();
      + const message = channels.get(chosen)!.pop();`,
    kills: ['causal-delivery/fifo'],
  },
  'credited-twice': {
    bug: 'the recipient credits a transfer twice',
    diff: `
      src/banks/snapshot-bank/node.ts
      - changeBalance('credit', tx, amount, amount);
      + changeBalance('credit', tx, amount, 2 * amount);`,
    kills: ['money-conservation/balance'],
  },
  'repetition-credited': {
    bug: 'a message that the network duplicates is consumed twice',
    diff: `
      src/banks/snapshot-bank/node.ts
      - if (ids.has(body.msg_id!)) return false;`,
    kills: ['money-conservation/credit'],
  },
  'debit-without-send': {
    bug: 'the amount is debited but never sent',
    diff: `
      src/banks/snapshot-bank/node.ts
      - node.send(to, stamped({ type: 'Transfer', amount, tx }));`,
    kills: ['money-conservation/debit'],
  },
  'fee-kept-back': {
    bug: 'a transfer carries 1 less than was debited, and no account gets the difference',
    diff: `
      src/banks/snapshot-bank/node.ts
      - node.send(to, stamped({ type: 'Transfer', amount, tx }));
      + node.send(to, stamped({ type: 'Transfer', amount: amount - 1, tx }));`,
    kills: ['money-conservation/changed-amount'],
  },
  'refusal-takes': {
    bug: 'a transfer that is refused for insufficient funds is still debited',
    diff: `
      src/banks/snapshot-bank/node.ts
        if (amount > balance) {
      +   balance -= amount;`,
    kills: ['money-conservation/balance'],
  },
  'exact-balance-refused': {
    bug: 'a transfer of exactly the whole balance is refused',
    diff: `
      src/banks/snapshot-bank/node.ts
      - if (amount > balance) {
      + if (amount >= balance) {`,
    kills: ['money-conservation/refusal'],
  },
  'funds-unchecked': {
    bug: 'the balance is not checked',
    diff: `
      src/banks/snapshot-bank/node.ts
      - if (amount > balance) {
      + if (false) {`,
    kills: ['money-conservation/overdraft'],
  },
  'negative-accepted': {
    bug: 'negative amounts are accepted, so sending -5 takes 5 from the recipient',
    diff: `
      src/banks/snapshot-bank/node.ts
      - if (!Number.isSafeInteger(amount) || amount <= 0) {
      + if (!Number.isSafeInteger(amount)) {`,
    kills: ['money-conservation/impossible-transfer', 'protocol/malformed'],
  },
  'retry-sent-again': {
    bug: 'a send request that arrives twice sends the money twice',
    diff: `
      src/banks/snapshot-bank/node.ts
      - const entry = replies.get(tx) ?? { to, amount, reply: transfer(to, amount, tx) };
      + const entry = { to, amount, reply: transfer(to, amount, tx) };`,
    kills: ['money-conservation/credit', 'money-conservation/debit'],
  },
};
