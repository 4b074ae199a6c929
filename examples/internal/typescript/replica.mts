// A replica of one cluster's accounts, shared by paxos-bank and shard-bank.
import type { Handlers, Message, NodeContext } from 'touchstone/node';
import { openLog } from './log.mts';
import { createPaxos, type LogRecord, type PaxosBody } from './paxos.mts';
import type { Decision, Entry, Leg, ReplicaProtocol, Transfer } from './protocol.mts';

interface Account {
  account: string;
  version: number;
  balance: number;
}

/** `overdrawn` is the sender's account, if the transfer was refused for insufficient funds. */
export type Outcome = { state: 'prepared' | 'commit'; legs: Leg[] } | { state: 'abort'; overdrawn?: Account };

interface Hooks {
  /** Receives each applied transfer or decision, except while the log is replayed. */
  onApplied?(transfer: Entry): void;
  afterPaxosMessage?(): void;
}

/** Accounts in one reply to `dump`. */
const PAGE_SIZE = 1000;

export const transferOf = ({ tx, from, to, amount }: Transfer): Transfer => ({ tx, from, to, amount });

export const haveLocked = (entries: Entry[], accounts: string[]) =>
  entries.some(({ on }) => accounts.some((account) => Object.hasOwn(on, account)));

export function createReplica<Protocol extends ReplicaProtocol>(
  context: NodeContext<Protocol>,
  config: Protocol['config'],
  hooks: Hooks,
) {
  // The replica uses only its own part of the bank's protocol.
  const node = context as unknown as NodeContext<ReplicaProtocol>;
  /** The name of each account's cluster. */
  const clusterOf = new Map<string, string>();
  /** Only those of this cluster. */
  const accounts = new Map<string, Account>();
  /** By tx. */
  const outcomes = new Map<string, Outcome>();
  let members: readonly string[] = [];
  for (const [name, group] of Object.entries(config.groups)) {
    const isOwn = group.nodes.includes(node.id);
    if (isOwn) members = group.nodes;
    for (const account of group.accounts.flatMap(expandRange)) {
      clusterOf.set(account, name);
      if (isOwn) accounts.set(account, { account, version: 0, balance: config.initialBalance });
    }
  }

  const log = openLog<LogRecord>(node.disk);
  const { whenDurable } = log;
  let isRecovering = true;
  const paxos = createPaxos(node, config, members, log, { apply, isExecuted: (tx) => outcomes.has(tx) });
  isRecovering = false;

  function listLocalAccounts({ from, to }: Transfer): string[] {
    return [from, to].filter((account) => accounts.has(account));
  }

  function listChanges(transfer: Transfer) {
    const { tx, from, amount } = transfer;
    return listLocalAccounts(transfer).map((account) => ({ tx, account, change: account === from ? -amount : amount }));
  }

  function apply(transfer: Entry & Partial<Decision>): void {
    const { tx, from, never, decision, prepares, share } = transfer;
    const changes = listChanges(transfer);
    const legs = changes.map(({ account, change }) => {
      const { version, balance } = accounts.get(account)!;
      return { account, previous: version, version: version + 1, balance: balance + change };
    });
    if (never !== undefined) {
      outcomes.set(tx, { state: 'abort', overdrawn: never === 'allowed' ? accounts.get(from) : undefined });
    } else if (decision === 'abort') {
      outcomes.set(tx, { state: 'abort' });
      whenDurable(() => node.record('release', { tx, account: legs[0].account }));
    } else if (prepares && decision === undefined) {
      outcomes.set(tx, { state: 'prepared', legs });
      whenDurable(() => node.record('hold', changes[0]));
    } else {
      outcomes.set(tx, { state: 'commit', legs: share === undefined ? legs : [...legs, share] });
      for (const [index, { account, version, balance }] of legs.entries()) {
        accounts.set(account, { account, version, balance });
        whenDurable(() => node.record('post', { ...changes[index], version, balance }));
      }
    }
    if (!isRecovering) hooks.onApplied?.(transfer);
  }

  function onPaxosMessage(message: Message<PaxosBody>): void {
    paxos.handle(message);
    hooks.afterPaxosMessage?.();
  }

  const handlers = {
    PREPARE: onPaxosMessage,
    ACK: onPaxosMessage,
    NACK: onPaxosMessage,
    'NEW-VIEW': onPaxosMessage,
    ACCEPT: onPaxosMessage,
    ACCEPTED: onPaxosMessage,
    COMMIT: onPaxosMessage,
    HEARTBEAT: onPaxosMessage,
    HEARTBEAT_OK: onPaxosMessage,
    'CATCH-UP': onPaxosMessage,
    CHECKPOINT: onPaxosMessage,

    // The harness sends these at the end of a run.
    dump(request) {
      const all = [...accounts.values()];
      const start = all.findIndex(({ account }) => account === request.body.after) + 1;
      const page = all.slice(start, start + PAGE_SIZE);
      const more = start + PAGE_SIZE < all.length;
      const held = paxos.listOpen().flatMap(listChanges);
      whenDurable(() => node.reply(request, { type: 'dump_ok', accounts: page, more, held }));
    },
    outcome(request) {
      const { tx } = request.body;
      const state = outcomes.get(tx)?.state;
      const outcome = state === 'commit' ? 'applied' : state === 'abort' ? 'never' : 'unknown';
      whenDurable(() => node.reply(request, { type: 'outcome_ok', tx, outcome }));
    },
  } satisfies Handlers<ReplicaProtocol>;

  return {
    handlers,
    paxos,
    accounts,
    outcomes,
    clusterOf,
    whenDurable,
    listLocalAccounts,
    isValid({ tx, from, to, amount }: Transfer): boolean {
      const hasValidAccounts = from !== to && clusterOf.has(from) && clusterOf.has(to);
      return hasValidAccounts && typeof tx === 'string' && tx !== '' && Number.isInteger(amount) && amount > 0;
    },
    wouldOverdraw: ({ from, amount }: Transfer) => accounts.has(from) && accounts.get(from)!.balance < amount,
    /** Returns the nodes that hold the other account of a transfer between clusters. */
    listOtherCluster: ({ from, to }: Transfer) => config.groups[clusterOf.get(accounts.has(from) ? to : from)!].nodes,
  };
}

/** Expands a range such as "1..3". */
function expandRange(range: string): string[] {
  const [first, last] = range.split('..').map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => String(first + index));
}
