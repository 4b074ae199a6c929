import { USER_ARGUMENT, userOfArguments } from '../../../history/event.js';
import { holdersOf } from '../../../history/groups.js';
import { sourceOfReference } from '../../../history/references.js';
import { keyedRandom } from '../../../hosts/node-api/random.js';
import { createRunHeader } from '../../../run/header.js';
import { addIfAbsent } from '../../../support/collections.js';
import { createSharedDraw } from '../../../system/clients/mix.js';
import { nodesServing } from '../../../system/clients/operation.js';
import { createRunPlacement } from '../../../system/clients/placement.js';
import type { ScriptContext } from './script-context.js';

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
 *
 * If an operation has users, its requests come from the first, unless `actAs` names another of them. A user's request is prepared by the
 * same user, as far as that user sends those operations.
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
export function chooseMembers({ pilot: { nodes }, hasLeader }: ScriptContext): string[] {
  const members = nodes.slice(0, hasLeader ? undefined : MAX_MEMBERS).map(({ id }) => id);
  return members.length > 1 ? members : [members[0], members[0]];
}

/** A system may keep its session guarantees only for a client that stays with one member, unless it is linearizable. */
export function mayChangeMember({ pilot, setup }: ScriptContext): boolean {
  return setup.anyNode === true || pilot.checks.some(({ name }) => name === 'linearizability');
}

/**
 * Returns the functions that write one script. They remember what they have written, so each script needs a writer of its own.
 * If `choice` is given, it is the number of every draw that requests share: 0 gives each such argument its lowest value.
 */
export function createScriptWriter(inputs: ScriptContext, choice?: number) {
  // The pilot is the system's default scenario. Its `given` requests set up the initial state before every script.
  const { pilot, setup, hasLeader, waits, preparations } = inputs;
  const { operations } = pilot.definition;
  const { given = [] } = pilot;
  const header = createRunHeader(pilot, pilot.definition, { run: '', host: 'sim', identities: 'enforced' });
  const { nodes, config } = header;
  // Which members hold which data, if the data is sharded.
  const placement = createRunPlacement(holdersOf(header), nodes).latest;
  const amount = setup.amount ?? pilot.workload!.amount;
  const shared = { nodes, config, placement, amount, accounts: Object.keys(header.accounts), state: {} };
  const sent = new Set<string>();
  // Numbers the requests, after those of `given`. An operation may use the number to make a value unique.
  let count = given.length;
  // Each member has its own client, and `c1` sends everything only if a client may change members.
  const hasOneClient = mayChangeMember(inputs);

  let actor: { user?: string | undefined; changed?: ChangedDraw | undefined } = {};

  /** Makes this user send the following requests, if their operations allow it. `changed` applies to each of those. */
  function actAs(user: string | undefined, changed?: ChangedDraw): void {
    actor = { user, changed };
  }

  function chooseUser(name: string, preferred = actor.user): string | undefined {
    const { users = [] } = operations[name];
    return users.find((user) => user === preferred) ?? users[0];
  }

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
    client = `c${hasOneClient ? 1 : nodes.indexOf(at) + 1}`,
    changed = actor.changed,
    user = chooseUser(name),
  ) {
    const args = { ...drawArguments(name, at, client, changed).args, ...(user && { [USER_ARGUMENT]: user }) };
    sent.add(`${name} ${user}`);
    return address(name, args, at, client);
  }

  /** Like `request`, for arguments that the caller has chosen. */
  function address(name: string, args: Record<string, unknown>, at: string, client: string) {
    const serving = nodesServing(operations[name], args, placement) ?? nodes;
    return {
      client,
      at: serving.includes(at) ? at : serving[nodes.indexOf(at) % serving.length],
      do: Object.keys(args).length === 0 ? name : { [name]: args },
    };
  }

  /** Sends a request to one member, or to every member if only the leader can serve it. */
  const requestEverywhere = (name: string) => requestEverywhereAs(name, chooseUser(name));

  function requestEverywhereAs(name: string, user: string | undefined): object[] {
    return chooseMembers(inputs)
      .slice(0, hasLeader ? undefined : 1)
      .map((at) => request(name, at, undefined, undefined, user));
  }

  /** Returns the operations whose results this user's request takes, as in `book.id`. One that `given` has sent is not needed again. */
  function listSources(name: string, user: string | undefined): string[] {
    function isGiven(source: string): boolean {
      const senders = given
        .filter(({ operation }) => operation === source)
        .map((one) => userOfArguments(one.arguments));
      const needsOwnResult = user !== undefined && operations[source]?.users?.includes(user);
      return needsOwnResult ? senders.includes(user) : senders.length > 0;
    }
    return (operations[name].references ?? []).map(sourceOfReference).filter((source) => !isGiven(source));
  }

  /**
   * Returns the entries that prepare the `subjects`, which are the operations under test. It sends the operations in `after`, and then
   * the sources, whose results the subjects take as arguments. Each source follows the updates that it needs itself. It skips the
   * operations that are `done`, by default those that the script has already sent.
   */
  function prepare(subjects: readonly string[], after: readonly string[] = [], done = sent): object[] {
    function send(name: string, preferred: string | undefined): object[] {
      const user = chooseUser(name, preferred);
      if (!addIfAbsent(done, `${name} ${user}`)) return [];
      const sources = listSources(name, user).flatMap((source) => send(source, user ?? preferred));
      return [...sources, ...requestEverywhereAs(name, user), { wait: waits.between }];
    }
    const users = subjects.map((name) => chooseUser(name));
    const sendSources = (name: string, i: number) =>
      listSources(name, users[i])
        .flatMap((source) => [...(preparations?.needed.get(source)?.after ?? []), source])
        .flatMap((one) => send(one, users[i]));
    return [...after.flatMap((name) => send(name, users.find(Boolean))), ...subjects.flatMap(sendSources)];
  }

  return { actAs, address, drawArguments, request, requestEverywhere, prepare };
}

/** Returns the first user who sends all of these operations that have users. The usual races are between that user's requests. */
export function findCommonUser({ pilot }: ScriptContext, names: readonly string[]): string | undefined {
  const [first = [], ...others] = names
    .map((name) => pilot.definition.operations[name].users)
    .filter((users) => users !== undefined);
  return first.find((user) => others.every((users) => users.includes(user)));
}
