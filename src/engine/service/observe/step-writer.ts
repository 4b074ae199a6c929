import { holdersOf } from '../../../history/groups.js';
import { sourceOfReference } from '../../../history/references.js';
import { nodesServing } from '../../../runtime/clients/operation.js';
import { createRunPlacement } from '../../../runtime/clients/placement.js';
import { keyedRandom } from '../../../runtime/node-api/random.js';
import { addIfAbsent } from '../../../support/collections.js';
import { createSharedDraw } from '../../run/drivers/requests.js';
import { createRunHeader } from '../../run/header.js';
import type { ScriptInputs } from './script-inputs.js';

const MAX_MEMBERS = 3;
/** In place of a purpose, this changes every draw. The first argument then gets the first of a few values. */
export const ALL_DRAWS = '*';

/** The purpose of a draw that gets another number, or such a purpose with its number. */
type ChangedDraw = string | { purpose: string; number: number };

/** A second request may take another path, so a single member is named twice. */
export function chooseMembers({ pilot: { nodes }, hasLeader }: ScriptInputs): string[] {
  const members = nodes.slice(0, hasLeader ? undefined : MAX_MEMBERS).map(({ id }) => id);
  return members.length > 1 ? members : [members[0], members[0]];
}

/** Writes the operation steps of one script. Unique values differ between its steps. */
export function createStepWriter(inputs: ScriptInputs, choice?: number) {
  const { pilot, setup, hasLeader, waits, preparations } = inputs;
  const { operations } = pilot.definition;
  const given = (pilot.given ?? []).map(({ operation }) => operation);
  const header = createRunHeader(pilot, pilot.definition, { run: '', host: 'sim', identities: 'enforced' });
  const { nodes, config } = header;
  const placement = createRunPlacement(holdersOf(header), nodes).latest;
  const amount = setup.amount ?? pilot.workload!.amount;
  const shared = { nodes, config, placement, amount, accounts: Object.keys(header.accounts), state: {} };
  const sent = new Set<string>();
  let count = given.length;
  // A system may keep its session guarantees only for a client that stays with one member, unless it is linearizable.
  const mayMove = setup.anyNode || pilot.checks.some(({ name }) => name === 'linearizability');

  function drawArguments(name: string, at: string, client: string, changed?: ChangedDraw) {
    const ordinal = count++;
    const drawShared = createSharedDraw();
    const purposes: string[] = [];
    const use = (purpose: string, number: number) => {
      purposes.push(purpose);
      if (typeof changed === 'object') return changed.purpose === purpose ? changed.number : number;
      return changed === purpose || changed === ALL_DRAWS ? (number + 0.5) % 1 : number;
    };
    const args = operations[name].draw({
      ...shared,
      ...{ at, client, ordinal, clientIndex: Number(client.slice(1)) - 1 },
      draw: (purpose) => use(purpose, choice ?? drawShared(purpose)),
      drawDistinct: (purpose) => use(purpose, keyedRandom(1, purpose, client)(ordinal)),
    });
    return { args, purposes };
  }

  function request(
    name: string,
    at: string,
    client = `c${mayMove ? 1 : nodes.indexOf(at) + 1}`,
    changed?: ChangedDraw,
  ) {
    const { args } = drawArguments(name, at, client, changed);
    const serving = nodesServing(operations[name], args, placement) ?? nodes;
    sent.add(name);
    return {
      client,
      at: serving.includes(at) ? at : serving[nodes.indexOf(at) % serving.length],
      do: Object.keys(args).length === 0 ? name : { [name]: args },
    };
  }

  /** Sends a request to as many members as it takes for one to serve it. */
  function requestEverywhere(name: string): object[] {
    return chooseMembers(inputs)
      .slice(0, hasLeader ? undefined : 1)
      .map((at) => request(name, at));
  }

  /** Sends `after`, and then the operations whose results the subjects need, except those that are `done`. */
  function prepare(subjects: readonly string[], after: readonly string[] = [], done = sent): object[] {
    const sourcesOf = (name: string) =>
      (operations[name].references ?? []).map(sourceOfReference).filter((source) => !given.includes(source));
    const send = (name: string): object[] =>
      addIfAbsent(done, name)
        ? [...sourcesOf(name).flatMap(send), ...requestEverywhere(name), { wait: waits.between }]
        : [];
    const sources = subjects.flatMap(sourcesOf);
    return [
      ...after,
      ...sources.flatMap((source) => [...(preparations?.needed.get(source)?.after ?? []), source]),
    ].flatMap(send);
  }

  return { drawArguments, request, requestEverywhere, prepare };
}
