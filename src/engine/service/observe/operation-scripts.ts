import { isDeepStrictEqual } from 'node:util';
import { splitMix } from '../../run/drivers/requests.js';
import { isPlainMap } from '../../scenario/system-file/source.js';
import type { Preparation, ScriptInputs } from './script-inputs.js';
import { ALL_DRAWS, chooseMembers, createStepWriter } from './step-writer.js';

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
  /** Set if its trace must say what the other steps have changed in the stores, which costs a further read. */
  listsChanges?: boolean;
  /** The steps without the later requests, if those equal the first. A later one may redo the work that a fault has lost. */
  unrepeated?: object[] | undefined;
  /** The first version of the suite that had it, and ran it in this state. */
  since: number;
  /** Further requests to a member, which show that it has recovered. The first may meet a dead connection. */
  probe?(member: string): object[];
}

export interface RaceScript extends OperationScript {
  /** The first two requests that meet, in the order of `subjects`, and the steps before them. */
  firstRound: { preparing: object[]; together: object[] };
}

export interface PairScript extends RaceScript {
  /** The same pair with arguments that differ, or in another state. */
  variants: RaceScript[];
  /** Returns the requests of all those for the comparison. Its trials are cheap, so it gets further arguments. */
  listMeetings(): Meeting[];
}

