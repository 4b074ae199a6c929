import { faultModelOf } from '../../../scenario/conditions.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import { clusterOf } from '../../clusters/adapter/api/members.js';
import { nameKeyTable } from '../compare/state/rows.js';
import { canTear, countLastingEffects } from '../model/tearing.js';
import { findWaiver, nameTrialSubject } from '../model/trials.js';
import { groupByRequest } from '../model/wire-steps.js';
import { listSentOperations, type TrialScript } from '../observe/operation-scripts.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import type { SpecialStates } from './special-races.js';

/**
 * A restart is the costliest part of a trial, and an update that no crash can tear needs none of its own (see tearing.ts). A crash could
 * only show that the service loses its data when it starts. So such updates share one crash:
 *
 *   rename, wait, tag, wait, rate, and a crash at its reply
 *
 * That is a trial in the scenario of the last update, `rate + fault`, whose steps send the others. The script is traced first. If an update
 * does nothing in it, as after a `sign-out`, it begins another script, which gets another crash.
 */

/** An update that gets faults, with the scripts of its trials. A shared crash uses the first. */
export interface FaultedUpdate {
  name: string;
  scripts: readonly TrialScript[];
}

export interface SharedCrash {
  /** The last of them gets the crash. */
  updates: string[];
  /** The entries that send the others, and that prepare the last. */
  preparing: object[];
  /** The tables and keys that they change. */
  keeps: string[];
}

/** Returns the crashes that `updates` can share. An update that is in none of them gets a crash at each step. */
export async function shareCrashes(
  inputs: ScriptInputs,
  model: ServiceModel,
  special: SpecialStates,
  updates: readonly FaultedUpdate[],
): Promise<SharedCrash[]> {
  // Only the traces on shared members show which tables have changed.
  if (!faultModelOf(inputs.pilot).crashes || !inputs.sharesMembers || inputs.isBrief) return [];
  let waiting = updates.filter((update) => needsNoOwnCrash(inputs, model, special, update));
  const crashes: SharedCrash[] = [];
  while (waiting.length > 0) {
    const crash = await traceSharedCrash(inputs, model, waiting);
    if (crash !== undefined) crashes.push(crash);
    waiting = waiting.slice(crash?.updates.length ?? 1);
  }
  return crashes;
}

function needsNoOwnCrash(
  inputs: ScriptInputs,
  model: ServiceModel,
  special: SpecialStates,
  { name, scripts }: FaultedUpdate,
): boolean {
  const { finalRead, spec } = inputs.pilot.definition;
  const cluster = clusterOf(inputs.pilot.definition);
  // A retry after a crash meets a member that has forgotten the first attempt. The user's own adapter may retry too.
  const isSentOnce = cluster!.requests?.[name]?.retries === 0;
  const hasOtherState =
    finalRead !== undefined || cluster!.members.state !== undefined || Boolean(special.remembered.get(name)?.length);
  // A waiver must neither accept the loss of the other updates' data, nor be bypassed by their crash.
  const sent = [...listSentOperations(scripts[0].preparing), name];
  const isWaived = sent.some((one) => findWaiver(spec.compare || {}, nameTrialSubject([one])) !== undefined);
  const requests = groupByRequest(model.found.filter(({ operation }) => operation === name));
  return isSentOnce && !hasOtherState && !isWaived && !requests.some(canTear);
}

/** Sends the updates in turn. The crash is shared by those before the first that does not make exactly one write. */
async function traceSharedCrash(
  inputs: ScriptInputs,
  model: ServiceModel,
  candidates: readonly FaultedUpdate[],
): Promise<SharedCrash | undefined> {
  const wait = { wait: inputs.waits.between };
  const updates = candidates.map(({ name }) => name);
  const parts = candidates.map(({ scripts: [{ preparing, together }] }) => [...preparing, ...together, wait]);
  const traced = await model.trace({ title: 'the updates with one write', subjects: updates, entries: parts.flat() });
  if (typeof traced === 'string' || traced.changed === undefined) return undefined;
  // The trace has a window for each request of these operations, including those that only prepare another.
  const { windows } = traced.trace;
  const listSent = (entries: object[]) => listSentOperations(entries).filter((name) => updates.includes(name));
  const failed = updates.findIndex((_, i) => {
    const sent = listSent(parts.slice(0, i + 1).flat());
    if (sent.some((name, position) => windows[position]?.operation !== name)) return true;
    const { from, to } = windows[sent.length - 1];
    const steps = traced.steps.filter(({ time }) => from <= time && time < to);
    return traced.requests[sent.length - 1].effect !== 'done' || countLastingEffects(steps) !== 1 || canTear(steps);
  });
  const count = failed < 0 ? updates.length : failed;
  if (count === 0) return undefined;
  return {
    updates: updates.slice(0, count),
    preparing: [...parts.slice(0, count - 1).flat(), ...candidates[count - 1].scripts[0].preparing],
    keeps: count === 1 ? [] : [...new Set(traced.changed.map(nameKeyTable))],
  };
}

/** Returns entries for the report's list of what was not tested. */
export function describeSharedCrashes(crashes: readonly SharedCrash[]): string[] {
  return crashes.flatMap(({ updates }) =>
    updates.length === 1
      ? []
      : `A crash during ${joinWithAnd(updates.slice(0, -1))}. An update with one atomic write cannot be torn, so one crash stands for all of them: that of "${nameTrialSubject(updates.slice(-1))}".`,
  );
}
