import type { TrafficExchange } from '../../../../history/exchange.js';
import { rememberLatest } from '../../traffic/decoder.js';
import { isBlockingRead, serverKindOf } from '../../traffic/protocols.js';
import type { OpenWork, WorkContext } from './work.js';

/**
 * Follows the members' own requests that have no reply yet, and their open transactions. For example, a worker has sent BEGIN and
 * an UPDATE. The service has not settled before the COMMIT is answered, even while nothing is on the wire. Only the work that the
 * clients have caused is listed.
 */
export interface OpenExchanges {
  addRequest(exchange: TrafficExchange): void;
  addReply(exchange: TrafficExchange): void;
  /** Forgets the requests and transactions that can no longer end, as after a crash. */
  discard(isLost: (exchange: TrafficExchange) => boolean): void;
  /** Called while the members are idle. A request to a service that is open then is a long poll, and its kind is never awaited. */
  learnLongPolls(): void;
  list(): OpenWork[];
  /** Returns when a member last wrote or published something that the clients have caused. */
  lastWrite(): number;
}

interface OpenTransaction {
  begin: TrafficExchange;
  /** Whether the clients have caused its start or one of its writes. */
  isCaused: boolean;
  wroteAt?: number;
}

/** A read may be a long poll, and a NATS request may have lost its responder. Such work counts only for this many ns. */
const DOUBTFUL_WAIT = 5e9;

export function createOpenExchanges(context: WorkContext): OpenExchanges {
  const { now } = context;
  /** The requests in flight, each with whether the clients have caused it. */
  const requests = new Map<TrafficExchange, boolean>();
  /** By connection. */
  const transactions = new Map<number, OpenTransaction>();
  let longPollLabels = new Set<string | undefined>();
  let lastWrite = -Infinity;

  return {
    addRequest(exchange) {
      const { label, role, transaction, connection, outcome } = exchange;
      if (label === undefined || role === 'housekeeping' || isBlockingRead(exchange)) return;
      const isCaused = !longPollLabels.has(label) && context.isCaused(label);
      if (outcome === 'unanswered') rememberLatest(requests, exchange, isCaused);
      if (transaction === 'begin') transactions.set(connection, { begin: exchange, isCaused });
      else if (transaction === 'end') transactions.delete(connection);
      if (!isCaused || role === 'read' || role === 'transaction') return;
      lastWrite = now();
      const open = transactions.get(connection);
      if (open === undefined) return;
      open.isCaused = true;
      open.wroteAt = now();
    },
    addReply(exchange) {
      requests.delete(exchange);
      const begin = transactions.get(exchange.connection)?.begin;
      if (begin === undefined) return;
      // The decoder corrects an exchange if its reply shows that no transaction has begun, or that a deadlock has ended one.
      const hasNotBegun = begin.transaction !== 'begin';
      const hasEnded = exchange.transaction === 'end' && begin.start < exchange.start;
      if (hasNotBegun || hasEnded) transactions.delete(exchange.connection);
    },
    discard(isLost) {
      for (const exchange of requests.keys()) if (isLost(exchange)) requests.delete(exchange);
      for (const [connection, { begin }] of transactions) if (isLost(begin)) transactions.delete(connection);
    },
    learnLongPolls() {
      const toServices = [...requests.keys()].filter(({ protocol }) => serverKindOf(protocol) === 'service');
      longPollLabels = new Set(toServices.map(({ label }) => label));
    },
    list() {
      // The outcome becomes `sent` if the rest of the connection cannot be decoded. No reply will be seen then.
      const awaited = [...requests].filter(([{ outcome }, isCaused]) => isCaused && outcome !== 'sent');
      const open = [...transactions.values()].filter(({ isCaused }) => isCaused);
      return [...awaited.map(([exchange]) => describeRequest(exchange)), ...open.map(describeTransaction)];
    },
    lastWrite: () => lastWrite,
  };
}

function describeRequest({ from, to, label, start, role, protocol }: TrafficExchange): OpenWork {
  return {
    what: `${to} has not answered ${label} from ${from}`,
    changedAt: start,
    expiresAt: role === 'read' || serverKindOf(protocol) === 'broker' ? start + DOUBTFUL_WAIT : undefined,
  };
}

function describeTransaction({ begin, wroteAt }: OpenTransaction): OpenWork {
  return {
    what: `${begin.from} has an open transaction at ${begin.to}`,
    changedAt: wroteAt ?? begin.start,
    // Some drivers leave a transaction open after every read.
    expiresAt: wroteAt === undefined ? begin.start + DOUBTFUL_WAIT : undefined,
  };
}
