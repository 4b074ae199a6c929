import { basename, isAbsolute } from 'node:path';
import { errorTableOf, isNumericKey } from '../../../history/error-table.js';
import { WHOLE_RESULT } from '../../../history/event.js';
import { isUpdate } from '../../../history/updates.js';
import { RunNotStartedError } from '../../../run/not-started-error.js';
import { hasRules } from '../../../run/open-system.js';
import { explainWithheldVariables } from '../../../run/withheld-variables.js';
import { listInheritedNames } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { groupByKey } from '../../../support/collections.js';
import { maskPasswords } from '../../../support/redact.js';
import { ADAPTER_SHARE_OF_TIMEOUT } from '../adapter/api/adapter-protocol.js';
import { createEmptyOutsidePlan, type OutsidePlan } from '../faults/outside-plan.js';
import { injectsFault, whyNoLossyDisk, whyNoNamespaces } from '../members/requirements.js';
import { membersOf } from '../members/section.js';
import { findRequestConventions } from '../supervision/request-conventions.js';
import { createOutsideSystem, type MemberNeeds, type OutsideSystem } from './outside-system.js';
import { outsideOf } from './section.js';

interface OutsideRunOptions extends Pick<MemberNeeds, 'afterVerdict' | 'proxyUse'> {
  folder: string;
  signal: AbortSignal | undefined;
  onProgress: ((text: string) => void) | undefined;
}

/**
 * Runs `work` between the setup and the teardown of the scenario's outside system and members, if it has any. A command that fails
 * makes the run broken. Throws RunNotStartedError if setup fails, and ForeignServerError if a store is not the run's own.
 */
export async function withOutsideSystem<Outcome extends { broken?: string | undefined }>(
  scenario: Scenario,
  { folder, signal, onProgress, afterVerdict, proxyUse }: OutsideRunOptions,
  work: (outside?: OutsideSystem) => Promise<Outcome>,
): Promise<Outcome> {
  const { config } = scenario;
  const plan = outsideOf(scenario);
  const members = membersOf(scenario);
  if ((plan ?? members) === undefined) return work();
  const outside = createOutsideSystem(
    { ...(plan ?? createEmptyOutsidePlan()), inheritEnv: listInheritedNames(scenario) },
    folder,
    config,
    members && { plan: members, needs: { ...findMemberNeeds(scenario, proxyUse), afterVerdict } },
  );
  // `first` may be one of the problems with a hint after it.
  const withProblems = (first: string | undefined) =>
    [...new Set([first ?? [], outside.problems.filter((problem) => !first?.startsWith(problem))].flat())].join(
      '\nAlso, ',
    );
  const close = () => {
    onProgress?.(members === undefined ? 'running teardown' : 'stopping the members');
    return outside.close();
  };
  let outcome: Outcome;
  let hint = '';
  try {
    onProgress?.(members === undefined ? 'running setup' : 'starting the members');
    await outside.open(signal);
    if (outside.problems.length > 0) {
      if (plan?.setup !== undefined && !signal?.aborted)
        hint = explainWithheldVariables(scenario, outside.problems.join());
      throw new RunNotStartedError(outside.problems[0]);
    }
    outcome = await work(outside);
  } catch (error) {
    await close();
    if (error instanceof Error) error.message = withProblems(error.message) + hint;
    throw outside.refusal() ?? error;
  }
  await close();
  if (outside.refusal() !== undefined) throw outside.refusal();
  return outside.problems.length === 0 ? outcome : { ...outcome, broken: withProblems(outcome.broken) };
}

function findMemberNeeds(scenario: Scenario, proxyUse: MemberNeeds['proxyUse']): Omit<MemberNeeds, 'afterVerdict'> {
  const { faults, live } = scenario;
  return {
    proxyUse,
    hasNamespaces: proxyUse === undefined && whyNoNamespaces(scenario) === undefined,
    // The faults of a live run are not known yet.
    hasLossyDisks:
      live === undefined
        ? faults.some((one) => injectsFault(one, 'power-loss'))
        : whyNoLossyDisk(scenario) === undefined,
    ...findAdapterNeeds(scenario),
  };
}

export function findAdapterNeeds(
  scenario: Scenario,
): Pick<MemberNeeds, 'ownCodes' | 'readOnly' | 'requestTimeoutMs' | 'replyFields' | 'requestConventions'> {
  const { limits, definition } = scenario;
  // Rules get a result as it was returned, but other checkers need named fields.
  const whole = hasRules(definition) ? [WHOLE_RESULT] : [];
  return {
    ownCodes: Object.keys(definition.operations).flatMap((name) =>
      Object.keys(errorTableOf(definition.spec, name)).filter(isNumericKey).map(Number),
    ),
    readOnly: declareReadOnlyRequests(definition),
    requestConventions: findRequestConventions(scenario),
    requestTimeoutMs: (ADAPTER_SHARE_OF_TIMEOUT * limits.timeout) / 1e6,
    replyFields: Object.fromEntries(
      Object.entries(definition.spec.messages).map(([type, { body }]) => [
        type,
        [...((body as { required?: string[] }).required ?? []), ...whole],
      ]),
    ),
  };
}

/** An adapter sees only the type of a request. That type changes nothing if no operation that uses it does. */
function declareReadOnlyRequests({ operations }: Scenario['definition']): Record<string, boolean> {
  const byType = groupByKey(Object.entries(operations), ([name, { requestType = name }]) => requestType);
  const declared = [...byType].filter(([, users]) => users.some(([, { readOnly }]) => readOnly !== undefined));
  return Object.fromEntries(
    declared.map(([type, users]) => [type, users.every(([name, { readOnly }]) => !isUpdate({ do: name }, readOnly))]),
  );
}

const HIDDEN = '***';

/**
 * Returns the scenario's document for the header of its history. Of the outside system it keeps only the names, because
 * any command or value may hold a password. So may the YAML anchors under `x-` keys.
 */
export function recordedScenarioSource(scenario: Scenario): unknown {
  const { source: given } = scenario;
  const outside = outsideOf(scenario);
  const members = membersOf(scenario);
  const { system = '' } = Object(given);
  // No reader of a history opens this file, and its folder differs between checkouts.
  const source = isAbsolute(system) ? { ...(given as object), system: `./${basename(system)}` } : given;
  if ((outside ?? members) === undefined) return source;
  const entries = Object.entries(source as object).filter(([key]) => !key.startsWith('x-'));
  const { nodes, ...rest } = Object.fromEntries(entries);
  const maskText = (_key: string, value: unknown) => (typeof value === 'string' ? maskPasswords(value) : value);
  return {
    ...rest,
    ...(nodes && { nodes: JSON.parse(JSON.stringify(nodes, maskText)) }),
    // Checkers read from this key that the nodes are only adapters, so a run with members has it too.
    outside: hideValues(outside ?? createEmptyOutsidePlan()),
  };
}

function hideValues({ setup, teardown, environment, proxies, faults }: OutsidePlan): object {
  const mapValues = <Value>(map: Record<string, Value>, hide: (value: Value) => unknown) =>
    Object.fromEntries(Object.entries(map).map(([name, value]) => [name, hide(value)]));
  return {
    ...(setup && { setup: HIDDEN }),
    ...(teardown && { teardown: HIDDEN }),
    environment: mapValues(environment, () => HIDDEN),
    // The recorded scenario must still be valid, and a variable is a valid target.
    proxies: mapValues(proxies, () => '$HIDDEN'),
    faults: mapValues(faults, ({ end }) => ({ begin: HIDDEN, ...(end && { end: HIDDEN }) })),
  };
}
