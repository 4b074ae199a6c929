import { isDeepStrictEqual } from 'node:util';
import { splitMix } from '../../../system/clients/mix.js';
import type { Preparation, ScriptContext } from './script-context.js';
import { chooseMembers, createScriptWriter } from './script-writer.js';

/**
 * Writes the scripts that exercise a system's operations. A script is a list of entries, which are requests and waits. With two
 * members, `scriptAlone` may write these `entries` for `cancel`:
 *
 *   {client: 'c1', at: 'n1', do: {book: {seat: 3}}},    {wait: '1s'},   // prepares the state, so `preparingCount` is 2
 *   {client: 'c1', at: 'n1', do: {cancel: {seat: 3}}},  {wait: '1s'},   // under test, then the wait `between`
 *   {client: 'c2', at: 'n2', do: {cancel: {seat: 3}}},  {wait: '5s'},   // under test, then the longer wait `last`
 *   {client: 'c1', at: 'n1', do: 'list'}                                // observes the result
 *
 * The entries come from a script writer. Its `request` returns one request, and `requestEverywhere` a list of one, or of one for each
 * member if only a leader serves requests. Its `prepare(names, after)` returns the requests and waits that must come first: those of
 * `after`, and those whose results the operations `names` take as arguments.
 *
 * An update is an operation that changes data, and the others are reads. `inputs.pilot` is the template scenario, which defines the
 * operations.
 *
 * A preparation leads to a state in which an update works. `cancel` has `{after: ['book']}`, which means that it is sent after `book`.
 * Its `choice`, if any, picks the lowest or the highest arguments. Tracing finds the preparation that each update has `needed`, and
 * sometimes a `further` one, after which it behaves differently.
 *
 * Each argument comes from a named random draw. In a script, all requests get the same value from a draw, so two bookings ask for the
 * same seat. `changedDraw` names a draw that gets another value, such as that of the seat. See script-writer.ts.
 */

/** A few requests that exercise some of a system's operations, without faults. */
export interface OperationScript {
  /** Identifies it in file names and baselines. */
  name: string;
  title: string;
  /** The operations under test. The entries may have others, which prepare or observe them. */
  subjects: string[];
  entries: object[];
  /** How many of the first entries only prepare the state, although they may send a subject. */
  preparingCount?: number;
  /** Set if the trace must list what the entries after the preparation have changed in the stores. That costs a read. */
  listsChanges?: boolean;
  /** The same entries with only the first request, if the later ones equal it. They might redo work that a fault has lost. */
  unrepeated?: object[] | undefined;
  /** Returns requests that show whether a member has recovered. There are two, as the first may find a dead connection. */
  probe?(member: string): object[];
  /** Writes further requests, whose unique arguments differ from those of the entries. */
  writer?: ReturnType<typeof createScriptWriter>;
}

export function scriptEachAlone(inputs: ScriptContext): OperationScript[] {
  const { updates, reads } = listScriptedOperations(inputs);
  return [...updates, ...reads]
    .filter((name) => isObserved(inputs, name))
    .map((name) => scriptAlone(inputs, name, inputs.preparations?.needed.get(name)));
}

/** Returns a script that sends an operation to several members, one request at a time. */
export function scriptAlone(inputs: ScriptContext, name: string, preparation?: Preparation): OperationScript {
  const { updates, reads } = listScriptedOperations(inputs);
  const { between, last, prepared } = inputs.waits;
  const members = chooseMembers(inputs);
  const writer = createScriptWriter(inputs, preparation?.choice);
  const { request, requestEverywhere, prepare } = writer;
  const isRead = reads.includes(name);
  // The script is later repeated with faults, after which one member may miss what another has done. A serial operation is safe only
  // if it sees all earlier requests, so it stays at one member.
  const targets = inputs.setup.serialOperations?.includes(name) ? [members[0], members[0]] : members;
  // A read needs something to find, so an update precedes it.
  const writes = isRead && updates.length > 0 ? [...prepare([updates[0]]), ...requestEverywhere(updates[0])] : [];
  const preparing = [
    ...writes,
    ...(writes.length > 0 && prepared !== undefined ? [{ wait: prepared }] : []),
    ...pacePreparation(prepare([name], preparation?.after), preparation),
  ];
  const requests = targets.map((at) => request(name, at));
  const isRepeated = !isRead && isOwnOperation(inputs, name) && isDeepStrictEqual(requests[0].do, requests[1].do);
  const observing = isRead ? [] : reads.slice(0, 1).flatMap((read) => [...prepare([read]), request(read, members[0])]);
  const entries = [
    ...preparing,
    ...requests.flatMap((one, i) => [one, { wait: i < targets.length - 1 ? between : last }]),
    ...observing,
  ];
  return {
    name,
    title: `${name} alone`,
    subjects: [name],
    entries,
    preparingCount: preparing.length,
    unrepeated: isRepeated && !inputs.hasLeader ? [...preparing, requests[0], { wait: last }, ...observing] : undefined,
    probe: (at) => [request(name, at), request(name, at)],
    writer,
  };
}

/** Takes the entries of a preparation, which end with a wait, and removes that wait if the update must come at once. */
export function pacePreparation(entries: object[], preparation: Preparation | undefined): object[] {
  return preparation?.isPrompt ? entries.slice(0, -1) : entries;
}

/**
 * Returns whether the user's system file defines the operation. The operations of a built-in system need no search for
 * states or arguments, because their generators already choose good ones.
 */
export function isOwnOperation({ pilot }: ScriptContext, name: string): boolean {
  return pilot.definition.spec.definedAt?.[`operations.${name}`] !== undefined;
}

/** Returns whether the operation's steps are needed. They are not if the user has asked only for other scenarios. */
export function isObserved({ observed }: ScriptContext, name: string): boolean {
  return observed?.includes(name) ?? true;
}

/** Returns the updates and the reads of the workload's mix, without those that belong to an optional feature. */
export function listScriptedOperations({ pilot: { workload, definition } }: Pick<ScriptContext, 'pilot'>) {
  const required = Object.entries(workload!.mix).filter(([name]) => definition.operations[name].feature === undefined);
  return splitMix(Object.fromEntries(required), definition.operations);
}
