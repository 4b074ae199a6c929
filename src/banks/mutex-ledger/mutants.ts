import type { MutantDefinition } from '../../system/mutant.js';

/** The planted bugs. Most were seen in real implementations of this protocol. */
export const LEDGER_MUTANTS: Record<string, MutantDefinition> = {
  'own-clock-queued': {
    bug: "a request is queued under the receiver's clock instead of the requester's stamp, because a shared clock object was queued",
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - enqueue({ stamp: message.body.stamp as number, node: message.src });
      + enqueue({ stamp: clock, node: message.src });`,
    kills: ['exactly-once/everywhere', 'mutual-exclusion/overlap', 'replica-agreement/fork'],
  },
  'stale-replies': {
    bug: 'the reply count is never reset, so replies to one request count for the next',
    diff: `
      src/banks/mutex-ledger/mutex.ts
        requestNumber += 1;
      - replies = 0;
        requestMsgIds.clear();`,
    kills: ['mutual-exclusion/stale-reply'],
  },
  'abort-keeps-request': {
    bug: 'after a refusal the node leaves its own request in its queue; only the success path removes it',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - release(): void;
      + release(isRefusal?: boolean): void;

      - release() {
      + release(isRefusal) {

      - queue = queue.filter((entry) => entry !== own);
      + if (!isRefusal) queue = queue.filter((entry) => entry !== own);

      src/banks/mutex-ledger/node.ts
        node.record('refuse', { request: mutex.currentRequest(), tx, account: node.id, version, balance });
      - mutex.release();
      + mutex.release(true);`,
    kills: ['mutual-exclusion/stuck', 'progress/unanswered'],
  },
  'abort-tells-nobody': {
    bug: 'after a refusal the node sends no RELEASE, so all other nodes wait behind a finished request',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - release(): void;
      + release(isRefusal?: boolean): void;

      - release() {
      + release(isRefusal) {

      - broadcast('RELEASE', { request: requestNumber });
      + if (!isRefusal) broadcast('RELEASE', { request: requestNumber });

      src/banks/mutex-ledger/node.ts
        node.record('refuse', { request: mutex.currentRequest(), tx, account: node.id, version, balance });
      - mutex.release();
      + mutex.release(true);`,
    kills: ['mutual-exclusion/stuck', 'progress/unanswered'],
  },
  'queued-before-tick': {
    bug: 'a node queues its own request before it increments its clock, so it queues a different stamp than it broadcasts',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - const stamp = tick();
      - own = { stamp, node: node.id };
      + own = { stamp: clock, node: node.id };
      + const stamp = tick();`,
    kills: ['exactly-once/everywhere', 'mutual-exclusion/overlap', 'replica-agreement/fork'],
  },
  'clock-without-max': {
    bug: "on receipt the node increments its clock but ignores the message's clock",
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - clock = Math.max(clock, clockOf(body)) + 1;
      + clock += 1;`,
    kills: ['lamport-clock/receive'],
  },
  'reply-echoes-stamp': {
    bug: "a REPLY carries the request's stamp instead of the sender's clock",
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - node.reply(message, { type: 'REPLY', clock: tick() });
      + tick();
      + node.reply(message, { type: 'REPLY', clock: message.body.stamp });`,
    kills: ['lamport-clock/program-order', 'lamport-clock/receive'],
  },
  'clock-left-out': {
    bug: 'BLOCK is sent without a clock',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - for (const peer of node.peers) node.send(peer, { type, ...fields, clock: tick() });
      + for (const peer of node.peers) {
      +   const clock = tick();
      +   node.send(peer, { type, ...fields, ...(type !== 'BLOCK' && { clock }) });
      + }`,
    kills: ['lamport-clock/missing-clock'],
  },
  'reply-misaddressed': {
    bug: 'a REPLY has the request number in in_reply_to instead of the ID of the message that it answers',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - node.reply(message, { type: 'REPLY', clock: tick() });
      + node.send(message.src, { type: 'REPLY', clock: tick(), in_reply_to: message.body.request as number });`,
    kills: ['mutual-exclusion/stuck', 'progress/unanswered', 'protocol/reply'],
  },
  'tie-by-arrival': {
    bug: 'requests with equal stamps are ordered by arrival instead of by node ID',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - return a.stamp < b.stamp || (a.stamp === b.stamp && a.node < b.node);
      + return a.stamp < b.stamp;`,
    kills: ['exactly-once/everywhere', 'mutual-exclusion/overlap', 'replica-agreement/fork'],
  },
  'node-before-stamp': {
    bug: 'the queue is ordered by node ID only, because it compares the wrong field',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - return a.stamp < b.stamp || (a.stamp === b.stamp && a.node < b.node);
      + return a.node < b.node;`,
    kills: ['mutual-exclusion/request-order'],
  },
  'one-reply-short': {
    bug: 'a node enters with one reply missing, because it counts itself as having replied',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - if (pendingEnter === undefined || queue[0] !== own || replies < node.peers.length) return;
      + if (pendingEnter === undefined || queue[0] !== own || replies < node.peers.length - 1) return;`,
    kills: [
      'exactly-once/everywhere',
      'mutual-exclusion/physical-overlap',
      'mutual-exclusion/stale-reply',
      'replica-agreement/fork',
    ],
  },
  'queue-ignored': {
    bug: 'a node enters as soon as all peers have replied, without checking its queue',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - if (pendingEnter === undefined || queue[0] !== own || replies < node.peers.length) return;
      + if (pendingEnter === undefined || replies < node.peers.length) return;`,
    kills: ['exactly-once/everywhere', 'mutual-exclusion/physical-overlap', 'replica-agreement/fork'],
  },
  'reply-withheld': {
    bug: 'a request that arrives while the node is in the critical section is queued but never answered',
    diff: `
      src/banks/mutex-ledger/mutex.ts
        enqueue({ stamp: message.body.stamp as number, node: message.src });
      + const isInside = pendingEnter === undefined && queue.includes(own!);
      + if (isInside) return;`,
    kills: ['mutual-exclusion/stuck'],
  },
  'duplicates-obeyed': {
    bug: 'duplicate messages are processed again, so a reply counts twice and a request is queued twice',
    diff: `
      src/banks/mutex-ledger/mutex.ts
      - if (body.msg_id! <= (lastMsgIds.get(src) ?? 0)) return false;`,
    kills: ['mutual-exclusion/stuck'],
  },
  'release-before-block': {
    bug: 'RELEASE is sent before BLOCK, so the next node extends a chain that lacks the last block',
    diff: `
      src/banks/mutex-ledger/node.ts
      - mutex.broadcast('BLOCK', block);
      - mutex.release();
      + mutex.release();
      + mutex.broadcast('BLOCK', block);`,
    kills: ['exactly-once/everywhere', 'mutual-exclusion/outside', 'replica-agreement/fork'],
  },
  'released-twice': {
    bug: 'an exception after RELEASE runs the exit code again, so the critical section is released twice',
    diff: `
      src/banks/mutex-ledger/node.ts
        mutex.broadcast('BLOCK', block);
        mutex.release();
      + mutex.release();`,
    kills: ['mutual-exclusion/request-enter-leave'],
  },
  'own-block-forgotten': {
    bug: 'a node appends its own block only on receiving its own broadcast, which is sent only to the other nodes',
    diff: `
      src/banks/mutex-ledger/node.ts
      - const legs = extend(block);
      + const legs = applyBlock({ ...ledger, table: new Map(ledger.table) }, block);`,
    kills: [
      'exactly-once/everywhere',
      'exactly-once/lost',
      'money-conservation/balance',
      'replica-agreement/missing-blocks',
    ],
  },
  'wrong-receiver': {
    bug: 'an off-by-one error credits the account after the intended one',
    diff: `
      src/banks/mutex-ledger/node.ts
      - const block = nextBlock(ledger, job);
      + const accounts = [...ledger.table.keys()];
      + const block = nextBlock(ledger, { ...job, to: accounts[(accounts.indexOf(job.to) + 1) % accounts.length]! });`,
    kills: ['exactly-once/uninvited'],
  },
  'outcome-guessed': {
    bug: 'when asked for a transaction\'s outcome, a node reports "applied" unless it refused the transaction itself',
    diff: `
      src/banks/mutex-ledger/node.ts
      - const outcome = ledger.byTx.has(tx) ? 'applied' : wasRefused ? 'never' : 'unknown';
      + const outcome = wasRefused ? 'never' : 'applied';`,
    kills: ['exactly-once/outcome'],
  },
  'false-failure': {
    bug: 'an exception after the commit makes the node return an error although the block is in the chain',
    diff: `
      src/banks/mutex-ledger/node.ts
      - finish(job, { type: 'transfer_ok', result: 'applied', tx, account: node.id, legs });
      + finish(job, errorBody('abort', 'transaction ' + tx + ' failed'));`,
    kills: ['exactly-once/ghost'],
  },
  'funds-checked-early': {
    bug: 'the balance is checked when the request arrives instead of in the critical section, so money can be spent twice',
    diff: `
      src/banks/mutex-ledger/node.ts
        requests: Message[];
      + balanceWhenAsked: number;

      - } else if (amount > balance) {
      + } else if (amount > job.balanceWhenAsked) {

      - const job: Job = { from: node.id, to, amount, tx, requests: [message] };
      + const { balance: balanceWhenAsked } = ledger.table.get(node.id)!;
      + const job: Job = { from: node.id, to, amount, tx, requests: [message], balanceWhenAsked };`,
    kills: ['money-conservation/overdraft'],
  },
  'funds-unchecked': {
    bug: 'the balance is not checked',
    diff: `
      src/banks/mutex-ledger/node.ts
      - } else if (amount > balance) {
      + } else if (false) {`,
    kills: ['money-conservation/overdraft'],
  },
  'exact-balance-refused': {
    bug: 'a transfer of exactly the whole balance is refused',
    diff: `
      src/banks/mutex-ledger/node.ts
      - } else if (amount > balance) {
      + } else if (amount >= balance) {`,
    kills: ['money-conservation/refusal'],
  },
  'negative-accepted': {
    bug: 'negative amounts are accepted, because the check compared a string with a number; a transfer of -5 takes 5 from the recipient',
    diff: `
      src/banks/mutex-ledger/node.ts
      - if (!Number.isSafeInteger(amount) || amount <= 0) return 'the amount must be a positive integer';`,
    kills: ['money-conservation/impossible-transfer', 'protocol/malformed'],
  },
  'retry-applied-again': {
    bug: 'a transfer request that arrives twice is applied twice',
    diff: `
      src/banks/mutex-ledger/node.ts
      - if (ledger.byTx.has(tx)) {
      + if (false) {

      - if (existing !== undefined) return handleRetry(existing, job, message);`,
    kills: ['exactly-once/twice'],
  },
  'table-not-updated': {
    bug: 'a received block is appended, but the balance table is not updated',
    diff: `
      src/banks/mutex-ledger/node.ts
      - extend(block);
      + node.record('block', block);
      + appendBlock(ledger, block);`,
    kills: ['money-conservation/balance', 'replica-agreement/final-balances'],
  },
  'credit-forgotten': {
    bug: 'for a received block, the balance table debits the sender but does not credit the recipient',
    diff: `
      src/banks/mutex-ledger/node.ts
      - extend(block);
      + const receiver = ledger.table.get(block.to)!;
      + extend(block);
      + ledger.table.set(block.to, receiver);`,
    kills: ['money-conservation/balance', 'replica-agreement/final-balances'],
  },
  'fork-relinked': {
    bug: "a received block is relinked to the node's own last block instead of having its prev and hash verified",
    diff: `
      src/banks/mutex-ledger/node.ts
      - if (received.height > ledger.blocks.length + 1) return void earlyBlocks.set(received.height, received);

      - if (!extendsChain(ledger, block)) return node.record('reject', block);
      - extend(block);
      + extend(nextBlock(ledger, block));`,
    kills: ['replica-agreement/fork'],
  },
  'early-block-dropped': {
    bug: 'a block that arrives before its predecessor is discarded instead of buffered',
    diff: `
      src/banks/mutex-ledger/node.ts
      - if (received.height > ledger.blocks.length + 1) return void earlyBlocks.set(received.height, received);`,
    kills: ['exactly-once/everywhere', 'replica-agreement/missing-blocks'],
  },
  'early-block-fatal': {
    bug: 'a block that arrives before its predecessor fails an assertion and crashes the node',
    diff: `
      src/banks/mutex-ledger/node.ts
      - if (received.height > ledger.blocks.length + 1) return void earlyBlocks.set(received.height, received);

      - if (!extendsChain(ledger, block)) return node.record('reject', block);
      + if (!extendsChain(ledger, block)) throw new Error('block ' + block.height + ' does not extend the chain');`,
    kills: ['progress/silent', 'protocol/died'],
  },
  'genesis-differs': {
    bug: 'the first block references the hash of the empty string instead of the specified genesis hash',
    diff: `
      src/banks/mutex-ledger/ledger.ts
      - return blocks.at(-1)?.hash ?? GENESIS_HASH;
      + return blocks.at(-1)?.hash ?? 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';`,
    kills: ['hash-chain/genesis'],
  },
  'pointer-one-short': {
    bug: 'an off-by-one error makes a new block reference the second-to-last block',
    diff: `
      src/banks/mutex-ledger/ledger.ts
      - return blocks.at(-1)?.hash ?? GENESIS_HASH;
      + return blocks.at(-2)?.hash ?? GENESIS_HASH;`,
    kills: ['hash-chain/link'],
  },
  'unseparated-hash': {
    bug: 'block fields are hashed without separators, so ("1", "12") and ("11", "2") have the same hash',
    diff: `
      src/banks/mutex-ledger/node.ts
      - const ledger = createLedger(config.hashProfile, config.balances);
      + const ledger = createLedger('concatenation', config.balances);`,
    kills: ['hash-chain/hash'],
  },
};
