import { HARNESS } from '../../../../src/history/event.js';
import type { History } from '../../../../src/history/history.js';
import { getOrCreate } from '../../../../src/support/collections.js';
import { clientOperationsOf } from '../../operations.js';
import { openBankOf, type ReadCall, type TransferCall } from '../calls.js';

/** A transfer's place: the `count`th of a chain. */
export interface ChainPlace {
  chain: number;
  count: number;
}

export interface SessionTransfer extends ChainPlace {
  call: TransferCall;
  /** The session's last read before it, or -1. */
  lastRead: number;
}

export interface SessionRead {
  call: ReadCall;
  /** The session's previous read, and its previous one at the same node, or -1. */
  previous: number;
  previousAtNode: number;
  /** The session's last transfer before it. */
  lastTransfer: SessionTransfer | undefined;
}

/** A state of the ledger is a cut: for each chain of transfers, how many of them it includes. */
export interface LedgerSessions {
  initial: ReadonlyMap<string, number>;
  chains: SessionTransfer[][];
  /** In the order of completion, so that a read comes after all that precede it causally. */
  reads: SessionRead[];
}

/** Each session is a chain. With `isOrdered` false, each transfer is one, so that a state may be any subset. */
export function readLedgerSessions(history: History, isOrdered: boolean): LedgerSessions {
  const { initial, calls } = openBankOf(history);
  const { invoke, isRepeated } = clientOperationsOf(history);
  const repeated = new Set(
    Array.from(
      invoke.filter((_, i) => isRepeated[i] === 1),
      (row) => history.tx[row],
    ),
  );
  const isRead = (call: (typeof calls)[number]): call is ReadCall => call.is === 'read' && call.client !== HARNESS;
  const indexes = new Map(
    calls
      .filter(isRead)
      .sort((a, b) => a.end - b.end)
      .map((call, i) => [call, i]),
  );
  const createSession = () => ({
    lastRead: -1,
    atNode: new Map<string, number>(),
    last: undefined as SessionTransfer | undefined,
  });
  const sessions = new Map<number, ReturnType<typeof createSession>>();
  const chains: SessionTransfer[][] = [];
  const reads = new Array<SessionRead>(indexes.size);
  for (const call of calls) {
    const session = getOrCreate(sessions, call.session, createSession);
    if (isRead(call)) {
      const previousAtNode = session.atNode.get(call.node) ?? -1;
      reads[indexes.get(call)!] = { call, previous: session.lastRead, previousAtNode, lastTransfer: session.last };
      session.atNode.set(call.node, (session.lastRead = indexes.get(call)!));
    } else if (call.is === 'applied' || call.is === 'in-doubt') {
      // Any attempt of a repeated transaction may have been the one that took effect, so it belongs to no session.
      const own = repeated.has(history.tx[call.invoke]) ? createSession() : session;
      const chain = isOrdered && own.last !== undefined ? own.last.chain : chains.push([]) - 1;
      own.last = { call, chain, count: chains[chain].length + 1, lastRead: own.lastRead };
      chains[chain].push(own.last);
      if (call.is === 'in-doubt' && own === session) sessions.delete(call.session);
    }
  }
  return { initial, chains, reads };
}
