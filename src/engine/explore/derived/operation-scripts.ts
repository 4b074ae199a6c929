import { holdersOf } from '../../../history/groups.js';
import { nodesServing } from '../../../runtime/clients/operation.js';
import { createRunPlacement } from '../../../runtime/clients/placement.js';
import { keyedRandom } from '../../../runtime/node-api/random.js';
import { getOrCreate } from '../../../support/collections.js';
import type { SearchSetup } from '../../../systems/api/system.js';
import { splitMix } from '../../run/drivers/requests.js';
import { createRunHeader } from '../../run/header.js';
import type { Scenario } from '../../scenario/scenario.js';

/** A few steps that exercise some of a system's operations, without faults. */
export interface OperationScript {
  /** Identifies it in file names and baselines. */
  name: string;
  title: string;
  /** The operations under test. The steps may have others, which prepare or observe them. */
  subjects: string[];
  steps: object[];
  /** Further requests to a member, which show that it has recovered. The first may meet a dead connection. */
  probe?(member: string): object[];
}

export interface ScriptInputs {
  /** Names the system, its members and its mix. */
  pilot: Scenario;
  setup: SearchSetup;
  /** Whether only a leader may serve a request, so that each member must be tried. */
  hasLeader: boolean;
  /** How long a script waits for background work: between two operations, after the last, and after those that prepare a read. */
  waits: { between: string; last: string; prepared?: string };
}

const MAX_MEMBERS = 3;

/** Returns a script for each operation, which sends it to several members, one request at a time. */
export function scriptEachAlone(inputs: ScriptInputs): OperationScript[] {
  const { updates, reads } = listOperations(inputs);
  const { between, last, prepared } = inputs.waits;
  const members = chooseMembers(inputs);
  return [...updates, ...reads].map((name) => {
    const request = createStepWriter(inputs);
    const isRead = reads.includes(name);
    // After a fault, another member may not have seen the earlier requests.
    const targets = inputs.setup.serialOperations?.includes(name) ? [members[0], members[0]] : members;
    const writers = inputs.hasLeader ? members : members.slice(0, 1);
    const writes = isRead && updates.length > 0 ? writers.map((at) => request(updates[0], at)) : [];
    const steps = [
      ...writes,
      ...(writes.length > 0 && prepared !== undefined ? [{ wait: prepared }] : []),
      ...targets.flatMap((at, i) => [request(name, at), { wait: i < targets.length - 1 ? between : last }]),
      ...(isRead ? [] : reads.slice(0, 1).map((read) => request(read, members[0]))),
    ];
    return {
      name,
      title: `${name} alone`,
      subjects: [name],
      steps,
      probe: (at) => [request(name, at), request(name, at)],
    };
  });
}

/** An update such as `cancel` does its work only after another, and system files tend to list them in that order. */
export function scriptAllInTurn(inputs: ScriptInputs): OperationScript[] {
  const { updates, reads } = listOperations(inputs);
  if (updates.length < 2) return [];
  const request = createStepWriter(inputs);
  const { between, last } = inputs.waits;
  const members = chooseMembers(inputs).slice(0, inputs.hasLeader ? undefined : 1);
  const steps = [
    ...updates.flatMap((name, i) => [
      ...members.map((at) => request(name, at)),
      { wait: i < updates.length - 1 ? between : last },
    ]),
    ...reads.slice(0, 1).map((read) => request(read, members[0])),
  ];
  const probe = (at: string) => updates.slice(0, 2).map((name) => request(name, at));
  return [{ name: 'in-turn', title: 'each update in turn', subjects: updates, steps, probe }];
}

/** Returns a script for each pair of operations that could conflict. They meet at two members, and then at one. */
export function scriptEachPair(inputs: ScriptInputs): OperationScript[] {
  const { updates, reads } = listOperations(inputs);
  const { setup, hasLeader, waits } = inputs;
  const concurrent = updates.filter((name) => !setup.serialOperations?.includes(name));
  const pairs = [
    ...concurrent.map((name) => [name, name]),
    ...concurrent.flatMap((name, i) => [...concurrent.slice(i + 1), ...reads].map((other) => [name, other])),
  ];
  const members = chooseMembers(inputs);
  const places = [members.slice(0, 2), ...members.slice(0, hasLeader ? undefined : 1).map((at) => [at, at])];
  return pairs.map((pair) => {
    const request = createStepWriter(inputs);
    const steps = places.flatMap((at, round) => [
      { together: pair.map((name, i) => request(name, at[i], `c${2 * round + i + 1}`)) },
      { wait: waits.between },
    ]);
    return { name: pair.join('-and-'), title: `${pair.join(' and ')} at once`, subjects: pair, steps };
  });
}

function listOperations({ pilot: { workload, definition } }: ScriptInputs) {
  const required = Object.entries(workload!.mix).filter(([name]) => definition.operations[name].feature === undefined);
  return splitMix(Object.fromEntries(required), definition.operations);
}

/** A second request may take another path, so a single member is named twice. */
function chooseMembers({ pilot: { nodes }, hasLeader }: ScriptInputs): string[] {
  const members = nodes.slice(0, hasLeader ? undefined : MAX_MEMBERS).map(({ id }) => id);
  return members.length > 1 ? members : [members[0], members[0]];
}

/**
 * The nth choice of every operation gets the same number, so that operations meet on one key or account. Successive choices are
 * far apart, so that `from` differs from `to`, and the first few avoid the ends of a range, such as an amount of 0.
 */
const sharedChoice = (position: number) => (0.65 + 0.618 * position) % 1;

/** Returns a function that writes the operation steps of one script. Unique values differ between its steps. */
function createStepWriter({ pilot, setup }: ScriptInputs) {
  const header = createRunHeader(pilot, pilot.definition, { run: '', host: 'sim', identities: 'enforced' });
  const { nodes, config } = header;
  const placement = createRunPlacement(holdersOf(header), nodes).latest;
  const amount = setup.amount ?? pilot.workload!.amount;
  const shared = { nodes, config, placement, amount, accounts: Object.keys(header.accounts), state: {} };
  let count = 0;
  // A system may keep its session guarantees only for a client that stays with one member, unless it is linearizable.
  const mayMove = setup.anyNode || pilot.checks.some(({ name }) => name === 'linearizability');
  return (name: string, at: string, client = `c${mayMove ? 1 : nodes.indexOf(at) + 1}`): object => {
    const [operation, ordinal, choices] = [pilot.definition.operations[name], count++, new Map<string, number>()];
    const args = operation.draw({
      ...shared,
      ...{ at, client, ordinal, clientIndex: Number(client.slice(1)) - 1 },
      draw: (purpose) => getOrCreate(choices, purpose, () => sharedChoice(choices.size)),
      drawDistinct: (purpose) => keyedRandom(1, purpose, client)(ordinal),
    });
    const serving = nodesServing(operation, args, placement) ?? nodes;
    return {
      client,
      at: serving.includes(at) ? at : serving[nodes.indexOf(at) % serving.length],
      do: Object.keys(args).length === 0 ? name : { [name]: args },
    };
  };
}
