import type { Body, Message } from '../../../src/runtime/node-api/message.js';
import type { LogCommand } from '../../../src/systems/paxos/accept-log.js';
import type { TransactionStore } from '../../../src/systems/paxos/participant.js';
import { createTwoPhaseCommit, type TwoPhaseCommit } from '../../../src/systems/paxos/two-phase-commit.js';
import type { TrialProgram } from './simulated-network.js';
import { TRIAL_LOG_OPTIONS, type WriteRequest, type WriteResult } from './single-cluster-node.js';

/** A test node that keeps a list of transactions for each item. A transaction may change items in two clusters. */
export const crossClusterNode: TrialProgram = (node, { clusters }) => {
  const lists = new Map<string, string[]>();
  const waiting = new Map<string, Message[]>();
  const clusterOf = (item: string) => item.split('.')[0]!;
  const ownCluster = Object.keys(clusters).find((name) => clusters[name]!.includes(node.id))!;

  const store: TransactionStore<WriteResult> = {
    keys: ({ items }) => (items as string[]).filter((item) => clusterOf(item) === ownCluster),
    isAllowed: () => true,
    execute: (command) => write(command),
    prepare: (command) => placesOf(command),
    commit: (command, share) => write(command, share as WriteResult['places'] | undefined),
    abort: refuse,
    refuse,
    save: () => [...lists],
    load(saved) {
      const restored = new Map(saved as [string, string[]][]);
      for (const [item, list] of lists)
        if ((restored.get(item)?.length ?? 0) < list.length)
          node.record('surprise', { what: `a checkpoint rolled back ${item}` });
      lists.clear();
      for (const [item, list] of saved as [string, string[]][]) lists.set(item, [...list]);
    },
  };

  /** Returns the index that a transaction will have in the list of each of its items. */
  function placesOf(command: LogCommand): WriteResult['places'] {
    return Object.fromEntries(store.keys(command).map((item) => [item, lists.get(item)?.length ?? 0]));
  }

  function write(command: LogCommand, others: WriteResult['places'] = {}): WriteResult {
    const places = placesOf(command);
    for (const item of Object.keys(places)) lists.set(item, [...(lists.get(item) ?? []), command.tx]);
    return reply(command.tx, { places: { ...places, ...others } });
  }

  function refuse({ tx }: LogCommand): WriteResult {
    return reply(tx, { places: {}, decided: 'abort' });
  }

  function reply(tx: string, written: WriteResult): WriteResult {
    for (const message of waiting.get(tx) ?? []) node.reply(message, { type: 'write_ok', tx, ...written });
    waiting.delete(tx);
    return written;
  }

  const transactions: TwoPhaseCommit<WriteResult> = createTwoPhaseCommit(
    node,
    { ...TRIAL_LOG_OPTIONS, clusters, resendMs: 20, maxPrepareAttempts: 5 },
    store,
  );
  const { log, begin, outcome, handlers } = transactions;

  return {
    ...handlers,
    write(message) {
      const { tx, items } = message.body as Body & WriteRequest;
      const [first, second] = new Set(items.map(clusterOf));
      const result = outcome(tx)?.result;
      if (!log.isServing) node.reply(message, { type: 'elsewhere', leader: log.leader });
      else if (result !== undefined) node.reply(message, { type: 'write_ok', tx, ...result });
      else if (begin({ tx, items, ...(second !== undefined && { clusters: [first, second] }) }))
        waiting.set(tx, [...(waiting.get(tx) ?? []), message]);
      else node.reply(message, { type: 'locked' });
    },
    dump: (message) => node.reply(message, { type: 'dump_ok', state: [...lists].sort(), locks: log.open.size }),
  };
};
