import type { ExternalNodes } from '../../hosts/process/join/external-nodes.js';
import { parseBrokerChoice } from '../../nats/open-broker.js';
import { needsBroker, stdioNodesOf } from '../../run/header.js';
import { builtInLauncher, type LaunchedScenario, launcherOf } from '../../run/launcher.js';
import { testbedOf } from '../../run/testbed.js';
import { findUnsupportedFault } from '../../run/unsupported-faults.js';
import type { Scenario } from '../../scenario/scenario.js';
import { listPlannedRows, SECTIONS } from '../../scenario/section.js';
import { didYouMean } from '../../support/text/did-you-mean.js';
import { UsageError } from '../usage-error.js';
import { chooseExternalNodes, type ExternalFlags, formatExternalFlags } from './external-choice.js';

/** Where a scenario runs: in the simulator, or as processes on a NATS broker. */
export type HostChoice = { kind: 'sim' } | { kind: 'nats'; broker: string; external?: ExternalNodes };

export interface HostFlags extends ExternalFlags {
  nats?: string | undefined;
  sim?: boolean | undefined;
}

/** The options are valid, but this scenario cannot run on the host that they select. */
export class UnsupportedHostError extends UsageError {}

/**
 * Chooses the simulator if `--sim` or the scenario asks for it. Otherwise chooses the broker from `--nats`, then from
 * TOUCHSTONE_NATS_URL, then the embedded broker. Throws UsageError if the scenario cannot run there.
 */
export function chooseHost(
  scenario: Pick<Scenario, 'file' | 'host' | 'faults' | 'plans' | 'definition'> & Partial<Pick<Scenario, 'nodes'>>,
  options: HostFlags,
  env: Readonly<Record<string, string | undefined>>,
): HostChoice {
  const host = chooseSimulatorOrBroker(scenario, options, env);
  const known = scenario.nodes?.map(({ id }) => id) ?? [];
  const external = chooseExternalNodes(options, known, host.kind === 'sim' ? undefined : host.broker);
  const stdioNodes = stdioNodesOf({ nodes: scenario.nodes ?? [] });
  const unreachable = external?.nodes.find((id) => stdioNodes.has(id));
  if (unreachable !== undefined)
    throw new UsageError(`${unreachable} uses stdio, so it cannot be external: a node that joins a run must use NATS.`);
  return host.kind === 'sim' || external === undefined ? host : { ...host, external };
}

function chooseSimulatorOrBroker(
  scenario: Pick<Scenario, 'file' | 'host' | 'faults' | 'plans' | 'definition' | 'isRecorded'>,
  options: HostFlags,
  env: Readonly<Record<string, string | undefined>>,
): HostChoice {
  if (options.sim === true && options.nats !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--sim')} cannot be combined with ${nameOf('--nats')}, because the simulator has no broker.`,
    );
  if (options.nats !== undefined) validateBroker(options.nats, '--nats');
  if (scenario.host === 'sim' && options.nats !== undefined && !testbedOf(scenario).setup.mayLeaveSimulator)
    throw new UnsupportedHostError(
      (nameOf) => `${scenario.file} sets host: sim, so it cannot run with ${nameOf('--nats')}.`,
    );
  if (scenario.host === 'nats' && options.sim === true)
    throw new UnsupportedHostError(
      (nameOf) => `${scenario.file} sets host: nats, so it cannot run with ${nameOf('--sim')}.`,
    );
  const fallsBack = () =>
    findRealTimeEquivalence(scenario) !== undefined &&
    !scenario.isRecorded &&
    !findUnsupportedFault('nats', scenario) &&
    testbedOf(scenario).setup.whyNotSimulable() !== undefined;
  const simulated = options.sim === true || (scenario.host === 'sim' && options.nats === undefined && !fallsBack());
  const impossible = findUnsupportedFault(simulated ? 'sim' : 'nats', scenario);
  if (impossible !== undefined) throw new UnsupportedHostError(`${scenario.file}: ${impossible}`);
  if (simulated) return { kind: 'sim' };
  const fromEnv = env.TOUCHSTONE_NATS_URL ?? '';
  if (options.nats === undefined && fromEnv !== '') validateBroker(fromEnv, 'TOUCHSTONE_NATS_URL');
  const broker = options.nats ?? (fromEnv === '' ? 'embedded' : fromEnv);
  const unsupportedByBroker = broker === 'embedded' ? undefined : findUnsupportedFault('server', scenario);
  if (unsupportedByBroker !== undefined) throw new UnsupportedHostError(`${scenario.file}: ${unsupportedByBroker}`);
  return { kind: 'nats', broker };
}

