import { errorBody } from '../../node-api/errors.js';
import type { Body } from '../../node-api/message.js';
import type { NodeContext } from '../../node-api/program.js';
import type { LogCommand } from '../paxos/accept-log.js';
import type { TransactionStore } from '../paxos/participant.js';
import { accountsOfCluster, type ClusterBankConfig } from './config.js';

/** A transfer as the client requested it. */
export interface TransferCommand extends LogCommand {
  from: string;
  to: string;
  amount: number;
}

/** The state of one account after a transfer. `previous` is its version before the transfer. */
export interface TransferLeg {
  account: string;
  previous: number;
  version: number;
  balance: number;
}

/**
 * One cluster's accounts. Each keeps its list of changes, so that a node that installs a checkpoint can report them
 * all.
 */
export interface ClusterAccounts extends TransactionStore<Body> {
  names: readonly string[];
  read(account: string): { version: number; balance: number };
  /** Returns the changes on hold for prepared transfers. No balance includes them. */
  held(): { tx: string; account: string; change: number }[];
}

interface Change {
  tx: string;
  change: number;
}

export function createClusterAccounts(
  node: NodeContext,
  { groups, initialBalance }: ClusterBankConfig,
): ClusterAccounts {
  const names = accountsOfCluster(Object.values(groups).find((group) => group.nodes.includes(node.id))!);
  const own = new Set(names);
  const changes = new Map<string, Change[]>();
  const balances = new Map<string, number>();
  const held = new Map<string, TransferLeg & { change: number }>();

  const read = (account: string) => ({
    version: changes.get(account)?.length ?? 0,
    balance: balances.get(account) ?? initialBalance,
  });

  /** Computes the state of a local account after a change, without applying it. */
  function legOf(account: string, change: number): TransferLeg {
    const { version, balance } = read(account);
    return { account, previous: version, version: version + 1, balance: balance + change };
  }

  function post(tx: string, account: string, change: number): TransferLeg {
    const leg = legOf(account, change);
    const { version, balance } = leg;
    if (!changes.has(account)) changes.set(account, []);
    changes.get(account)!.push({ tx, change });
    balances.set(account, balance);
    node.record('post', { tx, account, change, version, balance });
    return leg;
  }

  /** Returns this cluster's side of a cross-cluster transfer: the debit or the credit. */
  function localChangeOf({ from, to, amount }: TransferCommand): { account: string; change: number } {
    return own.has(from) ? { account: from, change: -amount } : { account: to, change: amount };
  }

  return {
    names,
    read,
    held: () => [...held].map(([tx, { account, change }]) => ({ tx, account, change })),
    keys: (command) =>
      [(command as TransferCommand).from, (command as TransferCommand).to].filter((name) => own.has(name)),
    isAllowed(command) {
      const { from, amount } = command as TransferCommand;
      return !own.has(from) || read(from).balance >= amount;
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
      // This reply is stored in checkpoints, so changing its length changes the simulated disk events of a seed.
      return errorBody('abort', `transfer ${tx} was aborted: an account was locked, or a vote did not come in time`);
    },
    refuse(command) {
      const { tx, from } = command as TransferCommand;
      return { type: 'transfer_ok', result: 'refused', tx, account: from, ...read(from) };
    },
    save: () => ({ changes: [...changes], held: [...held] }),
    load(saved) {
      const state = saved as { changes: [string, Change[]][]; held: [string, TransferLeg & { change: number }][] };
      const missing = state.changes.flatMap(([account, all]) =>
        all.slice(read(account).version).map((change) => ({ account, ...change })),
      );
      // A hold that is in neither the checkpoint's holds nor its changes belongs to an aborted transfer.
      const known = new Set([...state.held.map(([tx]) => tx), ...missing.map(({ tx }) => tx)]);
      for (const [tx, { account }] of held) if (!known.has(tx)) node.record('release', { tx, account });
      for (const { tx, account, change } of missing) post(tx, account, change);
      for (const [tx, { account, change }] of state.held)
        if (!held.has(tx)) node.record('hold', { tx, account, change });
      held.clear();
      for (const [tx, leg] of state.held) held.set(tx, leg);
    },
  };
}
