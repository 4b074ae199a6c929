// What paxos-bank and shard-bank have in common. These types are narrower than the specification's schemas.
import type { NodeProtocol, ShardBankProtocol } from 'touchstone/node';

export type Ballot = [number: number, node: string];

export interface Transfer {
  tx: string;
  from: string;
  to: string;
  amount: number;
}

/** The state of one account after a transfer. */
export interface Leg {
  account: string;
  previous: number;
  version: number;
  balance: number;
}

/** A transfer in the log. */
export interface Entry extends Transfer {
  /** For each account that it locks, the last slot to change that account. */
  on: Record<string, number>;
  /** It is refused for insufficient funds (`allowed`), or aborted before this cluster has voted (`prepared`). */
  never?: 'allowed' | 'prepared';
  /** It is this cluster's vote to commit, so a decision follows. */
  prepares?: true;
  /** In paxos-bank, the clusters of the sender and the receiver, if they differ. */
  clusters?: [string, string];
}

export interface Decision {
  tx: string;
  decision: 'commit' | 'abort';
  /** The other cluster's leg. */
  share?: Leg;
}

/** A Paxos instance is a slot, `number`, and a phase. An entry without a value is a no-op. */
export type Proposal =
  { number: number; phase: 'entry'; value: Entry | null } | { number: number; phase: 'decision'; value: Decision };

export type Instance = Pick<Proposal, 'number' | 'phase'>;
export type AcceptedProposal = Proposal & { ballot: Ballot };

export interface Progress {
  executed: number;
  /** The slots of the prepared transfers that have no decision yet. */
  open: number[];
}

export interface PaxosMessages {
  PREPARE: { ballot: Ballot; progress: Progress };
  ACK: { ballot: Ballot; accepted: AcceptedProposal[] };
  NACK: { ballot: Ballot };
  'NEW-VIEW': { ballot: Ballot; entries: Proposal[] };
  ACCEPT: { ballot: Ballot; entries: Proposal[] };
  ACCEPTED: { ballot: Ballot; accepted: (Instance & { tx: string | null })[] };
  COMMIT: { ballot: Ballot; committed: Instance[] };
  HEARTBEAT: { ballot: Ballot; round: number };
  HEARTBEAT_OK: { ballot: Ballot; round: number; progress: Progress };
  'CATCH-UP': { chosen: AcceptedProposal[] };
  CHECKPOINT: object;
}

export interface ReplicaProtocol {
  config: ShardBankProtocol['config'];
  messages: PaxosMessages & Pick<ShardBankProtocol['messages'], 'dump' | 'dump_ok' | 'outcome' | 'outcome_ok'>;
  events: ShardBankProtocol['events'];
}

/** A bank's protocol, with the types above for the messages of Paxos. */
export type WithPaxos<Bank extends NodeProtocol> = Omit<Bank, 'messages'> & {
  messages: Omit<Bank['messages'], keyof PaxosMessages> & PaxosMessages;
};
