import type { MutantDefinition } from '../../mutant.js';

/** What a node remembers: its disk, its checkpoints, and how it catches up. */
export const LOG_RECOVERY_BUGS: Record<string, MutantDefinition> = {
  'vote-before-sync': {
    bug: 'votes and promises leave while the sync that makes them safe is on its way',
    diff: `
      src/systems/paxos/write-ahead-log.ts
      - waiting.push(action);
      + action();`,
    kills: ['durability/unsafe'],
  },
  'sync-asked-again': {
    bug: 'when a sync has failed it is asked for again, and nothing is written anew: the second one succeeds, and has forgotten the first',
    diff: `
      src/systems/paxos/write-ahead-log.ts
      - disk.replace(encodeRecords(compactedRecords()));`,
    kills: ['durability/unsafe'],
  },
  'last-record-dropped': {
    bug: 'whoever reads its log takes the last record for torn, and cuts it off',
    diff: `
      src/systems/paxos/write-ahead-log.ts
      - if (end === offset + HEADER_SIZE || end > bytes.length || crc32(bytes.subarray(offset + HEADER_SIZE, end)) !== bytes.readUInt32LE(offset + 4))
      + if (end === offset + HEADER_SIZE || end >= bytes.length || crc32(bytes.subarray(offset + HEADER_SIZE, end)) !== bytes.readUInt32LE(offset + 4))`,
    kills: ['durability/lost'],
  },
  'checkpoint-on-top': {
    bug: 'whoever comes back carries out its log and then adds the checkpoint, which has the same payments in it',
    diff: `
      src/systems/paxos/replicated-log.ts
      - let promised = NO_BALLOT;
      + let promised = NO_BALLOT;
      + let last: any;

      - executor.load(record.checkpoint);
      - log.trim(record.checkpoint.executed);
      + last = record.checkpoint;

      - executor.advance();
      - return promised;
      + executor.advance();
      + if (last !== undefined) executor.load(last);
      + return promised;

      src/systems/cluster-bank/accounts.ts
      - all.slice(read(account).version).map((change) => ({ account, ...change })),
      + all.map((change) => ({ account, ...change })),`,
    kills: [
      'durability/again',
      'exactly-once/twice',
      'money-conservation/credit',
      'money-conservation/debit',
      'replica-agreement/final-balances',
      'serializability/thin-air',
    ],
  },
  'never-caught-up': {
    bug: 'a node that comes back is not told what it has missed',
    diff: `
      src/systems/paxos/replicated-log.ts
      - onFollowerLag: catchUp.sendMissing,
      + lags() {},`,
    kills: ['exactly-once/everywhere', 'replica-agreement/final-balances'],
  },
  'checkpoint-without-balances': {
    bug: 'a node that is far behind takes over how far the others are, but not their balances',
    diff: `
      src/systems/paxos/replicated-log.ts
      - executor.load(checkpoint);
      + executor.load({ ...checkpoint, state: executor.checkpoint().state });`,
    kills: ['exactly-once/everywhere', 'replica-agreement/final-balances'],
  },
};
