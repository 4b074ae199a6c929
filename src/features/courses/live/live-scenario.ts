import { RECORDED_SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { Scenario, ScenarioStep } from '../../../scenario/scenario.js';
import { ScenarioError, type ScenarioProblem } from '../../../scenario/scenario-error.js';
import type { System } from '../../../system/system.js';
import { StepError } from './errors.js';

/** A step as it is written in a scenario file. */
export type StepDocument = Record<string, unknown>;

/** Parses a scenario document that has neither steps nor a workload, for `openLiveRun`. Throws ScenarioError. */
export function parseLiveScenario(document: Record<string, unknown>, file: string, system?: System): Scenario {
  return parseWithSteps(document, [], file, system);
}

/** Returns `base` with other steps. The programs of its nodes and clients stay, because its source may omit them. */
export function withSteps(base: Scenario, steps: readonly StepDocument[]): Scenario {
  const { nodes, client, source, file, definition } = base;
  return { ...parseWithSteps(source as object, steps, file, definition), nodes, ...(client && { client }) };
}

function parseWithSteps(document: object, steps: readonly StepDocument[], file: string, system?: System): Scenario {
  // A scenario must have a step.
  const text = JSON.stringify({ ...document, steps: steps.length > 0 ? steps : [{ wait: '0ms' }] });
  return parseScenario(text, file, RECORDED_SCENARIO_CONTEXT, system);
}

export interface ResolvedStep {
  step: ScenarioStep;
  /** A scenario that has this step, and the faults and the required features of all steps so far. */
  scenario: Scenario;
}

/** Validates steps one at a time, as if they were appended to a scenario file. */
export interface StepResolver {
  /** Throws StepError. */
  resolve(step: StepDocument): ResolvedStep;
  /** Call when a step has been executed, so that later steps can use the names that it defines. */
  accept(step: StepDocument): void;
}

export function createStepResolver(base: Scenario): StepResolver {
  /** Only the steps that later ones depend on are parsed again. Parsing all of them would take quadratic time. */
  const definitions: StepDocument[] = [];
  /** The first operation of each client. Only faults and conditions need them, to name the client. */
  const firstOperations = new Map<unknown, StepDocument>();
  let hasMoved = false;

  return {
    resolve(step) {
      const mentions = JSON.stringify([definitions, 'fault' in step || 'until' in step ? step : {}]);
      const named = new Set(mentions.split('"'));
      const clients = [...firstOperations].flatMap(([client, first]) => (named.has(client as string) ? [first] : []));
      try {
        const scenario = withSteps(base, [...clients, ...definitions, step]);
        return { step: scenario.steps!.at(-1)!, scenario };
      } catch (error) {
        throw error instanceof ScenarioError ? new StepError(formatProblem(error.problems[0]!)) : error;
      }
    },
    accept(step) {
      const operations = (step.together ?? [step]) as StepDocument[];
      for (const { client, do: operation } of operations)
        if (client !== undefined && !firstOperations.has(client))
          firstOperations.set(client, { client, do: operation });
      const isFirstMove = !hasMoved && movesAccounts(step);
      hasMoved ||= isFirstMove;
      if (isFirstMove || 'fault' in step || operations.some((one) => 'as' in one || 'others' in one))
        definitions.push(step);
    },
  };
}

/** After such a step, clients choose their nodes by their placement maps. */
function movesAccounts({ move, reshard }: StepDocument): boolean {
  return move !== undefined || (reshard !== undefined && (reshard as { planOnly?: boolean } | null)?.planOnly !== true);
}

/** Omits the position, which is in a document that the user has never seen. */
function formatProblem({ message, expected, nearest }: ScenarioProblem): string {
  const hint =
    nearest !== undefined ? `. Did you mean ${nearest}?` : expected !== undefined ? `; expected ${expected}` : '';
  return `${message}${hint}`;
}
