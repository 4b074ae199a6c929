import { isDeepStrictEqual } from 'node:util';
import { splitMix } from '../../run/drivers/requests.js';
import { isPlainMap } from '../../scenario/system-file/source.js';
import type { Preparation, ScriptInputs } from './script-inputs.js';
import { ALL_DRAWS, chooseMembers, createStepWriter } from './step-writer.js';

/**
 * Writes the scripts that exercise a system's operations. A script is a list of scenario steps, which are requests and
 * waits. (They are not the steps that a request causes on the wire.) The script for `cancel` alone might be: `book`,
 * wait, `cancel` at the first member, wait, `cancel` at the second, wait, read.
 *
 * An update is an operation that changes data, and the others are reads. Arguments come from random draws, each of
 * which has a name called its purpose. By default, all requests of a script get the same numbers, so they use the same
 * row. A `changedDraw` names the draw in which one request differs. See step-writer.ts.
 */

/** A few steps that exercise some of a system's operations, without faults. */
export interface OperationScript {
  /** Identifies it in file names and baselines. */
  name: string;
  title: string;
  /** The operations under test. The steps may have others, which prepare or observe them. */
  subjects: string[];
  steps: object[];
  /** How many of the first steps only prepare the state, although they may send a subject. */
  preparingSteps?: number;
  /** Set if the trace must list what the steps after the preparation have changed in the stores. That costs a read. */
  listsChanges?: boolean;
  /**
   * The same steps with only the first request, if the later ones equal it. They might redo work that a fault has lost.
   */
  unrepeated?: object[] | undefined;
  /** The first version of the suite that had this script, in this state. An older baseline cannot list its findings. */
  since: number;
  /**
   * Returns requests that show whether a member has recovered. There are two, as the first may find a dead connection.
   */
  probe?(member: string): object[];
}

export interface RaceScript extends OperationScript {
  /** The first two requests that are sent together, in the order of `subjects`, and the steps before them. */
  firstRace: { preparing: object[]; together: object[] };
}

export interface PairScript extends RaceScript {
  /** The same pair with arguments that differ, or in another state. */
  variants: RaceScript[];
  /** Returns the pair and its variants for the comparison. Trials are cheap, so further arguments are included. */
  listTrialScripts(): TrialScript[];
}

/** What a trial of the comparison sends. */
export interface TrialScript {
  /** The steps that prepare the state. */
  preparing: object[];
  /** Two requests for a race, or one for a fault. */
  together: object[];
  /** At most one read. What even a read writes, such as a request log, is bookkeeping and is not compared. */
  reads: object[];
}

export function scriptEachAlone(inputs: ScriptInputs): OperationScript[] {
  const { updates, reads } = listScriptedOperations(inputs);
  return [...updates, ...reads]
    .filter((name) => isObserved(inputs, name))
    .map((name) => scriptAlone(inputs, name, inputs.preparations?.needed.get(name)));
}

/** Returns a script that sends an operation to several members, one request at a time. */
export function scriptAlone(inputs: ScriptInputs, name: string, preparation?: Preparation): OperationScript {
  const { updates, reads } = listScriptedOperations(inputs);
  const { between, last, prepared } = inputs.waits;
  const members = chooseMembers(inputs);
  const { request, requestEverywhere, prepare } = createStepWriter(inputs, preparation?.choice);
  const isRead = reads.includes(name);
  // After a fault, another member may not have seen the earlier requests.
  const targets = inputs.setup.serialOperations?.includes(name) ? [members[0], members[0]] : members;
  // A read needs something to find, so an update precedes it.
  const writes = isRead && updates.length > 0 ? [...prepare([updates[0]]), ...requestEverywhere(updates[0])] : [];
  const preparing = [
    ...writes,
    ...(writes.length > 0 && prepared !== undefined ? [{ wait: prepared }] : []),
    ...prepare([name], preparation?.after),
  ];
  const requests = targets.map((at) => request(name, at));
  const isRepeated = !isRead && isOwnOperation(inputs, name) && isDeepStrictEqual(requests[0].do, requests[1].do);
  const observing = isRead ? [] : reads.slice(0, 1).flatMap((read) => [...prepare([read]), request(read, members[0])]);
  const steps = [
    ...preparing,
    ...requests.flatMap((one, i) => [one, { wait: i < targets.length - 1 ? between : last }]),
    ...observing,
  ];
  return {
    name,
    title: `${name} alone`,
    subjects: [name],
    steps,
    preparingSteps: preparing.length,
    unrepeated: isRepeated && !inputs.hasLeader ? [...preparing, requests[0], { wait: last }, ...observing] : undefined,
    since: preparation === undefined ? 1 : 2,
    probe: (at) => [request(name, at), request(name, at)],
  };
}

