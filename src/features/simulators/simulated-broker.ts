/**
 * The broker that a simulated node sees. The native simulator serves the node's own client with the embedded broker's code, so
 * every rule of the broker and of the client applies there. The links of Python and Node.js replace the client with a stand-in,
 * which knows no such rule. It covers only what the node protocol prescribes, within the limits that it is handed. It refuses
 * everything else, and so leaves the verdict to the native simulator.
 */
import { DEFAULT_BROKER_OPTIONS } from '../../nats/embedded-broker/options.js';
import { RESERVED_QUEUE } from '../../nats/embedded-broker/permissions.js';
import { createServerInfo } from '../../nats/embedded-broker/server-info.js';
import { probeInbox } from '../../nats/subjects.js';

export const SIMULATED_RUN = 'sim';
/** NATS's own port is avoided, so that a node that ignores TOUCHSTONE_NATS_URL does not pass here and fail on a broker. */
export const SIMULATED_BROKER_PORT = 14222;
export const SIMULATED_PASSWORD = 'simulated';

/** The key `broker` of a `start` frame. See specs/lockstep.md. */
export const BROKER_FACTS = {
  info: createServerInfo(DEFAULT_BROKER_OPTIONS, true, {
    serverId: SIMULATED_RUN,
    port: SIMULATED_BROKER_PORT,
    clientId: 1,
    clientHost: DEFAULT_BROKER_OPTIONS.host,
  }),
  maxSubscriptions: DEFAULT_BROKER_OPTIONS.maxSubscriptions,
  firstReply: `${probeInbox(SIMULATED_RUN)}.1`,
  reservedQueue: RESERVED_QUEUE,
};

export type BrokerFacts = typeof BROKER_FACTS;
