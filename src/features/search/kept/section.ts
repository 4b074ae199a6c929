import { resolveCommandPaths } from '../../../run/command-paths.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { planOf, type Section } from '../../../scenario/section.js';

/** A kept failure: the rule that it violated, the number of nearby schedules, and the faults that hit nothing. */
export interface KeptPlan {
  rule: string;
  nearby: number;
  idle?: number[];
}

export const keptSection: Section<KeptPlan> = {
  name: 'kept',
  schema: {
    description:
      'Marks a failure that explore --save-failures has kept. Paths in its commands that begin with ./ or ../ are relative to the file.',
    type: 'object',
    properties: {
      rule: {
        description: 'The signature of the failure: checker/rule, and any invariant or exception in quotes.',
        type: 'string',
      },
      nearby: {
        description: 'The number of nearby schedules that run tries if the exact one does not fail.',
        type: 'integer',
        minimum: 0,
        maximum: 10_000,
      },
      idle: {
        description: 'The numbers of the faults that hit nothing in the failing run, and so need not hit for a pass.',
        type: 'array',
        items: { type: 'integer', minimum: 1 },
      },
    },
    required: ['rule', 'nearby'],
    additionalProperties: false,
  },
  pinsSchedule: true,
  resolve: ({ value }) => value.kept as KeptPlan,
  fromFile: withCommandsFrom,
  // A history records one schedule, and a replay must not try others.
  fromHistory: () => undefined,
};

export const keptOf = (scenario: Pick<Scenario, 'plans'>) => planOf(scenario, keptSection);

function withCommandsFrom(scenario: Scenario, folder: string): Scenario {
  const nodes = scenario.nodes.map(({ id, run }) => {
    const isFromFile = 'command' in run && run.where !== undefined;
    return { id, run: isFromFile ? { ...run, command: resolveCommandPaths(run.command, folder) } : run };
  });
  return { ...scenario, nodes };
}
