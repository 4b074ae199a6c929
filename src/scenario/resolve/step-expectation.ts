import type { SystemSpec } from '../../history/header.js';
import type { ScenarioDocument } from '../document.js';
import type { AllowedOutcome, OperationStep, ValueRule } from '../scenario.js';
import { STEP_OUTCOMES } from '../schema/steps.js';
import type { FieldPath } from '../validate/field-error.js';
import { describeChoices } from '../validate/phrases.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import { resolvePositiveDuration } from './durations.js';
import { possibleResults } from './possible-results.js';
import { resolveFieldRules } from './value-rules.js';

type RawMap = Record<string, unknown>;

/** Resolves a step's `expect`, `retry` and `control`. Without `spec`, any result may be expected. */
export function resolveStepExpectation(
  document: ScenarioDocument,
  { expect, retry, control }: RawMap,
  path: FieldPath,
  operation: string,
  spec: SystemSpec | undefined,
): Pick<OperationStep, 'expect' | 'retry' | 'control'> {
  if (control !== undefined && (expect === undefined || retry !== undefined))
    document.report({
      path: [...path, 'control'],
      key: true,
      message: '"control" compares the answer to a single attempt that has missed its "expect"',
      expected: 'a step with "expect" and without "retry"',
    });
  if (expect === undefined) {
    const message = '"retry" repeats an operation until its "expect" holds, but this step has no "expect"';
    if (retry !== undefined)
      document.report({
        path: [...path, 'retry'],
        key: true,
        message,
        expected: 'expect: ok, or values of the result',
      });
    return {};
  }
  const several = typeof expect === 'object' && Array.isArray((expect as RawMap).anyOf);
  const outcomes = several ? ((expect as RawMap).anyOf as unknown[]) : [expect];
  const allowed = outcomes.map((outcome, i): AllowedOutcome => {
    if (typeof outcome === 'string') return { outcome };
    const place = several ? [...path, 'expect', 'anyOf', i] : [...path, 'expect'];
    const values = resolveFieldRules(document, place, outcome as RawMap, spec?.messages[`${operation}_ok`]?.body);
    if (spec !== undefined)
      checkResult(document, values.result, [...place, 'result'], possibleResults(spec, operation));
    return { values };
  });
  if (control !== undefined) return { expect: allowed, control: control as NonNullable<OperationStep['control']> };
  if (retry === undefined) return { expect: allowed };
  return { expect: allowed, retry: resolvePositiveDuration(document, [...path, 'retry'], retry) };
}

function listLiterals(rule: ValueRule): unknown[] {
  if ('equals' in rule) return [rule.equals];
  return ('oneOf' in rule ? rule.oneOf : 'noneOf' in rule ? rule.noneOf : []).flatMap(listLiterals);
}

/** Rejects an expected `result` that the operation can never return. */
function checkResult(
  document: ScenarioDocument,
  rule: ValueRule | undefined,
  path: FieldPath,
  results: readonly string[],
): void {
  if (rule === undefined || results.length === 0) return;
  for (const word of listLiterals(rule).map(String)) {
    if (results.includes(word)) continue;
    const unknown = unknownNameFields('result', word, results);
    const isOutcome = (STEP_OUTCOMES as readonly string[]).includes(word);
    document.report({
      path,
      ...unknown,
      ...(isOutcome && { expected: `${describeChoices(results, word)}; or expect: ${word}` }),
    });
  }
}
