import type { MutantDefinition } from '../../mutant.js';

/** What goes wrong with transfers, and with the channels by which they travel. */
export const SNAPSHOT_TRANSFER_MUTANTS: Record<string, MutantDefinition> = {
  'drained-once': {
    bug: 'told to receive everything, a node does so once, and leaves what comes of it in its channels',
    diff: `
      src/systems/snapshot-bank/channels.ts
        function finish(): void {
      +   isDraining = false;`,
    kills: ['progress/unanswered'],
  },
  'node-zero-unknown': {
    bug: 'the node called 0 is taken for the master: numbers of nodes and of the master come from the same range',
    diff: `
      src/systems/snapshot-bank/node.ts
        if (!isNew(message)) return false;
      + if (config.labels[message.src] === 0) return true;`,
    kills: ['money-conservation/credit'],
  },
  'master-among-senders': {
    bug: "a random receive may choose the observer's own channel, in which no message of a node can be",
    diff: `
      src/systems/snapshot-bank/channels.ts
      - const chosen = from ?? pickRandom(nonEmptyChannels());
      + const chosen = from ?? pickRandom([...nonEmptyChannels(), 'observer']);`,
    kills: ['progress/silent', 'progress/unanswered', 'protocol/died'],
  },
  'token-jumps-queue': {
    bug: 'a token is taken in before the transfers that came before it in its channel',
    diff: `
      src/systems/snapshot-bank/channels.ts
      - const message = channels.get(chosen)!.shift();
      + const channel = channels.get(chosen)!;
      + const token = channel.findIndex(({ body }) => body.type === 'SnapshotToken');
      + const [message] = channel.splice(Math.max(token, 0), 1);`,
    kills: ['causal-delivery/fifo', 'snapshot-consistency/channel'],
  },
  'latest-first': {
    bug: 'a channel is a stack: the message that came last is taken in first',
    diff: `
      src/systems/snapshot-bank/channels.ts
      - const message = channels.get(chosen)!.shift();
      + const message = channels.get(chosen)!.pop();`,
    kills: ['causal-delivery/fifo'],
  },
  'credited-twice': {
    bug: 'the receiver of a transfer adds it to its account twice',
    diff: `
      src/systems/snapshot-bank/node.ts
      - changeBalance('credit', tx, amount, amount);
      + changeBalance('credit', tx, amount, 2 * amount);`,
    kills: ['money-conservation/balance'],
  },
  'repetition-credited': {
    bug: 'a message that the network repeats is taken in again',
    diff: `
      src/systems/snapshot-bank/node.ts
      - if (ids.has(body.msg_id!)) return false;`,
    kills: ['money-conservation/credit'],
  },
  'debit-without-send': {
    bug: 'the money is taken from the account and never sent',
    diff: `
      src/systems/snapshot-bank/node.ts
      - node.send(to, stamped({ type: 'Transfer', amount, tx }));`,
    kills: ['money-conservation/debit'],
  },
  'fee-kept-back': {
    bug: 'one less is sent than was taken from the account: a fee that nobody gets',
    diff: `
      src/systems/snapshot-bank/node.ts
      - node.send(to, stamped({ type: 'Transfer', amount, tx }));
      + node.send(to, stamped({ type: 'Transfer', amount: amount - 1, tx }));`,
    kills: ['money-conservation/changed-amount'],
  },
  'refusal-takes': {
    bug: 'a transfer is refused for want of funds, and taken from the account all the same',
    diff: `
      src/systems/snapshot-bank/node.ts
        if (amount > balance) {
      +   balance -= amount;`,
    kills: ['money-conservation/balance'],
  },
  'exact-balance-refused': {
    bug: 'a transfer of all that an account holds is refused',
    diff: `
      src/systems/snapshot-bank/node.ts
      - if (amount > balance) {
      + if (amount >= balance) {`,
    kills: ['money-conservation/refusal'],
  },
  'funds-unchecked': {
    bug: 'the balance is not checked at all',
    diff: `
      src/systems/snapshot-bank/node.ts
      - if (amount > balance) {
      + if (false) {`,
    kills: ['money-conservation/overdraft'],
  },
  'negative-accepted': {
    bug: 'a negative amount passes: sending -5 takes 5 from the receiver',
    diff: `
      src/systems/snapshot-bank/node.ts
      - if (!Number.isSafeInteger(amount) || amount <= 0) {
      + if (!Number.isSafeInteger(amount)) {`,
    kills: ['money-conservation/impossible-transfer', 'protocol/malformed'],
  },
  'retry-sent-again': {
    bug: 'a transfer that reaches the node twice is sent twice',
    diff: `
      src/systems/snapshot-bank/node.ts
      - const entry = replies.get(tx) ?? { to, amount, reply: transfer(to, amount, tx) };
      + const entry = { to, amount, reply: transfer(to, amount, tx) };`,
    kills: ['money-conservation/credit', 'money-conservation/debit'],
  },
};
