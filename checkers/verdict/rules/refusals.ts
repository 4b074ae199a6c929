/**
 * Decides whether a rule asserts on a result that came with an HTTP status from 400 up. Running an assertion is not enough:
 * `assert(result.status < 500)` holds for a 401 as for a 200, so it does not show that anyone expected the 401. The rule must
 * treat the refusal differently from other results. Either it rejects one of those, or it demands something only of the refusal.
 */

import { mapJsonValues } from '../../../src/history/json/exact-json.js';
import { analyzeRule } from './assertions.js';
import { callRuleOnAltered, type RuleInput, type UserRule } from './call-rule.js';
import { createView, DISTORTIONS, rejectsAltered } from './idle.js';
import { copyFrozen } from './operations.js';
import type { RuleOperation } from './types.js';

/** Returns functions that each turn a refusal into another result. Where the result repeats its status, that becomes a success. */
export function listRefusalAlterations(status: number): ((result: unknown) => unknown)[] {
  const alterWith = (success: number, distort: (value: unknown) => unknown) => (result: unknown) =>
    mapJsonValues(result ?? null, (value) => (value === status ? success : distort(value)));
  const blank = (value: unknown) => (typeof value === 'string' ? '' : (value ?? 1));
  return [
    ...[200, 201, 204].map((success) => alterWith(success, (value) => value)),
    ...[...DISTORTIONS, blank].map((distort) => alterWith(200, distort)),
  ];
}

/** `refusals` are operations of `input`. */
export function assertsOnRefusal(
  rule: UserRule,
  input: RuleInput,
  refusals: readonly RuleOperation[],
  status: number,
): boolean {
  if (callRuleOnAltered(rule, input) !== undefined) return false;
  const { probe, fields, hasFailure, isOpaque } = analyzeRule(rule.run);
  const reachesAssertion = (one: RuleInput) => rejectsAltered({ ...rule, run: probe }, one);
  // In `if (refused && !isJustified(earlier)) throw`, no assertion runs, but the refusal fails without its justification.
  const needsEarlier = (one: RuleInput) => rejectsAltered(rule, { ...one, others: [] });
  const demands = [reachesAssertion, needsEarlier].filter((demand) => demand(input));
  if (demands.length === 0 && !hasFailure && !isOpaque) return false;

  const refused = new Set(refusals);
  function alterRefusals(alter: (result: unknown) => unknown, missing?: true) {
    const absentFields = new Set<string>();
    const view = createView({ missing, onMissing: (key) => fields.has(key) && absentFields.add(key) });
    const alterOne = (one: RuleOperation) => {
      const { result } = view(copyFrozen({ ...one, result: alter(one.result) }, rule.realm));
      return Object.freeze({ ...one, result }) as RuleOperation;
    };
    const alterAll = (list: readonly RuleOperation[]) => list.map((one) => (refused.has(one) ? alterOne(one) : one));
    return { altered: { ...input, subjects: alterAll(input.subjects), others: alterAll(input.others) }, absentFields };
  }

  // A rule may assert that one field, such as a token, is absent. If it goes on to read another, it is about successes.
  const filled = alterRefusals((result) => result, true);
  if (demands.length > 0 && rejectsAltered(rule, filled.altered) && filled.absentFields.size === 1) return true;
  return listRefusalAlterations(status).some((alter) => {
    const { altered, absentFields } = alterRefusals(alter);
    if (callRuleOnAltered(rule, altered) === undefined) return demands.some((demand) => !demand(altered));
    // An altered refusal lacks the fields of a real success, so a rule about successes rejects it too.
    return rejectsAltered(rule, altered) && absentFields.size === 0;
  });
}
