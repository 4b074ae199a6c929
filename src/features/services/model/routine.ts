import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { isBlockingRead, isStoreProtocol, serverKindOf } from '../../clusters/traffic/protocols.js';

/**
 * A member's routine is what it sends without any request, such as its polls and heartbeats. The poll that takes a request's job is a
 * step of that request, because a fault can be aimed at it. But a user who asks what the request has written does not mean that poll.
 */

/** Returns the exchanges that precede the first request of a client. */
export function listBeforeRequests(exchanges: readonly TrafficExchange[]): TrafficExchange[] {
  // The adapter, which plays the clients, also connects to the stores to save them.
  const first = exchanges.findIndex(
    ({ from, protocol, role }) => from === ADAPTER_NAME && role !== 'housekeeping' && !isStoreProtocol(protocol),
  );
  return exchanges.slice(0, first < 0 ? undefined : first);
}

/**
 * Returns the exchanges of a request without its waits for work, and without those of a kind that their sender has also sent
 * `unprompted`. Whatever a member sends while the client is waiting for it is kept.
 */
export function omitRoutine(
  caused: readonly TrafficExchange[],
  unprompted: readonly TrafficExchange[],
): TrafficExchange[] {
  const kindOf = ({ from, message, request }: TrafficExchange) => `${from} ${message ?? request}`;
  const routine = new Set(unprompted.map(kindOf));
  const calls = caused.filter(({ from }) => from === ADAPTER_NAME);
  const isAwaited = ({ from, start }: TrafficExchange) =>
    calls.some(({ to, protocol, start: sent, replied = Infinity }) => {
      const mayServe = to === from || serverKindOf(protocol) === 'broker';
      return mayServe && sent <= start && start < replied;
    });
  return caused.filter((one) => isAwaited(one) || !(isBlockingRead(one) || routine.has(kindOf(one))));
}