function findRealTimeEquivalence(scenario: Pick<Scenario, 'plans'>): string | undefined {
  return listPlannedRows(scenario, SECTIONS).find(({ inRealTime }) => inRealTime)?.inRealTime;
}

/** Returns the note for a real-time run of a scenario that asks for the simulator. */
export function noteRealTimeRun(scenario: Scenario): string[] {
  if (scenario.host !== 'sim') return [];
  const meaning =
    findRealTimeEquivalence(scenario) ??
    'A pass is weaker evidence, because the schedule of a simulated failure does not repeat';
  return [`the scenario has "host: sim", but ran in real time. ${meaning}`];
}

/** Returns the nodes that the user starts with `touchstone join`. */
export function externalNodesOf(host: HostChoice): readonly string[] {
  return host.kind === 'sim' ? [] : (host.external?.nodes ?? []);
}

/** Describes the host as a phrase, without any credentials in the broker's URL. */
export function describeHostChoice(host: HostChoice, scenario?: LaunchedScenario): string {
  if (host.kind === 'sim') return (scenario ? launcherOf(scenario) : builtInLauncher).where;
  if (host.external !== undefined)
    return `${describeHostChoice({ kind: 'nats', broker: host.broker })} with external ${host.external.nodes.join(', ')}`;
  const phrase = scenario && testbedOf(scenario).setup.whereInRealTime;
  if (phrase !== undefined) return phrase;
  if (scenario !== undefined && !needsBroker(scenario)) return 'over stdio';
  if (host.broker === 'embedded') return 'on the embedded broker';
  return host.broker === 'server' ? 'on nats-server' : `on ${withoutCredentials(host.broker)}`;
}

/** Returns the flags that select the same host, without credentials. */
export function hostChoiceFlags(host: HostChoice, scenarioHost?: Scenario['host']): string[] {
  if (host.kind === 'sim') return ['--sim'];
  return [
    ...(host.broker === 'embedded' && scenarioHost !== 'sim' ? [] : ['--nats', withoutCredentials(host.broker)]),
    ...(host.external === undefined ? [] : formatExternalFlags(host.external)),
  ];
}

function validateBroker(given: string, from: string): void {
  try {
    parseBrokerChoice(given);
    return;
  } catch {
    // The message below also names the flag or variable.
  }
  // In malformed text a password could be anywhere, so only a plain host and port are quoted.
  const isQuotable = /^([a-z]+:\/\/)?[\w.-]*(:\d{1,5})?$/i.test(given);
  const suggestion = didYouMean(given, ['embedded', 'server']);
  const what = (name: string) =>
    isQuotable ? `"${given}" in ${name}` : `in ${name} (not shown, because it may contain a password)`;
  throw new UsageError(
    (nameOf) =>
      `invalid broker ${what(nameOf(from))}.${suggestion === undefined ? '' : ` Did you mean ${suggestion}?`} Expected embedded, server, or a URL such as nats://127.0.0.1:4222.`,
  );
}

/** Formats a valid broker from its parsed servers, so that no part of a login can remain. */
function withoutCredentials(broker: string): string {
  const choice = parseBrokerChoice(broker);
  return typeof choice === 'string' ? choice : choice.servers.join(',');
}
