import type { Scenario } from '../../../scenario/scenario.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { membersOf } from '../../clusters/members/section.js';
import { nameTrialSubject } from '../model/trials.js';
import type { ScriptInputs } from '../observe/script-inputs.js';
import type { ServiceModel } from '../observe/service-model.js';
import { chooseTwoUsers, listRacesBetweenUsers } from '../observe/two-users.js';
import type { OperationPair } from './choose-pairs.js';
import type { SpecialStates } from './special-races.js';

/** The entries of the report's "Not tested" for what the scenarios of the comparison leave out. */

/** A large API has hundreds of pairs that share no data, so a longer list is replaced by one example. */
const MAX_NAMED_PAIRS = 12;

export function describeUnshared(pairs: readonly string[]): string[] {
  const names = pairs.length > MAX_NAMED_PAIRS ? `, such as ${pairs[0]}` : `: ${pairs.join(', ')}`;
  return pairs.length === 0
    ? []
    : [`The comparison of ${pluralize(pairs.length, 'pair')} with no table or key in common${names}.`];
}

export function describeUnreachable(pairs: readonly string[]): string[] {
  const names = joinWithAnd([...new Set(pairs)]);
  return pairs.length === 0
    ? []
    : [`A further state of ${names}: no earlier result had an argument that a request needs.`];
}

export function describeUnpreparedUsers(inputs: ScriptInputs, pairs: readonly OperationPair[]): string[] {
  const names = pairs
    .filter(({ subjects }) => chooseTwoUsers(inputs, subjects) && listRacesBetweenUsers(inputs, subjects).length === 0)
    .map(({ subjects }) => nameTrialSubject(subjects));
  return names.length === 0
    ? []
    : [
        `The races of ${joinWithAnd(names)} between two users: the requests that prepare them were refused for the second.`,
      ];
}

export function describeFaultsOnMemory(faultedUpdates: readonly string[], { remembered }: SpecialStates): string[] {
  return faultedUpdates.flatMap((name) => {
    const reads = remembered.get(name) ?? [];
    return reads.length > 0
      ? `Whether ${joinWithAnd(reads)} may answer from stale memory after a fault in ${name}.`
      : [];
  });
}

/** Names the groups whose data cannot be read, and the routes whose protocol is not decoded. A route is "SENDER RECEIVER". */
export function describeUnseen(scenario: Scenario, { found }: ServiceModel): string[] {
  const members = membersOf(scenario);
  const called = new Set(found.flatMap(({ route, accesses }) => (accesses.length > 0 ? route.split(' ')[1] : [])));
  const unsaved = [...called].filter((name) => members!.members.groups?.[name]?.state === undefined);
  const undecoded = found.flatMap(({ exchange, route }) => (exchange.message ? [] : route.replace(' ', ' to ')));
  return [
    ...unsaved.map(
      (name) => `The comparison of the data that the group ${name} keeps itself: that needs its key "state".`,
    ),
    ...(undecoded.length === 0
      ? []
      : [`The comparison at the steps from ${joinWithAnd([...new Set(undecoded)])}: their protocol is not decoded.`]),
  ];
}
