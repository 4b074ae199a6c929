import type { Body } from '../../../hosts/node-api/message.js';
import { abortedTransferReply, type ClusterAccounts, type TransferLeg } from '../../common/cluster/accounts.js';
import type { CommitDecision, TransactionOutcome } from '../../common/paxos/participant.js';

/** The outcome of a transfer, as it moves with one of the transfer's accounts. */
export interface MovedOutcome {
  account: string;
  tx: string;
  state: CommitDecision;
  /** The reply to the client, if the account is the sender and the transfer was applied or refused. */
  result?: Body;
}

export interface SavedOutcomes {
  transfersOf?: [account: string, txs: string[]][];
  inherited?: MovedOutcome[];
}

/**
 * Tracks which transfers each account has taken part in. Their outcomes move with the account, so whichever cluster owns
 * it recognizes a retry or a late request for a vote.
 */
export interface AccountOutcomes {
  /** Notes a transfer that was aborted or refused. The accounts' own lists of changes have the applied ones. */
  noteFailed(tx: string, accounts: readonly string[]): void;
  /** Returns all decided transfers of an account, in the same order on every replica. */
  transfersOf(account: string): string[];
  /** Adopts the outcomes that have moved here with an account. */
  inherit(outcomes: readonly MovedOutcome[]): void;
  inherited(tx: string): TransactionOutcome<Body> | undefined;
  /** Returns the reply to a retry. `known` is the transfer's outcome in this cluster's log, or else the inherited one. */
  replyTo(tx: string, known: TransactionOutcome<Body> | undefined): Body | undefined;
  /** Returns what to send with an account. */
  toMoved(account: string, tx: string, known: TransactionOutcome<Body>): MovedOutcome;
  save(): SavedOutcomes;
  load(saved: SavedOutcomes): void;
}

export function createAccountOutcomes(accounts: ClusterAccounts): AccountOutcomes {
  /** For each account, its transfers that failed here or were decided elsewhere. */
  let transfersOf = new Map<string, Set<string>>();
  let inherited = new Map<string, MovedOutcome>();

  function note(tx: string, account: string): void {
    transfersOf.set(account, (transfersOf.get(account) ?? new Set<string>()).add(tx));
  }

  return {
    noteFailed(tx, names) {
      for (const account of names) note(tx, account);
    },
    transfersOf: (account) =>
      [...new Set([...accounts.appliedTo(account), ...(transfersOf.get(account) ?? [])])].sort(),
    inherit(outcomes) {
      for (const outcome of outcomes) {
        note(outcome.tx, outcome.account);
        if (inherited.get(outcome.tx)?.result === undefined) inherited.set(outcome.tx, outcome);
      }
    },
    inherited: (tx) => inherited.get(tx),
    replyTo: (tx, known) =>
      inherited.get(tx)?.result ?? known?.result ?? (known?.state === 'abort' ? abortedTransferReply(tx) : undefined),
    toMoved(account, tx, known) {
      const result = inherited.get(tx)?.result ?? known.result;
      const legs = result?.legs as TransferLeg[] | undefined;
      const sender = legs?.length === 2 ? legs[0]!.account : result?.account;
      return {
        account,
        tx,
        state: known.state === 'commit' ? 'commit' : 'abort',
        ...(sender === account && { result }),
      };
    },
    save: () => ({
      ...(transfersOf.size > 0 && { transfersOf: [...transfersOf].map(([account, txs]) => [account, [...txs]]) }),
      ...(inherited.size > 0 && { inherited: [...inherited.values()] }),
    }),
    load(saved) {
      transfersOf = new Map(saved.transfersOf?.map(([account, txs]) => [account, new Set(txs)]));
      inherited = new Map(saved.inherited?.map((outcome) => [outcome.tx, outcome]));
    },
  };
}
