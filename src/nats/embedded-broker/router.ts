import type { BrokerClientError } from '../client-error.js';
import type { BrokerUser, EmbeddedBrokerOptions } from './options.js';
import { isSubjectAllowed } from './permissions.js';
import { NO_RESPONDERS } from './protocol.js';
import type { BrokerSession, BrokerSubscription, PublishedMessage } from './session-interface.js';
import { createSubjectTable } from './subject-table.js';

export interface BrokerTimers {
  /** Calls `action` once the input at hand has been handled. */
  soon(action: () => void): void;
  /** Returns a function that cancels the timeout. */
  timeout(ms: number, action: () => void): () => void;
}

/** The state that all sessions share: the users, the subscriptions, and the sessions that need a flush. */
export interface BrokerRouter {
  readonly options: EmbeddedBrokerOptions;
  readonly timers: BrokerTimers;
  readonly users: Map<string, BrokerUser>;
  readonly sessions: Set<BrokerSession>;
  subscribe(subscription: BrokerSubscription): void;
  unsubscribe(subscription: BrokerSubscription): void;
  /** Delivers a message to all matching subscriptions, and returns whether there was one. The bytes are copied before the call returns. */
  publish(from: BrokerSession, message: PublishedMessage): boolean;
  /** Flushes this session at the end of this turn of the event loop. */
  flushSoon(session: BrokerSession): void;
  report(clientError: BrokerClientError): void;
}

/** The recipients for one subject. Routes are cached until a subscription is added or removed. */
interface Route {
  plain: BrokerSubscription[];
  /** One member of each queue group receives the message, in round-robin order. */
  queues: { members: BrokerSubscription[]; turn: number }[];
}

const MAX_CACHED_ROUTES = 20_000;

export function createBrokerRouter(
  options: EmbeddedBrokerOptions,
  report: (clientError: BrokerClientError) => void,
  timers: BrokerTimers,
): BrokerRouter {
  const table = createSubjectTable<BrokerSubscription>();
  const routes = new Map<string, Route>();
  let unflushed: BrokerSession[] = [];

  function flushAll(): void {
    const sessions = unflushed;
    unflushed = [];
    for (const session of sessions) session.flush();
  }

  function routeOf(subject: string): Route {
    const cached = routes.get(subject);
    if (cached !== undefined) return cached;
    const route: Route = { plain: [], queues: [] };
    const byName = new Map<string, BrokerSubscription[]>();
    for (const subscription of table.match(subject)) {
      if (subscription.queue === '') route.plain.push(subscription);
      else {
        const group = byName.get(subscription.queue);
        if (group === undefined) byName.set(subscription.queue, [subscription]);
        else group.push(subscription);
      }
    }
    for (const members of byName.values()) route.queues.push({ members, turn: 0 });
    if (routes.size >= MAX_CACHED_ROUTES) routes.clear();
    routes.set(subject, route);
    return route;
  }

  function deliver(from: BrokerSession, to: BrokerSubscription, message: PublishedMessage): boolean {
    if (to.closed || (to.session === from && !from.echoes)) return false;
    if (to.filtered && !isSubjectAllowed(to.session.user?.subscribe, message.subject)) return false;
    to.delivered++;
    if (to.max > 0 && to.delivered >= to.max) to.session.unsubscribe(to);
    to.session.send(from, to, message);
    return true;
  }

  const router: BrokerRouter = {
    options,
    timers,
    users: new Map(options.users.map((user) => [user.user, user])),
    sessions: new Set(),
    report,
    subscribe(subscription) {
      table.add(subscription.subject, subscription);
      routes.clear();
    },
    unsubscribe(subscription) {
      subscription.closed = true;
      table.remove(subscription.subject, subscription);
      routes.clear();
    },
    publish(from, message) {
      const { plain, queues } = routeOf(message.subject);
      let delivered = false;
      for (let i = 0; i < plain.length; i++) if (deliver(from, plain[i]!, message)) delivered = true;
      for (const queue of queues) {
        for (let tries = 0; tries < queue.members.length; tries++) {
          queue.turn = (queue.turn + 1) % queue.members.length;
          if (deliver(from, queue.members[queue.turn]!, message)) {
            delivered = true;
            break;
          }
        }
      }
      if (!delivered && message.reply !== '' && from.wantsNoResponders) sendNoResponders(from, message.reply);
      return delivered;
    },
    flushSoon(session) {
      if (unflushed.length === 0) timers.soon(flushAll);
      unflushed.push(session);
    },
  };

  function sendNoResponders(requester: BrokerSession, reply: string): void {
    const replySubscription = routeOf(reply).plain.find(
      (subscription) => subscription.session === requester && !subscription.closed,
    );
    if (replySubscription === undefined) return;
    const size = NO_RESPONDERS.length - 2;
    const message = { subject: reply, reply: '', chunk: NO_RESPONDERS, start: 0, headerSize: size, size };
    replySubscription.session.send(requester, replySubscription, message);
  }

  return router;
}
