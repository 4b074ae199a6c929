import { flattenReply } from '../../../../checkers/compare/rows.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { areInConflict } from '../model/conflicts.js';
import { mayWrite } from '../model/wire-steps.js';
import { isObserved, listAllReads, listScriptedOperations } from './operation-scripts.js';
import { hasWritten } from './request-effects.js';
import type { ScriptInputs } from './script-inputs.js';
import type { ServiceModel } from './service-model.js';
import { ALL_DRAWS, chooseMembers, createStepWriter } from './step-writer.js';

/** A read may do more than read. It may fill a cache, create a row, use up a link, or answer from the member's memory. */

export interface ReadEffects {
  /** For each read, what it writes only the first time. */
  firstWrites: Map<string, TrafficExchange[]>;
  /** The reads that write anything of their own, which a log of all requests is not. */
  writers: string[];
  /** For each update, the reads whose answers it changes through the member's memory. */
  remembered: Map<string, string[]>;
}

/** `warming` is the read that the usual state begins with. */
export async function findReadEffects(
  inputs: ScriptInputs,
  model: ServiceModel,
  warming?: string,
): Promise<ReadEffects> {
  const { updates } = listScriptedOperations(inputs);
  const reads = listAllReads(inputs).filter((name) => isObserved(inputs, name) || name === warming);
  const found: ReadEffects = { firstWrites: new Map(), writers: [], remembered: new Map() };
  const stepsOf = (name: string) =>
    model.found.flatMap(({ operation, accesses }) => (operation === name ? accesses : []));
  const written = updates.flatMap(stepsOf).filter(mayWrite);
  const suspects: string[] = [];
  for (const name of reads) {
    const [first = [], second = []] = (await sendInTurn(inputs, model, `${name} first`, [name, name])).map(
      ({ accesses }) => accesses,
    );
    const isRepeated = (exchange: TrafficExchange) =>
      second.some((one) => one.label === exchange.label && hasWritten(one) === hasWritten(exchange));
    const isCommon = ({ label }: TrafficExchange) =>
      model.found.some(({ operation, exchange }) => operation !== name && exchange.label === label);
    const writes = [...first, ...stepsOf(name)].filter(hasWritten);
    const once = first.filter((one) => hasWritten(one) && !isRepeated(one));
    found.firstWrites.set(name, once);
    if (once.length > 0 || !writes.every(isCommon)) found.writers.push(name);
    const isCached = once.length === 0 && !first.every(isRepeated);
    if (isCached || !second.some((one) => written.some((write) => areInConflict(one, write)))) suspects.push(name);
  }
  for (const update of suspects.length > 0 ? updates.filter((name) => isObserved(inputs, name)) : [])
    found.remembered.set(update, await listRememberedReads(inputs, model, update, suspects));
  return found;
}

/**
 * Sends each read twice before the update, and twice after each of two updates. An answer comes from memory if a field changes with
 * an update and only then, although the second read of each round has got the same from the stores.
 */
async function listRememberedReads(
  inputs: ScriptInputs,
  model: ServiceModel,
  update: string,
  reads: readonly string[],
): Promise<string[]> {
  const round = [...reads, ...reads];
  const sent = await sendInTurn(inputs, model, `${update} between reads`, [
    ...round,
    update,
    ...round,
    update,
    ...round,
  ]);
  const writes = sent.flatMap(({ name, accesses }) => (name === update ? accesses.filter(mayWrite) : []));
  return reads.filter((read) => {
    const own = sent.filter(({ name }) => name === read);
    const [firsts, seconds] = [0, 1].map((parity) => own.filter((_, i) => i % 2 === parity));
    const count = (texts: string[]) => new Set(texts).size;
    function followsUpdates(column: string): boolean {
      const [before, after] = [firsts, seconds].map((all) =>
        all.map(({ answer }) =>
          answer
            .flatMap((cell) => (cell.column === column ? cell.value : []))
            .sort()
            .join(),
        ),
      );
      return before.every((text, i) => text === after[i]) && count(after) > 1;
    }
    const fromStores = seconds.map(({ accesses }) => accesses.filter((one) => !mayWrite(one)));
    return (
      own.some(({ answer }) => answer.some(({ column }) => followsUpdates(column))) &&
      count(fromStores.map((all) => all.map(({ reply, details }) => details ?? reply).join())) === 1 &&
      !fromStores.flat().some((one) => writes.some((write) => areInConflict(one, write)))
    );
  });
}

/** Sends the operations to one member. An update gets other arguments when it is sent again. Returns nothing if the run fails. */
async function sendInTurn(inputs: ScriptInputs, model: ServiceModel, title: string, names: readonly string[]) {
  const { updates } = listScriptedOperations(inputs);
  const subjects = [...new Set(names)];
  const needed = subjects.flatMap((name) => inputs.preparations?.needed.get(name) ?? []);
  const { request, prepare } = createStepWriter(inputs, needed[0]?.choice);
  const preparing = prepare(subjects, needed[0]?.after);
  const requests = names.flatMap((name, i) => {
    const changed = updates.includes(name) && names.indexOf(name) < i ? ALL_DRAWS : undefined;
    return [request(name, chooseMembers(inputs)[0], undefined, changed), { wait: model.waits.between }];
  });
  const steps = [...preparing, ...requests];
  const traced = await model.trace({ name: title, title, subjects, steps, preparingSteps: preparing.length, since: 1 });
  if (typeof traced === 'string' || traced.requests.length !== names.length) return [];
  return traced.trace.windows.map(({ operation, from, to }, i) => ({
    name: operation,
    answer: flattenReply(operation, traced.requests[i].result).cells,
    accesses: traced.steps.flatMap(({ time, accesses }) => (from <= time && time < to ? accesses : [])),
  }));
}
