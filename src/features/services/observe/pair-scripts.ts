import { isDeepStrictEqual } from 'node:util';
import { isPlainMap } from '../../../scenario/system-file/source.js';
import {
  isOwnOperation,
  listScriptedOperations,
  type OperationScript,
  pacePreparation,
} from '../../search/scripts/lone-scripts.js';
import type { Preparation } from '../../search/scripts/script-context.js';
import { ALL_DRAWS, chooseMembers, createScriptWriter, findCommonUser } from '../../search/scripts/script-writer.js';
import { scriptTrial, type TrialScript } from './operation-scripts.js';
import type { ScriptInputs } from './script-inputs.js';
import { BETWEEN_USERS, listRacesBetweenUsers } from './two-users.js';

/**
 * Writes the scripts in which two operations race. A script is a list of requests and waits. That of `book` and `cancel` first sends a
 * `book`, because `cancel` needs one. This is the pair's preparation, `{after: ['book']}`. It then sends both at once.
 *
 * A pair also has variants: with no earlier `book`, after further updates, or with another seat in the second request. Each argument
 * comes from a named random draw, which gives all requests of a script the same value. `changedDraw` names the draw that differs.
 *
 * The caller takes the pairs from `listOperationPairs`, and passes those that it chooses to `scriptPairOf`. The result has two forms.
 * For the comparison with serial runs, a `TrialScript` is a single race, because every trial starts from restored stores:
 *
 *   {preparing: [book at n1, wait], together: [book at n1, cancel at n2], reads: [list at n1]}
 *
 * For a system with rules of its own, a `RaceScript` is a whole scenario with several races in a row. Without reads, its `entries` are:
 *
 *   book at n1, wait, {together: [book at n1, cancel at n2]}, wait,
 *   book at n1, wait, {together: [book at n1, cancel at n1]}, wait
 */

/** It inherits a `name`, a `title`, the `entries`, and the `subjects`, which are the pair. */
export interface RaceScript extends OperationScript {
  /** The first two requests that are sent together, in the order of `subjects`, and the entries before them. */
  firstRace: { preparing: object[]; together: object[] };
}

export interface PairScript extends RaceScript {
  /** The same pair with arguments that differ, or in another state. */
  variants: RaceScript[];
  /** Returns the pair and its variants for the comparison. Trials are cheap, so further arguments are included. */
  listTrialScripts(): TrialScript[];
}

/** Returns the pairs of operations that could conflict. */
export function listOperationPairs(inputs: ScriptInputs): string[][] {
  const { updates, reads } = listScriptedOperations(inputs);
  const concurrent = updates.filter((name) => !inputs.setup.serialOperations?.includes(name));
  return [
    ...concurrent.map((name) => [name, name]),
    ...concurrent.flatMap((name, i) => [...concurrent.slice(i + 1), ...reads].map((other) => [name, other])),
  ];
}

/** Returns the race of two operations, with its variants. */
export function scriptPairOf(inputs: ScriptInputs, pair: string[]): PairScript {
  const { needed } = inputs.preparations ?? {};
  // `needed` has the preparation of each update that does not work in the initial state.
  const usual = combinePreparations(pair.flatMap((name) => needed?.get(name) ?? []));
  const variants = listVariants(inputs, pair, usual);
  const scriptVariant = ({ suffix, preparation, changedDraw }: PairVariant): RaceScript => {
    const script = scriptPair(inputs, pair, preparation, changedDraw);
    return {
      ...script,
      name: `${script.name} ${suffix}`,
      title: `${script.title}, ${suffix}`,
    };
  };
  const [first, second] = chooseMembers(inputs);
  // The trials race at two members, at one member, and in each variant. If no update precedes the pair, one more changes every draw.
  const listTrialScripts = () => [
    scriptTrial(inputs, pair, [first, second], usual),
    scriptTrial(inputs, pair, [first, first], usual),
    ...variants.map((variant) => scriptTrial(inputs, pair, [first, second], variant.preparation, variant.changedDraw)),
    ...(usual.after.length === 0 ? [scriptTrial(inputs, pair, [first, second], usual, ALL_DRAWS)] : []),
  ];
  const script = scriptPair(inputs, pair, usual);
  const betweenUsers = listRacesBetweenUsers(inputs, pair)
    .slice(0, 1)
    .map((race) => ({
      name: `${script.name} ${BETWEEN_USERS}`,
      title: `${script.title}, ${BETWEEN_USERS}`,
      subjects: pair,
      entries: [...race.preparing, { together: race.together }, { wait: inputs.waits.between }],
      firstRace: race,
    }));
  return {
    ...script,
    variants: [...variants.map(scriptVariant), ...betweenUsers],
    listTrialScripts,
  };
}

/** Another way to race a pair. */
interface PairVariant {
  /** The end of its name and title. */
  suffix: string;
  preparation: Preparation;
  changedDraw?: string;
}