/** One request or two for trials, the steps before them, and a read that shows what is bookkeeping. */
export interface Meeting {
  preparing: object[];
  together: object[];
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

/** An update such as `cancel` does its work only after another, and system files tend to list them in that order. */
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

/** `since` is the first version of the suite that had the pair. */
export function scriptPairOf(inputs: ScriptInputs, pair: string[], since: number): PairScript {
  const { updates } = listScriptedOperations(inputs);
  const { needed, further } = inputs.preparations ?? {};
  const usual = combinePreparations(pair.flatMap((name) => needed?.get(name) ?? []));
  const fuller = combinePreparations([usual, ...pair.flatMap((name) => further?.get(name) ?? [])]);
  // `cancel` must also meet the `book` that it cancels.
  const own = usual.after.findIndex((name) => pair.includes(name));
  const early = { ...usual, after: usual.after.slice(0, own) };
  const variant = (suffix: string, preparation: Preparation, changed?: string) => ({ suffix, preparation, changed });
  const toScript = ({ suffix, preparation, changed }: ReturnType<typeof variant>): RaceScript => {
    const script = scriptPair(inputs, pair, preparation, changed);
    return {
      ...script,
      name: `${script.name} ${suffix}`,
      title: `${script.title}, ${suffix}`,
      since: Math.max(2, since),
    };
  };
  const mayDiffer = pair.every((name) => updates.includes(name) && isOwnOperation(inputs, name));
  const changes = mayDiffer ? findChanges(inputs, pair, fuller.choice) : [];
  const variants = [
    ...(own >= 0 ? [variant(`with no earlier ${usual.after[own]}`, early)] : []),
    ...(fuller.after.length > usual.after.length ? [variant(`after ${fuller.after.join(', ')}`, fuller)] : []),
    ...[...changes].map(([argument, purpose]) => variant(`with another ${argument}`, fuller, purpose)),
  ];
  const [first, second] = chooseMembers(inputs);
  const listMeetings = () => [
    scriptMeeting(inputs, pair, [first, second], usual),
    scriptMeeting(inputs, pair, [first, first], usual),
    ...variants.map(({ preparation, changed }) => scriptMeeting(inputs, pair, [first, second], preparation, changed)),
    ...(usual.after.length === 0 ? [scriptMeeting(inputs, pair, [first, second], usual, ALL_DRAWS)] : []),
  ];
  const isPrepared = pair.some((name) => needed?.has(name));
  return {
    ...scriptPair(inputs, pair, usual),
    since: Math.max(since, isPrepared ? 2 : 1),
    variants: variants.map(toScript),
    listMeetings,
  };
}

/**
 * Returns requests of an update for each state in which it does other work. There are two, in case one writes what is there already.
 * Files tend to list the ordinary case first, but a request must above all meet what was prepared for it.
 */
export function scriptSingleRequests(inputs: ScriptInputs, name: string): Meeting[] {
  const { needed, further } = inputs.preparations ?? {};
  const preparations = [needed?.get(name) ?? { after: [] }, further?.get(name) ?? []].flat();
  return preparations.flatMap((preparation: Preparation) => {
    const both = [ALL_DRAWS, undefined].map((changed) =>
      scriptMeeting(inputs, [name], chooseMembers(inputs), preparation, changed),
    );
    return both[0].preparing.length === 0 && preparation.choice === undefined ? both : both.reverse();
  });
}

export function scriptMeeting(
  inputs: ScriptInputs,
  names: string[],
  at: string[],
  { after, choice }: Preparation,
  changed?: string,
): Meeting {
  const { request, prepare } = createStepWriter(inputs, choice);
  const preparing = prepare(names, after);
  const together = names.map((name, i) =>
    request(name, at[i], `c${i + 1}`, i === 1 || changed === ALL_DRAWS ? changed : undefined),
  );
  const read = findWarmingRead(inputs);
  return { preparing, together, reads: read === undefined ? [] : [request(read, at[0])] };
}

/** Returns the read that is sent before the trials, so that the usual state is that of a service in use. */
export function findWarmingRead(inputs: ScriptInputs): string | undefined {
  return listAllReads(inputs).find((name) => !inputs.pilot.definition.operations[name].references);
}

/** The two meet at two members, and then at one. The second gets another number for the draw with the purpose `changed`. */
function scriptPair(
  inputs: ScriptInputs,
  pair: string[],
  preparation: Preparation,
  changed?: string,
): Omit<RaceScript, 'since'> {
  const members = chooseMembers(inputs);
  const places = [members.slice(0, 2), ...members.slice(0, inputs.hasLeader ? undefined : 1).map((at) => [at, at])];
  const { request, prepare } = createStepWriter(inputs, preparation.choice);
  const { given } = inputs.pilot;
  // A rule may assume that clients never send an operation of weight 0, such as the final read.
  const [read] = listScriptedOperations(inputs).reads;
  const wait = { wait: inputs.waits.between };
  // Sending both values again would restore the one that was lost.
  const rounds = changed === undefined ? places : inputs.hasLeader ? places.slice(1) : places.slice(0, 1);
  const meetings = rounds.map((at, round) => {
    const clients = pair.map((_, i) => `c${2 * round + i + 1}`);
    // The previous round may have used up what was prepared.
    const preparing = prepare(pair, preparation.after, new Set());
    // Earlier requests leave connections open for one of the two, which would be done before the other has connected.
    if (read !== undefined && (preparing.length > 0 || given !== undefined))
      preparing.push(
        ...prepare([read]),
        ...clients.map((client, i) => ({ ...request(read, at[i], client), background: true })),
        wait,
      );
    const together = pair.map((name, i) => request(name, at[i], clients[i], i === 1 ? changed : undefined));
    return { preparing, together };
  });
  const steps = meetings.flatMap(({ preparing, together }) => [...preparing, { together }, wait]);
  return {
    name: pair.join('-and-'),
    title: `${pair.join(' and ')} at once`,
    subjects: pair,
    steps,
    firstRound: meetings[0],
  };
}

function combinePreparations(all: readonly Preparation[]): Preparation {
  const choice = all.find((one) => one.choice !== undefined)?.choice;
  return { after: [...new Set(all.flatMap(({ after }) => after))], choice };
}

/**
 * Equal values hide a lost update. Nothing says which argument names the row, so this returns each that the two have in common,
 * with the purpose of a draw that changes it.
 */
function findChanges(inputs: ScriptInputs, pair: string[], choice: number | undefined): Map<string, string> {
  const members = chooseMembers(inputs);
  const drawBoth = (changed?: string) => {
    const { drawArguments } = createStepWriter(inputs, choice);
    return pair.map((name, i) => drawArguments(name, members[i], `c${i + 1}`, i === 1 ? changed : undefined));
  };
  const [first, second] = drawBoth();
  const common = listLeaves(second.args).filter((leaf) =>
    listLeaves(first.args).some((one) => isDeepStrictEqual(one, leaf)),
  );
  // Requests that differ already, and share only one value, would no longer meet.
  if (common.length < 2 && (pair[0] !== pair[1] || !isDeepStrictEqual(first.args, second.args))) return new Map();
  return new Map(
    second.purposes.flatMap((purpose): [string, string][] => {
      const changed = new Map(listLeaves(drawBoth(purpose)[1].args));
      const [path] = common.find(([key, value]) => !isDeepStrictEqual(changed.get(key), value)) ?? [];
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

/** The generators of a built-in system already choose arguments that work, and whose loss would show. */
export function isOwnOperation({ pilot }: ScriptInputs, name: string): boolean {
  return pilot.definition.spec.definedAt?.[`operations.${name}`] !== undefined;
}

export function isObserved({ observed }: ScriptInputs, name: string): boolean {
  return observed?.includes(name) ?? true;
}

export function listScriptedOperations({ pilot: { workload, definition } }: ScriptInputs) {
  const required = Object.entries(workload!.mix).filter(([name]) => definition.operations[name].feature === undefined);
  return splitMix(Object.fromEntries(required), definition.operations);
}

/** The final reads need not be in the mix. */
export function listAllReads(inputs: ScriptInputs): string[] {
  return [
    ...new Set([...listScriptedOperations(inputs).reads, ...(inputs.pilot.definition.finalRead?.operations ?? [])]),
  ];
}
