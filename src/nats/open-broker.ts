import { type BrokerAddress, parseBrokerAddress } from './address.js';
import type { Broker, BrokerPlan } from './broker.js';
import { openEmbeddedBroker } from './open-embedded.js';
import { openServerBroker } from './open-server.js';
import { openUrlBroker } from './open-url.js';

/** Which broker a run uses: our own, a `nats-server` that is started for it, or one that is there already. */
export type BrokerChoice = 'embedded' | 'server' | BrokerAddress;

/** Starts or reaches the broker of a run. Rejects with a sentence that says what to do. */
export function openBroker(choice: BrokerChoice, plan: BrokerPlan): Promise<Broker> {
  if (choice === 'embedded') return openEmbeddedBroker(plan);
  return choice === 'server' ? openServerBroker(plan) : openUrlBroker(choice);
}

/** Reads `--nats`: `embedded`, `server` or URLs. Throws with a sentence that says what was expected. */
export function parseBrokerChoice(text: string): BrokerChoice {
  return text === 'embedded' || text === 'server' ? text : parseBrokerAddress(text);
}
