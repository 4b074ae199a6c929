import { RAW_BODY_FIELD } from '../../../history/raw-requests.js';
import { REVISION } from '../../../history/revision.js';
import { traitsOf } from '../../../history/traits.js';
import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { isSystemCommand, systemLocator } from '../../../run/open-system.js';
import { withClientCommand } from '../../../scenario/overrides.js';
import { parseScenario } from '../../../scenario/parse.js';
import { isPeer, type NodeRun, type PlannedNode, type Scenario } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { redactUrls } from '../../../support/secrets/redact.js';
import type { System } from '../../../system/system.js';

/** A failing scenario during shrinking. Every operation is explicit, so that parts can be removed one at a time. */
export interface ShrinkCandidate {
  seed: number;
  nodes: readonly PlannedNode[];
  operations: readonly PlannedOperation[];
  /** If true, each operation starts when the previous one completes. Otherwise each starts at its own time. */
  inSequence: boolean;
  /** How long faults stay active after the last operation, in ns. */
  tailNs?: number;
  /** This field and the following ones use the syntax of a scenario file. */
  network: ScenarioFields;
  faults: readonly ScenarioFields[];
  /** Undefined if the scenario says nothing about stalls, and its nodes have no goroutines. */
  stalls?: 'random' | 'off' | ScenarioFields | readonly ScenarioFields[];
  config: ScenarioFields;
  limits: ScenarioFields;
  /** Replaces the input of a whole program. */
  input?: string;
}

export interface PlannedOperation {
  client: string;
  at: string;
  operation: string;
  arguments: ScenarioFields;
  /** The name by which other operations refer to its result. */
  name?: string | undefined;
  /** The names of the operations whose results it uses. */
  sources?: readonly string[];
  /** Start time in ns, relative to the start of the workload. */
  after: number;
  /** The operation names a node or account that does not exist, which the source scenario may have intended. */
  isInvalid?: true;
  /** The operation migrates accounts. */
  isMigration?: true;
  /** `at` holds the operation's account only after a migration. */
  isDisplaced?: true;
}

/** The parts of the scenario that shrinking does not change. */
export interface CandidateBase {
  name: string;
  system: System;
  given?: unknown;
  checks?: unknown;
  tolerates?: unknown;
  simulator?: Scenario['simulator'];
  /** The user's client, which a scenario file cannot name. */
  client?: Scenario['client'];
  /** The key `program`, which replaces the steps. */
  program?: ScenarioFields | undefined;
}

/** Converts a candidate to the document of a scenario file. */
export function candidateToDocument(
  base: CandidateBase,
  { seed, nodes, operations, inSequence, ...rest }: ShrinkCandidate,
): ScenarioFields {
  const isSequence = inSequence || operations.length === 1;
  const after = operations[0]?.after ?? 0;
  // A single operation becomes a plain step, so a wait must preserve its start time.
  const start = !inSequence && isSequence && after > 0 ? [{ wait: formatScenarioDuration(after) }] : [];
  const migrates = operations.some(({ isMigration }) => isMigration);
  const used = new Set<unknown>(operations.flatMap(({ sources = [] }) => sources));
  const steps = [
    ...start,
    ...operations.map((one) => ({ ...stepOf(one, isSequence, migrates), ...(used.has(one.name) && { as: one.name }) })),
  ];
  const end = rest.tailNs ? [{ wait: formatScenarioDuration(rest.tailNs) }] : [];
  const isNonEmpty = (part: ScenarioFields | readonly ScenarioFields[]): boolean => Object.keys(part).length > 0;
  return {
    scenario: base.name,
    system: systemLocator(base.system),
    seed,
    host: 'sim',
    ...(base.simulator && { simulator: base.simulator }),
    revision: REVISION,
    generated: true,
    nodes: nodesToDocument(nodes, base.system),
    ...(isNonEmpty(rest.config) && { config: rest.config }),
    ...(base.given !== undefined && { given: base.given }),
    ...(base.program
      ? { program: { ...base.program, ...(rest.input !== undefined && { input: rest.input }) } }
      : { steps: [...(isSequence ? steps : [{ together: steps }]), ...end] }),
    ...(isNonEmpty(rest.network) && { network: rest.network }),
    ...(isNonEmpty(rest.faults) && { faults: rest.faults }),
    ...(base.tolerates !== undefined && { tolerates: base.tolerates }),
    ...(rest.stalls !== undefined && { stalls: rest.stalls }),
    ...(base.checks !== undefined && { checks: base.checks }),
    ...(isNonEmpty(rest.limits) && { limits: rest.limits }),
  };
}

