import type { MutantDefinition } from '../../system/mutant.js';

/** The planted bugs. Most were seen in real implementations of this protocol. */
export const BRANCH_MUTANTS: Record<string, MutantDefinition> = {
  'clock-without-max': {
    bug: "on receipt the branch increments its clock but ignores the message's clock",
    diff: `
      src/banks/branch-bank/node.ts
      - clock = Math.max(clock, messageClock) + 1;
      + clock += 1;`,
    kills: ['lamport-clock/receive'],
  },
  'clock-without-step': {
    bug: 'on receipt the branch takes the maximum of the two clocks but does not add one',
    diff: `
      src/banks/branch-bank/node.ts
      - clock = Math.max(clock, messageClock) + 1;
      + clock = Math.max(clock, messageClock);`,
    kills: ['lamport-clock/program-order', 'lamport-clock/receive'],
  },
  'sends-not-counted': {
    bug: "propagating a write does not increment the clock, so every copy carries the clock of the request's receipt",
    diff: `
      src/banks/branch-bank/node.ts
      - clock += 1;
        node.send(dest, { ...body, clock });`,
    kills: ['lamport-clock/program-order'],
  },
  'stamped-before-tick': {
    bug: 'a message is stamped before the clock is incremented, so it carries the clock of the previous event',
    diff: `
      src/banks/branch-bank/node.ts
      - clock += 1;
        node.send(dest, { ...body, clock });
      + clock += 1;`,
    kills: ['lamport-clock/program-order'],
  },
  'clock-left-out': {
    bug: 'withdrawals are propagated without a clock',
    diff: `
      src/banks/branch-bank/node.ts
      - node.send(dest, { ...body, clock });
      + node.send(dest, body.type === 'propagate_withdraw' ? body : { ...body, clock });`,
    kills: ['lamport-clock/missing-clock'],
  },
  'balance-passed-on': {
    bug: 'branches propagate their new balance instead of the amount, so one of two concurrent writes is lost',
    diff: `
      src/banks/branch-bank/node.ts
      - apply(write, replica.balance + signedAmountOf(write));
      + apply(write, write.balance);`,
    kills: ['money-conservation/balance', 'replica-agreement/final-balances'],
  },
  'withdrawal-credited': {
    bug: 'a withdrawal from another branch is handled by the deposit code and added to the balance',
    diff: `
      src/banks/branch-bank/node.ts
      - apply(write, replica.balance + signedAmountOf(write));
      + apply(write, replica.balance + write.amount);`,
    kills: ['money-conservation/balance', 'replica-agreement/final-balances'],
  },
  'sender-mislabelled': {
    bug: "a branch records another branch's write under its own ID, because it uses the wrong variable",
    diff: `
      src/banks/branch-bank/node.ts
      - apply(write, replica.balance + signedAmountOf(write));
      + apply({ ...write, by: node.id }, replica.balance + signedAmountOf(write));`,
    kills: ['exactly-once/identity', 'replica-agreement/missing-writes'],
  },
  'funds-unchecked': {
    bug: 'the balance is not checked',
    diff: `
      src/banks/branch-bank/node.ts
      - if (change === 'withdraw' && amount > replica.balance) {
      + if (false) {`,
    kills: ['money-conservation/overdraft'],
  },
  'funds-checked-early': {
    bug: 'the balance is checked when a withdrawal arrives, not when it is applied after being held',
    diff: `
      src/banks/branch-bank/node.ts
        requests: Message[];
      + balanceWhenAsked: number;

      - if (change === 'withdraw' && amount > replica.balance) {
      + if (change === 'withdraw' && amount > job.balanceWhenAsked) {

      - const job = { change, amount, tx, request, requests: [message] };
      + const job = { change, amount, tx, request, requests: [message], balanceWhenAsked: replica.balance };`,
    kills: ['money-conservation/overdraft'],
  },
  'exact-balance-refused': {
    bug: 'a withdrawal of exactly the whole balance is refused',
    diff: `
      src/banks/branch-bank/node.ts
      - if (change === 'withdraw' && amount > replica.balance) {
      + if (change === 'withdraw' && amount >= replica.balance) {`,
    kills: ['money-conservation/refusal'],
  },
  'negative-accepted': {
    bug: 'negative amounts are accepted, so a deposit of -5 takes 5 out',
    diff: `
      src/banks/branch-bank/node.ts
      - if (!Number.isSafeInteger(amount) || (amount as number) <= 0) return 'the amount must be a positive integer';`,
    kills: ['money-conservation/impossible-transfer', 'protocol/malformed'],
  },
  'refused-passed-on': {
    bug: 'a refused withdrawal is still propagated, and the other branches apply it',
    diff: `
      src/banks/branch-bank/node.ts
        if (change === 'withdraw' && amount > replica.balance) {
      +   const balance = replica.balance - amount;
      +   propagate({ by: node.id, seq: lastSeq + 1, change, amount, tx, balance, request }, replica.set);`,
    kills: ['exactly-once/ghost', 'replica-agreement/missing-writes'],
  },
  'refused-counted': {
    bug: 'a refused withdrawal gets a sequence number and enters the write set, so other branches wait for it forever',
    diff: `
      src/banks/branch-bank/node.ts
        if (change === 'withdraw' && amount > replica.balance) {
      +   const { balance } = replica;
      +   lastSeq += 1;
      +   recordWrite(replica, { by: node.id, seq: lastSeq, change, amount, tx, balance }, balance);`,
    kills: ['progress/unanswered', 'replica-agreement/missing-writes'],
  },
  'passed-on-to-nobody': {
    bug: 'writes are never propagated',
    diff: `
      src/banks/branch-bank/node.ts
      - for (const peer of node.peers) outbox.send(peer, { by, seq }, body);`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-writes'],
  },
  'passed-on-to-one': {
    bug: 'writes are propagated to only one branch, because all connections use the same address',
    diff: `
      src/banks/branch-bank/node.ts
      - for (const peer of node.peers) outbox.send(peer, { by, seq }, body);
      + for (const _peer of node.peers) outbox.send(node.peers[0]!, { by, seq }, body);`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-writes'],
  },
  'sent-once': {
    bug: 'a write is propagated once and never retransmitted',
    diff: `
      src/banks/branch-bank/outbox.ts
        unacknowledged.get(peer)!.set(String(branchWriteId(write)), { body, isDue: false });
      - startTimer();`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-writes'],
  },
  'early-forgotten': {
    bug: 'a write that arrives before one of its dependencies is acknowledged and discarded',
    diff: `
      src/banks/branch-bank/node.ts
      - } else buffered.push({ write, needs, message });
      + } else acknowledge(message);`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-writes'],
  },
  'duplicates-applied': {
    bug: 'a write that the network duplicates is applied twice',
    diff: `
      src/banks/branch-bank/node.ts
      - if (hasWrite(replica.set, branchWriteId(write))) return acknowledge(message);`,
    kills: [
      'causal-delivery/duplicate',
      'exactly-once/twice',
      'money-conservation/balance',
      'replica-agreement/final-balances',
    ],
  },
  'numbers-without-branch': {
    bug: 'a write ID is only a sequence number, so IDs from different branches collide and the second write is ignored as a duplicate',
    diff: `
      src/banks/branch-bank/node.ts
      - if (hasWrite(replica.set, branchWriteId(write))) return acknowledge(message);
      + if (Object.values(replica.set.seen).some((last) => seq <= last)) return acknowledge(message);`,
    kills: ['progress/unsettled'],
  },
  'retry-applied-again': {
    bug: 'a request that arrives twice is applied twice',
    diff: `
      src/banks/branch-bank/node.ts
      - if (existing !== undefined) {
      -   const isSameWrite = existing.change === change && existing.amount === amount;
      -   return finish(job, isSameWrite ? appliedReply(existing) : txReusedError(tx));
      - }

      - if (existing !== undefined) return handleRetry(existing, change, amount, message);`,
    kills: ['exactly-once/identity', 'exactly-once/twice'],
  },
  'reads-not-held': {
    bug: 'a query is answered immediately, without waiting for what its customer wrote or read at other branches',
    diff: `
      src/banks/branch-bank/node.ts
      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      + const next = held.find(({ kind, needs }) => kind === 'query' || hasAllWrites(replica.set, needs));`,
    kills: ['monotonic-reads/went-back', 'read-your-writes/stale-read'],
  },
  'withdrawals-not-held': {
    bug: "a withdrawal is decided immediately, without waiting for its customer's deposits at other branches",
    diff: `
      src/banks/branch-bank/node.ts
      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      + const next = held.find(({ kind, needs }) => kind === 'withdraw' || hasAllWrites(replica.set, needs));`,
    kills: ['read-your-writes/stale-refusal'],
  },
  'deposits-not-held': {
    bug: 'a deposit is applied immediately, without waiting for what its customer wrote or read at other branches',
    diff: `
      src/banks/branch-bank/node.ts
      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      + const next = held.find(({ kind, needs }) => kind === 'deposit' || hasAllWrites(replica.set, needs));`,
    kills: ['monotonic-writes/order', 'writes-follow-reads/order'],
  },
  'counted-not-compared': {
    bug: 'write sets are compared by size instead of by content',
    diff: `
      src/banks/branch-bank/node.ts
      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      + const next = held.find(({ needs }) => countWritesInSet(replica.set) >= countWritesInSet(needs));`,
    kills: ['read-your-writes/stale-read'],
  },
  'set-marked-not-awaited': {
    bug: "the branch adds a customer's missing writes to its write set without applying them, instead of waiting for them",
    diff: `
      src/banks/branch-bank/node.ts
        import { type BranchWriteSet, countWritesInSet, hasAllWrites, hasWrite, writeSetOfBody } from './write-set.js';
      + import { unionWriteSets } from './write-set.js';

      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      - if (next === undefined) return;
      + const [next] = held;
      + if (next === undefined) return;
      + replica.set = unionWriteSets(replica.set, next.needs);`,
    kills: ['exactly-once/everywhere', 'money-conservation/balance', 'replica-agreement/missing-writes'],
  },
  'applied-on-arrival': {
    bug: 'propagated writes are applied in arrival order, regardless of their dependencies',
    diff: `
      src/banks/branch-bank/node.ts
        const needs = writeSetOfBody(message.body);
      - if (hasAllWrites(replica.set, needs)) {
      + if (true) {`,
    kills: ['causal-delivery/causal', 'monotonic-writes/elsewhere'],
  },
  'own-writes-only': {
    bug: "a write's dependencies list only earlier writes of the same branch, and omit what its customer wrote or read elsewhere",
    diff: `
      src/banks/branch-bank/node.ts
      - const before = replica.set;
      + const own = Object.entries(replica.set.seen).filter(([by]) => by === node.id);
      + const before = { seen: Object.fromEntries(own) };`,
    kills: ['causal-delivery/causal', 'writes-follow-reads/elsewhere'],
  },
  'others-writes-only': {
    bug: "a write's dependencies list only writes of other branches, and omit the sender's own earlier writes",
    diff: `
      src/banks/branch-bank/node.ts
      - const before = replica.set;
      + const others = Object.entries(replica.set.seen).filter(([by]) => by !== node.id);
      + const before = { seen: Object.fromEntries(others) };`,
    kills: ['causal-delivery/fifo', 'monotonic-writes/elsewhere'],
  },
  'others-writes-untold': {
    bug: 'writes of other branches change the balance but are missing from the write set in replies',
    diff: `
      src/banks/branch-bank/node.ts
        function buildReply(kind: 'query' | BranchWriteKind, fields: object): Body {
      -   const { balance, set } = replica;
      +   const { balance } = replica;
      +   const own = Object.entries(replica.set.seen).filter(([by]) => by === node.id);
      +   const set = { seen: Object.fromEntries(own) };`,
    kills: ['money-conservation/balance', 'read-your-writes/stale-read'],
  },
  'number-stands-still': {
    bug: 'a branch never increments its sequence number, so all of its writes have the same ID',
    diff: `
      src/banks/branch-bank/node.ts
      - lastSeq += 1;
      + lastSeq = 1;`,
    kills: [
      'exactly-once/everywhere',
      'exactly-once/identity',
      'money-conservation/balance',
      'replica-agreement/final-balances',
    ],
  },
  'own-write-forgotten': {
    bug: 'a branch propagates a write without applying it, as if it would receive its own message',
    diff: `
      src/banks/branch-bank/node.ts
        const before = replica.set;
      - apply(write, balance);
        propagate(write, before);`,
    kills: ['exactly-once/everywhere', 'exactly-once/lost', 'replica-agreement/missing-writes'],
  },
  'amount-rounded': {
    bug: 'amounts lose their last digit, because money is stored in a different unit than requests use',
    diff: `
      src/banks/branch-bank/node.ts
      - const { change, amount, tx, request } = job;
      + const { change, tx, request } = job;
      + const amount = Math.floor(job.amount / 10) * 10;`,
    kills: ['exactly-once/uninvited', 'money-conservation/balance'],
  },
  'outcome-guessed': {
    bug: 'when asked for a transaction\'s outcome, a branch reports "applied" unless it refused the transaction itself',
    diff: `
      src/banks/branch-bank/node.ts
      - const outcome = replica.byTx.has(tx) ? 'applied' : wasRefused ? 'never' : 'unknown';
      + const outcome = wasRefused ? 'never' : 'applied';`,
    kills: ['exactly-once/outcome'],
  },
  'false-failure': {
    bug: 'an error after the write makes the branch report a failure although the write was applied',
    diff: `
      src/banks/branch-bank/node.ts
      - finish(job, appliedReply(write));
      + finish(job, errorBody('abort', 'transaction ' + tx + ' failed'));`,
    kills: ['exactly-once/ghost'],
  },
};
