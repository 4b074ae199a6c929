import type { MutantDefinition } from '../mutant.js';

/** Bugs to plant, most of them seen in real implementations of this protocol. */
export const BRANCH_MUTANTS: Record<string, MutantDefinition> = {
  'clock-without-max': {
    bug: 'on receipt the clock moves by one and does not catch up with the message',
    diff: `
      src/systems/branch-bank/node.ts
      - clock = Math.max(clock, messageClock) + 1;
      + clock += 1;`,
    kills: ['lamport-clock/receive'],
  },
  'clock-without-step': {
    bug: 'on receipt the clock catches up with the message, but the receipt itself does not count',
    diff: `
      src/systems/branch-bank/node.ts
      - clock = Math.max(clock, messageClock) + 1;
      + clock = Math.max(clock, messageClock);`,
    kills: ['lamport-clock/program-order', 'lamport-clock/receive'],
  },
  'sends-not-counted': {
    bug: 'passing a write on does not move the clock: all copies carry that of the request',
    diff: `
      src/systems/branch-bank/node.ts
      - clock += 1;
        node.send(dest, { ...body, clock });`,
    kills: ['lamport-clock/program-order'],
  },
  'stamped-before-tick': {
    bug: 'a message is stamped first and the clock moved then: it carries the clock of the event before',
    diff: `
      src/systems/branch-bank/node.ts
      - clock += 1;
        node.send(dest, { ...body, clock });
      + clock += 1;`,
    kills: ['lamport-clock/program-order'],
  },
  'clock-left-out': {
    bug: 'a withdrawal is passed on without the clock',
    diff: `
      src/systems/branch-bank/node.ts
      - node.send(dest, { ...body, clock });
      + node.send(dest, body.type === 'propagate_withdraw' ? body : { ...body, clock });`,
    kills: ['lamport-clock/missing-clock'],
  },
  'balance-passed-on': {
    bug: 'branches pass on their new balance instead of the change: of two writes at once one is lost',
    diff: `
      src/systems/branch-bank/node.ts
      - apply(write, replica.balance + signedAmountOf(write));
      + apply(write, write.balance);`,
    kills: ['money-conservation/balance', 'replica-agreement/final-balances'],
  },
  'withdrawal-credited': {
    bug: 'a withdrawal of another branch is handled by the code for deposits, and paid in',
    diff: `
      src/systems/branch-bank/node.ts
      - apply(write, replica.balance + signedAmountOf(write));
      + apply(write, replica.balance + write.amount);`,
    kills: ['money-conservation/balance', 'replica-agreement/final-balances'],
  },
  'sender-mislabelled': {
    bug: "a branch books another's write under its own number: a variable of the wrong name",
    diff: `
      src/systems/branch-bank/node.ts
      - apply(write, replica.balance + signedAmountOf(write));
      + apply({ ...write, by: node.id }, replica.balance + signedAmountOf(write));`,
    kills: ['exactly-once/identity', 'replica-agreement/missing-writes'],
  },
  'funds-unchecked': {
    bug: 'the balance is not checked at all',
    diff: `
      src/systems/branch-bank/node.ts
      - if (change === 'withdraw' && amount > replica.balance) {
      + if (false) {`,
    kills: ['money-conservation/overdraft'],
  },
  'funds-checked-early': {
    bug: 'the balance is checked when the customer asks, not when the withdrawal is done after it was held',
    diff: `
      src/systems/branch-bank/node.ts
        requests: Message[];
      + balanceWhenAsked: number;

      - if (change === 'withdraw' && amount > replica.balance) {
      + if (change === 'withdraw' && amount > job.balanceWhenAsked) {

      - const job = { change, amount, tx, request, requests: [message] };
      + const job = { change, amount, tx, request, requests: [message], balanceWhenAsked: replica.balance };`,
    kills: ['money-conservation/overdraft'],
  },
  'exact-balance-refused': {
    bug: 'a withdrawal of all that there is is refused',
    diff: `
      src/systems/branch-bank/node.ts
      - if (change === 'withdraw' && amount > replica.balance) {
      + if (change === 'withdraw' && amount >= replica.balance) {`,
    kills: ['money-conservation/refusal'],
  },
  'negative-accepted': {
    bug: 'a negative amount passes: a deposit of -5 takes 5',
    diff: `
      src/systems/branch-bank/node.ts
      - if (!Number.isSafeInteger(amount) || (amount as number) <= 0) return 'the amount must be a positive integer';`,
    kills: ['money-conservation/impossible-transfer', 'protocol/malformed'],
  },
  'refused-passed-on': {
    bug: 'a withdrawal that was refused is passed on all the same, and the other branches take the money',
    diff: `
      src/systems/branch-bank/node.ts
        if (change === 'withdraw' && amount > replica.balance) {
      +   const balance = replica.balance - amount;
      +   propagate({ by: node.id, seq: lastSeq + 1, change, amount, tx, balance, request }, replica.set);`,
    kills: ['exactly-once/ghost', 'replica-agreement/missing-writes'],
  },
  'refused-counted': {
    bug: 'a withdrawal that was refused gets a number and goes into the write set: other branches wait for it for ever',
    diff: `
      src/systems/branch-bank/node.ts
        if (change === 'withdraw' && amount > replica.balance) {
      +   const { balance } = replica;
      +   lastSeq += 1;
      +   recordWrite(replica, { by: node.id, seq: lastSeq, change, amount, tx, balance }, balance);`,
    kills: ['progress/unanswered', 'replica-agreement/missing-writes'],
  },
  'passed-on-to-nobody': {
    bug: 'writes are not passed on at all',
    diff: `
      src/systems/branch-bank/node.ts
      - for (const peer of node.peers) outbox.send(peer, { by, seq }, body);`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-writes'],
  },
  'passed-on-to-one': {
    bug: 'all connections lead to the same branch: one address was used for all',
    diff: `
      src/systems/branch-bank/node.ts
      - for (const peer of node.peers) outbox.send(peer, { by, seq }, body);
      + for (const _peer of node.peers) outbox.send(node.peers[0]!, { by, seq }, body);`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-writes'],
  },
  'sent-once': {
    bug: 'a write is passed on once, and nobody asks whether it has come',
    diff: `
      src/systems/branch-bank/outbox.ts
        unacknowledged.get(peer)!.set(String(branchWriteId(write)), { body, isDue: false });
      - startTimer();`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-writes'],
  },
  'early-forgotten': {
    bug: 'a write that comes before one it depends on is acknowledged and not kept',
    diff: `
      src/systems/branch-bank/node.ts
      - } else buffered.push({ write, needs, message });
      + } else acknowledge(message);`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-writes'],
  },
  'duplicates-applied': {
    bug: 'a write that the network repeats is applied again',
    diff: `
      src/systems/branch-bank/node.ts
      - if (hasWrite(replica.set, branchWriteId(write))) return acknowledge(message);`,
    kills: [
      'causal-delivery/duplicate',
      'exactly-once/twice',
      'money-conservation/balance',
      'replica-agreement/final-balances',
    ],
  },
  'numbers-without-branch': {
    bug: 'write ids are a number alone: those of two branches collide, and the second counts as known',
    diff: `
      src/systems/branch-bank/node.ts
      - if (hasWrite(replica.set, branchWriteId(write))) return acknowledge(message);
      + if (Object.values(replica.set.seen).some((last) => seq <= last)) return acknowledge(message);`,
    kills: ['progress/unsettled'],
  },
  'retry-applied-again': {
    bug: 'a request that reaches the branch twice is done twice',
    diff: `
      src/systems/branch-bank/node.ts
      - if (existing !== undefined) {
      -   const isSameWrite = existing.change === change && existing.amount === amount;
      -   return finish(job, isSameWrite ? appliedReply(existing) : txReusedError(tx));
      - }

      - if (existing !== undefined) return handleRetry(existing, change, amount, message);`,
    kills: ['exactly-once/identity', 'exactly-once/twice'],
  },
  'reads-not-held': {
    bug: 'a query is answered at once, whatever its customer has written or read elsewhere',
    diff: `
      src/systems/branch-bank/node.ts
      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      + const next = held.find(({ kind, needs }) => kind === 'query' || hasAllWrites(replica.set, needs));`,
    kills: ['monotonic-reads/went-back', 'read-your-writes/stale-read'],
  },
  'withdrawals-not-held': {
    bug: 'a withdrawal is decided on at once, without what its customer has paid in elsewhere',
    diff: `
      src/systems/branch-bank/node.ts
      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      + const next = held.find(({ kind, needs }) => kind === 'withdraw' || hasAllWrites(replica.set, needs));`,
    kills: ['read-your-writes/stale-refusal'],
  },
  'deposits-not-held': {
    bug: 'a deposit is applied at once, before what its customer has written or read elsewhere',
    diff: `
      src/systems/branch-bank/node.ts
      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      + const next = held.find(({ kind, needs }) => kind === 'deposit' || hasAllWrites(replica.set, needs));`,
    kills: ['monotonic-writes/order', 'writes-follow-reads/order'],
  },
  'counted-not-compared': {
    bug: 'write sets are compared by their size: as many writes, but not the same',
    diff: `
      src/systems/branch-bank/node.ts
      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      + const next = held.find(({ needs }) => countWritesInSet(replica.set) >= countWritesInSet(needs));`,
    kills: ['read-your-writes/stale-read'],
  },
  'set-marked-not-awaited': {
    bug: "the customer's writes are put into the branch's set to satisfy the comparison, without being applied",
    diff: `
      src/systems/branch-bank/node.ts
      - import { hasAllWrites, hasWrite, parseWriteSet, countWritesInSet, type BranchWriteSet } from './write-set.js';
      + import { hasAllWrites, hasWrite, parseWriteSet, countWritesInSet, union, type BranchWriteSet } from './write-set.js';

      - const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      - if (next === undefined) return;
      + const [next] = held;
      + if (next === undefined) return;
      + replica.set = union(replica.set, next.needs);`,
    kills: ['exactly-once/everywhere', 'money-conservation/balance', 'replica-agreement/missing-writes'],
  },
  'applied-on-arrival': {
    bug: 'writes are applied as they arrive',
    diff: `
      src/systems/branch-bank/node.ts
        const needs = parseWriteSet(message.body);
      - if (hasAllWrites(replica.set, needs)) {
      + if (true) {`,
    kills: ['causal-delivery/causal', 'monotonic-writes/elsewhere'],
  },
  'own-writes-only': {
    bug: 'a write waits for earlier ones of the same branch only: what its customer had written or read elsewhere is forgotten',
    diff: `
      src/systems/branch-bank/node.ts
      - const before = replica.set;
      + const own = Object.entries(replica.set.seen).filter(([by]) => by === node.id);
      + const before = { seen: Object.fromEntries(own) };`,
    kills: ['causal-delivery/causal', 'writes-follow-reads/elsewhere'],
  },
  'others-writes-only': {
    bug: "a write waits for those of other branches that its sender knew, and not for the sender's own earlier ones",
    diff: `
      src/systems/branch-bank/node.ts
      - const before = replica.set;
      + const others = Object.entries(replica.set.seen).filter(([by]) => by !== node.id);
      + const before = { seen: Object.fromEntries(others) };`,
    kills: ['causal-delivery/fifo', 'monotonic-writes/elsewhere'],
  },
  'others-writes-untold': {
    bug: 'writes of other branches change the balance and are not put into the write set that customers are told',
    diff: `
      src/systems/branch-bank/node.ts
        function buildReply(kind: 'query' | BranchWriteKind, fields: object): Body {
      -   const { balance, set } = replica;
      +   const { balance } = replica;
      +   const own = Object.entries(replica.set.seen).filter(([by]) => by === node.id);
      +   const set = { seen: Object.fromEntries(own) };`,
    kills: ['money-conservation/balance', 'read-your-writes/stale-read'],
  },
  'number-stands-still': {
    bug: "a branch's counter is never moved: all its writes bear the same number",
    diff: `
      src/systems/branch-bank/node.ts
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
    bug: 'a branch passes a write on and waits for it to come back, as everybody else gets it',
    diff: `
      src/systems/branch-bank/node.ts
        const before = replica.set;
      - apply(write, balance);
        propagate(write, before);`,
    kills: ['exactly-once/everywhere', 'exactly-once/lost', 'replica-agreement/missing-writes'],
  },
  'amount-rounded': {
    bug: 'amounts lose their last digit on the way: money is kept in another unit than it is asked for',
    diff: `
      src/systems/branch-bank/node.ts
      - const { change, amount, tx, request } = job;
      + const { change, tx, request } = job;
      + const amount = Math.floor(job.amount / 10) * 10;`,
    kills: ['exactly-once/uninvited', 'money-conservation/balance'],
  },
  'outcome-guessed': {
    bug: 'asked what became of a transaction, a branch takes for applied whatever it has not refused itself',
    diff: `
      src/systems/branch-bank/node.ts
      - const outcome = replica.byTx.has(tx) ? 'applied' : wasRefused ? 'never' : 'unknown';
      + const outcome = wasRefused ? 'never' : 'applied';`,
    kills: ['exactly-once/outcome'],
  },
  'false-failure': {
    bug: 'an error after the write makes the branch report a failure although the money has moved',
    diff: `
      src/systems/branch-bank/node.ts
      - finish(job, appliedReply(write));
      + finish(job, errorBody('abort', 'transaction ' + tx + ' failed'));`,
    kills: ['exactly-once/ghost'],
  },
};
