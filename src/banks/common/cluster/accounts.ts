import { errorBody } from '../../../hosts/node-api/errors.js';
import type { Body } from '../../../hosts/node-api/message.js';
import type { NodeContext } from '../../../hosts/node-api/program.js';
import type { LogCommand } from '../paxos/accept-log.js';
import type { TransactionStore } from '../paxos/participant.js';
import { accountsOfCluster, type ClusterBankConfig } from './config.js';

/** A transfer as the client requested it. */
export interface TransferCommand extends LogCommand {
  from: string;
  to: string;
  amount: number;
  /** In paxos-bank, the clusters of the sender and the receiver, if they differ. */
  clusters?: readonly [string, string];
}

/** A committed move of an account to cluster `to`. `epoch` counts the account's moves, including this one. */
export interface OwnerChange {
  tx: string;
  to: string;
  version: number;
  balance: number;
  epoch: number;
}

/** The state of one account after a transfer. `previous` is its version before the transfer. */
export interface TransferLeg {
  account: string;
  previous: number;
  version: number;
  balance: number;
}

/**
 * One cluster's accounts. Each keeps its list of changes and moves, so that a node that installs a checkpoint can report them
 * all.
 */
export interface ClusterAccounts extends TransactionStore<Body> {
  /** The name of this cluster. */
  cluster: string;
  /** Returns the accounts that the cluster owns, in numeric order. */
  names(): readonly string[];
  owns(account: string): boolean;
  /** Gives an account up, or takes it over if `to` is this cluster. */
  move(account: string, move: OwnerChange): void;
  /** Returns the account's last move to or from this cluster. */
  lastMove(account: string): OwnerChange | undefined;
  /** Returns the transfers that this cluster has applied to an account. */
  appliedTo(account: string): string[];
  read(account: string): { version: number; balance: number };
  /** Returns the changes on hold for prepared transfers. No balance includes them. */
  held(): { tx: string; account: string; change: number }[];
}

interface Change {
  tx: string;
  change: number;
}

/** This reply is stored in checkpoints, so changing its length changes the simulated disk events of a seed. */
export function abortedTransferReply(tx: string): Body {
  return errorBody('abort', `transfer ${tx} was aborted: an account was locked, or a vote did not come in time`);
}

export function createClusterAccounts(
  node: NodeContext,
  { groups, initialBalance }: ClusterBankConfig,
): ClusterAccounts {
  const cluster = Object.keys(groups).find((name) => groups[name]!.nodes.includes(node.id))!;
  const own = new Set(accountsOfCluster(groups[cluster]!));
  /** `own` in numeric order, or undefined if an account has moved since it was sorted. */
  let names: string[] | undefined;
  const changes = new Map<string, (Change | OwnerChange)[]>();
  const lastMoves = new Map<string, OwnerChange>();
  const versions = new Map<string, number>();
  const balances = new Map<string, number>();
  const held = new Map<string, TransferLeg & { change: number }>();

  const read = (account: string) => ({
    version: versions.get(account) ?? 0,
    balance: balances.get(account) ?? initialBalance,
  });

  /** Computes the state of a local account after a change, without applying it. */
  function legOf(account: string, change: number): TransferLeg {
    const { version, balance } = read(account);
    return { account, previous: version, version: version + 1, balance: balance + change };
  }

  function append(account: string, change: Change | OwnerChange, state: { version: number; balance: number }): void {
    if (!changes.has(account)) changes.set(account, []);
    changes.get(account)!.push(change);
    versions.set(account, state.version);
    balances.set(account, state.balance);
  }

  function post(tx: string, account: string, change: number): TransferLeg {
    const leg = legOf(account, change);
    const { version, balance } = leg;
    append(account, { tx, change }, leg);
    node.record('post', { tx, account, change, version, balance });
    return leg;
  }

  function move(account: string, { tx, to, version, balance, epoch }: OwnerChange): void {
    const change = { tx, to, version, balance, epoch };
    append(account, change, change);
    lastMoves.set(account, change);
    if (to === cluster) own.add(account);
    else own.delete(account);
    names = undefined;
    node.record('move', { tx, account, to, version, balance });
  }

  /** Prefers the entry's `clusters`, because replicas may disagree on who owns an account that the entry has not locked. */
  function isSender(command: LogCommand): boolean {
    const { from, clusters } = command as TransferCommand;
    return clusters === undefined ? own.has(from) : clusters[0] === cluster;
  }

  /** Returns this cluster's side of a cross-cluster transfer: the debit or the credit. */
  function localChangeOf(command: TransferCommand): { account: string; change: number } {
    const { from, to, amount } = command;
    return isSender(command) ? { account: from, change: -amount } : { account: to, change: amount };
  }

  return {
    cluster,
    names() {
      names ??= [...own].sort((a, b) => Number(a) - Number(b));
      return names;
    },
    owns: (account) => own.has(account),
    move,
    lastMove: (account) => lastMoves.get(account),
    appliedTo: (account) => (changes.get(account) ?? []).filter((change) => 'change' in change).map(({ tx }) => tx),
    read,
    held: () => [...held].map(([tx, { account, change }]) => ({ tx, account, change })),
    keys(command) {
      const { from, to, clusters } = command as TransferCommand;
      return clusters === undefined ? [from, to].filter((name) => own.has(name)) : [isSender(command) ? from : to];
    },
    isAllowed(command) {
      const { from, amount } = command as TransferCommand;
      return !isSender(command) || read(from).balance >= amount;
    },
    execute(command) {
      const { tx, from, to, amount } = command as TransferCommand;
      return { type: 'transfer_ok', result: 'applied', tx, legs: [post(tx, from, -amount), post(tx, to, amount)] };
    },
    prepare(command) {
      const { account, change } = localChangeOf(command as TransferCommand);
      const leg = legOf(account, change);
      held.set(command.tx, { ...leg, change });
      node.record('hold', { tx: command.tx, account, change });
      return leg;
    },
    commit(command, share) {
      const { tx } = command;
      const { account, change } = localChangeOf(command as TransferCommand);
      held.delete(tx);
      const legs = [post(tx, account, change), ...(share === undefined ? [] : [share])];
      return { type: 'transfer_ok', result: 'applied', tx, legs };
    },
    abort(command) {
      const { tx } = command;
      if (held.delete(tx)) node.record('release', { tx, account: localChangeOf(command as TransferCommand).account });
      return abortedTransferReply(tx);
    },
    refuse(command) {
      const { tx, from } = command as TransferCommand;
      return { type: 'transfer_ok', result: 'refused', tx, account: from, ...read(from) };
    },
    save: () => ({ changes: [...changes], held: [...held] }),
    load(saved) {
      const state = saved as {
        changes: [string, (Change | OwnerChange)[]][];
        held: [string, TransferLeg & { change: number }][];
      };
      const missing = state.changes.flatMap(([account, all]) =>
        all.slice(changes.get(account)?.length).map((change) => ({ account, ...change })),
      );
      // A hold that is in neither the checkpoint's holds nor its changes belongs to an aborted transfer.
      const known = new Set([...state.held.map(([tx]) => tx), ...missing.map(({ tx }) => tx)]);
      for (const [tx, { account }] of held) if (!known.has(tx)) node.record('release', { tx, account });
      for (const entry of missing) {
        if ('change' in entry) post(entry.tx, entry.account, entry.change);
        else move(entry.account, entry);
      }
      for (const [tx, { account, change }] of state.held)
        if (!held.has(tx)) node.record('hold', { tx, account, change });
      held.clear();
      for (const [tx, leg] of state.held) held.set(tx, leg);
    },
  };
}
