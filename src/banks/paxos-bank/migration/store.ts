import { errorBody } from '../../../hosts/node-api/errors.js';
import type { Body } from '../../../hosts/node-api/message.js';
import type { NodeContext } from '../../../hosts/node-api/program.js';
import type { ClusterAccounts, TransferCommand } from '../../common/cluster/accounts.js';
import type { LogCommand } from '../../common/paxos/accept-log.js';
import type { CommitDecision, TransactionStore } from '../../common/paxos/participant.js';
import { type AccountCopy, type BatchCommand, isMigrationCommand, type MigrationCommand } from './commands.js';
import { type AccountOutcomes, createAccountOutcomes, type SavedOutcomes } from './outcomes.js';

/** An account that the source has frozen, with the transfers whose outcomes move with it. */
export interface FrozenAccount {
  copy: AccountCopy;
  transfers: readonly string[];
}

/** A cluster's replicated state: its accounts, and the migrations that are moving accounts in or out. */
export interface MigratingStore extends TransactionStore<Body> {
  outcomes: AccountOutcomes;
  isFrozen(account: string): boolean;
  /** The accounts of each undecided migration from this cluster, by tx. */
  frozen: ReadonlyMap<string, readonly FrozenAccount[]>;
  /** The batches so far of each undecided migration to this cluster, by tx. */
  staged: ReadonlyMap<string, readonly BatchCommand[]>;
}

interface SavedMigrations {
  freezes: number;
  frozen: [string, FrozenAccount[]][];
  staged: [string, BatchCommand[]][];
  decided: [string, CommitDecision][];
}

/** Executes the log entries of migrations, and passes those of transfers on to `accounts`. */
export function createMigratingStore(node: NodeContext, accounts: ClusterAccounts): MigratingStore {
  const outcomes = createAccountOutcomes(accounts);
  const frozen = new Map<string, FrozenAccount[]>();
  const frozenAccounts = new Set<string>();
  const staged = new Map<string, BatchCommand[]>();
  let decided = new Map<string, CommitDecision>();
  /** How many migrations have frozen accounts here. */
  let freezes = 0;

  const isSource = ({ clusters: [source] }: MigrationCommand) => source === accounts.cluster;
  const stagedCopies = (tx: string) => (staged.get(tx) ?? []).flatMap(({ copies }) => copies);
  const accountsOf = (command: MigrationCommand) =>
    command.accounts ?? stagedCopies(command.tx).map(({ account }) => account);

  function snapshot(account: string): FrozenAccount {
    const epoch = (accounts.lastMove(account)?.epoch ?? 0) + 1;
    const copy = { account, ...accounts.read(account), epoch };
    return { copy, transfers: outcomes.transfersOf(account) };
  }

  function report(kind: 'freeze' | 'stage', tx: string, { account, version, balance }: AccountCopy): void {
    node.record(kind, { tx, account, version, balance });
  }

  function freeze(tx: string, snapshots: FrozenAccount[]): void {
    frozen.set(tx, snapshots);
    for (const { copy } of snapshots) {
      frozenAccounts.add(copy.account);
      report('freeze', tx, copy);
    }
  }

  function stage(batch: BatchCommand): void {
    const { tx } = batch.migration;
    // A batch may be chosen after its migration has rolled back.
    if (decided.has(tx)) return;
    staged.set(tx, [...(staged.get(tx) ?? []), batch]);
    for (const copy of batch.copies) report('stage', tx, copy);
  }

  /** Unfreezes a migration's accounts, or discards its batches. Returns false if there were none. */
  function close(tx: string): boolean {
    for (const { copy } of frozen.get(tx) ?? []) frozenAccounts.delete(copy.account);
    return frozen.delete(tx) || staged.delete(tx);
  }

  function commitMigration(command: MigrationCommand): Body {
    const { tx, clusters } = command;
    const copies = isSource(command) ? frozen.get(tx)!.map(({ copy }) => copy) : stagedCopies(tx);
    for (const { account, ...copy } of copies) accounts.move(account, { tx, to: clusters[1], ...copy });
    for (const batch of staged.get(tx) ?? []) outcomes.inherit(batch.outcomes);
    decided.set(tx, 'commit');
    close(tx);
    return { type: 'migrate_ok', result: 'moved', tx };
  }

  function rollBack({ tx }: MigrationCommand, reason: string): Body {
    decided.set(tx, 'abort');
    if (close(tx)) node.record('rollback', { tx });
    return errorBody('abort', `migration ${tx} was rolled back: ${reason}`);
  }

  function refuseMigration(command: MigrationCommand): Body {
    const departed = accountsOf(command).filter((account) => !accounts.owns(account) && accounts.lastMove(account));
    const owners = Object.fromEntries(departed.map((account) => [account, accounts.lastMove(account)!.to]));
    const error = rollBack(command, `${command.clusters[0]} does not own all of its accounts`);
    return departed.length > 0 ? { ...error, owners } : error;
  }

  function noteFailed(command: LogCommand, result: Body): Body {
    const { tx, from, to, never, on = {} } = command as TransferCommand;
    outcomes.noteFailed(tx, never === 'prepared' ? [from, to] : Object.keys(on));
    return result;
  }

  function load(saved: unknown): void {
    const { migrations, ...rest } = saved as SavedOutcomes & { migrations?: SavedMigrations };
    freezes = migrations?.freezes ?? 0;
    decided = new Map(migrations?.decided);
    for (const tx of [...frozen.keys(), ...staged.keys()]) {
      if (decided.has(tx)) close(tx);
      if (decided.get(tx) === 'abort') node.record('rollback', { tx });
    }
    accounts.load(rest);
    outcomes.load(rest);
    for (const [tx, snapshots] of migrations?.frozen ?? []) if (!frozen.has(tx)) freeze(tx, snapshots);
    for (const [tx, batches] of migrations?.staged ?? []) batches.slice(staged.get(tx)?.length).forEach(stage);
  }

  return {
    outcomes,
    frozen,
    staged,
    isFrozen: (account) => frozenAccounts.has(account),
    fence: () => (freezes === 0 ? undefined : freezes),
    keys: (command) => (isMigrationCommand(command) ? accountsOf(command) : accounts.keys(command)),
    isAllowed(command) {
      if (!isMigrationCommand(command)) return accounts.isAllowed(command);
      return accountsOf(command).every((account) => accounts.owns(account) === isSource(command));
    },
    execute(command) {
      if (command.kind !== 'batch') return accounts.execute(command);
      stage(command as BatchCommand);
      return { type: 'staged' };
    },
    prepare(command) {
      if (!isMigrationCommand(command)) return accounts.prepare(command);
      // The target has staged everything already. Its entry only locks the accounts.
      if (!isSource(command)) return undefined;
      freezes++;
      freeze(command.tx, accountsOf(command).map(snapshot));
      return undefined;
    },
    commit: (command, share) =>
      isMigrationCommand(command) ? commitMigration(command) : accounts.commit(command, share),
    abort(command) {
      if (isMigrationCommand(command)) return rollBack(command, `${command.clusters[1]} did not prepare in time`);
      return noteFailed(command, accounts.abort(command));
    },
    refuse: (command) =>
      isMigrationCommand(command) ? refuseMigration(command) : noteFailed(command, accounts.refuse(command)),
    save() {
      const migrations = { freezes, frozen: [...frozen], staged: [...staged], decided: [...decided] };
      const hasMigrations = frozen.size + staged.size + decided.size > 0;
      return { ...(accounts.save() as object), ...outcomes.save(), ...(hasMigrations && { migrations }) };
    },
    load,
  };
}
