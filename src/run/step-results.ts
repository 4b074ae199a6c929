/** Compares what the operation of a step has returned with the step's `expect`. */

import { isRefusedResult } from '../../checkers/evidence/calls/classify-reply.js';
import { lastRepliesOf } from '../../checkers/evidence/calls/replies.js';
import { statusOfReply } from '../history/error-table.js';
import type { SystemSpec } from '../history/header.js';
import type { History } from '../history/history.js';
import { withCheckFields } from '../history/meaning-view.js';
import { maskQuotedData } from '../history/output-masking.js';
import type { AllowedOutcome, OperationStep } from '../scenario/scenario.js';
import { isJsonContainer } from '../support/exact-numbers.js';
import { joinWithAnd, truncateText } from '../support/text/format-text.js';
import type { OperationCompletion } from '../system/clients/session.js';
import { differsOnlyInType, formatValueRule, matchesValueRule, readBodyField } from './value-rule.js';

export interface StepObservation {
  /** `ok`, `refused`, `fail` or `info`. */
  outcome: string;
  /** The fields of the result, or the `code` of the error. */
  fields: Record<string, unknown>;
  /** The result in the checks' words, if those differ. A step may expect either. */
  translated?: Record<string, unknown>;
  why: string;
}

/** `end` is the completion event. It has neither the code of an error nor the reply to a `raw` step, so those come from the reply. */
export function observeStep(step: OperationStep, end: number, history: History): StepObservation {
  const { k: outcome } = history.kinds[history.kind[end]];
  const translated = history.header.spec.meanings && withCheckFields(history).body(end);
  const recorded = { outcome, fields: history.body(end), why: history.why(end), ...(translated && { translated }) };
  const lastReply = outcome === 'ok' && step.raw === undefined ? undefined : lastRepliesOf(history).get(end);
  return interpretEnding(step, recorded, lastReply && history.body(lastReply.row), history.header.spec);
}

/** Decides during the run whether a step is done. The verdict comes from the history. */
export function meetsExpectation(
  step: OperationStep,
  { kind, result, ownResult = result, why = '', reply }: OperationCompletion,
  spec: SystemSpec,
): boolean {
  const lastReply = kind === 'ok' && step.raw === undefined ? undefined : reply;
  const observed = interpretEnding(
    step,
    { outcome: kind, fields: ownResult, translated: result, why },
    lastReply,
    spec,
  );
  return step.expect?.some((allowed) => meets(allowed, observed)) ?? true;
}

function interpretEnding(
  step: OperationStep,
  recorded: StepObservation,
  lastReply: Record<string, unknown> | undefined,
  spec: SystemSpec,
): StepObservation {
  const { type, msg_id: _msgId, in_reply_to: _inReplyTo, ...reply } = lastReply ?? {};
  if (type === 'error')
    return { ...recorded, fields: { code: reply.code, ...(step.raw && reply), ...recorded.fields } };
  const isRawReply = lastReply !== undefined && step.raw !== undefined;
  const observed = isRawReply ? { outcome: 'ok', fields: { type, ...reply }, why: '' } : recorded;
  // A history has every result as an `ok`, also one that says by its `result`, `ok` or status that the request did not succeed.
  const status = statusOfReply(spec, { status: observed.fields.status }) ?? 0;
  if (observed.outcome !== 'ok' || !isRefusedResult({ ...observed.fields, ...recorded.translated, status }))
    return observed;
  return { ...observed, outcome: status >= 500 ? 'info' : 'refused' };
}

export function meets(allowed: AllowedOutcome, { outcome, fields, translated }: StepObservation): boolean {
  if ('outcome' in allowed) return allowed.outcome === outcome;
  return Object.entries(allowed.values).every(([name, rule]) =>
    [fields, translated ?? fields].some((one) => matchesValueRule(rule, readBodyField(one, name))),
  );
}

function listExpectedFields(allowed: readonly AllowedOutcome[]): string[] {
  return allowed.flatMap((one) => ('values' in one ? Object.keys(one.values) : []));
}

/** Says what can be expected instead, if the scenario seems to have mistaken the form of the result. */
export function explainMismatch(
  allowed: readonly AllowedOutcome[],
  { outcome, fields, translated }: StepObservation,
): string | undefined {
  if (outcome === 'refused' && allowed.some((one) => 'outcome' in one && one.outcome === 'fail'))
    return '"fail" means an error. For a refusal, write "expect: refused"';
  for (const [name, rule] of allowed.flatMap((one) => ('values' in one ? Object.entries(one.values) : []))) {
    const value = readBodyField({ ...translated, ...fields }, name);
    const isMetInTranslation = matchesValueRule(rule, readBodyField(translated ?? {}, name));
    if (differsOnlyInType(rule, value) && !isMetInTranslation)
      return `The types differ: ${name} is ${value === null ? 'null' : `a ${typeof value}`}`;
  }
  // Only an error has a code.
  const missing = listExpectedFields(allowed).find(
    (name) => name !== 'code' && readBodyField({ ...translated, ...fields }, name) === undefined,
  );
  if (outcome !== 'ok' || missing === undefined) return undefined;
  const names = Object.keys(fields);
  return `The result has no field "${missing}". A step can expect ok, refused, fail or info${names.length > 0 ? `, or values of ${joinWithAnd(names)}` : ''}`;
}

/** Lists the scalar fields, and the nested values that are expected. */
export function formatObserved(
  { outcome, fields, translated = {}, why }: StepObservation,
  allowed: readonly AllowedOutcome[],
): string {
  const expected = listExpectedFields(allowed);
  const values = [...new Set([...Object.keys(fields), ...expected])].flatMap((name) => {
    const value = readBodyField({ ...translated, ...fields }, name);
    if (value === null || isJsonContainer(value))
      return expected.includes(name) ? `${name} ${quoteRawBody(maskQuotedData(value, name))}` : [];
    return value === undefined || value === why ? [] : `${name} ${value}`;
  });
  return `${outcome}${why === '' ? '' : ` (${why})`}${values.length === 0 ? '' : ` with ${values.join(', ')}`}`;
}

export function formatAllowed(allowed: AllowedOutcome): string {
  if ('outcome' in allowed)
    return allowed.outcome === 'info' ? 'info (no reply, or an indefinite error)' : allowed.outcome;
  return Object.entries(allowed.values)
    .map(([field, rule]) => `${field}: ${formatValueRule(rule)}`)
    .join(' and ');
}

const MAX_QUOTED_LENGTH = 120;

export function quoteRawBody(body: object | null): string {
  return truncateText(JSON.stringify(body), MAX_QUOTED_LENGTH);
}
