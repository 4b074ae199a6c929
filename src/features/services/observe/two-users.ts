import { isDeepStrictEqual } from 'node:util';
import { isObserved, listScriptedOperations } from '../../search/scripts/lone-scripts.js';
import type { SecondUserArguments } from '../../search/scripts/script-context.js';
import { ALL_DRAWS, chooseMembers, createScriptWriter } from '../../search/scripts/script-writer.js';
import { operationOfRequest, type WrittenRequest } from '../model/trials.js';
import type { TrialScript } from './operation-scripts.js';
import type { Tracer } from './preparations.js';
import type { ScriptInputs } from './script-inputs.js';

/**
 * Writes the race of two updates that come from different users. Each user first gets the state that the update needs, so if Ann and Bob
 * both check out, each has filled a cart:
 *
 *   {preparing: [add by ann, wait, add by bob, wait], together: [checkout by ann, checkout by bob]}
 *
 * Both use the same arguments, so that they want the same item. That is impossible if the preparation itself takes the item, as when each
 * books a seat to cancel it. Bob then gets other arguments. A trace of each update shows which case it is.
 */

export const BETWEEN_USERS = 'between two users';

type Race = Omit<TrialScript, 'reads'>;

/** Returns a different user for each operation, unless the usual race of the pair already has two, or one has no user. */
export function chooseTwoUsers(inputs: ScriptInputs, pair: readonly string[]): string[] | undefined {
  const [usersOfA, usersOfB] = pair.map((name) => inputs.pilot.definition.operations[name].users ?? []);
  const { updates } = listScriptedOperations(inputs);
  if (!pair.every((name) => updates.includes(name)) || !usersOfA.some((user) => usersOfB.includes(user)))
    return undefined;
  return usersOfA.flatMap((a) => usersOfB.map((b) => [a, b])).find(([a, b]) => a !== b);
}

/**
 * Returns the races of the pair between two users, which have the same preparation: at two members, at one, and with other arguments. The
 * list is empty if there are no two users, or if the state cannot be prepared for both.
 */
export function listRacesBetweenUsers(inputs: ScriptInputs, pair: readonly string[]): Race[] {
  const users = chooseTwoUsers(inputs, pair);
  if (users === undefined) return [];
  const [preparingA, preparingB] = pair.map((name) => {
    const { after, choice } = inputs.preparations?.needed.get(name) ?? {};
    return listOperations(createScriptWriter(inputs, choice).prepare([name], after));
  });
  // The two preparations can only be in each other's way if both users send some operation.
  const isRepeated = (name: string) =>
    preparingA.includes(name) && (inputs.pilot.definition.operations[name].users ?? []).length > 1;
  const known = pair.map((name) => inputs.preparations?.secondUser?.get(name)).findLast(Boolean);
  const choice = preparingB.some(isRepeated) ? (known ?? 'same') : 'same';
  if (choice === 'none') return [];
  const changed = choice === 'other' ? ALL_DRAWS : undefined;
  const [first, second] = chooseMembers(inputs);
  const races = [
    scriptUsers(inputs, pair, users, [first, second], changed),
    scriptUsers(inputs, pair, users, [first, first], changed),
    scriptUsers(inputs, pair, users, [first, second], ALL_DRAWS),
  ];
  return races
    .filter(({ preparing }) => isDeepStrictEqual(preparing, races[0].preparing))
    .map(({ preparing, together }) => ({ preparing, together }));
}

/** `changed` applies to all requests of the second user. `secondStart` is the index of the first of those in `preparing`. */
function scriptUsers(
  inputs: ScriptInputs,
  pair: readonly string[],
  users: readonly string[],
  at: readonly string[],
  changed?: string,
): Race & { secondStart: number } {
  const needed = pair.map((name) => inputs.preparations?.needed.get(name));
  const { request, prepare, actAs } = createScriptWriter(inputs, needed[0]?.choice ?? needed[1]?.choice);
  function asEachUser<Result>(write: (name: string, i: number) => Result): Result[] {
    return pair.map((name, i) => {
      actAs(users[i], i === 1 ? changed : undefined);
      return write(name, i);
    });
  }
  const preparing = asEachUser((name, i) => prepare([name], needed[i]?.after));
  const together = asEachUser((name, i) => request(name, at[i], `c${i + 1}`));
  return { preparing: preparing.flat(), together, secondStart: preparing[0].length };
}

function listOperations(entries: readonly object[]): string[] {
  return entries.flatMap((entry) => ('do' in entry ? operationOfRequest(entry as WrittenRequest) : []));
}

/** For each update with several users and a preparation, finds the arguments with which a second user can repeat that preparation. */
export async function findSecondUserArguments(
  inputs: ScriptInputs,
  trace: Tracer,
): Promise<Map<string, SecondUserArguments>> {
  const found = new Map<string, SecondUserArguments>();
  for (const name of listScriptedOperations(inputs).updates.filter((one) => isObserved(inputs, one))) {
    const users = chooseTwoUsers(inputs, [name, name]);
    if (users === undefined) continue;
    async function canPrepare(changed?: string): Promise<boolean> {
      const { preparing, secondStart } = scriptUsers(inputs, [name, name], users!, chooseMembers(inputs), changed);
      const subjects = listOperations(preparing.slice(secondStart));
      if (subjects.length === 0) return true;
      const title = `${name} prepared for two users`;
      const traced = await trace({ name, title, subjects, entries: preparing, preparingCount: secondStart });
      return (
        traced !== undefined &&
        traced.unsent === undefined &&
        traced.requests.every(({ effect }) => effect !== 'refused')
      );
    }
    found.set(name, (await canPrepare()) ? 'same' : (await canPrepare(ALL_DRAWS)) ? 'other' : 'none');
  }
  return found;
}
