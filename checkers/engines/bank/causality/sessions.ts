import { HARNESS } from '../../../../src/history/event.js';
import type { History } from '../../../../src/history/history.js';
import { type BankCall, openBankOf, type ReadCall, type TransferCall } from '../../../evidence/bank/calls.js';
import { clientOperationsOf } from '../../../evidence/calls/operations.js';
import { guessSerialOrder, replyEventOf } from '../serial-order.js';

/** The `count`th transfer of a chain. */
export interface SessionTransfer {
  call: TransferCall;
  chain: number;
  count: number;
  /** The session's last read before it, or -1, and its last transfer before it. */
  lastRead: number;
  lastTransfer: SessionTransfer | undefined;
}

export interface SessionRead {
  call: ReadCall;
  /** The session's previous read, and its previous one at the same node, or -1. */
  previous: number;
  previousAtNode: number;
  lastTransfer: SessionTransfer | undefined;
}

/**
 * Which transfers form a chain. `session` suits every state that has monotonic writes, and `none` allows any subset. `node`
 * assumes that a replica applies each node's transfers in the order in which that node acknowledged them, and `all`
 * assumes one order of all transfers: the serial order if one was found, and otherwise that of the replies.
 */
export type Chaining = 'session' | 'node' | 'all' | 'none';

/** A state of the ledger is a cut: for each chain of transfers, how many of them it includes. */
export interface LedgerSessions {
  initial: ReadonlyMap<string, number>;
  chains: SessionTransfer[][];
  /** In the order of completion, so that a read comes after all that precede it causally. */
  reads: SessionRead[];
}

interface Session {
  lastRead: number;
  lastReadAt: Map<string, number>;
  lastTransfer?: SessionTransfer;
}

export function readLedgerSessions(history: History, chaining: Chaining): LedgerSessions {
  const { initial, calls } = openBankOf(history);
  const { invoke, isRepeated } = clientOperationsOf(history);
  const repeated = new Set([...invoke].flatMap((row, i) => (isRepeated[i] === 1 ? history.tx[row] : [])));
  const isRead = (call: BankCall): call is ReadCall => call.is === 'read' && call.client !== HARNESS;
  const byEnd = calls.filter(isRead).sort((a, b) => a.end - b.end);
  const indexes = new Map(byEnd.map((call, i) => [call, i]));
  const createSession = (): Session => ({ lastRead: -1, lastReadAt: new Map() });
  const sessions = new Map<number, Session>();
  const chainKeys = new Map<SessionTransfer, unknown>();
  const reads = new Array<SessionRead>(indexes.size);
  for (const call of calls) {
    const session = sessions.getOrInsertComputed(call.session, createSession);
    if (isRead(call)) {
      const { lastRead: previous, lastReadAt, lastTransfer } = session;
      reads[indexes.get(call)!] = { call, previous, previousAtNode: lastReadAt.get(call.node) ?? -1, lastTransfer };
      lastReadAt.set(call.node, (session.lastRead = indexes.get(call)!));
    } else if (call.is === 'applied' || call.is === 'in-doubt') {
      // Any attempt of a repeated transaction may have been the one that took effect, so it belongs to no session.
      const own = repeated.has(history.tx[call.invoke]) ? createSession() : session;
      own.lastTransfer = { call, chain: -1, count: 0, lastRead: own.lastRead, lastTransfer: own.lastTransfer };
      // Transfers with the same key form a chain. The call itself as a key gives a chain of one, which a cut can omit without
      // omitting others. `node` and `all` use that for a transfer in doubt, because it may never have been applied.
      const keys = {
        session: own,
        node: call.is === 'applied' ? call.node : call,
        all: call.is === 'applied' || call,
        none: call,
      };
      chainKeys.set(own.lastTransfer, keys[chaining]);
      // Later calls cannot depend on a transfer that may not have happened, so they start a new session.
      if (call.is === 'in-doubt' && own === session) sessions.delete(call.session);
    }
  }
  const chains = [...Map.groupBy([...chainKeys.keys()], (transfer) => chainKeys.get(transfer)).values()];
  const serialOrder = chaining === 'all' ? guessSerialOrder(history) : undefined;
  const ranks = new Map(serialOrder?.map((call, rank) => [call, rank]));
  const rankOf = ({ call }: SessionTransfer) => ranks.get(call) ?? replyEventOf(history, call);
  for (const [chain, transfers] of chains.entries()) {
    if (chaining === 'node' || chaining === 'all') transfers.sort((a, b) => rankOf(a) - rankOf(b));
    for (const [i, transfer] of transfers.entries()) Object.assign(transfer, { chain, count: i + 1 });
  }
  return { initial, chains, reads };
}
