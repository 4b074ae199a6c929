import type { MutantDefinition } from '../../../system/mutant.js';

/** Bugs in the migration of accounts between clusters. */
export const MIGRATION_BUGS: Record<string, MutantDefinition> = {
  'source-keeps-account': {
    bug: 'the source of a migration still owns and serves an account after it has given it up',
    diff: `
      src/banks/common/cluster/accounts.ts
      - else own.delete(account);`,
    kills: ['money-conservation/grand-total', 'resharding/single-owner'],
  },
  'write-while-frozen': {
    bug: 'a migration does not lock its accounts, so a transfer can change one after it was copied',
    diff: `
      src/banks/paxos-bank/migration/store.ts
      - frozenAccounts.add(copy.account);

      - keys: (command) => (isMigrationCommand(command) ? accountsOf(command) : accounts.keys(command)),
      + keys: (command) => (isMigrationCommand(command) ? [] : accounts.keys(command)),`,
    kills: ['resharding/frozen'],
  },
  'version-reset': {
    bug: "the target of a migration starts an account's versions again from 0",
    diff: `
      src/banks/paxos-bank/migration/store.ts
      - const copies = isSource(command) ? frozen.get(tx)!.map(({ copy }) => copy) : stagedCopies(tx);
      + const reset = stagedCopies(tx).map((copy) => ({ ...copy, version: 0 }));
      + const copies = isSource(command) ? frozen.get(tx)!.map(({ copy }) => copy) : reset;`,
    kills: ['money-conservation/balance', 'resharding/state'],
  },
  'copied-before-locked': {
    bug: 'the source copies the accounts when a migration is requested, so the copies miss the transfers that it waits for',
    diff: `
      src/banks/paxos-bank/node.ts
      - const command = migrationCommandOf(request.body as Body & MigrateRequest);
      + const command = migrationCommandOf(request.body as Body & MigrateRequest);
      + command.early = command.accounts!.map(accounts.read);

      src/banks/paxos-bank/migration/source.ts
      - const copies = frozen.map(({ copy }) => copy);
      + const { early } = [...commit.log.open.values()].find((open) => open.tx === tx)!;
      + const copies = frozen.map(({ copy }, i) => ({ ...copy, ...(early as object[])[i] }));`,
    kills: ['money-conservation/balance', 'resharding/state', 'serializability/fractured-read'],
  },
  'last-batch-lost': {
    bug: 'the source rounds the number of batches down, so the accounts of a partial last batch never reach the target',
    diff: `
      src/banks/paxos-bank/migration/source.ts
      - const of = Math.ceil(Math.max(copies.length / migrationBatch, outcomes.length / MAX_OUTCOMES_PER_BATCH));
      + const of = Math.max(Math.floor(copies.length / migrationBatch), Math.ceil(outcomes.length / MAX_OUTCOMES_PER_BATCH), 1);`,
    kills: ['money-conservation/grand-total', 'resharding/lost'],
  },
  'served-before-commit': {
    bug: 'the target takes the accounts over when it votes, although the source may still roll back',
    diff: `
      src/banks/paxos-bank/migration/store.ts
      - if (!isSource(command)) return undefined;
      + if (!isSource(command)) return void commitMigration(command);`,
    kills: ['money-conservation/grand-total', 'resharding/atomic', 'resharding/single-owner'],
  },
  'rollback-keeps-copies': {
    bug: 'the target of a migration that was rolled back never discards its staged copies',
    diff: `
      src/banks/paxos-bank/migration/store.ts
      - if (close(tx)) node.record('rollback', { tx });
      + if (frozen.has(tx) && close(tx)) node.record('rollback', { tx });

      src/banks/paxos-bank/migration/target.ts
      - if (isTimerRunning || store.staged.size === 0) return;
      + if (isTimerRunning || [...store.staged.keys()].every((tx) => commit.outcome(tx))) return;`,
    kills: ['resharding/left'],
  },
  'rollback-keeps-frozen': {
    bug: 'the source of a migration that was rolled back never unfreezes its accounts',
    diff: `
      src/banks/paxos-bank/migration/store.ts
      - if (close(tx)) node.record('rollback', { tx });
      + if (staged.delete(tx)) node.record('rollback', { tx });`,
    kills: ['resharding/left'],
  },
  'commit-installs-again': {
    bug: "a repeated commit makes the target's leader install its copies again, which undoes the transfers since the first",
    diff: `
      src/banks/paxos-bank/migration/protocol.ts
      - 'MIGRATE-NOTICE': ({ body }) => learn(body),
      + 'MIGRATE-NOTICE': ({ body }) => learn(body),
      + 'MIGRATE-COMMIT'(message) {
      +   const { tx } = message.body.command as MigrationCommand;
      +   for (const account of commit.log.isServing ? accounts.names() : [])
      +     if (accounts.lastMove(account)?.tx === tx) accounts.move(account, accounts.lastMove(account)!);
      +   commit.handlers['2PC-COMMIT']!(message);
      + },`,
    kills: ['money-conservation/balance', 'replica-agreement/final-balances', 'serializability/fractured-read'],
  },
  'checkpoint-without-moves': {
    bug: 'a node that installs a checkpoint restores the balances, but not which accounts have moved',
    diff: `
      src/banks/common/cluster/accounts.ts
      - else move(entry.account, entry);
      + else append(entry.account, entry, entry);`,
    kills: ['money-conservation/grand-total', 'replica-agreement/final-balances', 'resharding/single-owner'],
  },
  'outcomes-left-behind': {
    bug: 'the outcomes of transfers do not move with their accounts, so the new owner applies a retry a second time',
    diff: `
      src/banks/paxos-bank/migration/store.ts
      - for (const batch of staged.get(tx) ?? []) outcomes.inherit(batch.outcomes);`,
    kills: ['exactly-once/twice', 'money-conservation/credit', 'money-conservation/debit', 'serializability/thin-air'],
  },
};
