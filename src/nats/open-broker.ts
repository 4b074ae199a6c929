import { type BrokerAddress, parseBrokerAddress } from './address.js';
import type { Broker, BrokerPlan } from './broker.js';
import { openEmbeddedBroker } from './open-embedded.js';
import { openServerBroker } from './open-server.js';
import { openUrlBroker } from './open-url.js';

/** The broker for a run: the embedded one, a `nats-server` started for the run, or an existing server. */
export type BrokerChoice = 'embedded' | 'server' | BrokerAddress;

/** Starts or connects to the broker of a run. Rejects with an error that says how to fix the problem. */
export function openBroker(choice: BrokerChoice, plan: BrokerPlan): Promise<Broker> {
  if (choice === 'embedded') return openEmbeddedBroker(plan);
  return choice === 'server' ? openServerBroker(plan) : openUrlBroker(choice);
}

/** Parses `--nats`, which is `embedded`, `server` or a list of URLs. Throws an error that gives the expected format. */
export function parseBrokerChoice(text: string): BrokerChoice {
  return text === 'embedded' || text === 'server' ? text : parseBrokerAddress(text);
}