/** Returns a script whose subjects are all reads, which it sends twice before an update and once after it. */
export function scriptBetweenReads(inputs: ScriptInputs, name: string, preparation?: Preparation): OperationScript {
  const subjects = listAllReads(inputs);
  const { requestEverywhere, prepare } = createStepWriter(inputs, preparation?.choice);
  const wait = { wait: inputs.waits.last };
  const preparing = [...prepare([name, ...subjects], preparation?.after), wait];
  const reads = subjects.flatMap(requestEverywhere);
  const steps = [...preparing, ...reads, wait, ...reads, ...requestEverywhere(name), wait, ...reads];
  return { name, title: `${name} between reads`, subjects, steps, preparingSteps: preparing.length, since: 2 };
}

/**
 * Returns a script that sends all updates in the order of the system file, unless there is only one. An update such as
 * `cancel` works only after another, and system files tend to list them in that order.
 */
export function scriptAllInTurn(inputs: ScriptInputs): OperationScript[] {
  const { updates, reads } = listScriptedOperations(inputs);
  if (updates.length < 2) return [];
  const { request, requestEverywhere, prepare } = createStepWriter(inputs);
  const { between, last } = inputs.waits;
  const steps = [
    ...updates.flatMap((name, i) => [
      ...prepare([name]),
      ...requestEverywhere(name),
      { wait: i < updates.length - 1 ? between : last },
    ]),
    ...reads.slice(0, 1).flatMap((read) => [...prepare([read]), request(read, chooseMembers(inputs)[0])]),
  ];
  const probe = (at: string) => updates.slice(0, 2).map((name) => request(name, at));
  return [{ name: 'in-turn', title: 'each update in turn', subjects: updates, steps, probe, since: 1 }];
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

/**
 * Returns the race of two operations, with its variants. `since` is the first version of the suite that had the pair.
 */
export function scriptPairOf(inputs: ScriptInputs, pair: string[], since: number): PairScript {
  const { needed } = inputs.preparations ?? {};
  const usual = combinePreparations(pair.flatMap((name) => needed?.get(name) ?? []));
  const variants = listVariants(inputs, pair, usual);
  const scriptVariant = ({ suffix, preparation, changedDraw }: PairVariant): RaceScript => {
    const script = scriptPair(inputs, pair, preparation, changedDraw);
    return {
      ...script,
      name: `${script.name} ${suffix}`,
      title: `${script.title}, ${suffix}`,
      since: Math.max(2, since),
    };
  };
  const [first, second] = chooseMembers(inputs);
  const listTrialScripts = () => [
    scriptTrial(inputs, pair, [first, second], usual),
    scriptTrial(inputs, pair, [first, first], usual),
    ...variants.map((variant) => scriptTrial(inputs, pair, [first, second], variant.preparation, variant.changedDraw)),
    ...(usual.after.length === 0 ? [scriptTrial(inputs, pair, [first, second], usual, ALL_DRAWS)] : []),
  ];
  const isPrepared = pair.some((name) => needed?.has(name));
  return {
    ...scriptPair(inputs, pair, usual),
    since: Math.max(since, isPrepared ? 2 : 1),
    variants: variants.map(scriptVariant),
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

/** A pair is also raced in a state before the `usual` one, in a state after it, and with each common argument changed. */
function listVariants(inputs: ScriptInputs, pair: string[], usual: Preparation): PairVariant[] {
  const variants: PairVariant[] = [];
  // If `book` prepares `cancel`, then `cancel` must also race with the first `book`, not only with a second one.
  const ownIndex = usual.after.findIndex((name) => pair.includes(name));
  if (ownIndex >= 0) {
    const preparation = { ...usual, after: usual.after.slice(0, ownIndex) };
    variants.push({ suffix: `with no earlier ${usual.after[ownIndex]}`, preparation });
  }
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
 * Returns the requests of an update that get faults: two for each state in which it behaves differently. They have different
 * arguments, in case one of them writes a value that is already there.
 *
 * The first request is tested most thoroughly. After a preparation, it is the one with the usual draws, which uses the prepared
 * rows. Otherwise it is the one with changed draws, which picks the first of a few listed values: usually the ordinary case.
 */
export function scriptSingleRequests(inputs: ScriptInputs, name: string): TrialScript[] {
  const { needed, further } = inputs.preparations ?? {};
  const preparations = [needed?.get(name) ?? { after: [] }, further?.get(name) ?? []].flat();
  return preparations.flatMap((preparation: Preparation) => {
    const changed = scriptTrial(inputs, [name], chooseMembers(inputs), preparation, ALL_DRAWS);
    const usual = scriptTrial(inputs, [name], chooseMembers(inputs), preparation);
    const isPrepared = changed.preparing.length > 0 || preparation.choice !== undefined;
    return isPrepared ? [usual, changed] : [changed, usual];
  });
}

/** Sends `names[i]` to the member `at[i]`. `changedDraw` applies to the second request, or to all if it is `ALL_DRAWS`. */
export function scriptTrial(
  inputs: ScriptInputs,
  names: string[],
  at: string[],
  { after, choice }: Preparation,
  changedDraw?: string,
): TrialScript {
  const { request, prepare } = createStepWriter(inputs, choice);
  const preparing = prepare(names, after);
  const together = names.map((name, i) =>
    request(name, at[i], `c${i + 1}`, i === 1 || changedDraw === ALL_DRAWS ? changedDraw : undefined),
  );
  const read = findWarmingRead(inputs);
  return { preparing, together, reads: read === undefined ? [] : [request(read, at[0])] };
}

/** Returns the read that is sent before the trials, so that the usual state is that of a service in use. */
export function findWarmingRead(inputs: ScriptInputs): string | undefined {
  return listAllReads(inputs).find((name) => !inputs.pilot.definition.operations[name].references);
}

/**
 * Races the pair at two different members, and then at a single member. `changedDraw` applies to the second request.
 */
function scriptPair(
  inputs: ScriptInputs,
  pair: string[],
  preparation: Preparation,
  changedDraw?: string,
): Omit<RaceScript, 'since'> {
  const members = chooseMembers(inputs);
  const places = [members.slice(0, 2), ...members.slice(0, inputs.hasLeader ? undefined : 1).map((at) => [at, at])];
  const { request, prepare } = createStepWriter(inputs, preparation.choice);
  const { given } = inputs.pilot;
  // A rule may assume that clients never send an operation of weight 0, such as the final read.
  const [read] = listScriptedOperations(inputs).reads;
  const wait = { wait: inputs.waits.between };
  // Different values are raced only once, unless a leader must be found. A second race could restore the value that was lost.
  const placesForDifferentValues = inputs.hasLeader ? places.slice(1) : places.slice(0, 1);
  const races = (changedDraw === undefined ? places : placesForDifferentValues).map((at, raceIndex) => {
    const clients = pair.map((_, i) => `c${2 * raceIndex + i + 1}`);
    // The previous race may have used up what was prepared.
    const preparing = prepare(pair, preparation.after, new Set());
    // Earlier requests leave a connection open for only one of the two, which would then finish before the other has
    // connected. Two concurrent reads open connections for both.
    if (read !== undefined && (preparing.length > 0 || given !== undefined))
      preparing.push(
        ...prepare([read]),
        ...clients.map((client, i) => ({ ...request(read, at[i], client), background: true })),
        wait,
      );
    const together = pair.map((name, i) => request(name, at[i], clients[i], i === 1 ? changedDraw : undefined));
    return { preparing, together };
  });
  const steps = races.flatMap(({ preparing, together }) => [...preparing, { together }, wait]);
  return {
    name: pair.join('-and-'),
    title: `${pair.join(' and ')} at once`,
    subjects: pair,
    steps,
    firstRace: races[0],
  };
}

function combinePreparations(all: readonly Preparation[]): Preparation {
  const choice = all.find((one) => one.choice !== undefined)?.choice;
  return { after: [...new Set(all.flatMap(({ after }) => after))], choice };
}

/**
 * Two requests that write equal values hide a lost update, so one argument should differ, while the one that names the
 * row stays the same. Which is which is unknown. So this maps each argument that the two have in common to the purpose
 * of a draw that changes it.
 */
function findArgumentsToVary(inputs: ScriptInputs, pair: string[], choice: number | undefined): Map<string, string> {
  const members = chooseMembers(inputs);
  const drawBoth = (changedDraw?: string) => {
    const { drawArguments } = createStepWriter(inputs, choice);
    return pair.map((name, i) => drawArguments(name, members[i], `c${i + 1}`, i === 1 ? changedDraw : undefined));
  };
  const [first, second] = drawBoth();
  const common = listLeaves(second.args).filter((leaf) =>
    listLeaves(first.args).some((one) => isDeepStrictEqual(one, leaf)),
  );
  // Requests that already differ, and share only one value, would no longer use the same row.
  if (common.length < 2 && (pair[0] !== pair[1] || !isDeepStrictEqual(first.args, second.args))) return new Map();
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

/**
 * Returns whether the user's system file defines the operation. The operations of a built-in system need no search for
 * states or arguments, because their generators already choose good ones.
 */
export function isOwnOperation({ pilot }: ScriptInputs, name: string): boolean {
  return pilot.definition.spec.definedAt?.[`operations.${name}`] !== undefined;
}

/** Returns whether the operation's steps are needed. They are not if the user has asked only for other scenarios. */
export function isObserved({ observed }: ScriptInputs, name: string): boolean {
  return observed?.includes(name) ?? true;
}

/** Returns the updates and the reads of the workload's mix, without those that belong to an optional feature. */
export function listScriptedOperations({ pilot: { workload, definition } }: ScriptInputs) {
  const required = Object.entries(workload!.mix).filter(([name]) => definition.operations[name].feature === undefined);
  return splitMix(Object.fromEntries(required), definition.operations);
}

/** Returns the reads of the mix, and those of `finalRead`, which need not be in the mix. */
export function listAllReads(inputs: ScriptInputs): string[] {
  return [
    ...new Set([...listScriptedOperations(inputs).reads, ...(inputs.pilot.definition.finalRead?.operations ?? [])]),
  ];
}