/** Converts a candidate to a runnable scenario. Throws ScenarioError if it is invalid. */
export function candidateToScenario(base: CandidateBase, candidate: ShrinkCandidate): Scenario {
  // The parser might take such a reference for data.
  if (lacksSource(candidate.operations))
    throw new ScenarioError([
      { file: base.name, line: 1, column: 1, message: 'a step refers to one that was removed' },
    ]);
  const scenario = parseScenario(
    JSON.stringify(candidateToDocument(base, candidate)),
    base.name,
    SCENARIO_CONTEXT,
    base.system,
  );
  return base.client === undefined ? scenario : withClientCommand(scenario, base.client.command);
}

/** Returns the number of operations, faults and nodes. */
export function countParts({ operations, faults, nodes }: ShrinkCandidate): number {
  return operations.length + faults.length + nodes.length;
}

function stepOf(planned: PlannedOperation, inSequence: boolean, migrates: boolean): ScenarioFields {
  const { client, at, operation, arguments: args, after, isInvalid, isDisplaced } = planned;
  const action = Object.keys(args).length === 0 ? operation : { [operation]: args };
  const timing = !inSequence && after > 0 ? { after: formatScenarioDuration(after) } : {};
  if (RAW_BODY_FIELD in args) return { client, at, ...timing, raw: args[RAW_BODY_FIELD] };
  // Once the last migration has been removed, an operation must go to the account's initial owner.
  const node = isDisplaced && !migrates ? {} : { at };
  // A scenario may name an unknown node or account only in a step that is expected to fail.
  return { client, ...node, ...timing, do: action, ...(isInvalid && { expect: 'fail' }) };
}

/** Builds the `nodes` key: the most common program becomes the default, and other nodes override it. */
export function nodesToDocument(nodes: readonly PlannedNode[], system: System): ScenarioFields {
  const serialized = nodes.map(({ run }) => JSON.stringify(run));
  const count = (text: string): number => serialized.filter((other) => other === text).length;
  const mostCommon = serialized.reduce((best, text) => (count(text) > count(best) ? text : best));
  const others = nodes.filter((_, i) => serialized[i] !== mostCommon);
  const run: NodeRun = JSON.parse(mostCommon);
  const isDefault = system.node === undefined ? runOf(run) === 'reference' : isSystemCommand(system, run);
  const isNamed = traitsOf(system.spec).allowsNodeNames && nodes.some(({ id }, i) => id !== `n${i}`);
  return {
    ...(isNamed ? { ids: nodes.map(({ id }) => id) } : { count: nodes.length }),
    ...(!isDefault && { run: runOf(run) }),
    ...Object.fromEntries(others.map((node) => [node.id, { run: runOf(node.run) }])),
  };
}

function runOf(run: NodeRun): unknown {
  if ('reference' in run) return isPeer(run) ? { peer: run.peer } : 'reference';
  return 'mutant' in run
    ? { mutant: run.mutant }
    : {
        command: run.command.map(redactUrls),
        ...(run.transport && { transport: run.transport }),
        ...(run.inheritEnv && { inheritEnv: run.inheritEnv }),
      };
}

function lacksSource(operations: readonly PlannedOperation[]): boolean {
  const earlier = new Set<string | undefined>();
  return operations.some(({ name, sources = [] }) => {
    earlier.add(name);
    return sources.some((source) => !earlier.has(source));
  });
}
