import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { parseScenario } from '../../scenario/parse.js';
import type { NodeRun, PlannedNode, Scenario } from '../../scenario/scenario.js';

/** A failing scenario while it is being shrunk: everything explicit, so that it can be deleted piece by piece. */
export interface ShrinkCandidate {
  seed: number;
  nodes: readonly PlannedNode[];
  operations: readonly PlannedOperation[];
  /** One after the other, each when the one before has ended; else each at its own time. */
  inSequence: boolean;
  /** ns for which faults go on after the last operation, before all heals. */
  tailNs?: number;
  /** These as a scenario spells them. */
  network: ScenarioFields;
  faults: readonly ScenarioFields[];
  config: ScenarioFields;
  limits: ScenarioFields;
}

export type ScenarioFields = Readonly<Record<string, unknown>>;

export interface PlannedOperation {
  client: string;
  at: string;
  operation: string;
  arguments: ScenarioFields;
  /** ns from the start of the workload. */
  after: number;
  /** It names a node or an account that there is not, as the scenario that it comes from may have meant it. */
  isInvalid?: true;
}

/** What stays as it is. */
export interface CandidateBase {
  name: string;
  system: string;
  checks?: unknown;
}

/** The case as the document of a scenario. */
export function candidateToDocument(
  base: CandidateBase,
  { seed, nodes, operations, inSequence, ...rest }: ShrinkCandidate,
): ScenarioFields {
  const isSequence = inSequence || operations.length === 1;
  const after = operations[0]?.after ?? 0;
  // One that is alone comes at its time, too.
  const start = !inSequence && isSequence && after > 0 ? [{ wait: formatScenarioDuration(after) }] : [];
  const steps = [...start, ...operations.map((operation) => stepOf(operation, isSequence))];
  const end = rest.tailNs ? [{ wait: formatScenarioDuration(rest.tailNs) }] : [];
  const isNonEmpty = (part: ScenarioFields | readonly ScenarioFields[]): boolean => Object.keys(part).length > 0;
  return {
    scenario: base.name,
    system: base.system,
    seed,
    host: 'sim',
    nodes: nodesOf(nodes),
    ...(isNonEmpty(rest.config) && { config: rest.config }),
    steps: [...(isSequence ? steps : [{ together: steps }]), ...end],
    ...(isNonEmpty(rest.network) && { network: rest.network }),
    ...(isNonEmpty(rest.faults) && { faults: rest.faults }),
    ...(base.checks !== undefined && { checks: base.checks }),
    ...(isNonEmpty(rest.limits) && { limits: rest.limits }),
  };
}

/** The case as a scenario that can run. Throws ScenarioError where it makes no sense. */
export function candidateToScenario(base: CandidateBase, candidate: ShrinkCandidate): Scenario {
  return parseScenario(JSON.stringify(candidateToDocument(base, candidate)), base.name, SCENARIO_CONTEXT);
}

/** Nanoseconds as a scenario spells them. */
export function formatScenarioDuration(ns: number): string {
  const [whole, fraction] = [
    Math.floor(ns / 1e6),
    String(ns % 1e6)
      .padStart(6, '0')
      .replace(/0+$/, ''),
  ];
  return fraction === '' ? `${whole}ms` : `${whole}.${fraction}ms`;
}

function stepOf(planned: PlannedOperation, inSequence: boolean): ScenarioFields {
  const { client, at, operation, arguments: args, after, isInvalid: isMistake } = planned;
  const action = Object.keys(args).length === 0 ? operation : { [operation]: args };
  const timing = !inSequence && after > 0 ? { after: formatScenarioDuration(after) } : {};
  // The language takes such names only where a failure is expected.
  return { client, at, ...timing, do: action, ...(isMistake && { expect: 'fail' }) };
}

/** What most nodes run is said once. */
function nodesOf(nodes: readonly PlannedNode[]): ScenarioFields {
  const serialized = nodes.map(({ run }) => JSON.stringify(run));
  const count = (text: string): number => serialized.filter((other) => other === text).length;
  const mostCommon = serialized.reduce((best, text) => (count(text) > count(best) ? text : best));
  const others = nodes.filter((_, i) => serialized[i] !== mostCommon);
  const run = runOf(JSON.parse(mostCommon));
  return {
    count: nodes.length,
    ...(run !== 'reference' && { run }),
    ...Object.fromEntries(others.map((node) => [node.id, { run: runOf(node.run) }])),
  };
}

function runOf(run: NodeRun): unknown {
  if ('reference' in run) return 'reference';
  return 'mutant' in run ? { mutant: run.mutant } : { command: run.command };
}
