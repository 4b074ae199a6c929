/**
 * A system file has no schema for a request. Its fields follow from generators, renames and even the user's functions. So
 * instead of interpreting those a second time, this lets each operation build requests as a client does.
 */

import { holdersOf } from '../../../history/groups.js';
import { listReferences, replaceReferences } from '../../../history/references.js';
import type { Body } from '../../../hosts/node-api/message.js';
import { keyedRandom } from '../../../hosts/node-api/random.js';
import type { OperationStep, Scenario } from '../../../scenario/scenario.js';
import { SystemFileError } from '../../../support/user-code/system-file-error.js';
import { type ClientOperation, stringifyAccounts } from '../../../system/clients/operation.js';
import { createRunPlacement } from '../../../system/clients/placement.js';
import { startCoroutine } from '../../../system/clients/session.js';
import type { System } from '../../../system/system.js';
import { UNKNOWN_SAMPLE } from './shape.js';

type Fields = Record<string, unknown>;

const SAMPLES_PER_OPERATION = 200;

/**
 * Returns requests by the name of their operation. `workload` is a scenario with the system's defaults. The steps of `written`
 * count too, because a step may give a text where the generator gives a number.
 */
export function sampleRequests(system: System, workload: Scenario, written: readonly Scenario[]): Map<string, Body[]> {
  const { config } = workload;
  const nodes = workload.nodes.map(({ id }) => id);
  const holders = holdersOf({
    nodes,
    spec: system.spec,
    ...(system.groups && { groups: system.groups(config, nodes) }),
  });
  const placement = createRunPlacement(holders, nodes).latest;
  const accounts = Object.keys(system.accounts(config, nodes));
  const shared = { at: nodes[0], client: 'c1', nodes, accounts, config, placement, amount: workload.workload!.amount };
  const steps = written.flatMap(listOperationSteps).filter(isWellFormed);

  function buildRequests(operation: ClientOperation, given: Fields): Body[] {
    const unknowns = new Map(listReferences(given).map((reference) => [reference, UNKNOWN_SAMPLE]));
    const args = stringifyAccounts(operation, replaceReferences(given, unknowns));
    const client = { at: nodes[0], tx: 'c1-1', memory: {}, placement };
    const first = startCoroutine(operation, args, client).next();
    return first.done ? [] : (first.value.ask ?? []).map(({ body }) => body);
  }

  function sample(name: string, operation: ClientOperation): Body[] {
    const drawn = Array.from({ length: SAMPLES_PER_OPERATION }, (_, ordinal) => () => {
      const draw = (purpose: string) => keyedRandom(1, purpose, name)(ordinal);
      return operation.draw({ ...shared, ordinal, state: {}, draw });
    });
    const scripted = steps.filter((step) => step.operation === name).map((step) => () => step.arguments);
    return [...drawn, ...scripted].flatMap((getArguments) => {
      try {
        return JSON.parse(JSON.stringify(buildRequests(operation, getArguments())));
      } catch (error) {
        // A user's function may need what an earlier reply has left in the client's memory.
        if (error instanceof SystemFileError) return [];
        throw error;
      }
    });
  }

  return new Map(Object.entries(system.operations).map(([name, operation]) => [name, sample(name, operation)]));
}

function listOperationSteps({ steps = [] }: Scenario): OperationStep[] {
  return steps.flatMap((step) => ('together' in step ? step.together : 'operation' in step ? step : []));
}

/** A step that expects an error may send wrong arguments on purpose. */
function isWellFormed({ raw, expect = [] }: OperationStep): boolean {
  return raw === undefined && !expect.some((one) => ('outcome' in one ? one.outcome === 'fail' : 'code' in one.values));
}
