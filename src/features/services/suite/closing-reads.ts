import { USER_ARGUMENT } from '../../../history/event.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { listReferences, sourceOfReference } from '../../../history/references.js';
import { listReadsOfUpdate } from '../../../system/clients/latest-writes.js';
import { listScriptedOperations } from '../../search/scripts/lone-scripts.js';
import type { ScriptContext } from '../../search/scripts/script-context.js';
import { chooseMembers, createScriptWriter, mayChangeMember } from '../../search/scripts/script-writer.js';
import { operationOfRequest, type WrittenRequest } from '../model/trials.js';

/**
 * A race or a fault may leave harm that only a read shows, such as a stale entry in a cache. So each script for the user's checks ends by
 * reading what it has written: first from the session of each update, and then at each member. If c1 has saved the key `a` at n1:
 *
 *   {client: c1, at: n1, do: {load: {key: a}}}   the writer's session, which also goes to n2 if a client may change members
 *   {client: c2, at: n2, do: {load: {key: a}}}   a new client for each member at which nobody has sent that read yet
 */

type Arguments = Record<string, unknown>;
type ScriptRequest = WrittenRequest & { client: string; at: string };

/**
 * Returns the reads that end a script. After a fault, a member's first request may find a dead connection, so with `hasFault` each is sent
 * twice. A read that takes an argument from an update, as in `{from: book.id}`, asks for the latest result of it. The run skips that read if
 * there is none.
 */
export function scriptClosingReads(inputs: ScriptContext, entries: readonly object[], hasFault = false): object[] {
  const { operations } = inputs.pilot.definition;
  const { updates, reads } = listScriptedOperations(inputs);
  const { address, drawArguments } = createScriptWriter(inputs);
  const members = [...new Set(chooseMembers(inputs))];
  const sent = listRequests(entries);
  const lastClient = Math.max(0, ...sent.map(({ client }) => Number(client.slice(1))));

  function listReads(update: ScriptRequest) {
    const name = operationOfRequest(update);
    const written: Arguments = Object(update.do)[name] ?? {};
    return listReadsOfUpdate(inputs.pilot.definition, reads, { name, arguments: written }).map(
      ({ name: read, arguments: subject }) => {
        const { users } = operations[read];
        const user = users && { [USER_ARGUMENT]: users.find((one) => one === written[USER_ARGUMENT]) ?? users[0] };
        return { read, args: { ...drawArguments(read, update.at, update.client).args, ...user, ...subject }, update };
      },
    );
  }

  const sources = new Set([
    ...listGivenOperations(inputs),
    ...sent.map(operationOfRequest).filter((name) => updates.includes(name)),
  ]);
  const wanted = sent
    .filter((request) => updates.includes(operationOfRequest(request)))
    .flatMap(listReads)
    .filter(({ args }) => listReferences(args).every((one) => sources.has(sourceOfReference(one))));
  const inSession = wanted.flatMap(({ read, args, update: { client, at } }) =>
    [at, ...(mayChangeMember(inputs) ? members : [])].map((member) => address(read, args, member, client)),
  );
  const atEachMember = wanted
    .flatMap(({ read, args }) => members.map((member, i) => address(read, args, member, `c${lastClient + i + 1}`)))
    .filter(
      (one) => !inSession.some((other) => other.at === one.at && canonicalJson(other.do) === canonicalJson(one.do)),
    );
  const distinct = [...new Map([...inSession, ...atEachMember].map((one) => [canonicalJson(one), one])).values()];
  return hasFault ? [...distinct, ...distinct] : distinct;
}

/** Returns a sentence for each read that no script ends with, because it takes an argument from another read. That may return nothing. */
export function describeOmittedReads(inputs: ScriptContext): string[] {
  const { reads } = listScriptedOperations(inputs);
  const given = listGivenOperations(inputs);
  return reads.flatMap((name) => {
    const sources = (inputs.pilot.definition.operations[name].references ?? []).map(sourceOfReference);
    const source = sources.find((one) => reads.includes(one) && !given.includes(one));
    if (source === undefined) return [];
    return `What "${name}" returns after a race or a fault of an update: it takes an argument from the read "${source}".`;
  });
}

function listGivenOperations({ pilot: { given = [] } }: ScriptContext): string[] {
  return given.map(({ operation }) => operation);
}

function listRequests(entries: readonly object[]): ScriptRequest[] {
  return entries.flatMap((entry) => {
    if ('together' in entry) return listRequests(entry.together as object[]);
    return 'do' in entry ? (entry as ScriptRequest) : [];
  });
}
