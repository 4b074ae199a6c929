import { type Requirements, runRequirementsOf } from '../../../app/options/run-request.js';
import { findUnsupportedFault } from '../../../run/unsupported-faults.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { locatedPartsOf } from '../../../scenario/source-lines.js';
import { VERSION } from '../../../support/package-root.js';
import { PLACEHOLDER_START } from '../../../support/secrets/secret-placeholders.js';
import { hasConfigTemplates, whyConfigUntrusted } from '../../clusters/supervision/foreign-config.js';
import { programOf } from '../../courses/program/section.js';
import type { ScenarioSource } from '../../search/explore/scenario-source.js';
import { createPilotScenario } from '../../search/generate/setups.js';
import { digestProgram, digestSystemFile, ownBuildDigest } from './digests.js';
import type { JobDescription } from './job-description.js';
import { digestScenario, findRefusedKey } from './scenario-data.js';

/** Describes a scenario and the code that runs it, as plain JSON. Reads the files of its programs and its system. */
export function describeJob(scenario: ScenarioSource, options: Requirements = {}): JobDescription {
  const { definition, client, generator, known } = scenario;
  return {
    version: VERSION,
    build: ownBuildDigest(),
    system: {
      name: definition.name,
      ...(definition.file !== undefined && { files: digestSystemFile(definition.file) }),
    },
    scenario: {
      file: scenario.file,
      document: scenario.source as Record<string, unknown>,
      locations: locatedPartsOf(scenario).map(({ where }) => where),
      digest: digestScenario(scenario),
    },
    ...(generator && { generator }),
    ...(known && { known }),
    programs: describePrograms(scenario),
    ...(client && { client: digestProgram(client.command) }),
    requirements: runRequirementsOf(options),
  };
}

function describePrograms({ nodes }: Scenario): JobDescription['programs'] {
  const programs = new Map<string, JobDescription['programs'][number]>();
  for (const { id, run } of nodes) {
    if (!('command' in run)) continue;
    const { command, transport } = run;
    const key = JSON.stringify([command, transport]);
    if (!programs.has(key))
      programs.set(key, { ...digestProgram(command), nodes: [], ...(transport && { transport }) });
    programs.get(key)!.nodes.push(id);
  }
  return [...programs.values()];
}

/** Returns the reason why every worker would refuse a scenario, or undefined if there is none. */
export function whyNotDistributable(scenario: ScenarioSource): string | undefined {
  if (scenario.host === 'nats') return 'the scenario sets host: nats, but workers only simulate.';
  if (programOf(scenario) !== undefined) return 'workers do not run whole programs.';
  const { definition, generator } = scenario;
  const allowed = definition.node?.inheritEnv ?? [];
  const listed = scenario.nodes.flatMap(({ run }) => ('command' in run && run.inheritEnv) || []);
  const secret = listed.find((name) => !allowed.includes(name));
  if (secret !== undefined)
    return `the scenario lists ${secret} under inheritEnv. A worker does not accept that from a queue, so list it under node.inheritEnv in a system file.`;
  // Templates read the resolved configuration, in which one key may derive from another.
  const setups = hasConfigTemplates(definition) ? (generator?.setups ?? []) : [];
  const configs = [scenario.config, ...setups.map((setup) => createPilotScenario(definition, setup).config)];
  const untrusted = configs.map((config) => whyConfigUntrusted(scenario, config)).find((why) => why !== undefined);
  if (untrusted !== undefined)
    return `${untrusted}. A worker does not accept that from a queue, so set it in the system file.`;
  return findUnsupportedFault('sim', scenario) ?? whyDocumentRefused(scenario.source as object);
}

/** Returns the reason why a worker does not even parse a scenario document, or undefined if there is none. */
export function whyDocumentRefused(document: object): string | undefined {
  if (JSON.stringify(document).includes(PLACEHOLDER_START))
    return 'the scenario has the placeholder of a secret, which a worker does not fill in. Run it without --workers.';
  const key = findRefusedKey(document);
  if (key === undefined) return undefined;
  return `the scenario has the key ${JSON.stringify(key)}, which a worker does not accept from a queue. Run it without --workers.`;
}
