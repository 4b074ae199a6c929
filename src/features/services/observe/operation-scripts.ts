import { isMoneyOperation } from '../../../history/meaning.js';
import { listLargeAmounts } from '../../../scenario/edges/unusual-requests.js';
import { TX_ARGUMENT } from '../../../system/clients/operation-builders.js';
import { listScriptedOperations, type OperationScript } from '../../search/scripts/lone-scripts.js';
import type { Preparation } from '../../search/scripts/script-context.js';
import { ALL_DRAWS, chooseMembers, createScriptWriter, findCommonUser } from '../../search/scripts/script-writer.js';
import { operationOfRequest, type WrittenRequest } from '../model/trials.js';
import type { ScriptInputs } from './script-inputs.js';

/**
 * The further scripts of a service. See ../../search/scripts/lone-scripts.ts for their terms. The functions here are independent, and
 * write two kinds of script. An `OperationScript` is traced, to learn what each operation does. A `TrialScript` says what a trial sends.
 * The races of two operations are in pair-scripts.ts.
 */

/** The part of a script that it takes to run it and to read its steps. */
export type ScriptToTrace = Pick<OperationScript, 'title' | 'subjects' | 'entries' | 'preparingCount' | 'listsChanges'>;

/** What a trial of the comparison sends. */
export interface TrialScript {
  /** The entries that prepare the state. */
  preparing: object[];
  /** Two requests for a race, or one for a fault. */
  together: object[];
  /** At most one read. Its serial runs show what every request writes, such as a request log, which is then not compared. */
  reads: object[];
}

/** Returns a script that shows which reads an update affects. It sends every read twice before the update, and once after it. */
export function scriptBetweenReads(inputs: ScriptInputs, name: string, preparation?: Preparation): OperationScript {
  const subjects = listAllReads(inputs);
  const { requestEverywhere, prepare } = createScriptWriter(inputs, preparation?.choice);
  const wait = { wait: inputs.waits.last };
  const preparing = [...prepare([name, ...subjects], preparation?.after), wait];
  const reads = subjects.flatMap(requestEverywhere);
  const entries = [...preparing, ...reads, wait, ...reads, ...requestEverywhere(name), wait, ...reads];
  const title = `${name} between reads`;
  return { name, title, subjects, entries, preparingCount: preparing.length };
}

/**
 * Returns a script that sends all updates in the order of the system file, unless there is only one. An update such as
 * `cancel` works only after another, and system files tend to list them in that order.
 */
export function scriptAllInTurn(inputs: ScriptInputs): OperationScript[] {
  const { updates, reads } = listScriptedOperations(inputs);
  if (updates.length < 2) return [];
  const writer = createScriptWriter(inputs);
  const { request, requestEverywhere, prepare } = writer;
  const { between, last } = inputs.waits;
  const entries = [
    ...updates.flatMap((name, i) => [
      ...prepare([name]),
      ...requestEverywhere(name),
      { wait: i < updates.length - 1 ? between : last },
    ]),
    ...reads.slice(0, 1).flatMap((read) => [...prepare([read]), request(read, chooseMembers(inputs)[0])]),
  ];
  const probe = (at: string) => updates.slice(0, 2).map((name) => request(name, at));
  return [{ name: 'in-turn', title: 'each update in turn', subjects: updates, entries, probe, writer }];
}

/** Returns a script whose sums need more than 32 bits, if an update adds up numbers. A service's initial balances are its own, and stay. */
export function scriptLargeSums(inputs: ScriptInputs): OperationScript[] {
  const { drawArguments, request, prepare } = createScriptWriter(inputs);
  const [at] = chooseMembers(inputs);
  const { definition } = inputs.pilot;
  const withMeaning = listScriptedOperations(inputs).updates.filter((name) => definition.operations[name].meaning);
  const amounts = withMeaning.flatMap((name) =>
    listLargeAmounts(definition, name, drawArguments(name, at, 'c1').args).map((large) => ({ name, large })),
  );
  if (amounts.length === 0) return [];
  const subjects = [...new Set(amounts.map(({ name }) => name))];
  // The usual requests come first, so that each operation takes effect even if the service rejects large amounts.
  const entries = [
    ...prepare(subjects),
    ...subjects.map((name) => request(name, at)),
    ...amounts.map(({ name, large }) => withArguments(request(name, at), large)),
    { wait: inputs.waits.last },
  ];
  return [{ name: 'large-numbers', title: 'large numbers', subjects, entries }];
}

/**
 * Returns a script that sends each payment with a `tx` twice in a row, and once more after the others. Only the checks of money know a
 * step that repeats a `tx` as a retry.
 */
export function scriptRetries(inputs: ScriptInputs): OperationScript[] {
  const subjects = listScriptedOperations(inputs).updates.filter((name) => {
    const { meaning, references, arguments: schema } = inputs.pilot.definition.operations[name];
    const isPayment = meaning !== undefined && isMoneyOperation(meaning.means ?? name);
    return isPayment && references === undefined && Object(schema).properties?.tx === TX_ARGUMENT;
  });
  if (subjects.length === 0) return [];
  // The lowest amounts leave the funds for a payment that is booked again.
  const { request } = createScriptWriter(inputs, 0);
  const [at] = chooseMembers(inputs);
  const payments = subjects.map((name, i) => withArguments(request(name, at), { tx: `retried-${i + 1}` }));
  const entries = [...payments.flatMap((one) => [one, one]), ...payments, { wait: inputs.waits.last }];
  return [{ name: 'retries', title: 'retries with the same tx', subjects, entries }];
}

function withArguments(request: WrittenRequest, args: object): WrittenRequest {
  const name = operationOfRequest(request);
  return { ...request, do: { [name]: { ...Object(request.do)[name], ...args } } };
}

/**
 * Returns the trial scripts in which an update gets faults: two for each of its preparations. One has the usual arguments, and the
 * other has all of them changed, in case one of the two writes a value that is already stored.
 *
 * Their order matters, because only the first script gets a fault at every statement or message. After a preparation, the usual
 * arguments come first, because they name the prepared rows. Otherwise the changed arguments come first. From a list such as
 * `[standard, express]` those happen to pick the first value, which tends to be the ordinary case.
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
  const { request, prepare, actAs } = createScriptWriter(inputs, choice);
  actAs(findCommonUser(inputs, names));
  const preparing = prepare(names, after);
  const together = names.map((name, i) =>
    request(name, at[i], `c${i + 1}`, i === 1 || changedDraw === ALL_DRAWS ? changedDraw : undefined),
  );
  const read = findWarmingRead(inputs);
  return { preparing, together, reads: read === undefined ? [] : [request(read, at[0])] };
}

/** Returns the operation of each request among a script's entries. */
export function listSentOperations(entries: readonly object[]): string[] {
  return entries.flatMap((entry) => ('do' in entry ? operationOfRequest(entry as WrittenRequest) : []));
}

/** Returns the read that is sent before the trials, so that they meet a service in use, with filled caches. */
export function findWarmingRead(inputs: ScriptInputs): string | undefined {
  return listAllReads(inputs).find((name) => !inputs.pilot.definition.operations[name].references);
}

/** Returns the reads of the mix, and those of `finalRead`, which need not be in the mix. */
export function listAllReads(inputs: ScriptInputs): string[] {
  return [
    ...new Set([...listScriptedOperations(inputs).reads, ...(inputs.pilot.definition.finalRead?.operations ?? [])]),
  ];
}
