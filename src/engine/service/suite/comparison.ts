import { BASIC_CHECKS } from '../../../../checkers/registry.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { generalizeIds } from '../../../history/traffic/message-pattern.js';
import { nameTrialSubject } from '../../../history/trials.js';
import { groupByKey } from '../../../support/collections.js';
import { joinWithAnd } from '../../../support/format-text.js';
import { pluralize } from '../../../support/pluralize.js';
import { toDuration } from '../../explore/generate/draws.js';
import { faultModelOf } from '../../scenario/conditions.js';
import type { Scenario } from '../../scenario/scenario.js';
import { areInConflict } from '../model/conflicts.js';
import { estimateLagMs, mayWrite } from '../model/wire-steps.js';
import {
  listScriptedOperations,
  type Meeting,
  type PairScript,
  type ScriptInputs,
  scriptSingleRequests,
} from '../observe/operation-scripts.js';
import type { TracedSteps } from '../observe/trace-steps.js';
import { hasSavedStore } from '../perform/service-state.js';

/** Writes the scenarios of the comparison: one for each pair of operations, and one for the faults of each update. */

/** `alone` means that the system has no other safety check, and `possible` that `compare: true` would turn it on. */
export type ComparisonUse = 'alone' | 'added' | 'possible' | 'off';

export function chooseComparisonUse(pilot: Scenario, hasAddedCheckers = false): ComparisonUse {
  const { spec, finalRead } = pilot.definition;
  const hasOwnCheck = hasAddedCheckers || spec.checks.some((name) => !BASIC_CHECKS.includes(name));
  if (spec.compare === false) return 'off';
  if (spec.compare !== undefined) return hasOwnCheck ? 'added' : 'alone';
  if (hasOwnCheck) return hasSavedStore(pilot) ? 'possible' : 'off';
  return hasSavedStore(pilot) || finalRead !== undefined ? 'alone' : 'off';
}

export interface ComparisonScript {
  title: string;
  fields: object;
}

/** Covers the round trips of work that follows a reply at once. */
const MIN_WAIT_MS = 100;
/** Nothing shows when a member changes its own memory or files. */
const UNSEEN_WORK_MS = 2000;

const titleOf = (subject: string) => `compare ${subject}`;

export function scriptComparison(
  inputs: ScriptInputs,
  pairs: readonly PairScript[],
  traced: TracedSteps,
  maxSteps: number | undefined,
): { scripts: ComparisonScript[]; omissions: string[]; unsharedTitles: string[] } {
  const { pilot } = inputs;
  const sharesData = createSharingTest(inputs, traced);
  const { crashes, loss } = faultModelOf(pilot);
  const leastWaitMs = hasSavedStore(pilot) ? MIN_WAIT_MS : UNSEEN_WORK_MS;

  /** The trials of one scenario start from one state. */
  function script(subjects: string[], meetings: readonly Meeting[]): ComparisonScript[] {
    const caused = traced.found.filter(({ operation }) => subjects.includes(operation));
    const wait = toDuration(leastWaitMs + estimateLagMs(caused, traced.idle));
    return [...groupByKey(meetings, ({ preparing }) => canonicalJson(preparing)).values()].map((own, i) => {
      const [{ preparing, reads }] = own;
      const requests = [...new Map(own.map(({ together }) => [canonicalJson(together), together])).values()];
      const tested = subjects.length > 1 ? { races: requests } : { breaks: requests.flat() };
      const steps = [...preparing, ...reads];
      return {
        title: `${titleOf(nameTrialSubject(subjects))}${i > 0 ? `, state ${i + 1}` : ''}`,
        fields: {
          ...(steps.length > 0 && { steps }),
          trials: { ...tested, ...(reads.length > 0 && { reads }), wait, maxSteps },
        },
      };
    });
  }

  const skipped = pairs.flatMap(({ subjects }) => (sharesData(subjects) ? [] : nameTrialSubject(subjects)));
  const { updates } = listScriptedOperations(inputs);
  const broken = crashes || loss ? updates : [];
  const dependent = updates.filter((name) => pilot.definition.operations[name]?.references?.length);
  return {
    scripts: [
      ...pairs.flatMap(({ subjects, listMeetings }) => (sharesData(subjects) ? script(subjects, listMeetings()) : [])),
      ...broken.flatMap((name) => script([name], scriptSingleRequests(inputs, name))),
    ],
    unsharedTitles: skipped.map(titleOf),
    omissions: [
      ...(skipped.length === 0
        ? []
        : [
            `The comparison of ${pluralize(skipped.length, 'pair')} with no table or key in common: ${skipped.join(', ')}.`,
          ]),
      ...(dependent.length === 0
        ? []
        : [
            `Races of ${joinWithAnd(dependent)} with any background work of the request that supplies an argument: the comparison lets that work finish first.`,
          ]),
      ...describeUnseen(pilot, traced),
    ],
  };
}

/** An operation whose accesses are unknown may share anything. What even the reads write, such as a last login, is no conflict. */
function createSharingTest(inputs: ScriptInputs, { found }: TracedSteps): (pair: readonly string[]) => boolean {
  const { updates, reads } = listScriptedOperations(inputs);
  const accessesOf = (name: string) => found.flatMap(({ operation, accesses }) => (operation === name ? accesses : []));
  const everyOperation = [...updates, ...reads].map((name) => new Set(accessesOf(name).map(({ message }) => message)));
  const isUniversal = ({ message }: TrafficExchange) =>
    message !== undefined && reads.length > 0 && everyOperation.every((messages) => messages.has(message));
  // Each trace has its own IDs.
  const dataOf = (name: string) =>
    accessesOf(name)
      .filter((one) => !(one.role === 'write' && isUniversal(one)))
      .map((one) => (one.resources ? { ...one, resources: one.resources.map((key) => generalizeIds(key)) } : one));
  return ([a, b]) => {
    const [first, second] = [dataOf(a), dataOf(b)];
    const isUnknown = [first, second].some((all) => all.every(({ resources }) => resources === undefined));
    const hasUnseenWrite = [a, b].some((name) => updates.includes(name) && !dataOf(name).some(mayWrite));
    return (
      a === b || isUnknown || hasUnseenWrite || first.some((one) => second.some((other) => areInConflict(one, other)))
    );
  };
}

function describeUnseen({ members }: Scenario, { found }: TracedSteps): string[] {
  const called = new Set(found.flatMap(({ route, accesses }) => (accesses.length > 0 ? route.split(' ')[1] : [])));
  const unsaved = [...called].filter((name) => members!.members.groups?.[name]?.state === undefined);
  const undecoded = found.flatMap(({ exchange, route }) => (exchange.message ? [] : route.replace(' ', ' to ')));
  return [
    ...unsaved.map((name) => `The comparison of the data in the group ${name}: that needs its key "state".`),
    ...(undecoded.length === 0
      ? []
      : [`The comparison at the steps from ${joinWithAnd([...new Set(undecoded)])}: their protocol is not decoded.`]),
  ];
}
