import { parseBrokerChoice } from '../nats/open-broker.js';
import { findUnsupportedFault } from '../run/unsupported-faults.js';
import type { Scenario } from '../scenario/scenario.js';
import { didYouMean } from '../support/did-you-mean.js';
import { UsageError } from './usage-error.js';

/** Where a run takes place: in simulation, or on a broker. */
export type HostChoice = { kind: 'sim' } | { kind: 'nats'; broker: string };

export interface HostFlags {
  nats?: string;
  sim?: boolean;
}

/** DESIGN 5's order of choice, and what the scenario allows. Throws UsageError where the two contradict each other. */
export function chooseHost(
  scenario: Pick<Scenario, 'file' | 'host' | 'nodes' | 'client' | 'faults'>,
  options: HostFlags,
  env: Readonly<Record<string, string | undefined>>,
): HostChoice {
  if (options.sim === true && options.nats !== undefined)
    throw new UsageError('--sim runs without a broker, so it goes without --nats.');
  if (options.nats !== undefined) validateBroker(options.nats, '--nats');
  if (scenario.host === 'sim' && options.nats !== undefined)
    throw new UsageError(`${scenario.file} says host: sim, so it goes without --nats.`);
  if (scenario.host === 'nats' && options.sim === true)
    throw new UsageError(`${scenario.file} says host: nats, so it goes without --sim.`);
  const node = scenario.nodes.find(({ run }) => 'command' in run);
  const externalProgram =
    node !== undefined ? `node ${node.id} is` : scenario.client !== undefined ? 'each client is' : undefined;
  const simulated = options.sim === true || scenario.host === 'sim';
  if (simulated && externalProgram !== undefined)
    throw new UsageError(
      `${scenario.file}: ${externalProgram} a program of its own, which cannot run in simulation: leave out ${options.sim === true ? '--sim' : 'host: sim'}.`,
    );
  const impossible = findUnsupportedFault(simulated ? 'sim' : 'nats', scenario);
  if (impossible !== undefined) throw new UsageError(`${scenario.file}: ${impossible}`);
  if (simulated) return { kind: 'sim' };
  const fromEnv = env.TOUCHSTONE_NATS_URL ?? '';
  if (options.nats === undefined && fromEnv !== '') validateBroker(fromEnv, 'TOUCHSTONE_NATS_URL');
  const broker = options.nats ?? (fromEnv === '' ? 'embedded' : fromEnv);
  const unsupportedByBroker = broker === 'embedded' ? undefined : findUnsupportedFault('server', scenario);
  if (unsupportedByBroker !== undefined) throw new UsageError(`${scenario.file}: ${unsupportedByBroker}`);
  return { kind: 'nats', broker };
}

/** The place in words, without what a URL may give away. */
export function describeHostChoice(host: HostChoice): string {
  if (host.kind === 'sim') return 'in simulation';
  if (host.broker === 'embedded') return 'on the embedded broker';
  return host.broker === 'server' ? 'on nats-server' : `on ${withoutCredentials(host.broker)}`;
}

/** The flags that choose this place again. */
export function hostChoiceFlags(host: HostChoice): string[] {
  if (host.kind === 'sim') return ['--sim'];
  return host.broker === 'embedded' ? [] : ['--nats', withoutCredentials(host.broker)];
}

function validateBroker(given: string, from: string): void {
  try {
    parseBrokerChoice(given);
    return;
  } catch {
    // What was meant is said below, without a password that may be in it.
  }
  const suggestion = didYouMean(given, ['embedded', 'server']);
  throw new UsageError(
    `${from} is "${withoutCredentials(given)}", which is no broker.${suggestion === undefined ? '' : ` Did you mean ${suggestion}?`} Expected: embedded, server, or a URL such as nats://127.0.0.1:4222.`,
  );
}

function withoutCredentials(url: string): string {
  return url.replace(/\/\/[^@/]*@/g, '//');
}
