import { holdersOf } from '../../../history/groups.js';
import { sourceOfReference } from '../../../history/references.js';
import { nodesServing } from '../../../runtime/clients/operation.js';
import { createRunPlacement } from '../../../runtime/clients/placement.js';
import { keyedRandom } from '../../../runtime/node-api/random.js';
import { addIfAbsent } from '../../../support/collections.js';
import { createSharedDraw } from '../../run/drivers/requests.js';
import { createRunHeader } from '../../run/header.js';
import type { ScriptInputs } from './script-inputs.js';

/**
 * Writes the requests of a script in the syntax of a scenario, such as `{client: 'c1', at: 'n1', do: {transfer: {from: 2, amount:
 * 5}}}`.
 *
 * An operation computes its arguments from draws: numbers in [0, 1), each with a name called its purpose. In a script,
 * the draws are not random. Every request gets the same numbers, so two transfers use the same account and can
 * conflict. To make one request differ, such as in its amount, a caller changes the draw with that purpose. Values that
 * must be unique differ anyway.
 *
 * For example, the `draw` function of `transfer` may call `draw('argument 0')` for the account and `draw('argument 1')` for the amount,
 * and scale each number to its range. The writer supplies those numbers: 0.65 for the first purpose and 0.268 for the second, unless
 * the caller chooses others. `request('transfer', 'n1', 'c1', 'argument 1')` shifts the second to 0.768, and so changes the amount.
 *
 * The writer also adds the requests that must come first. If `cancel` takes the ID that `book` returns, then `book` is a source of
 * `cancel`, and `prepare(['cancel'])` returns a request of `book` and a wait.
 */

/** How many members get a script's requests. If there is a leader, all do, because any of them may be the leader. */
const MAX_MEMBERS = 3;
/** In place of a purpose, this changes every draw. If the first argument lists a few values, it then gets the first. */
export const ALL_DRAWS = '*';

/** The draw to change. A purpose alone shifts its number by half of the range, and an object sets the number. */
type ChangedDraw = string | { purpose: string; number: number };

/**
 * Returns the members that get a script's requests, at least two. A single member is listed twice, because a second
 * request may take another path.
 */
export function chooseMembers({ pilot: { nodes }, hasLeader }: ScriptInputs): string[] {
  const members = nodes.slice(0, hasLeader ? undefined : MAX_MEMBERS).map(({ id }) => id);
  return members.length > 1 ? members : [members[0], members[0]];
}

/**
 * Returns the functions that write one script. They remember what they have written, so each script needs a writer of its own.
 * If `choice` is given, it is the number of every draw that requests share: 0 gives each such argument its lowest value.
 */
export function createScriptWriter(inputs: ScriptInputs, choice?: number) {
  // The pilot is the system's default scenario. Its `given` requests set up the initial state before every script.
  const { pilot, setup, hasLeader, waits, preparations } = inputs;
  const { operations } = pilot.definition;
  const given = (pilot.given ?? []).map(({ operation }) => operation);
  const header = createRunHeader(pilot, pilot.definition, { run: '', host: 'sim', identities: 'enforced' });
  const { nodes, config } = header;
  // Which members hold which data, if the data is sharded.
  const placement = createRunPlacement(holdersOf(header), nodes).latest;
  const amount = setup.amount ?? pilot.workload!.amount;
  const shared = { nodes, config, placement, amount, accounts: Object.keys(header.accounts), state: {} };
  const sent = new Set<string>();
  // Numbers the requests, after those of `given`. An operation may use the number to make a value unique.
  let count = given.length;
  // A system may keep its session guarantees only for a client that stays with one member, unless it is linearizable.
  // So by default each member has its own client, and `c1` sends everything only if a client may change members.
  const mayChangeMember = setup.anyNode || pilot.checks.some(({ name }) => name === 'linearizability');

  /** Returns the arguments of the next request, and the purposes of the draws that they took. */
  function drawArguments(name: string, at: string, client: string, changed?: ChangedDraw) {
    const ordinal = count++;
    const drawShared = createSharedDraw();
    const purposes: string[] = [];
    const applyChange = (purpose: string, number: number) => {
      purposes.push(purpose);
      if (typeof changed === 'object') return changed.purpose === purpose ? changed.number : number;
      return changed === purpose || changed === ALL_DRAWS ? (number + 0.5) % 1 : number;
    };
    const args = operations[name].draw({
      ...shared,
      at,
      client,
      ordinal,
      clientIndex: Number(client.slice(1)) - 1,
      draw: (purpose) => applyChange(purpose, choice ?? drawShared(purpose)),
      // This draw is not shared. Its number depends on the client and on the number of the request.
      drawDistinct: (purpose) => applyChange(purpose, keyedRandom(1, purpose, client)(ordinal)),
    });
    return { args, purposes };
  }

  /** Returns an entry that sends an operation to the member `at`, or to another if that one does not hold the data. */
  function request(
    name: string,
    at: string,
    client = `c${mayChangeMember ? 1 : nodes.indexOf(at) + 1}`,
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

  /** Sends a request to one member, or to every member if only the leader can serve it. */
  function requestEverywhere(name: string): object[] {
    return chooseMembers(inputs)
      .slice(0, hasLeader ? undefined : 1)
      .map((at) => request(name, at));
  }

  /**
   * Returns the entries that prepare the `subjects`, which are the operations under test. It sends the operations in `after`, and then
   * the sources, whose results the subjects take as arguments. Each source follows the updates that it needs itself. It skips the
   * operations that are `done`, by default those that the script has already sent.
   */
  function prepare(subjects: readonly string[], after: readonly string[] = [], done = sent): object[] {
    // An argument from the result of `book` is a reference such as `book.id`. A source that `given` has sent is not needed again.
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
