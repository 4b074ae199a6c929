import { ADAPTER_NAME } from '../../../../history/event.js';
import type { WireMessage } from '../../../simulators/network/wire.js';
import { rememberLatest } from '../../traffic/decoder.js';
import { createJetStreamBacklog } from './jetstream.js';
import { createOpenExchanges } from './open-exchanges.js';
import { createRedisStreamBacklog } from './redis-streams.js';
import { createBurstCounter, type OpenWork, PERIODIC_BURSTS, type WorkContext } from './work.js';

/**
 * Follows the members' unfinished work in their decoded traffic: requests in flight, open transactions, and the
 * messages that a broker has yet to deliver or to see acknowledged. It works the same in the simulator and in real
 * time.
 *
 * Only work that the clients have caused is worth waiting for, but the traffic does not show causes. So all work that
 * starts after `begin` counts as caused by them. After `drain`, the clients send nothing more, so work that keeps
 * recurring must come from a timer, and no longer counts. For example, the job that sends a booking's confirmation is
 * awaited, but a heartbeat is awaited only for its first few beats.
 */
export interface WorkTracker {
  /** Called twice for each message: when it is sent, and when it has arrived. */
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
  /** Returns when a member last wrote or published something that the clients have caused. */
  lastWrite(): number;
  /** Returns when periodic work with this signature last began, or else -Infinity. */
  lastRecurrence(signature: string | undefined): number;
}

export function createWorkTracker(now: () => number): WorkTracker {
  let stage: 'starting' | 'working' | 'draining' = 'starting';
  let countBursts = createBurstCounter(now);
  const recurrences = new Map<string | undefined, number>();
  const context: WorkContext = {
    now,
    isCaused(signature) {
      if (stage !== 'draining') return stage === 'working';
      if (countBursts(signature) < PERIODIC_BURSTS) return true;
      rememberLatest(recurrences, signature, now());
      return false;
    },
    isDraining: () => stage === 'draining',
  };
  const jetStream = createJetStreamBacklog(context);
  const redisStreams = createRedisStreamBacklog(context);
  const exchanges = createOpenExchanges(context);

  return {
    observe(message, hasArrived) {
      jetStream.observe(message, hasArrived);
      redisStreams.observe(message, hasArrived);
      if (message.isReply && hasArrived) exchanges.addReply(message.exchange);
      else if (!message.isReply && !hasArrived && message.from !== ADAPTER_NAME) exchanges.addRequest(message.exchange);
    },
    close(connection) {
      jetStream.close(connection);
      exchanges.discard((exchange) => exchange.connection === connection);
    },
    forget: (member) => exchanges.discard(({ from, to }) => from === member || to === member),
    begin() {
      stage = 'working';
      exchanges.learnLongPolls();
    },
    drain() {
      stage = 'draining';
      countBursts = createBurstCounter(now);
    },
    resume() {
      stage = 'working';
    },
    list: () =>
      [...jetStream.list(), ...redisStreams.list(), ...exchanges.list()].filter(
        ({ expiresAt = Infinity }) => now() < expiresAt,
      ),
    lastWrite: exchanges.lastWrite,
    lastRecurrence: (signature) => recurrences.get(signature) ?? -Infinity,
  };
}
