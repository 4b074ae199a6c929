import type { MutantDefinition } from '../../../../system/mutant.js';

/** Bugs in durability, crash recovery, checkpoints and catch-up. */
export const LOG_RECOVERY_BUGS: Record<string, MutantDefinition> = {
  'vote-before-sync': {
    bug: 'a node sends votes and promises before the sync that makes them durable has completed',
    diff: `
      src/banks/common/paxos/write-ahead-log.ts
      - waiting.push(action);
      + action();`,
    kills: ['durability/unsafe'],
  },
  'sync-asked-again': {
    bug: 'a node retries a failed sync without rewriting the log, so the retry succeeds although the data is lost',
    diff: `
      src/banks/common/paxos/write-ahead-log.ts
      - disk.replace(encodeRecords(compactedRecords()));`,
    kills: ['durability/unsafe'],
  },
  'last-record-dropped': {
    bug: 'recovery treats the last log record as torn and truncates it, even if it is intact',
    diff: `
      src/banks/common/paxos/write-ahead-log.ts
      - end > bytes.length ||
      + end >= bytes.length ||`,
    kills: ['durability/lost'],
  },
  'log-discarded': {
    bug: 'a node discards its whole log when it restarts',
    diff: `
      src/banks/common/paxos/write-ahead-log.ts
      - const { records, length } = decodeRecords<Entry>(disk.contents());
      + const { records, length } = decodeRecords<Entry>(disk.contents().subarray(0, 0));`,
    kills: ['durability/lost'],
  },
  'checkpoint-on-top': {
    bug: 'recovery replays the log and then applies the checkpoint on top, although it contains the same transfers',
    diff: `
      src/banks/common/paxos/replicated-log.ts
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

      src/banks/common/cluster/accounts.ts
      - all.slice(changes.get(account)?.length).map((change) => ({ account, ...change })),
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
    bug: 'a leader never sends a restarted follower the entries that it missed',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - onFollowerLag: catchUp.sendMissing,
      + onFollowerLag() {},`,
    kills: ['exactly-once/everywhere', 'replica-agreement/final-balances'],
  },
  'checkpoint-without-balances': {
    bug: "a node that installs a checkpoint adopts the checkpoint's log position but keeps its own balances",
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - executor.load(checkpoint);
      + executor.load({ ...checkpoint, state: executor.checkpoint().state });`,
    kills: ['exactly-once/everywhere', 'replica-agreement/final-balances'],
  },
  'checkpoint-without-slots': {
    bug: 'a node installs a checkpoint without the slot that last changed each account, so it skips later transfers as stale',
    diff: `
      src/banks/common/paxos/replicated-log.ts
      - executor.load(checkpoint);
      + executor.load({ ...checkpoint, changedBy: [] });`,
    kills: ['exactly-once/everywhere', 'replica-agreement/final-balances'],
  },
};
