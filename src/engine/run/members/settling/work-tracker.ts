import { ADAPTER_NAME } from '../../../../history/event.js';
import type { WireMessage } from '../../../../history/traffic/conversation.js';
import { rememberLatest } from '../../../../history/traffic/decoder.js';
import type { TrafficExchange } from '../../../../history/traffic/exchange.js';
import { isBlockingRead, serverKindOf } from '../../../../history/traffic/protocols.js';
import { createJetStreamLedger } from './jetstream.js';
import { createRedisStreamLedger } from './redis-streams.js';
import { createBurstCounter, type LedgerContext, type OpenWork, PERIODIC_BURSTS } from './work.js';

/**
 * Follows the members' unfinished work in their decoded traffic: requests in flight, open transactions, and the messages that
 * a broker has yet to deliver or to see acknowledged. It knows nothing of the host.
 *
 * The wire does not say what caused something. Work counts as caused by the clients if it begins after `begin`. After `drain`,
 * a kind of work that keeps coming back is periodic, and no longer counts.
 */
export interface WorkTracker {
  observe(message: WireMessage, hasArrived: boolean): void;
  close(connection: number): void;
  /** A member has gone down, perhaps without closing its connections. */
  forget(member: string): void;
  /** Called before the first request. */
  begin(): void;
  /** Called when the requests and faults are over. */
  drain(): void;
  /** Undoes `drain`, because more requests follow. */
  resume(): void;
  list(): OpenWork[];
  /** Returns when a member last wrote or published something that was caused. */
  lastWrite(): number;
  /** Returns when periodic work of this series last began, or else -Infinity. */
  lastRecurrence(series: string | undefined): number;
}

/** A read may be a long poll, and a NATS request may have lost its responder. Such work counts only for this many ns. */
const DOUBTFUL_WAIT = 5e9;

export function createWorkTracker(now: () => number): WorkTracker {
  let stage: 'starting' | 'working' | 'draining' = 'starting';
  let countBursts = createBurstCounter(now);
  let lastWrite = -Infinity;
  const recurrences = new Map<string | undefined, number>();
  const context: LedgerContext = {
    now,
    isCaused(series) {
      if (stage !== 'draining') return stage === 'working';
      if (countBursts(series) < PERIODIC_BURSTS) return true;
      rememberLatest(recurrences, series, now());
      return false;
    },
    isDraining: () => stage === 'draining',
  };
  const jetStream = createJetStreamLedger(context);
  const redisStreams = createRedisStreamLedger(context);
  /** Whether each request in flight is caused. */
  const requests = new Map<TrafficExchange, boolean>();
  /** The labels of the requests that idle members keep open. */
  let longPolls = new Set<string | undefined>();
  const transactions = new Map<number, { begin: TrafficExchange; isCaused: boolean; wroteAt?: number }>();

  function addRequest(exchange: TrafficExchange): void {
    const { label, role, transaction, connection, outcome } = exchange;
    if (label === undefined || role === 'housekeeping' || isBlockingRead(exchange)) return;
    const isCaused = !longPolls.has(label) && context.isCaused(label);
    if (outcome === 'unanswered') rememberLatest(requests, exchange, isCaused);
    if (transaction === 'begin') transactions.set(connection, { begin: exchange, isCaused });
    else if (transaction === 'end') transactions.delete(connection);
    if (!isCaused || role === 'read' || role === 'transaction') return;
    lastWrite = now();
    const open = transactions.get(connection);
    if (open !== undefined) [open.isCaused, open.wroteAt] = [true, now()];
  }

  /** A reply may show that no transaction has begun after all, or that a deadlock has ended it. */
  function addReply(exchange: TrafficExchange): void {
    requests.delete(exchange);
    const begin = transactions.get(exchange.connection)?.begin;
    if (begin && (begin.transaction !== 'begin' || (exchange.transaction === 'end' && begin.start < exchange.start)))
      transactions.delete(exchange.connection);
  }

  function discard(isLost: (exchange: TrafficExchange) => boolean): void {
    for (const exchange of requests.keys()) if (isLost(exchange)) requests.delete(exchange);
    for (const [connection, { begin }] of transactions) if (isLost(begin)) transactions.delete(connection);
  }

  function* listExchanges(): Generator<OpenWork> {
    // The outcome also changes if the rest of the connection cannot be decoded.
    for (const [{ from, to, label, start, role, protocol, outcome }, isCaused] of requests)
      if (isCaused && outcome !== 'sent')
        yield {
          what: `${to} has not answered ${label} from ${from}`,
          changedAt: start,
          expiresAt: role === 'read' || serverKindOf(protocol) === 'broker' ? start + DOUBTFUL_WAIT : undefined,
        };
    for (const { begin, isCaused, wroteAt } of transactions.values())
      if (isCaused)
        yield {
          what: `${begin.from} has an open transaction at ${begin.to}`,
          changedAt: wroteAt ?? begin.start,
          // Some drivers leave a transaction open after every read.
          expiresAt: wroteAt === undefined ? begin.start + DOUBTFUL_WAIT : undefined,
        };
  }

  return {
    observe(message, hasArrived) {
      jetStream.observe(message, hasArrived);
      redisStreams.observe(message, hasArrived);
      if (message.isReply && hasArrived) addReply(message.exchange);
      else if (!message.isReply && !hasArrived && message.from !== ADAPTER_NAME) addRequest(message.exchange);
    },
    close(connection) {
      jetStream.close(connection);
      discard((exchange) => exchange.connection === connection);
    },
    forget: (member) => discard(({ from, to }) => from === member || to === member),
    begin() {
      stage = 'working';
      longPolls = new Set(
        [...requests.keys()].flatMap(({ protocol, label }) => (serverKindOf(protocol) === 'service' ? label : [])),
      );
    },
    drain() {
      stage = 'draining';
      countBursts = createBurstCounter(now);
    },
    resume() {
      stage = 'working';
    },
    list: () =>
      [...jetStream.list(), ...redisStreams.list(), ...listExchanges()].filter(
        ({ expiresAt = Infinity }) => now() < expiresAt,
      ),
    lastWrite: () => lastWrite,
    lastRecurrence: (series) => recurrences.get(series) ?? -Infinity,
  };
}