/** `usual` is the preparation that both operations need. The pair is also raced with less of it, with more, and with other arguments. */
function listVariants(inputs: ScriptInputs, pair: string[], usual: Preparation): PairVariant[] {
  const variants: PairVariant[] = [];
  // If `book` prepares `cancel`, then `cancel` must also race with the first `book`, not only with a second one.
  const ownIndex = usual.after.findIndex((name) => pair.includes(name));
  if (ownIndex >= 0) {
    const preparation = { ...usual, after: usual.after.slice(0, ownIndex) };
    variants.push({ suffix: `with no earlier ${usual.after[ownIndex]}`, preparation });
  }
  // An update has a `further` preparation if it works alone, but behaves differently after other updates.
  const further = pair.flatMap((name) => inputs.preparations?.further.get(name) ?? []);
  const fullest = combinePreparations([usual, ...further]);
  if (fullest.after.length > usual.after.length)
    variants.push({ suffix: `after ${fullest.after.join(', ')}`, preparation: fullest });
  const { updates } = listScriptedOperations(inputs);
  if (pair.every((name) => updates.includes(name) && isOwnOperation(inputs, name)))
    for (const [argument, changedDraw] of findArgumentsToVary(inputs, pair, fullest.choice))
      variants.push({ suffix: `with another ${argument}`, preparation: fullest, changedDraw });
  return variants;
}

/**
 * Races the pair at two different members, and then at a single member. If only a leader serves requests, any member may be that
 * leader, so each gets a race. `changedDraw` applies to the second request.
 */
function scriptPair(inputs: ScriptInputs, pair: string[], preparation: Preparation, changedDraw?: string): RaceScript {
  const members = chooseMembers(inputs);
  // For example, [[n1, n2], [n1, n1]].
  const places = [members.slice(0, 2), ...members.slice(0, inputs.hasLeader ? undefined : 1).map((at) => [at, at])];
  // `request` returns one request of the script, and `prepare` the requests and waits that must precede some operations.
  const { request, prepare, actAs } = createScriptWriter(inputs, preparation.choice);
  actAs(findCommonUser(inputs, pair));
  // `given` are the requests that set up the initial state before every script.
  const { given } = inputs.pilot;
  // This read comes from the mix. A final read would not do, because a rule may assume that clients never send it.
  const [read] = listScriptedOperations(inputs).reads;
  const wait = { wait: inputs.waits.between };
  // Different values are raced only once, unless a leader must be found. A second race could restore the value that was lost.
  const placesForDifferentValues = inputs.hasLeader ? places.slice(1) : places.slice(0, 1);
  const races = (changedDraw === undefined ? places : placesForDifferentValues).map((at, raceIndex) => {
    // Each race has two clients of its own: c1 and c2, then c3 and c4.
    const clients = pair.map((_, i) => `c${2 * raceIndex + i + 1}`);
    // The previous race may have used up what was prepared. With the empty set, nothing counts as already sent.
    const preparing = pacePreparation(prepare(pair, preparation.after, new Set()), preparation);
    // Earlier requests leave a connection open for only one of the two, which would then finish before the other has
    // connected. Two concurrent reads open connections for both.
    if (read !== undefined && !preparation.isPrompt && (preparing.length > 0 || given !== undefined))
      preparing.push(
        ...prepare([read]),
        ...clients.map((client, i) => ({ ...request(read, at[i], client), background: true })),
        wait,
      );
    const together = pair.map((name, i) => request(name, at[i], clients[i], i === 1 ? changedDraw : undefined));
    return { preparing, together };
  });
  const entries = races.flatMap(({ preparing, together }) => [...preparing, { together }, wait]);
  return {
    name: pair.join('-and-'),
    title: `${pair.join(' and ')} at once`,
    subjects: pair,
    entries,
    firstRace: races[0],
  };
}

export function combinePreparations(all: readonly Preparation[]): Preparation {
  const choice = all.find((one) => one.choice !== undefined)?.choice;
  return {
    after: [...new Set(all.flatMap(({ after }) => after))],
    choice,
    ...(all.some((one) => one.isPrompt) && { isPrompt: true }),
  };
}

/**
 * Two requests that write equal values hide a lost update. So `rename(id, title)` should race with the same `id` and another `title`.
 * Nothing says which argument names the row, so each argument that the two requests have in common is changed in one variant. This
 * maps each such argument to the name (purpose) of a draw that changes it, such as `title` to `argument 1`. It finds them by changing
 * each draw of the second request in turn.
 */
function findArgumentsToVary(inputs: ScriptInputs, pair: string[], choice: number | undefined): Map<string, string> {
  const members = chooseMembers(inputs);
  const drawBoth = (changedDraw?: string) => {
    const { drawArguments } = createScriptWriter(inputs, choice);
    return pair.map((name, i) => drawArguments(name, members[i], `c${i + 1}`, i === 1 ? changedDraw : undefined));
  };
  const [first, second] = drawBoth();
  const common = listLeaves(second.args).filter((leaf) =>
    listLeaves(first.args).some((one) => isDeepStrictEqual(one, leaf)),
  );
  // If the requests already differ and share only one value, that value must stay. Otherwise they would no longer use the same row.
  const areEqual = pair[0] === pair[1] && isDeepStrictEqual(first.args, second.args);
  if (!areEqual && common.length < 2) return new Map();
  return new Map(
    second.purposes.flatMap((purpose): [string, string][] => {
      const redrawn = new Map(listLeaves(drawBoth(purpose)[1].args));
      const [path] = common.find(([key, value]) => !isDeepStrictEqual(redrawn.get(key), value)) ?? [];
      return path === undefined ? [] : [[path, purpose]];
    }),
  );
}

/** The fields of a map count as arguments of their own. */
function listLeaves(args: object, prefix = ''): [path: string, value: unknown][] {
  return Object.entries(args).flatMap(([key, value]): [string, unknown][] =>
    isPlainMap(value) ? listLeaves(value, `${prefix}${key}.`) : [[prefix + key, value]],
  );
}
